package engine_test

import (
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/raftfsm/testkit"
)

// parts writes a price as people would.
func parts(p *engine.Price) string {
	if p == nil {
		return "none"
	}
	var all []string
	for _, l := range p.Places {
		all = append(all, strings.TrimSpace(fmt.Sprint(l.SeatID, l.AreaID, " ", l.TicketType))+" "+fmt.Sprint(l.Price.Amount))
	}
	for _, f := range p.Fees {
		all = append(all, fmt.Sprint(f.Name, " ", f.Amount.Amount))
	}
	for _, d := range p.Discounts {
		all = append(all, fmt.Sprint(d.Voucher, " -", d.Amount.Amount))
	}
	return strings.Join(all, ", ")
}

// family is an event with a price of every kind. Its chart has stalls A-1…, a circle, and a standing area pit.
func family(t *testing.T, e *engine.Engine, change func(*engine.EventSpec)) engine.Event {
	t.Helper()
	if _, _, err := e.PutChart(testContext(t), "house", houseChart()); err != nil {
		t.Fatal(err)
	}
	spec := engine.EventSpec{VenueID: "house", EventDate: "2030-07-01", ChartID: "house", Prices: map[string]engine.Money{"stalls": euros(4000), "circle": euros(2500)}}
	spec.TicketTypes = map[string]map[string]engine.Money{"child": {"stalls": euros(2000)}}
	if change != nil {
		change(&spec)
	}
	ev, err := e.CreateEvent(testContext(t), spec)
	if err != nil {
		t.Fatal(err)
	}
	return ev
}

// TestTicketTypes: one adult and one child cost 60 euros, in the answer to the claim, when the hold is read, when it is paid, and on
// the tickets; a child's ticket that is given back brings what it cost.
func TestTicketTypes(t *testing.T) {
	t.Parallel()
	e, _ := open(t, engine.Config{Groups: 1})
	ev := family(t, e, func(s *engine.EventSpec) {
		s.Fees = map[string]engine.Fee{"service": {Per: engine.PerTicket, Percent: 10_00}, "post": {Per: engine.PerBooking, Amount: &engine.Money{Amount: 300, Currency: "EUR"}}}
		s.Vouchers = map[string]engine.Voucher{"summer": {Percent: 50_00, Uses: 1}}
	})
	seats := seatIDs(1, 10)
	r := engine.HoldRequest{EventID: ev.EventID, SeatIDs: seats[:2], HolderID: "ann", Tickets: []engine.TicketRequest{{Type: "child", SeatID: seats[1]}}, Voucher: " Summer"}
	h, err := e.Hold(testContext(t), r)
	if err != nil {
		t.Fatal(err)
	}
	want := fmt.Sprintf("%s 4000, %s child 2000, post 300, service 300, SUMMER -3000", seats[0], seats[1])
	if got := parts(h.Price()); got != want || h.Amount != euros(3600) {
		t.Errorf("%v: %s, want %s", h.Amount, got, want)
	}
	read, err := e.HoldByID(testContext(t), h.HoldID)
	if err != nil || parts(read.Price()) != want || read.Amount != h.Amount {
		t.Errorf("read again: %v, %s, %v", read.Amount, parts(read.Price()), err)
	}
	r.SeatIDs, r.Tickets = seats[2:3], nil
	if _, err := e.Hold(testContext(t), r); !errors.Is(err, engine.ErrVoucherUsedUp) {
		t.Errorf("the voucher again: %v", err)
	}
	b := book(t, e, h)
	if b.Amount == nil || *b.Amount != h.Amount || len(b.Tickets) != 2 {
		t.Fatalf("booked for %v with %d tickets", b.Amount, len(b.Tickets))
	}
	child := b.Tickets[slices.IndexFunc(b.Tickets, func(t engine.Ticket) bool { return t.SeatID == seats[1] })]
	if child.TicketType != "child" || child.Price == nil || *child.Price != euros(1100) {
		t.Errorf("the child's ticket: %+v, %v", child, child.Price)
	}
	got, err := e.CancelBooking(testContext(t), engine.CancelRequest{BookingID: b.BookingID, SeatIDs: seats[1:2]})
	if err != nil || got.Refunded == nil || *got.Refunded != euros(1100) {
		t.Errorf("given back: %v, %v", got.Refunded, err)
	}
}

// TestPricesOfPlainClaims: claims that say nothing about tickets cost what the price list says, also several at once.
func TestPricesOfPlainClaims(t *testing.T) {
	t.Parallel()
	e, _ := open(t, engine.Config{Groups: 1})
	ev := family(t, e, nil)
	seats := seatIDs(1, 10)
	for i, res := range e.HoldMany(testContext(t), []engine.HoldRequest{
		{EventID: ev.EventID, SeatIDs: seats[:1], HolderID: "ann"},
		{EventID: ev.EventID, SeatIDs: []string{seats[2], seats[1]}, HolderID: "bob"},
		{EventID: ev.EventID, Areas: []engine.AreaRequest{{AreaID: "pit", Quantity: 2}}, HolderID: "cyd"},
		{EventID: ev.EventID, Best: &engine.BestRequest{Quantity: 2, Category: "stalls"}, HolderID: "dan", Tickets: []engine.TicketRequest{{Type: "child"}}},
	}) {
		if res.Err != nil {
			t.Fatal(i, res.Err)
		}
		sum := int64(0)
		for _, p := range res.Hold.Price().Places {
			sum += p.Price.Amount
		}
		read, err := e.HoldByID(testContext(t), res.Hold.HoldID)
		if err != nil || res.Hold.Amount != euros(sum) || read.Amount != res.Hold.Amount || sum == 0 {
			t.Errorf("%d: %v, its parts %s; read: %v, %v", i, res.Hold.Amount, parts(res.Hold.Price()), read.Amount, err)
		}
		if want := []int64{4000, 8000, 8000, 6000}[i]; sum != want {
			t.Errorf("%d costs %d, want %d", i, sum, want)
		}
	}
}

// TestHoldsKeepTheirPrice: a hold, its booking and its refund keep the price that the hold was made with.
func TestHoldsKeepTheirPrice(t *testing.T) {
	t.Parallel()
	e, _ := open(t, engine.Config{Groups: 1})
	ev := family(t, e, nil)
	seats := seatIDs(1, 10)
	plain := hold(t, e, ev.EventID, seats[0], seats[1])
	if _, err := e.ChangeEvent(testContext(t), engine.EventChange{EventID: ev.EventID, Change: func(s *engine.EventSpec) error {
		s.Prices["stalls"] = euros(9000)
		s.Fees = map[string]engine.Fee{"service": {Per: engine.PerTicket, Amount: &engine.Money{Amount: 100, Currency: "EUR"}}}
		return nil
	}}); err != nil {
		t.Fatal(err)
	}
	if dear := hold(t, e, ev.EventID, seats[2]); dear.Amount != euros(9100) {
		t.Errorf("a new hold costs %v", dear.Amount)
	}
	if read, err := e.HoldByID(testContext(t), plain.HoldID); err != nil || read.Amount != euros(8000) {
		t.Errorf("the hold from before costs %v, %v", read.Amount, err)
	}
	b := book(t, e, plain)
	if b.Amount == nil || *b.Amount != euros(8000) || b.Tickets[0].Price == nil || *b.Tickets[0].Price != euros(4000) {
		t.Errorf("booked for %v, tickets %+v", b.Amount, b.Tickets)
	}
	got, err := e.CancelBooking(testContext(t), engine.CancelRequest{BookingID: b.BookingID, SeatIDs: seats[:1]})
	if err != nil || got.Refunded == nil || *got.Refunded != euros(4000) {
		t.Errorf("given back: %v, %v", got.Refunded, err)
	}
}

// TestSecondTry: after a declined payment the seats stay with the buyer if the event says so.
func TestSecondTry(t *testing.T) {
	t.Parallel()
	said := &testkit.Text{}
	e, _ := open(t, engine.Config{Groups: 1, Logger: slog.New(slog.NewTextHandler(said, nil))})
	t.Cleanup(func() {
		if strings.Contains(said.String(), "could not be made") {
			t.Errorf("operators are warned of a declined card: %s", said)
		}
	})
	ev := family(t, e, func(s *engine.EventSpec) { s.KeepAfterDecline = true })
	h := hold(t, e, ev.EventID, "A-1")
	_, err := e.Book(testContext(t), bookRequest(h, `{"method":"sandbox","outcome":"decline"}`))
	var declined *engine.PaymentDeclinedError
	if !errors.As(err, &declined) || !declined.StillHeld {
		t.Fatalf("declined: %v", err)
	}
	read, err := e.HoldByID(testContext(t), h.HoldID)
	if err != nil || read.Status != engine.HoldHeld || !read.ExpiresAt.Equal(h.ExpiresAt) || read.Payment.Status != engine.HoldPaymentDeclined {
		t.Errorf("after the decline: %+v, %v", read, err)
	}
	if b := book(t, e, h); *b.Amount != h.Amount {
		t.Errorf("booked for %v", b.Amount)
	}
}
