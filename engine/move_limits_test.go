package engine_test

import (
	"context"
	"errors"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/shard"
)

// whilePaying makes a move, and calls meanwhile before its payment is authorized.
func (s limitedSale) whilePaying(r engine.MoveRequest, meanwhile func()) error {
	s.t.Helper()
	paying := make(chan struct{})
	resume := make(chan struct{})
	s.bank.authorize = func(ctx context.Context, c payment.Charge) (payment.Payment, error) {
		if !isClosed(paying) {
			close(paying)
			<-resume
		}
		return s.bank.Sandbox.Authorize(ctx, c)
	}
	r.PaymentMethod = "sandbox"
	result := make(chan error, 1)
	go func() { result <- errOf(s.MoveBooking(s.t.Context(), r)) }()
	select {
	case err := <-result:
		s.t.Fatalf("the move has ended without a payment: %v", err)
	case <-paying:
	}
	func() {
		defer close(resume)
		meanwhile()
		noError(s.t, enginetest.Check(s.Engine))
	}()
	err := <-result
	enginetest.Drain(s.t, s.Engine)
	return err
}

func isClosed(c chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}

func twoEach(s *engine.EventSpec) { s.Limits = &engine.Limits{PerHolder: 2} }

func TestPlacesThatAwaitAPaymentCountForTheirHolder(t *testing.T) {
	t.Parallel()
	for name, limit := range map[string]func(*engine.EventSpec){
		"per holder":   twoEach,
		"per product":  func(s *engine.EventSpec) { s.Limits = &engine.Limits{PerProduct: map[string]int{"pit": 2}} },
		"waiting room": fourForTheTour,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newLimitedSale(t)
			nights := s.tour(limit)
			inPit := func(night int, holder string, places int) engine.HoldRequest {
				return engine.HoldRequest{EventID: nights[night], HolderID: holder, Areas: pit(places), AtCounter: true}
			}
			b := s.sell(inPit(0, "ada", 2))
			err := s.whilePaying(engine.MoveRequest{BookingID: b.BookingID, Through: nights[1]}, func() {
				refused(t, s.Engine, inPit(1, "ada", 1), engine.ErrLimitExceeded)
				claim(t, s.Engine, inPit(1, "bob", 2))
				if own := must(s.Holds(t.Context(), engine.HoldQuery{EventID: nights[1], HolderID: "ada"}))(t); len(own.Items) > 0 {
					t.Errorf("the buyer has the holds %+v", own.Items)
				}
			})
			noError(t, err)

			// The places count once, and only while the booking has them.
			must(s.MoveBooking(t.Context(), engine.MoveRequest{BookingID: b.BookingID, Through: nights[0]}))(t)
			claim(t, s.Engine, inPit(1, "ada", 2))
		})
	}
}

func TestPlacesThatAwaitAPaymentCountAgainstOtherChanges(t *testing.T) {
	t.Parallel()
	s := newLimitedSale(t)
	nights := s.tour(twoEach)
	stay := s.sell(counterClaim(nights[0], "ada", "A-1", "A-2"))
	other := s.sell(counterClaim(nights[2], "ada", "B-1"))
	noError(t, s.whilePaying(engine.MoveRequest{BookingID: stay.BookingID, Through: nights[1]}, func() {
		exchange := engine.MoveRequest{BookingID: other.BookingID, EventID: nights[1]}
		wantIs(t, "the preview", errOf(s.PreviewMove(t.Context(), exchange)), engine.ErrLimitExceeded)
		wantIs(t, "the exchange", errOf(s.MoveBooking(t.Context(), exchange)), engine.ErrLimitExceeded)

		// A limit that is lowered meanwhile does not undo what is being paid.
		mustChange(t, s.Engine, nights[1], func(s *engine.EventSpec) { s.Limits = &engine.Limits{PerHolder: 1} })
	}))
}

func TestPlacesThatAwaitAPaymentCountAsHeldByTheBuyer(t *testing.T) {
	t.Parallel()
	s := newLimitedSale(t)
	nights := s.tour(nil)
	stay := s.sell(counterClaim(nights[0], "ada", "A-1", "A-2"))
	standing := s.sell(engine.HoldRequest{EventID: nights[2], HolderID: "ada", Areas: pit(2)})
	toSeats := []engine.MoveRequest{
		{BookingID: stay.BookingID, Through: nights[1]},
		{BookingID: standing.BookingID, Best: &engine.BestRequest{Quantity: 2}, BestFor: []string{standing.Tickets[0].TicketID, standing.Tickets[1].TicketID}},
	}
	for i, move := range toSeats {
		noError(t, s.whilePaying(move, func() {
			_, err := s.Hold(asBuyer(t, "ada"), engine.HoldRequest{EventID: nights[i+1], HolderID: "ada", SeatIDs: []string{"C-10"}, Areas: pit(98)})
			if limit, ok := errors.AsType[*engine.LimitError](err); !ok || !limit.AtATime || limit.Has != 2 {
				t.Errorf("a claim during move %d: %v", i, err)
			}
		}))
	}
}

func TestPaidChangeThatLostItsHoldKeepsTheLimit(t *testing.T) {
	t.Parallel()
	for _, limit := range []func(*engine.EventSpec){twoEach, fourForTheTour} {
		s := newLimitedSale(t)
		nights := s.tour(limit)
		b := s.sell(counterClaim(nights[0], "ada", "A-1", "A-2"))
		err := s.whilePaying(engine.MoveRequest{BookingID: b.BookingID, Through: nights[1]}, func() {
			aside := must(s.Holds(t.Context(), engine.HoldQuery{HolderID: shard.ExchangeHolder}))(t).Items[0]
			noError(t, s.Release(t.Context(), engine.ReleaseRequest{HoldID: aside.HoldID}))
			claim(t, s.Engine, counterClaim(nights[1], "ada", "B-1"))
		})
		wantIs(t, "the extension", err, engine.ErrBookingChanged)
		b = must(s.BookingByID(t.Context(), b.BookingID))(t)
		if len(b.Tickets) != 2 || b.Ledger.Net != 120_00 {
			t.Errorf("the booking has %d tickets for %d", len(b.Tickets), b.Ledger.Net)
		}
	}
}
