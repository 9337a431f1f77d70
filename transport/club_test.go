package transport

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	realengine "github.com/usherhq/usher/engine/enginetest"
)

const (
	clubID = "club:2030-01-01"
	club   = "/v1/events/" + clubID
)

// newClub returns a server with an event that has a whole table, two seats for a wheelchair and its companion, and two areas.
func newClub(t *testing.T) *testServer {
	h := newRealServer(t, 1)
	h.want(h.call("PUT", "/v1/charts/club", `{"categories":[{"name":"Seated"},{"name":"Standing"}],
		"sections":[{"name":"Floor","rows":[
			{"name":"T","whole":true,"seats":[{"seat_id":"T1","number":"1","category":"Seated"},{"seat_id":"T2","number":"2","category":"Seated"}]},
			{"name":"W","seats":[{"seat_id":"W1","number":"1","category":"Seated","accessible":true},{"seat_id":"W2","number":"2","category":"Seated","companion":true}]}]}],
		"areas":[{"area_id":"pit","name":"Pit","category":"Standing","capacity":9},{"area_id":"bar","name":"Bar","category":"Standing","capacity":9}]}`), 201, "")
	h.want(h.call("POST", "/v1/events", `{"venue_id":"club","event_date":"2030-01-01","timezone":"Europe/Berlin","chart_id":"club",
		"prices":{"Seated":{"amount":3000,"currency":"EUR"},"Standing":{"amount":1000,"currency":"EUR"}}}`), 201, "")
	return h
}

// has fails the test unless an answer's body contains all of these.
func (h *testServer) has(a reply, parts ...string) {
	h.Helper()
	for _, part := range parts {
		if !strings.Contains(string(a.body), part) {
			h.Errorf("%s is missing in %s", part, a.body)
		}
	}
}

// TestEverySettingIsChangedAndRemoved also changes an event with a waiting room, which stays as it is.
func TestEverySettingIsChangedAndRemoved(t *testing.T) {
	t.Parallel()
	h := newClub(t)
	h.has(h.call("GET", "/v1/charts/club", ""), `"whole":true`)
	h.has(h.call("GET", "/v1/charts/club?format=compact", ""), `"whole":true`)
	before := h.want(h.call("GET", club, ""), 200, "")
	a := h.want(h.call("PATCH", club, `{"show_time":"21:00","onsale_at":"2029-12-01 10:00","offsale_at":"2030-01-01T19:00:00Z","hold_seconds":60,
		"orphans":"avoid","limits":{"per_holder":2},"keep_after_decline":true}`), 200, "")
	h.has(a, `"starts_at":"2030-01-01T20:00:00Z"`, `"onsale_at":"2029-12-01T09:00:00Z"`, `"offsale_at":"2030-01-01T19:00:00Z"`, `"hold_seconds":60`,
		`"orphans":"avoid"`, `"limits":{"per_holder":2}`, `"keep_after_decline":true`)
	h.want(h.call("GET", club, "", "If-None-Match: "+before.header.Get("ETag")), 200, "")
	h.want(h.claim(clubID, "ada", `"seat_ids":["T1","T2"]`), 409, "not_on_sale")
	a = h.want(h.call("PATCH", club, `{"show_time":null,"onsale_at":null,"offsale_at":null,"hold_seconds":null,"orphans":null,"limits":{"per_holder":null},
		"keep_after_decline":null}`), 200, "")
	if want := strings.Replace(string(before.body), `"settings_version":1`, `"settings_version":3`, 1); string(a.body) != want {
		t.Errorf("got  %swant %s", a.body, want)
	}

	room := h.want(h.call("POST", "/v1/events", `{"venue_id":"club","event_date":"2030-01-02","chart_id":"club","series":"run",
		"waiting_room":{"max_active":5,"new_per_minute":60,"lobby":false,"invited_only":true,"tiers":{"gold":"3:1"},"return_urls":["https://shop.example/a"]}}`), 201, "")
	if a = h.want(h.call("PATCH", "/v1/events/club:2030-01-02", `{"name":"x"}`), 200, ""); a.shown("waiting_room") != room.shown("waiting_room") {
		t.Errorf("%s", a.body)
	}
	h.want(h.call("PATCH", "/v1/events/club:2030-01-02", `{"waiting_room":{"max_active":6}}`), 400, "bad_request")
}

// TestPlacesInAreasFromHoldToDoor: places are held, paid, moved and checked in as seats are.
func TestPlacesInAreasFromHoldToDoor(t *testing.T) {
	t.Parallel()
	h := newClub(t)
	first := h.want(h.claim(clubID, "ada", `"areas":[{"area_id":"pit","quantity":2}]`), 201, "")
	second := h.want(h.claim(clubID, "ada", `"areas":[{"area_id":"bar","quantity":1}]`), 201, "")
	page := h.want(h.call("GET", "/v1/reservations?holder_id=ada&limit=1", ""), 200, "")
	rest := h.want(h.call("GET", fmt.Sprint("/v1/reservations?holder_id=ada&limit=1&after=", page.json["next"]), ""), 200, "")
	h.has(reply{body: append(page.body, rest.body...)}, first.shown("hold_id"), second.shown("hold_id"))

	booking := "/v1/bookings/" + payHold(t, h, first.json["hold_id"])
	h.has(h.want(h.call("POST", booking+"/move", `{"areas":[{"area_id":"pit","to_area_id":"bar","quantity":2}]}`), 200, ""), `"areas":[{"area_id":"bar","quantity":2}]`)
	ticket := h.want(h.call("GET", booking+"/tickets", ""), 200, "").json["items"].([]any)[0].(map[string]any)["ticket"]
	at := time.Now().UTC().Add(-time.Second).Truncate(time.Second).Format(time.RFC3339)
	const place = `"area_id":"bar"`
	h.has(h.want(h.call("POST", "/v1/checkins", fmt.Sprintf(`{"ticket":%q,"scanned_at":%q}`, ticket, at)), 201, ""), place, at)
	h.has(h.call("GET", booking+"/tickets", ""), place, at, `"price":{"amount":1000,"currency":"EUR"}`)
	h.has(h.call("GET", club+"/tickets?sections=bar", ""), place)

	h.want(h.call("POST", "/v1/bookings/import", `{"items":[{"event_id":"`+clubID+`","order_reference":"old-1","seat_ids":["W1"],
		"areas":[{"area_id":"pit","quantity":3}],"names":{"W1":"Bob"},"metadata":{"till":"2"}}]}`), 200, "")
	h.has(h.call("GET", "/v1/bookings?order_reference=old-1", ""), `{"area_id":"pit","quantity":3}`, `"W1":"Bob"`, `"till":"2"`)
}

// TestTheDoorSeesWhoComes: the name and the ticket type are on the ticket, in the list for the door, and in the answer to a scan.
func TestTheDoorSeesWhoComes(t *testing.T) {
	t.Parallel()
	h := newClub(t)
	h.want(h.call("PATCH", club, `{"ticket_types":{"child":{}}}`), 200, "")
	held := h.want(h.claim(clubID, "ada", `"seats":[{"seat_id":"W2","ticket_type":"child"}]`), 201, "")
	booking := h.want(h.call("POST", "/v1/bookings", fmt.Sprintf(`{"hold_id":%q,"payment":{"method":"sandbox"},"order_reference":"W-1","names":{"W2":"Byron"}}`, held.json["hold_id"])), 201, "")
	const name, kind = `"name":"Byron"`, `"ticket_type":"child"`
	tickets := h.want(h.call("GET", fmt.Sprintf("/v1/bookings/%v/tickets", booking.json["booking_id"]), ""), 200, "")
	h.has(tickets, name, kind)
	h.has(h.call("GET", club+"/tickets", ""), name, kind, `"order_reference":"W-1"`)
	h.has(h.call("POST", "/v1/checkins", fmt.Sprintf(`{"ticket":%q}`, tickets.json["items"].([]any)[0].(map[string]any)["ticket"])), name, kind)
}

func TestPartyWithAWheelchairWaits(t *testing.T) {
	t.Parallel()
	h := newClub(t)
	held := h.want(h.claim(clubID, "ada", `"seat_ids":["W1","W2"]`), 201, "")
	entry := h.want(h.call("POST", club+"/waitlist", `{"holder_id":"bob","quantity":2,"accessible":1,"companion":1,"adjacent":false}`), 201, "")
	h.has(entry, `"accessible":1`, `"companion":1`)
	c := h.dial("")
	c.send(`{"id":1,"subscribe":{"entry_id":%q}}`, entry.json["entry_id"])
	c.readFrame()
	h.want(h.call("DELETE", fmt.Sprint("/v1/reservations/", held.json["hold_id"]), ""), 204, "")
	if m := c.readFrame(); m.Waitlist == nil || m.Waitlist.Status != engine.WaitOffered {
		t.Errorf("%+v", m)
	}
}

// crowded is an engine that refuses for reasons that take too long to bring about.
type crowded struct{ view }

func (crowded) ChangeEvent(context.Context, engine.EventChange) (engine.Event, error) {
	return engine.Event{}, engine.ErrTooManyChanges
}

func (crowded) JoinWaitlist(context.Context, engine.WaitRequest) (engine.WaitlistEntry, error) {
	return engine.WaitlistEntry{}, engine.ErrWaitlistFull
}

func (crowded) MoveBooking(context.Context, engine.MoveRequest) (engine.Booking, error) {
	return engine.Booking{}, engine.ErrBookingChanged
}

func TestRareRefusalsOfTheBoxOffice(t *testing.T) {
	t.Parallel()
	e := realengine.Open(t)
	h := serveEngine(t, crowded{view{e}})
	booking := payHold(t, h, h.want(h.claim(realengine.Hall(t, e), "ada", `"best":{"quantity":1}`), 201, "").json["hold_id"])
	h.want(h.call("PATCH", club, `{"name":"x"}`), 409, "too_many_changes")
	h.want(h.call("POST", club+"/waitlist", `{"holder_id":"ada","quantity":1}`), 409, "waitlist_full")
	h.want(h.call("POST", "/v1/bookings/"+booking+"/move", `{"seats":{"W1":"W2"}}`), 409, "booking_changed")
}
