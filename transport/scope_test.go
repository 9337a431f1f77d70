package transport

import (
	"cmp"
	"encoding/json"
	"regexp"
	"strings"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/draft"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/ledger"
)

// scopedObjects makes one object of each kind at a venue. It returns their ids by the names that paths and bodies use.
// A route with a new kind of id needs a line here.
func scopedObjects(t *testing.T, e *engine.Engine, venue string) map[string]string {
	ctx := t.Context()
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	event := enginetest.Hall(t, e, func(s *engine.EventSpec) { s.VenueID = venue })
	queued := enginetest.Hall(t, e, func(s *engine.EventSpec) {
		s.VenueID = venue
		s.ShowTime = "21:00"
		s.WaitingRoom = &engine.WaitingRoom{MaxActive: 1, NewPerMinute: 60}
	})
	place, err := e.Join(ctx, engine.JoinRequest{EventID: queued, HolderID: "ada"})
	check(err)
	sold, err := e.Hold(ctx, engine.HoldRequest{EventID: event, HolderID: "ada", SeatIDs: []string{"A-1", "A-2"}})
	check(err)
	booking, err := e.Book(ctx, engine.BookRequest{HoldID: sold.HoldID, PaymentMethod: "sandbox", PaymentOptions: []byte(`{"method":"sandbox"}`)})
	check(err)
	enginetest.Drain(t, e)
	hold, err := e.Hold(ctx, engine.HoldRequest{EventID: event, HolderID: "ada", Best: &engine.BestRequest{Quantity: 28, Apart: true}})
	check(err)
	entry, err := e.JoinWaitlist(ctx, engine.WaitRequest{EventID: event, HolderID: "ada", Quantity: 1, Category: "seated"})
	check(err)
	tickets, err := e.SignedTickets(ctx, booking.BookingID)
	check(err)
	checkin, err := e.CheckIn(ctx, engine.CheckinRequest{Ticket: tickets[0].Signed, EventID: tickets[0].EventID})
	check(err)
	_, err = boxoffice.Of(e).RecordDispute(ctx, ledger.DisputeRequest{BookingID: booking.BookingID, DisputeID: "case-1", Status: "open"})
	check(err)
	_, err = boxoffice.Of(e).Drafts().Save(ctx, draft.Save{ChartID: venue, Design: []byte("{}")})
	check(err)
	organizer := engine.Caller{Identity: &access.Identity{Role: access.Shop, Venues: []string{venue}}}
	erasure, err := e.Admin().Erase(engine.WithCaller(ctx, organizer), engine.EraseRequest{HolderID: "nobody"})
	check(err)
	_, err = e.Stock(venue).Adjust(ctx, "first", engine.Counts{"socks": 50})
	check(err)
	return map[string]string{
		"stock_id": venue, "venue_id": venue, "chart_id": venue, "event_id": event, "hold_id": hold.HoldID, "booking_id": booking.BookingID,
		"entry_id": entry.EntryID, "checkin_id": checkin.CheckinID, "code": "SEASON-1", "webhook_id": idleWebhook(t, e, venue),
		"ticket": place.Ticket, "ticket in a body": tickets[1].Signed, "erasure_id": erasure.ErasureID, "session_id": "ses_aaaaaaaaaaaa", "staff_id": "stf_aaaaaaaaaaaa",
		"name": "season", "from_event_id": event, "network_id": "net_00000001",
		"draw_id": strings.Repeat("0", 32), "chunk": "0", // public, as their event is
	}
}

// documentedCall is an operation of the OpenAPI description.
type documentedCall struct {
	Parameters []struct {
		Name, In string
		Required bool
		Example  json.RawMessage
	}
	RequestBody struct {
		Content map[string]struct{ Example json.RawMessage }
	}
}

// example returns the documented example of a request, with these ids.
func (c documentedCall) example(t *testing.T, pattern string, ids map[string]string) (target, body string) {
	target = regexp.MustCompile(`\{\w+\}`).ReplaceAllStringFunc(pattern, func(wildcard string) string {
		id := ids[strings.Trim(wildcard, "{}")]
		if id == "" {
			t.Fatalf("scopedObjects has no %s", wildcard)
		}
		return id
	}) + "?"
	for _, p := range c.Parameters {
		if p.In == "query" && p.Required {
			target += p.Name + "=" + cmp.Or(ids[p.Name], strings.Trim(string(p.Example), `"`)) + "&"
		}
	}
	if csv := c.RequestBody.Content["text/csv"].Example; csv != nil && !strings.Contains(pattern, "{") {
		if err := json.Unmarshal(csv, &body); err != nil {
			t.Fatal(err)
		}
		return target + "event_id=" + ids["event_id"], body
	}
	field := regexp.MustCompile(`"(\w+)":\s*"[^"]*"`)
	return target, field.ReplaceAllStringFunc(string(c.RequestBody.Content["application/json"].Example), func(member string) string {
		name := field.FindStringSubmatch(member)[1]
		if id := cmp.Or(ids[name+" in a body"], ids[name]); id != "" && name != "code" && name != "name" {
			return `"` + name + `":"` + id + `"`
		}
		return member
	})
}

// On a server without keys, a proxy says which buyer it has authenticated. Buyers are not told the names of staff.
func TestHistoryIsNotForBuyersBehindAProxy(t *testing.T) {
	t.Parallel()
	h := newServer(t)
	booking := h.pay(h.claim(testEventID, "ann", `"seat_ids":["s0"]`).is(201).str("hold_id")).is(201).location()
	h.get(booking + "/history").is(200)
	for _, holder := range []string{"ann", "bob"} {
		h.get(booking+"/history", "Usher-Holder: "+holder).fails(403, "forbidden")
	}
}
