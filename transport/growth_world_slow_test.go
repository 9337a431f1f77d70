//go:build slow && !race

package transport

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/draft"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/engine/till"
)

// growthSales is how many bookings an organizer has at size 1. Half of them are in one event, and the others have an event each.
const growthSales = 300

// newGrowthWorld returns a world in which hall has data of size own, and arena of size other.
func newGrowthWorld(t *testing.T, own, other int) *rightsWorld {
	w := newRightsWorldOf(t, 2000*own)
	w.fill("hall", own, w.event, w.queued, w.invited, w.full)
	w.fillSeries(own)

	at := func(showTime, chartID string, room *engine.WaitingRoom) string {
		return w.create(engine.EventSpec{VenueID: "arena", ShowTime: showTime, ChartID: chartID, WaitingRoom: room})
	}
	w.h.putChart("arena", hallChart(2000*other))
	full := at("10:00", "small", nil)
	must(w.e.Block(t.Context(), engine.BlockRequest{EventID: full, SeatIDs: []string{"s0", "s1"}}))
	w.fill("arena", other, at("11:00", "arena", nil), at("12:00", "arena", &engine.WaitingRoom{MaxActive: 1, NewPerMinute: 60}),
		at("13:00", "arena", &engine.WaitingRoom{MaxActive: 1, NewPerMinute: 60, InvitedOnly: true}), full)
	w.clock.Advance(time.Second) // a till's span ends before now
	return w
}

// fill gives a venue data of each kind, in proportion to size. A new kind of stored data belongs here. The events are as in rightsWorld.
func (w *rightsWorld) fill(venue string, size int, event, queued, invited, full string) {
	key := must(w.e.Access().Create(w.Context(), access.NewKey{Name: "n", Role: access.Shop, Venues: []string{venue}}))
	ctx := engine.WithCaller(w.Context(), engine.Caller{Identity: &access.Identity{Role: access.Shop, KeyID: key.KeyID, Name: "n", Venues: []string{venue}}})
	unused := 2000 * size // the table's requests take seats from the other end
	seat := func() []string {
		unused--
		return []string{fmt.Sprint("s", unused)}
	}
	hold := func(eventID, holder string, seats []string) string {
		return must(w.e.Hold(ctx, engine.HoldRequest{EventID: eventID, SeatIDs: seats, HolderID: holder})).HoldID
	}
	sell := func(eventID, holder string, seats []string) string {
		r := engine.BookRequest{HoldID: hold(eventID, holder, seats), PaymentMethod: "cash", PaymentOptions: []byte(`{"method":"cash"}`)}
		r.BuyerName = "Guest <" + holder + ">"
		r.Email = holder + "@example.org"
		id := must(w.e.Book(ctx, r)).BookingID
		entry := access.AuditEntry{KeyID: key.KeyID, Name: "n", Action: "POST /v1/bookings", HolderID: holder, Privilege: "external_payment"}
		w.e.Access().End(must(w.e.Access().Begin(ctx, entry)), 201, "/v1/bookings/"+id)
		return id
	}

	tills := till.New(boxoffice.Of(w.e).Reports(), w.e.Access())
	for i := range 15 * size {
		must(tills.Close(ctx, till.CloseRequest{To: time.Unix(int64(i), 0)}))
		id := fmt.Sprint(venue, ".old", i)
		w.h.putChart(id, hallChart(2))
		must(boxoffice.Of(w.e).SetVenueLogo(w.Context(), id, []byte(smallLogo)))
		doorStaff(w.T, w.e, id)
		must(boxoffice.Of(w.e).Drafts().Save(ctx, draft.Save{ChartID: id, Design: []byte("{}")}))
	}
	must(boxoffice.Of(w.e).Drafts().Save(ctx, draft.Save{ChartID: venue, Design: []byte(`{"text":"` + strings.Repeat("<", size*200<<10) + `"}`)}))

	vouchers := engine.VoucherAddition{EventID: event}
	invitations := engine.InviteRequest{EventID: invited, AllowGuessable: true}
	for i := range growthSales / 2 * size {
		holder := fmt.Sprint("guest", i)
		date := time.Date(2050, 1, 1+i, 0, 0, 0, 0, time.UTC).Format(time.DateOnly)
		prices := map[string]engine.Money{"gold": {Amount: 5000, Currency: "EUR"}, "grey": {Currency: "EUR"}}
		sell(w.create(engine.EventSpec{VenueID: venue, EventDate: date, ChartID: "small", Prices: prices}), holder, []string{"s0"})
		booking := sell(event, holder, seat())
		if i%3 == 0 {
			must(w.e.CheckIn(ctx, engine.CheckinRequest{Ticket: must(w.e.SignedTickets(ctx, booking))[0].Signed, EventID: event}))
			must(w.e.Block(ctx, engine.BlockRequest{EventID: event, SeatIDs: seat()}))
		}
		hold(event, holder, seat())
		w.joinRoom(queued, holder)
		must(w.e.JoinWaitlist(ctx, engine.WaitRequest{EventID: full, HolderID: holder, Quantity: 2}))
		vouchers.List = append(vouchers.List, pricing.CodedVoucher{Code: holder, Percent: 10_00})
		invitations.List = append(invitations.List, engine.Invitation{Code: holder, Seats: 1})
	}
	must(w.e.AddVouchers(ctx, vouchers))
	must(w.e.Rooms().Invite(ctx, invitations))
}

// These events of hall are the first nights of the series that fillSeries makes.
const (
	longSeries    = "hall:2060-01-01"
	wideSeries    = "hall:2061-01-01"
	voucherSeries = "hall:2062-01-01"
)

// fillSeries gives hall three series. Two have the package "all", whose categories are in proportion to size, and in the long one its
// nights too. The third has a voucher that is used up, after a number of uses in proportion to size.
func (w *rightsWorld) fillSeries(size int) {
	nights := func(year, count int, spec engine.EventSpec) (ids []string) {
		for i := range count {
			spec.VenueID = "hall"
			spec.Series = fmt.Sprint("of-", year)
			spec.EventDate = time.Date(year, 1, 1+i, 0, 0, 0, 0, time.UTC).Format(time.DateOnly)
			ids = append(ids, w.create(spec))
		}
		return ids
	}

	chart := "seat_id,section,row,number,category\n"
	prices := map[string]engine.Money{}
	for i := range 3 * size {
		prices[fmt.Sprint("c", i)] = engine.Money{Amount: 6000, Currency: "EUR"}
	}
	for i := range 300 {
		chart += fmt.Sprintf("s%d,A,%d,1,c%d\n", i, i, i%len(prices))
	}
	w.overHTTP(w.as("admin"), "PUT", asked{path: "/v1/charts/categories", body: chart, headers: []string{"Content-Type: text/csv"}}).is(201)
	priced := engine.EventSpec{ChartID: "categories", Prices: prices}
	priced.TicketTypes = map[string]map[string]engine.Money{}
	for i := range 10 {
		priced.TicketTypes[fmt.Sprint("t", i)] = map[string]engine.Money{}
	}
	for _, ids := range [][]string{nights(2060, 3*size, priced), nights(2061, 2, priced)} {
		must(w.e.PutPackage(w.Context(), engine.PackageChange{EventID: ids[0], Name: "all", EventIDs: ids, Prices: prices}))
	}

	discounted := engine.EventSpec{Prices: map[string]engine.Money{"gold": {Amount: 5000, Currency: "EUR"}, "grey": {Currency: "EUR"}}}
	discounted.Vouchers = map[string]engine.Voucher{"FRIENDS": {Percent: 10_00, Uses: growthSales * size, Scope: "series"}}
	ids := nights(2062, 2, discounted)
	for i := range growthSales * size {
		must(w.e.Hold(w.Context(), engine.HoldRequest{EventID: ids[i%2], SeatIDs: []string{fmt.Sprint("s", 1+i)}, HolderID: fmt.Sprint("friend", i), Voucher: "FRIENDS"}))
	}
}

// outdateCaches changes the seats and the settings of the main event.
func (w *rightsWorld) outdateCaches() {
	for _, unblock := range []bool{false, true} {
		must(w.e.Block(w.Context(), engine.BlockRequest{EventID: w.event, SeatIDs: []string{"s1500"}, Unblock: unblock}))
	}
	w.overHTTP(w.as("admin"), "PATCH", asked{path: "/v1/events/" + w.event, body: fmt.Sprintf(`{"name":%q}`, w.holder)}).is(200)
}

// largeCalls are calls that reach more of that data than their rows in the table of rights.
var largeCalls = []right{
	{call: "GET /v1/charts/{chart_id}/draft", about: "a large one", ask: path("/v1/charts/hall/draft")},
	{call: "GET /v1/events/{event_id}/series", about: "a long one", ask: path("/v1/events/" + longSeries + "/series")},
	{call: "GET /v1/events/{event_id}/packages", about: "of a long series", ask: path("/v1/events/" + longSeries + "/packages")},
	{call: "POST /v1/reservations", about: "of a package with ticket types", want: fmt.Sprintf(venueShops, 201), ask: func(w *rightsWorld) asked {
		return asked{path: "/v1/reservations", body: fmt.Sprintf(
			`{"event_id":%q,"package":"all","seats":[{"seat_id":"s%d","ticket_type":"t0"}],"holder_id":%q}`, wideSeries, w.made%300, w.holder)}
	}},
	{call: "POST /v1/reservations", about: "with a used-up voucher", want: fmt.Sprintf(venueShops, 409), ask: func(w *rightsWorld) asked {
		return asked{path: "/v1/reservations", body: fmt.Sprintf(`{"event_id":%q,"seat_ids":["s0"],"voucher":"FRIENDS","holder_id":%q}`, voucherSeries, w.holder)}
	}},
	{call: "GET /v1/drafts", about: "all", ask: path("/v1/drafts")},
	{call: "GET /v1/bookings", about: "by a name", ask: path("/v1/bookings?name=guest")},
	{call: "GET /v1/bookings", about: "without a match", ask: path("/v1/bookings?q=nobody")},
	{call: "GET /v1/venues/{venue_id}/report", about: "by event", ask: path("/v1/venues/hall/report?by=event")},
	{call: "GET /v1/feed", about: "ready to wait", ask: path("/v1/feed?wait_seconds=1")},
	{call: "GET /v1/feed", about: "as NDJSON", ask: func(*rightsWorld) asked {
		return asked{path: "/v1/feed?limit=1000", headers: []string{"Accept: application/x-ndjson"}}
	}},
	{call: "GET /v1/till/report", about: "with entries", ask: path("/v1/till/report?entries=true")},
	{call: "GET /v1/events/{event_id}/waitlist", about: "a long one", ask: func(w *rightsWorld) asked { return asked{path: "/v1/events/" + w.full + "/waitlist"} }},
	{call: "POST /v1/erasures", about: "of a person", want: fmt.Sprintf(venueShops, 202), ask: func(*rightsWorld) asked {
		return asked{path: "/v1/erasures", body: `{"email":"nobody@example.org"}`}
	}},
	{call: "POST /v1/till/closings", about: "without a count of the cash", want: fmt.Sprintf(venueShops, 400), ask: func(w *rightsWorld) asked {
		return asked{path: "/v1/till/closings", body: fmt.Sprintf(`{"to":%q,"counts":[]}`, w.clock.Now().Format(time.RFC3339Nano))}
	}},
}
