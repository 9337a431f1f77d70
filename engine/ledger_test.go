package engine_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/payment"
)

// ledgerOffice is an engine with a hall, where seats cost 60.00 and places in the pit 30.00.
type ledgerOffice struct {
	*testing.T
	*engine.Engine
	event string
}

func newLedgerOffice(t *testing.T, more ...enginetest.Option) *ledgerOffice {
	e := enginetest.Open(t, append([]enginetest.Option{enginetest.WithConfig(engine.Config{Payments: map[string]payment.Provider{
		"sandbox": payment.NewSandbox(0), "cash": payment.NewCounter("cash"),
	}})}, more...)...)
	return &ledgerOffice{t, e, enginetest.Hall(t, e)}
}

func (o *ledgerOffice) ok(_ any, err error) {
	o.Helper()
	if err != nil {
		o.Fatal(err)
	}
}

func withRole(ctx context.Context, role access.Role, name string) context.Context {
	return engine.WithCaller(ctx, engine.Caller{Identity: &access.Identity{Role: role, Name: name, Holder: "ada"}})
}

// request holds seats, or a place in the pit if there are none, and returns the request that books them.
func (o *ledgerOffice) request(method string, seats ...string) engine.BookRequest {
	o.Helper()
	r := engine.HoldRequest{EventID: o.event, SeatIDs: seats, HolderID: "ada"}
	if len(seats) == 0 {
		r.Areas = []engine.AreaRequest{{AreaID: "pit", Quantity: 1}}
	}
	h, err := o.Hold(o.Context(), r)
	o.ok(h, err)
	return engine.BookRequest{HoldID: h.HoldID, PaymentMethod: method, PaymentOptions: methodOptions(method)}
}

func methodOptions(method string) []byte { return fmt.Appendf(nil, `{"method":%q}`, method) }

func (o *ledgerOffice) book(ctx context.Context, r engine.BookRequest) string {
	o.Helper()
	b, err := o.Book(ctx, r)
	o.ok(b, err)
	enginetest.Drain(o, o.Engine)
	return b.BookingID
}

func (o *ledgerOffice) sell(method string, seats ...string) string {
	o.Helper()
	return o.book(o.Context(), o.request(method, seats...))
}

func (o *ledgerOffice) read(id string) engine.Booking {
	o.Helper()
	enginetest.Drain(o, o.Engine)
	b, err := o.BookingByID(o.Context(), id)
	o.ok(b, err)
	return b
}

// want compares a booking's entries, each as "type reason amount state method".
func (o *ledgerOffice) want(id string, entries ...string) engine.Booking {
	o.Helper()
	b := o.read(id)
	var got []string
	for _, e := range b.Ledger.Entries {
		got = append(got, fmt.Sprint(e.Type, " ", e.Reason, " ", e.Amount, " ", e.State, " ", e.Method))
	}
	slices.Sort(got)
	if !slices.Equal(got, slices.Sorted(slices.Values(entries))) {
		o.Errorf("the ledger has %q, want %q", got, entries)
	}
	return b
}

func (o *ledgerOffice) wantMoney(what string, got *engine.Money, want int64) {
	o.Helper()
	if got == nil && want != 0 || got != nil && *got != euros(want) {
		o.Errorf("%s is %v, want %d", what, got, want)
	}
}

func TestShopOwesOnlyItsShare(t *testing.T) {
	for _, methods := range [][2]string{{"cash", "sandbox"}, {"sandbox", "cash"}} {
		o := newLedgerOffice(t)
		id := o.sell(methods[0])
		o.ok(o.MoveBooking(t.Context(), engine.MoveRequest{BookingID: id, Seats: map[string]string{"pit": "A-1"}, PaymentMethod: methods[1], PaymentOptions: methodOptions(methods[1]), Seller: "till"}))
		o.ok(o.CancelBooking(t.Context(), engine.CancelRequest{BookingID: id}))
		b := o.want(id, "payment sale 3000 succeeded "+methods[0], "payment move 3000 succeeded "+methods[1],
			"refund cancellation 3000 owed cash", "refund cancellation 3000 succeeded sandbox")
		o.wantMoney("amount", b.Amount, 6000)
		o.wantMoney("refunded", b.Refunded, 3000)
		o.wantMoney("to_return", b.ToReturn, map[string]int64{"sandbox": 3000}[methods[0]])
		if l := b.Ledger; l.Paid != 6000 || l.Refunded != 6000 || l.Owed != 3000 || l.Net != 0 || l.Entries[1].Seller != "till" {
			t.Errorf("the totals are %+v", l)
		}
	}
}

func TestPayOut(t *testing.T) {
	o := newLedgerOffice(t)
	id := o.sell("cash", "A-1", "A-2", "A-3")
	o.sell("cash", "B-1")
	owing := func() int {
		page, err := o.Bookings(t.Context(), engine.BookingQuery{EventID: o.event, Owed: true})
		o.ok(page, err)
		return len(page.Items)
	}
	o.ok(o.CancelBooking(t.Context(), engine.CancelRequest{BookingID: id, SeatIDs: []string{"A-1"}}))
	if n := owing(); n != 1 {
		t.Errorf("%d bookings are owed money", n)
	}
	first := boxoffice.PayoutRequest{BookingID: id, Amount: new(euros(6000)), IdempotencyKey: "k"}
	o.ok(boxoffice.Of(o.Engine).PayOut(withRole(t.Context(), access.BoxOffice, "ann"), first))
	if _, err := boxoffice.Of(o.Engine).PayOut(t.Context(), boxoffice.PayoutRequest{BookingID: id, Amount: new(euros(6000))}); !errors.Is(err, engine.ErrBookingChanged) || owing() != 0 {
		t.Errorf("a second payout: %v", err)
	}
	o.ok(o.CancelBooking(t.Context(), engine.CancelRequest{BookingID: id, SeatIDs: []string{"A-2"}}))
	o.ok(boxoffice.Of(o.Engine).PayOut(withRole(t.Context(), access.BoxOffice, "ann"), first)) // a retry does not pay the later refund
	o.ok(boxoffice.Of(o.Engine).PayOut(t.Context(), boxoffice.PayoutRequest{BookingID: id, Method: "imported"}))
	b := o.want(id, "payment sale 18000 succeeded cash", "refund cancellation 6000 succeeded cash", "refund cancellation 6000 owed cash")
	if e := b.Ledger.Entries[1]; e.PaidOutBy != "ann" || e.PaidOutAt.IsZero() {
		t.Errorf("the refund is %+v", e)
	}
	o.ok(boxoffice.Of(o.Engine).PayOut(t.Context(), boxoffice.PayoutRequest{BookingID: id}))
	if b := o.read(id); b.Ledger.Owed != 0 || b.Ledger.Refunded != 12000 {
		t.Errorf("the totals are %+v", b.Ledger)
	}
}

func TestSellers(t *testing.T) {
	o := newLedgerOffice(t)
	var ids []string
	sellers := []string{"", "shop", "shop", "till 2", "shop", ""}
	for _, seller := range sellers {
		ctx := t.Context()
		r := o.request("sandbox")
		switch seller {
		case "shop":
			ctx = withRole(ctx, access.Buyer, seller)
		case "till 2":
			ctx = withRole(ctx, access.BoxOffice, "counter")
			r.Seller = seller
		}
		ids = append(ids, o.book(ctx, r))
	}
	for i, id := range ids {
		if b := o.read(id); b.Seller != sellers[i] || b.Ledger.Entries[0].Seller != sellers[i] {
			t.Errorf("booking %d was sold by %q, want %q", i, b.Seller, sellers[i])
		}
	}
	buyer := withRole(t.Context(), access.Buyer, "shop")
	if b, err := o.BookingByID(buyer, ids[3]); err != nil || b.Seller != "" || b.Ledger.Entries[0].Seller != "" {
		t.Errorf("a buyer sees %+v, %v", b, err)
	}
	r := o.request("sandbox")
	r.Seller = "till 2"
	sold := must(o.Book(buyer, r))(t)
	if b := must(o.BookingByID(t.Context(), sold.BookingID))(t); b.Seller != "till 2" {
		t.Errorf("a direct call for a buyer has the seller %q", b.Seller)
	}
}

func TestKeptMoneyStaysKept(t *testing.T) {
	o := newLedgerOffice(t)
	id := o.sell("sandbox", "A-1", "A-2", "A-3")
	for _, keep := range []*engine.Money{new(euros(6001)), new(euros(-1)), {Amount: 1, Currency: "USD"}} {
		_, err := o.CancelBooking(t.Context(), engine.CancelRequest{BookingID: id, SeatIDs: []string{"A-1"}, Keep: keep})
		if bad, ok := errors.AsType[*engine.InvalidError](err); !ok || bad.Field != "keep" {
			t.Errorf("keeping %v: %v", keep, err)
		}
	}
	o.ok(o.CancelBooking(t.Context(), engine.CancelRequest{BookingID: id, SeatIDs: []string{"A-1"}, Keep: new(euros(500))}))
	o.ok(o.CancelBooking(t.Context(), engine.CancelRequest{BookingID: id, SeatIDs: []string{"A-2"}, KeepAll: true}))
	o.ok(o.CancelEvent(t.Context(), engine.EventCancellation{EventID: o.event, Reason: "ill"}))
	b := o.want(id, "payment sale 18000 succeeded sandbox", "kept cancellation 500 succeeded sandbox", "refund cancellation 5500 succeeded sandbox",
		"kept cancellation 6000 succeeded sandbox", "refund cancellation 6000 succeeded sandbox")
	o.wantMoney("refunded", b.Refunded, 11500)
	if b.Status != engine.BookingCancelled || b.PaymentStatus != engine.PaymentCaptured || b.Ledger.Net != 6500 || b.Ledger.Kept != 6500 {
		t.Errorf("the booking is %s and %s, with %+v", b.Status, b.PaymentStatus, b.Ledger)
	}
}

func TestSeveralNightsShareTheLedger(t *testing.T) {
	for _, keep := range []int64{0, 1000, 7000, 12000} {
		o := newLedgerOffice(t)
		second := enginetest.Hall(t, o.Engine, func(s *engine.EventSpec) { s.ShowTime = "22:00" })
		h, err := o.Hold(t.Context(), engine.HoldRequest{HolderID: "ada", Items: []engine.ItemRequest{
			{EventID: o.event, SeatIDs: []string{"A-1"}}, {EventID: second, SeatIDs: []string{"A-1"}},
		}})
		o.ok(h, err)
		id := o.book(t.Context(), engine.BookRequest{HoldID: h.HoldID, PaymentMethod: "sandbox", PaymentOptions: methodOptions("sandbox")})
		for range 2 {
			o.ok(o.CancelBooking(t.Context(), engine.CancelRequest{BookingID: id, Keep: new(euros(keep))}))
		}
		b := o.read(id)
		o.wantMoney("refunded", b.Refunded, 12000-keep)
		for event, kept := range map[string]int64{b.Items[0].EventID: min(keep, 6000), b.Items[1].EventID: max(keep-6000, 0)} {
			if l := b.Ledger.OfEvent(event); l.Paid != 6000 || l.Kept != kept || l.Net != kept {
				t.Errorf("keeping %d, %s has %+v", keep, event, l)
			}
		}
	}
}

func (o *ledgerOffice) bring(it engine.ImportItem) engine.ImportResult {
	o.Helper()
	it.EventID = o.event
	it.OrderReference = fmt.Sprint(it.SeatIDs)
	results, err := o.ImportBookings(o.Context(), engine.ImportRequest{Items: []engine.ImportItem{it}})
	o.ok(results, err)
	return results[0]
}

func TestEarlierSystemOwes(t *testing.T) {
	o := newLedgerOffice(t)
	id := o.bring(engine.ImportItem{
		SeatIDs: []string{"A-1", "A-2", "A-3"}, Areas: []engine.AreaRequest{{AreaID: "pit", Quantity: 1}}, Amount: new(euros(24000)),
		Tickets: []engine.ImportTicket{{SeatID: "A-1", Amount: new(euros(5000))}, {AreaID: "pit", Amount: new(euros(1000)), TicketType: "child", Name: "Bo"}},
	}).BookingID
	if pit := o.read(id).Tickets[3]; pit.TicketType != "child" || pit.Price == nil || *pit.Price != euros(1000) {
		t.Errorf("the standing ticket is %+v", pit)
	}
	o.ok(o.CancelBooking(t.Context(), engine.CancelRequest{BookingID: id, SeatIDs: []string{"A-1"}}))
	o.wantMoney("to_return", o.read(id).ToReturn, 5000)
	o.ok(o.GiveBack(t.Context(), engine.ResaleRequest{BookingID: id, SeatIDs: []string{"A-2"}}))
	if l := o.read(id).Ledger; l.ForResale != 9000 {
		t.Errorf("%d is for resale", l.ForResale)
	}
	awaitMoney(t, o.Engine, o.sell("sandbox", "A-2"), engine.PaymentCaptured)
	o.ok(o.MoveBooking(t.Context(), engine.MoveRequest{BookingID: id, Seats: map[string]string{"A-3": "pit"}}))
	o.ok(o.CancelBooking(t.Context(), engine.CancelRequest{BookingID: id, Keep: new(euros(300))}))
	b := o.want(id, "payment sale 24000 succeeded imported", "refund cancellation 5000 owed imported", "refund resale 9000 owed imported",
		"refund move 6000 owed imported", "kept cancellation 300 succeeded imported", "refund cancellation 3700 owed imported")
	o.wantMoney("to_return", b.ToReturn, 23700)
	o.wantMoney("refunded", b.Refunded, 0)
	o.ok(boxoffice.Of(o.Engine).PayOut(t.Context(), boxoffice.PayoutRequest{BookingID: id, Amount: b.ToReturn}))
	o.wantMoney("to_return", o.read(id).ToReturn, 0)
}

func TestLedgerHasOneCurrency(t *testing.T) {
	o := newLedgerOffice(t)
	id := o.bring(engine.ImportItem{SeatIDs: []string{"A-1"}, Amount: &engine.Money{Amount: 9000, Currency: "JPY"}}).BookingID
	_, err := o.MoveBooking(t.Context(), engine.MoveRequest{BookingID: id, Seats: map[string]string{"A-1": "pit"}})
	if _, ok := errors.AsType[*engine.InvalidError](err); !ok {
		t.Errorf("a refund of euros for yen: %v", err)
	}
}

func TestImportRejectsTicketsThatDoNotFit(t *testing.T) {
	o := newLedgerOffice(t)
	for field, tickets := range map[string][]engine.ImportTicket{
		"tickets[0]":        {{SeatID: "B-1"}},
		"tickets[1]":        {{SeatID: "A-1"}, {SeatID: "A-1"}},
		"tickets[0].amount": {{SeatID: "A-1", Amount: &engine.Money{Amount: 1, Currency: "USD"}}},
		"amount":            {{SeatID: "A-1", Amount: new(euros(101))}},
	} {
		err := o.bring(engine.ImportItem{SeatIDs: []string{"A-1", "A-2"}, Amount: new(euros(100)), Tickets: tickets}).Err
		if bad, ok := errors.AsType[*engine.InvalidError](err); !ok || bad.Field != field {
			t.Errorf("%s: %v", field, err)
		}
	}
}

// TestFeedHasRelabeledSeats: a seat that keeps its id changes on its ticket, which keeps its id and its price.
func TestFeedHasRelabeledSeats(t *testing.T) {
	o := newLedgerOffice(t)
	want := []string{o.sell("sandbox", "A-1"), o.sell("sandbox", "A-2"), o.sell("sandbox", "B-1")}
	o.sell("sandbox", "A-3")
	before, err := o.Feed(t.Context(), engine.FeedQuery{})
	o.ok(before, err)
	hall := enginetest.Chart(enginetest.Layout{Seats: 30, Areas: []chart.Area{{AreaID: "pit", Name: "Pit", Category: "standing", Capacity: 100}}})
	rows := hall.Sections[0].Rows
	rows[0].Seats[0].Number = "101"
	rows[0].Seats[1].Category = "standing"
	rows[1].Name = "Rear"
	_, _, err = o.PutChart(t.Context(), "relabeled", hall)
	o.ok(nil, err)
	o.ok(o.ChangeChart(t.Context(), engine.ChartChange{EventID: o.event, ChartID: "relabeled"}))
	page, err := o.Feed(t.Context(), engine.FeedQuery{After: before.Next})
	o.ok(page, err)
	if len(page.Items) != len(want) {
		t.Fatalf("the feed has %+v", page.Items)
	}
	var tickets []engine.Ticket
	for i, item := range page.Items {
		got := item.Booking.Tickets[0]
		was := before.Items[i].Booking.Tickets[0]
		tickets = append(tickets, got)
		if item.Booking.BookingID != want[i] || got.TicketID != was.TicketID || *got.Price != *was.Price {
			t.Errorf("the ticket %+v has become %+v", was, got)
		}
	}
	if tickets[0].Number != "101" || tickets[1].Category != "standing" || tickets[2].Row != "Rear" {
		t.Errorf("the tickets are %+v", tickets)
	}
}

// TestFeedHasOnlyChangedSeatsOfMany changes more seats than a command can list, and no two of them are neighbours.
func TestFeedHasOnlyChangedSeatsOfMany(t *testing.T) {
	o := newLedgerOffice(t)
	move := func(prefix, pit string) {
		_, _, err := o.PutChart(t.Context(), "large", enginetest.Chart(enginetest.Layout{
			Seats: 8400, PerRow: 100, Areas: []chart.Area{{AreaID: "pit", Name: "Pit", Category: pit, Capacity: 100}},
			Seat: func(i int, s *chart.Seat) {
				if i%2 == 0 {
					s.Number = prefix + s.Number
				}
			},
		}))
		o.ok(nil, err)
		o.ok(o.ChangeChart(t.Context(), engine.ChartChange{EventID: o.event, ChartID: "large"}))
	}
	move("", "standing")
	want := []string{o.sell("sandbox", "A-1"), o.sell("sandbox", "Z-99"), o.sell("sandbox")}
	o.sell("sandbox", "A-2")
	o.sell("sandbox", "Z-100")
	before, err := o.Feed(t.Context(), engine.FeedQuery{})
	o.ok(before, err)
	move("N", "seated")
	page, err := o.Feed(t.Context(), engine.FeedQuery{After: before.Next})
	o.ok(page, err)
	var got []string
	for _, item := range page.Items {
		got = append(got, item.Booking.BookingID)
	}
	if !slices.Equal(got, want) {
		t.Errorf("the feed has %v, want %v", got, want)
	}
}

func TestFeedHasRenamedSeats(t *testing.T) {
	o := newLedgerOffice(t)
	id := o.sell("sandbox", "A-1")
	o.sell("sandbox", "A-2")
	before, err := o.Feed(t.Context(), engine.FeedQuery{})
	o.ok(before, err)
	hall := enginetest.Chart(enginetest.Layout{Seats: 30, Areas: []chart.Area{{AreaID: "pit", Name: "Pit", Category: "standing", Capacity: 100}}})
	hall.Sections[0].Rows[0].Seats[0].SeatID = "first"
	_, _, err = o.PutChart(t.Context(), "renamed", hall)
	o.ok(nil, err)
	o.ok(o.ChangeChart(t.Context(), engine.ChartChange{EventID: o.event, ChartID: "renamed", Renamed: map[string]string{"A-1": "first"}}))
	page, err := o.Feed(t.Context(), engine.FeedQuery{After: before.Next})
	o.ok(page, err)
	if len(page.Items) != 1 || page.Items[0].Booking.BookingID != id || page.Items[0].Booking.SeatIDs[0] != "first" || page.Items[0].Booking.Ledger.Paid != 6000 {
		t.Errorf("the feed has %+v", page.Items)
	}
}
