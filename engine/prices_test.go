package engine_test

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/pricing"
)

// components writes a price as people would.
func components(p *pricing.Price) string {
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
	putChart(t, e, "house", houseChart())
	spec := engine.EventSpec{VenueID: "house", EventDate: "2030-07-01", ChartID: "house", Prices: map[string]engine.Money{"stalls": euros(4000), "circle": euros(2500)}}
	spec.TicketTypes = map[string]map[string]engine.Money{"child": {"stalls": euros(2000)}}
	spec.AllowGuessable = true
	if change != nil {
		change(&spec)
	}
	return must(e.CreateEvent(t.Context(), spec))(t)
}

// TestTicketTypes: one adult and one child cost 60 euros, in the response to the claim, when the hold is read, when it is paid, and on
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
	h := must(e.Hold(t.Context(), r))(t)
	want := fmt.Sprintf("%s 4000, %s child 2000, post 300, service 300, SUMMER -3000", seats[0], seats[1])
	if got := components(h.Price()); got != want || h.Amount != euros(3600) {
		t.Errorf("%v: %s, want %s", h.Amount, got, want)
	}
	read, err := e.HoldByID(t.Context(), h.HoldID)
	if err != nil || components(read.Price()) != want || read.Amount != h.Amount {
		t.Errorf("read again: %v, %s, %v", read.Amount, components(read.Price()), err)
	}
	r.SeatIDs = seats[2:3]
	r.Tickets = nil
	wantIs(t, "the voucher again", errOf(e.Hold(t.Context(), r)), engine.ErrVoucherUsedUp)
	b := book(t, e, h)
	if b.Amount == nil || *b.Amount != h.Amount || len(b.Tickets) != 2 {
		t.Fatalf("booked for %v with %d tickets", b.Amount, len(b.Tickets))
	}
	child := b.Tickets[slices.IndexFunc(b.Tickets, func(t engine.Ticket) bool { return t.SeatID == seats[1] })]
	if child.TicketType != "child" || child.Price == nil || *child.Price != euros(1100) {
		t.Errorf("the child's ticket: %+v, %v", child, child.Price)
	}
	got, err := e.CancelBooking(t.Context(), engine.CancelRequest{BookingID: b.BookingID, SeatIDs: seats[1:2]})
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
	for i, res := range e.HoldMany(t.Context(), []engine.HoldRequest{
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
		read, err := e.HoldByID(t.Context(), res.Hold.HoldID)
		if err != nil || res.Hold.Amount != euros(sum) || read.Amount != res.Hold.Amount || sum == 0 {
			t.Errorf("%d: %v, its parts %s; read: %v, %v", i, res.Hold.Amount, components(res.Hold.Price()), read.Amount, err)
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
	must(e.ChangeEvent(t.Context(), engine.EventChange{EventID: ev.EventID, Change: func(s *engine.EventSpec) error {
		s.Prices["stalls"] = euros(9000)
		s.Fees = map[string]engine.Fee{"service": {Per: engine.PerTicket, Amount: &engine.Money{Amount: 100, Currency: "EUR"}}}
		return nil
	}}))(t)
	if dear := hold(t, e, ev.EventID, seats[2]); dear.Amount != euros(9100) {
		t.Errorf("a new hold costs %v", dear.Amount)
	}
	if read, err := e.HoldByID(t.Context(), plain.HoldID); err != nil || read.Amount != euros(8000) {
		t.Errorf("the hold from before costs %v, %v", read.Amount, err)
	}
	b := book(t, e, plain)
	if b.Amount == nil || *b.Amount != euros(8000) || b.Tickets[0].Price == nil || *b.Tickets[0].Price != euros(4000) {
		t.Errorf("booked for %v, tickets %+v", b.Amount, b.Tickets)
	}
	got, err := e.CancelBooking(t.Context(), engine.CancelRequest{BookingID: b.BookingID, SeatIDs: seats[:1]})
	if err != nil || got.Refunded == nil || *got.Refunded != euros(4000) {
		t.Errorf("given back: %v, %v", got.Refunded, err)
	}
}

// TestSecondTry: after a declined payment the seats stay with the buyer if the event says so.
func TestSecondTry(t *testing.T) {
	t.Parallel()
	logger, said := newLog()
	e, _ := open(t, engine.Config{Groups: 1, Logger: logger})
	t.Cleanup(func() {
		if warnings := said.Lines("level=WARN"); len(warnings) > 0 {
			t.Errorf("operators are warned of a declined card: %s", warnings)
		}
	})
	ev := family(t, e, func(s *engine.EventSpec) { s.KeepAfterDecline = true })
	h := hold(t, e, ev.EventID, "A-1")
	_, err := e.Book(t.Context(), bookRequest(h, `{"method":"sandbox","outcome":"decline"}`))
	var declined *engine.PaymentDeclinedError
	if !errors.As(err, &declined) || !declined.StillHeld {
		t.Fatalf("declined: %v", err)
	}
	read, err := e.HoldByID(t.Context(), h.HoldID)
	if err != nil || read.Status != engine.HoldHeld || !read.ExpiresAt.Equal(h.ExpiresAt) || read.Payment.Status != engine.HoldPaymentDeclined {
		t.Errorf("after the decline: %+v, %v", read, err)
	}
	if b := book(t, e, h); *b.Amount != h.Amount {
		t.Errorf("booked for %v", b.Amount)
	}
}

// TestDoubtfulPrices: a category without a price gives a warning that its seats are free, and an unknown
// currency gives one too. An explicit price of 0 gives none.
func TestDoubtfulPrices(t *testing.T) {
	t.Parallel()
	e, _ := open(t, engine.Config{Groups: 1})
	putChart(t, e, "house", houseChart())
	euro := euros(100)
	for i, tt := range []struct {
		prices map[string]engine.Money
		want   map[string][]string // by the path of each warning: the numbers and names in its message
	}{
		{nil, map[string][]string{"prices.stalls": {"10 seats", "20 "}, "prices.circle": {"20 seats"}}},
		{map[string]engine.Money{"stalls": euro, "circle": {Currency: "EUR"}}, nil},
		{map[string]engine.Money{"stalls": {Currency: "EUE"}, "circle": {Currency: "EUE"}}, map[string][]string{"prices.circle.currency": {"EUE"}}},
	} {
		spec := engine.EventSpec{VenueID: "house", EventDate: fmt.Sprint("2094-07-0", i+1), ChartID: "house", Prices: tt.prices, IdempotencyKey: "k"}
		for range 2 {
			warnings := must(e.CreateEvent(t.Context(), spec))(t).Warnings
			if len(warnings) != len(tt.want) {
				t.Errorf("%v, want %v", warnings, tt.want)
			}
			for _, w := range warnings {
				if texts, ok := tt.want[w.Where]; !ok || !hasAll(w.Problem, texts...) {
					t.Errorf("%v, want %v", w, tt.want)
				}
			}
		}
		if ev, err := e.Event(t.Context(), "house:"+spec.EventDate); err != nil || ev.Warnings != nil {
			t.Errorf("read again: %v, %v", ev.Warnings, err)
		}
	}
}

// TestUnknownCategoryIsHelped: the error suggests the category that was probably meant, or the nearest one
// with a list of all.
func TestUnknownCategoryIsHelped(t *testing.T) {
	t.Parallel()
	e, _ := open(t, engine.Config{Groups: 1})
	c := smallChart(1)
	c.Categories = []chart.Category{{Name: "Front Stalls"}, {Name: "Circle"}, {Name: "stalls"}}
	putChart(t, e, "named", c)
	for name, want := range map[string]string{ // the quoted names in the message
		"front stalls ": `"front stalls " "Front Stalls"`,
		"Circel":        `"Circel" "Circle" "Front Stalls" "Circle" "stalls"`,
		"Balcony":       `"Balcony" "Front Stalls" "Circle" "stalls"`,
	} {
		_, err := e.CreateEvent(t.Context(), engine.EventSpec{
			VenueID: "v", EventDate: "2094-07-01", ChartID: "named", Prices: map[string]engine.Money{name: {Amount: 100, Currency: "EUR"}},
		})
		wantInvalid(t, name, err, "prices."+name)
		if quoted := regexp.MustCompile(`"[^"]*"`).FindAllString(fmt.Sprint(err), -1); strings.Join(quoted, " ") != want {
			t.Errorf("%v, want %s", err, want)
		}
	}
}

// countingBank counts the payments that it is asked to authorize.
type countingBank struct {
	payment.Provider
	asked atomic.Int32
}

func (b *countingBank) Authorize(ctx context.Context, c payment.Charge) (payment.Payment, error) {
	b.asked.Add(1)
	return b.Provider.Authorize(ctx, c)
}

func TestRetryOfAKeptDeclineAsksTheBankOnce(t *testing.T) {
	t.Parallel()
	bank := &countingBank{Provider: payment.NewSandbox(0)}
	e := start(t, engine.Config{Payments: map[string]payment.Provider{"sandbox": bank}})
	ev := family(t, e, func(s *engine.EventSpec) { s.KeepAfterDecline = true })
	pay := bookRequest(hold(t, e, ev.EventID, "A-1"), `{"method":"sandbox","outcome":"decline"}`)
	pay.IdempotencyKey = "order-1"
	pay.Email = "ada@example.org"
	for range 3 {
		_, err := e.Book(t.Context(), pay)
		if declined, ok := errors.AsType[*engine.PaymentDeclinedError](err); !ok || !declined.StillHeld {
			t.Fatal(err)
		}
	}
	if n := bank.asked.Load(); n != 1 {
		t.Errorf("the bank was asked %d times", n)
	}
	noError(t, enginetest.Check(e))

	// Another card may use the same key.
	pay.PaymentOptions = nil
	must(e.Book(t.Context(), pay))(t)
}
