package engine_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/payment"
)

// hall returns an engine with an event that has seats at 60.00 and places in the pit at 30.00.
func hall(t *testing.T) (*engine.Engine, string, *provider) {
	t.Helper()
	p := newProvider()
	e := enginetest.Open(t, enginetest.WithConfig(engine.Config{Payments: sandbox(p)}))
	return e, enginetest.Hall(t, e), p
}

func places(b engine.Booking) string {
	s := fmt.Sprint(b.SeatIDs)
	for _, a := range b.Areas {
		s += fmt.Sprintf(" %s %d", a.AreaID, a.Quantity)
	}
	return s
}

func TestMoveToSeatsOfTheSamePrice(t *testing.T) {
	t.Parallel()
	e, id, p := hall(t)
	b := book(t, e, hold(t, e, id, "A-1", "A-2"))
	awaitMoney(t, e, b.BookingID, engine.PaymentCaptured) // or the capture could be the newest change in the feed
	r := engine.MoveRequest{BookingID: b.BookingID, Seats: map[string]string{"A-1": "A-2", "A-2": "A-3"}, IdempotencyKey: "one"}
	moved, err := e.MoveBooking(t.Context(), r)
	if err != nil || places(moved) != "[A-2 A-3]" || moved.BookingID != b.BookingID || moved.Amount.Amount != 12000 || len(moved.Tickets) != 2 {
		t.Fatalf("%+v, %v", moved, err)
	}
	if again, err := e.MoveBooking(t.Context(), r); err != nil || places(again) != places(moved) {
		t.Errorf("repeated: %+v, %v", again, err)
	}
	r.Seats = map[string]string{"A-2": "B-1"}
	_, err = e.MoveBooking(t.Context(), r)
	wantRefusal(t, "other seats with the same key", err, engine.ErrIdempotencyMismatch)
	free := hold(t, e, id, "A-1") // the seat that was given back
	_, err = e.MoveBooking(t.Context(), engine.MoveRequest{BookingID: b.BookingID, Seats: map[string]string{"A-2": "B-1", "A-3": "A-1"}})
	var taken *engine.SeatsUnavailableError
	if !errors.As(err, &taken) || len(taken.Conflicts) != 1 || taken.Conflicts[0].SeatID != "A-1" {
		t.Errorf("a seat that %s has: %v", free.HolderID, err)
	}
	if now, err := e.BookingByID(t.Context(), b.BookingID); err != nil || places(now) != "[A-2 A-3]" || p.count("refund") != 0 {
		t.Errorf("%+v, %v", now, err)
	}
	feed, err := e.Feed(t.Context(), engine.FeedQuery{})
	if err != nil || len(feed.Items) != 1 || feed.Items[0].Type != "booking.moved" {
		t.Errorf("%+v, %v", feed, err)
	}
}

func TestMoveToCheaperPlacesRefunds(t *testing.T) {
	t.Parallel()
	e, id, p := hall(t)
	h := hold(t, e, id, "A-1", "A-2")
	b := book(t, e, h)
	awaitMoney(t, e, b.BookingID, engine.PaymentCaptured)
	moved, err := e.MoveBooking(t.Context(), engine.MoveRequest{BookingID: b.BookingID, Seats: map[string]string{"A-1": "pit"}})
	if err != nil || places(moved) != "[A-2] pit 1" || moved.Refunded == nil || moved.Refunded.Amount != 3000 || p.charge(t, h).Refunded != 3000 {
		t.Fatalf("%+v, %v", moved, err)
	}
	// Back to the seat that was there before: the difference is paid again, as a payment of its own.
	back := engine.MoveRequest{BookingID: b.BookingID, Seats: map[string]string{"pit": "A-1"}, IdempotencyKey: "back"}
	_, err = e.MoveBooking(t.Context(), back)
	var due *engine.PaymentRequiredError
	if !errors.As(err, &due) || due.Amount != euros(3000) || engine.OutcomeOf(err) != engine.OutcomeNotApplied {
		t.Fatalf("without a payment: %v", err)
	}
	back.PaymentMethod = "sandbox"
	back.PaymentOptions = json.RawMessage(`{"method":"sandbox"}`)
	var charged string
	p.authorize = func(ctx context.Context, c payment.Charge) (payment.Payment, error) {
		charged = c.Reference
		return p.Sandbox.Authorize(ctx, c)
	}
	moved, err = e.MoveBooking(t.Context(), back)
	if err != nil || places(moved) != "[A-1 A-2]" || moved.Amount.Amount != 15000 || moved.Refunded.Amount != 3000 || moved.PaymentStatus != engine.PaymentCaptured {
		t.Fatalf("%+v, %v", moved, err)
	}
	if again, err := e.MoveBooking(t.Context(), back); err != nil || places(again) != places(moved) || p.count("authorize") != 2 {
		t.Errorf("repeated: %+v, %v; provider was told %v", again, err, p.callList())
	}
	if difference, err := e.HoldByID(t.Context(), charged); err != nil || difference.BookingID != b.BookingID || difference.Payment.BookingID != b.BookingID {
		t.Errorf("the provider knows the difference by the hold %+v, %v", difference, err)
	}
	all, err := e.Bookings(t.Context(), engine.BookingQuery{EventID: id})
	if err != nil || len(all.Items) != 1 {
		t.Errorf("%+v, %v", all, err)
	}
	whole, err := e.CancelBooking(t.Context(), engine.CancelRequest{BookingID: b.BookingID})
	if err != nil || whole.Status != engine.BookingCancelled {
		t.Fatalf("%+v, %v", whole, err)
	}
	whole = awaitMoney(t, e, b.BookingID, engine.PaymentRefunded)
	if whole.Refunded.Amount != 15000 || p.count("refund") != 3 || p.charge(t, h).Refunded != 12000 {
		t.Errorf("%+v; provider was told %v", whole, p.callList())
	}
	hold(t, e, id, "A-1", "A-2")
}

func TestMoveWithADeclinedCardChangesNothing(t *testing.T) {
	t.Parallel()
	e, id, p := hall(t)
	h, err := e.Hold(t.Context(), keyed(engine.HoldRequest{EventID: id, HolderID: "ada", Areas: []engine.AreaRequest{{AreaID: "pit", Quantity: 2}}}))
	if err != nil {
		t.Fatal(err)
	}
	b := book(t, e, h)
	r := engine.MoveRequest{
		BookingID: b.BookingID, Seats: map[string]string{"pit": "A-1"}, IdempotencyKey: "one",
		PaymentMethod: "sandbox", PaymentOptions: json.RawMessage(`{"method":"sandbox","outcome":"decline"}`),
	}
	for range 2 {
		_, err = e.MoveBooking(t.Context(), r)
		wantRefusal(t, "a declined card", err, engine.ErrPaymentDeclined)
	}
	if now, err := e.BookingByID(t.Context(), b.BookingID); err != nil || places(now) != "[] pit 2" || now.Amount.Amount != 6000 || p.count("authorize") != 2 {
		t.Errorf("%+v, %v", now, err)
	}
	hold(t, e, id, "A-1")
}

// TestMoveWhoseBookingIsCancelled: the money of the difference goes back, and nobody keeps a seat.
func TestMoveWhoseBookingIsCancelled(t *testing.T) {
	t.Parallel()
	e, id, p := hall(t)
	h := must(e.Hold(t.Context(), keyed(engine.HoldRequest{EventID: id, HolderID: "ada", Areas: []engine.AreaRequest{{AreaID: "pit", Quantity: 1}}})))(t)
	b := book(t, e, h)
	awaitMoney(t, e, b.BookingID, engine.PaymentCaptured)
	asked := make(chan struct{})
	answer := make(chan struct{})
	p.capture = func(ctx context.Context, c payment.Call) (payment.Payment, error) {
		close(asked)
		<-answer
		return p.Sandbox.Capture(ctx, c)
	}
	failed := make(chan error)
	go func() {
		_, err := e.MoveBooking(t.Context(), engine.MoveRequest{
			BookingID: b.BookingID, Seats: map[string]string{"pit": "A-1"}, PaymentMethod: "sandbox", PaymentOptions: json.RawMessage(`{"method":"sandbox"}`),
		})
		failed <- err
	}()
	<-asked
	must(e.CancelBooking(t.Context(), engine.CancelRequest{BookingID: b.BookingID}))(t)
	close(answer)
	if err := <-failed; err == nil {
		t.Error("the move of a cancelled booking succeeded")
	}
	hold(t, e, id, "A-1")
	eventually(t, "the difference goes back", func() bool {
		open, err := e.OpenPayments(t.Context(), engine.PaymentQuery{})
		return err == nil && len(open.Items) == 0
	})
	if calls := p.callList(); !slices.Contains(calls, "refund") && !slices.Contains(calls, "void") {
		t.Errorf("provider was told %v", calls)
	}
}
