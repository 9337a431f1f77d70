package engine_test

import (
	"context"
	"errors"
	"fmt"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/payment"
)

// TestCancelSomeSeats: cancelled seats are free again and refunded, and the others keep their tickets.
func TestCancelSomeSeats(t *testing.T) {
	t.Parallel()
	e, id, p := withProvider(t)
	h := hold(t, e, id, "A-1", "A-2", "A-3")
	b := book(t, e, h)
	awaitMoney(t, e, b.BookingID, engine.PaymentCaptured)
	left, err := e.CancelBooking(t.Context(), engine.CancelRequest{BookingID: b.BookingID, SeatIDs: []string{"A-2"}, IdempotencyKey: "one"})
	if err != nil || left.Status != engine.BookingBooked || fmt.Sprint(left.SeatIDs) != "[A-1 A-3]" || left.Amount.Amount != 15000 ||
		left.Refunded == nil || left.Refunded.Amount != 5000 || left.PaymentStatus != engine.PaymentCaptured {
		t.Fatalf("%+v, %v", left, err)
	}
	if len(left.Tickets) != 2 || left.Tickets[0] != ticketLike(b.Tickets[0], left.Tickets[0]) || left.Tickets[1].TicketID != b.Tickets[2].TicketID {
		t.Errorf("%+v, before %+v", left.Tickets, b.Tickets)
	}
	again, err := e.CancelBooking(t.Context(), engine.CancelRequest{BookingID: b.BookingID, SeatIDs: []string{"A-2"}, IdempotencyKey: "one"})
	if err != nil || len(again.SeatIDs) != 2 || p.count("refund") != 1 {
		t.Errorf("%+v, %v; provider was told %v", again, err, p.callList())
	}
	_, err = e.CancelBooking(t.Context(), engine.CancelRequest{BookingID: b.BookingID, SeatIDs: []string{"A-2"}})
	wantRefusal(t, "seat that is gone", err, engine.ErrNotOfBooking)
	hold(t, e, id, "A-2")
	whole, err := e.CancelBooking(t.Context(), engine.CancelRequest{BookingID: b.BookingID})
	if err != nil || whole.Status != engine.BookingCancelled || whole.Refunded.Amount != 15000 || whole.PaymentStatus != engine.PaymentRefunded || len(whole.Tickets) != 0 {
		t.Errorf("%+v, %v", whole, err)
	}
	if got := p.charge(t, h); got.Status != payment.Refunded || got.Refunded != 15000 || p.count("refund") != 2 {
		t.Errorf("%+v, provider was told %v", got, p.callList())
	}
	whole, err = e.CancelBooking(t.Context(), engine.CancelRequest{BookingID: b.BookingID})
	if err != nil || whole.Refunded.Amount != 15000 {
		t.Errorf("cancelled twice: %+v, %v", whole, err)
	}
	hold(t, e, id, "A-1", "A-3")
}

// ticketLike returns a with b's pointer to the price if the prices are equal.
func ticketLike(a, b engine.Ticket) engine.Ticket {
	if a.Price != nil && b.Price != nil && *a.Price == *b.Price {
		a.Price = b.Price
	}
	return a
}

// TestCancelBeforeCapture: money that is only reserved is released, not captured.
func TestCancelBeforeCapture(t *testing.T) {
	t.Parallel()
	e, id, p := withProvider(t)
	h := hold(t, e, id, "A-1")
	broken := errors.New("connection reset")
	asked := make(chan struct{})
	p.capture = func(ctx context.Context, c payment.Call) (payment.Payment, error) {
		close(asked)
		<-ctx.Done() // the cancellation ends this call, and its answer no longer counts
		return payment.Payment{}, broken
	}
	b := book(t, e, h)
	<-asked
	got, err := e.CancelBooking(t.Context(), engine.CancelRequest{BookingID: b.BookingID})
	if err != nil || got.Status != engine.BookingCancelled || got.PaymentStatus != engine.PaymentRefunded || got.Refunded != nil {
		t.Errorf("%+v, %v", got, err)
	}
	if p.charge(t, h).Status != payment.Voided || p.count("refund") != 0 {
		t.Errorf("provider was told %v", p.callList())
	}
}

// TestCancelWhatIsNotOfIt: cancelling seats that are not in the booking gives an error that says so.
func TestCancelWhatIsNotOfIt(t *testing.T) {
	t.Parallel()
	e, id, p := withProvider(t)
	b := book(t, e, hold(t, e, id, "A-1"))
	awaitMoney(t, e, b.BookingID, engine.PaymentCaptured)
	for _, seats := range [][]string{{"A-2"}, {"A-1", "A-2"}} {
		_, err := e.CancelBooking(t.Context(), engine.CancelRequest{BookingID: b.BookingID, SeatIDs: seats})
		wantRefusal(t, fmt.Sprint(seats), err, engine.ErrNotOfBooking)
	}
	_, err := e.CancelBooking(t.Context(), engine.CancelRequest{BookingID: b.BookingID, SeatIDs: []string{"Z-1"}})
	wantRefusal(t, "unknown seat", err, engine.ErrUnknownSeat)
	_, err = e.CancelBooking(t.Context(), engine.CancelRequest{BookingID: b.BookingID, SeatIDs: []string{"A-1", "A-1"}})
	wantInvalid(t, "twice", err, "seat_ids[1]")
	_, err = e.CancelBooking(t.Context(), engine.CancelRequest{BookingID: b.BookingID, Areas: []engine.AreaRequest{{AreaID: "floor", Quantity: 1}}, IdempotencyKey: newKey()})
	wantRefusal(t, "unknown area", err, engine.ErrUnknownArea)
	if p.count("refund") != 0 {
		t.Errorf("provider was told %v", p.callList())
	}
}

// TestCancelIsRetried: a refund whose response is lost is made only once.
func TestCancelIsRetried(t *testing.T) {
	t.Parallel()
	e, id, p := withProvider(t)
	h := hold(t, e, id, "A-1", "A-2")
	b := book(t, e, h)
	awaitMoney(t, e, b.BookingID, engine.PaymentCaptured)
	p.refund = func(ctx context.Context, c payment.Call) (payment.Payment, error) {
		wantIs(t, "Refund", errOf(p.Sandbox.Refund(ctx, c)), nil)
		return payment.Payment{}, errors.New("connection reset")
	}
	got, err := e.CancelBooking(t.Context(), engine.CancelRequest{BookingID: b.BookingID, SeatIDs: []string{"A-1"}})
	if err != nil || got.Refunded == nil || got.Refunded.Amount != 5000 || p.charge(t, h).Refunded != 5000 || p.count("refund") != 1 {
		t.Errorf("%+v, %v; provider was told %v", got, err, p.callList())
	}
}

// TestRefusedRefundIsOneAlarm: a refused refund is retried until it succeeds and raises one alarm, although
// each refusal has another text. A third refusal would begin the slow retries, for which CancelBooking does not wait.
func TestRefusedRefundIsOneAlarm(t *testing.T) {
	t.Parallel()
	p := newProvider()
	reg := prometheus.NewRegistry()
	e, id := open(t, engine.Config{Groups: 1, Registerer: reg, Payments: sandbox(p)})
	h := hold(t, e, id, "A-1")
	b := book(t, e, h)
	awaitMoney(t, e, b.BookingID, engine.PaymentCaptured)
	p.refund = func(ctx context.Context, c payment.Call) (payment.Payment, error) {
		if n := p.count("refund"); n < 3 {
			return payment.Payment{}, fmt.Errorf("%w: no balance (request req_%d)", payment.ErrRejected, n)
		}
		return p.Sandbox.Refund(ctx, c)
	}
	if got, err := e.CancelBooking(t.Context(), engine.CancelRequest{BookingID: b.BookingID}); err != nil || got.PaymentStatus != engine.PaymentRefunded {
		t.Fatalf("%+v, %v; provider was told %v", got, err, p.callList())
	}
	if n := metric(t, reg, "usher_checkout_alarms_total", ""); n != 1 || p.count("refund") != 3 {
		t.Errorf("%v alarms, provider was told %v", n, p.callList())
	}
}

// TestTicketsDiffer: no two tickets have the same id, in one booking or in different ones.
func TestTicketsDiffer(t *testing.T) {
	t.Parallel()
	e, id, _ := withProvider(t)
	seen := map[string]bool{}
	for _, seats := range [][]string{{"A-1", "A-2"}, {"B-1"}} {
		b := book(t, e, hold(t, e, id, seats...))
		read := must(e.BookingByID(t.Context(), b.BookingID))(t)
		for i, ticket := range b.Tickets {
			if seen[ticket.TicketID] || len(ticket.TicketID) != 40 || ticket.SeatID != seats[i] || ticket.EventID != id || read.Tickets[i].TicketID != ticket.TicketID {
				t.Errorf("%+v", ticket)
			}
			seen[ticket.TicketID] = true
		}
	}
	if len(seen) != 3 {
		t.Errorf("%d tickets", len(seen))
	}
}

// TestPartOfSeveralEventsCannotBeCancelled: the error gives the real reason, also for a seat that the first event lacks.
func TestPartOfSeveralEventsCannotBeCancelled(t *testing.T) {
	t.Parallel()
	e := start(t, engine.Config{})
	items := []engine.ItemRequest{
		{EventID: eventOn(t, e, "studio", smallChart(1)), SeatIDs: []string{"A-1"}},
		{EventID: eventOn(t, e, "hall", smallChart(2)), SeatIDs: []string{"B-1"}},
	}
	b := book(t, e, must(e.Hold(t.Context(), engine.HoldRequest{Items: items, HolderID: "ada"}))(t))
	for _, seat := range []string{"A-1", "B-1"} {
		wantInvalid(t, seat, errOf(e.CancelBooking(t.Context(), engine.CancelRequest{BookingID: b.BookingID, SeatIDs: []string{seat}})), "seat_ids")
	}
}
