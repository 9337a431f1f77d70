package stripe_test

import (
	"bytes"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/engine/report"
	"github.com/usherhq/usher/internal/fakestripe"
)

// refundPoll is how often the engine asks Stripe for failed refunds.
const refundPoll = 10 * time.Minute

// withAndWithoutWebhooks runs a test on a shop that learns of Stripe's changes at once, and on one that has to poll.
func withAndWithoutWebhooks(t *testing.T, test func(s *redirectShop)) {
	for _, hooks := range []bool{true, false} {
		t.Run(fmt.Sprint("webhooks=", hooks), func(t *testing.T) {
			t.Parallel()
			test(openRedirectShop(t, hooks, fakestripe.Config{}))
		})
	}
}

func (s *redirectShop) sellByCard(seats ...string) engine.Booking {
	b := must(s.e.Book(s.Context(), payWith(hold(s.T, s.e, s.event, seats...), "pm_card_visa")))(s)
	return awaitMoney(s.T, s.e, b.BookingID, engine.PaymentCaptured)
}

// returnRefund lets the bank return a payment's refund with this index, and waits until the engine can know.
func (s *redirectShop) returnRefund(paymentID string, index int) {
	enginetest.Drain(s, s.e)
	noError(s, s.fake.SetRefund(s.fake.Refunds(paymentID)[index].ID, "failed", "expired_or_canceled_card"))
	s.learn(refundPoll)
}

// wantOwed checks that every view of a booking has these amounts as owed and as received by the buyer. The event must have no other
// refunds.
func (s *redirectShop) wantOwed(b engine.Booking, owed, received int64) engine.Booking {
	s.Helper()
	enginetest.Drain(s, s.e)
	ctx := s.Context()
	amountOf := func(m *engine.Money) int64 {
		if m == nil {
			return 0
		}
		return m.Amount
	}
	b = must(s.e.BookingByID(ctx, b.BookingID))(s)
	if l := b.Ledger; l.Owed != owed || l.Refunds.Succeeded != received || l.Balance.Other > 0 {
		s.Fatalf("the ledger is %+v, want %d owed and %d received", l, owed, received)
	}
	if amountOf(b.Owed) != owed || amountOf(b.ToReturn) != owed || amountOf(b.Refunded) != received {
		s.Errorf("the booking has %v owed, %v to return and %v refunded", b.Owed, b.ToReturn, b.Refunded)
	}
	sales := must(boxoffice.Of(s.e).Reports().Event(ctx, report.EventQuery{EventID: s.event, By: "category"}))(s)
	if sales.Total.Owed.Amount != owed || sales.Items[0].Owed.Amount != owed || sales.Total.Refunded.Amount != b.Ledger.Refunded {
		s.Errorf("the report has %+v", sales)
	}
	if listed := must(s.e.Bookings(ctx, engine.BookingQuery{EventID: s.event, Owed: true}))(s).Items; (len(listed) == 1) != (owed > 0) {
		s.Errorf("%d bookings are listed as owed", len(listed))
	}
	if got := s.failedAmount(); got != owed {
		s.Errorf("the failed refunds add up to %d", got)
	}
	return b
}

func (s *redirectShop) failedAmount() (sum int64) {
	for _, f := range openPayments(s.T, s.e).FailedRefunds {
		sum += f.Amount.Amount
	}
	return sum
}

func (s *redirectShop) payOut(b engine.Booking, cents int64) error {
	return errOf(boxoffice.Of(s.e).PayOut(s.Context(), boxoffice.PayoutRequest{BookingID: b.BookingID, Amount: new(euros(cents)), By: "ann", With: "cash"}))
}

func TestReturnedRefundIsOwedUntilItIsPaidOut(t *testing.T) {
	withAndWithoutWebhooks(t, func(s *redirectShop) {
		b := s.sellByCard("A-1")
		cancelSeats(s.T, s.e, b)
		s.wantOwed(b, 0, 5000)
		cursor := must(s.e.Feed(s.Context(), engine.FeedQuery{}))(s).Next

		s.returnRefund(b.PaymentID, 0)
		b = s.wantOwed(b, 5000, 0)
		if b.PaymentStatus != engine.PaymentRefunding {
			s.Errorf("the payment is %s", b.PaymentStatus)
		}
		if changes := must(s.e.Feed(s.Context(), engine.FeedQuery{After: cursor}))(s).Items; len(changes) != 1 || changes[0].Booking.Owed == nil {
			s.Errorf("the feed has %+v", changes)
		}

		s.fake.ForgetEvents()
		s.advance(refundPoll)
		s.wantOwed(b, 5000, 0)
		noError(s, enginetest.Snapshot(s.e))

		noError(s, s.payOut(b, 5000))
		wantIs(s, "a second payout", s.payOut(b, 5000), engine.ErrBookingChanged)
		s.advance(refundPoll)
		b = s.wantOwed(b, 0, 5000)
		if b.PaymentStatus != engine.PaymentRefunded || b.Ledger.Entries[1].PaidOutBy != "ann" {
			s.Errorf("the payment is %s with %+v", b.PaymentStatus, b.Ledger.Entries)
		}
	})
}

// The restored engine has no provider, so only its own state can tell it of the refund.
func TestReturnedRefundSurvivesARestoreAndASnapshot(t *testing.T) {
	t.Parallel()
	s := openRedirectShop(t, true, fakestripe.Config{})
	b := s.sellByCard("A-1")
	cancelSeats(t, s.e, b)
	s.returnRefund(b.PaymentID, 0)
	s.wantOwed(b, 5000, 0)
	cfg := engine.Config{Dir: t.TempDir(), Clock: s.clock}
	must(engine.Restore(t.Context(), bytes.NewReader(backupOf(t, s.e)), cfg.Dir, engine.RestoreOptions{Replace: true}))(t)
	restart := func() {
		noError(t, enginetest.Snapshot(s.e))
		noError(t, s.e.Close())
		s.e = enginetest.OpenOnDisk(t, enginetest.WithConfig(cfg))
	}

	for range 2 { // from the restore's snapshot, and then from the engine's own
		restart()
		s.wantOwed(b, 5000, 0)
	}
	noError(t, s.payOut(b, 5000))
	restart()
	s.wantOwed(b, 0, 5000)
}

func TestReturnedRefundIsMadeAgainAtStripe(t *testing.T) {
	withAndWithoutWebhooks(t, func(s *redirectShop) {
		b := s.sellByCard("A-1")
		cancelSeats(s.T, s.e, b)
		s.returnRefund(b.PaymentID, 0)
		s.fake.ForgetEvents()

		for _, step := range []struct{ refund, owed int64 }{{2000, 3000}, {3000, 0}} {
			must(s.fake.RefundByHand(b.PaymentID, step.refund))(s)
			s.learn(refundPoll)
			s.wantOwed(b, step.owed, 5000-step.owed)
		}
		wantIs(s, "a payout after the new refund", s.payOut(b, 5000), engine.ErrBookingChanged)

		s.returnRefund(b.PaymentID, 2)
		s.wantOwed(b, 3000, 2000)
		noError(s, s.payOut(b, 3000))
		s.wantOwed(b, 0, 5000)
	})
}

// The first and the third of four refunds are returned, so what is owed is not one range of the payment's refunds.
func TestReturnedRefundsAmongOthers(t *testing.T) {
	t.Parallel()
	s := openRedirectShop(t, true, fakestripe.Config{})
	b := s.sellByCard("A-1", "A-2", "A-3", "A-4")
	for _, seat := range []string{"A-1", "A-2", "A-3"} {
		cancelSeats(t, s.e, b, seat)
	}
	s.returnRefund(b.PaymentID, 2)
	s.returnRefund(b.PaymentID, 0)
	cancelSeats(t, s.e, b)
	var states []ledger.State
	for _, entry := range s.wantOwed(b, 10_000, 10_000).Ledger.Entries[1:] {
		states = append(states, entry.State)
	}
	if want := []ledger.State{ledger.Owed, ledger.Succeeded, ledger.Owed, ledger.Succeeded}; !slices.Equal(states, want) {
		t.Errorf("the refunds are %v, want %v", states, want)
	}

	end := engine.EndPaymentRequest{CheckoutID: openPayments(t, s.e).FailedRefunds[0].CheckoutID, By: "ann", Reason: "bank transfer"}
	for range 2 {
		must(s.e.Admin().EndPayment(t.Context(), end))(t)
		s.wantOwed(b, 5000, 15_000)
	}
	noError(t, s.payOut(b, 5000))
	s.wantOwed(b, 0, 20_000)
	if ended := must(s.e.Admin().EndedPayments(t.Context(), engine.PaymentQuery{}))(t).Items; len(ended) != 1 || ended[0].CheckoutID != end.CheckoutID {
		t.Errorf("the ended payments are %+v", ended)
	}
	s.wantKept(10_000)
}

func TestReturnedRefundOfAResale(t *testing.T) {
	t.Parallel()
	s := openRedirectShop(t, true, fakestripe.Config{})
	seller := s.sellByCard("A-1", "A-2")
	must(s.e.GiveBack(t.Context(), engine.ResaleRequest{BookingID: seller.BookingID, SeatIDs: []string{"A-2"}}))(t)
	held := must(s.e.Hold(t.Context(), engine.HoldRequest{EventID: s.event, SeatIDs: []string{"A-2"}, HolderID: "bob"}))(t)
	must(s.e.Book(t.Context(), payWith(held, "pm_card_visa")))(t)
	s.returnRefund(seller.PaymentID, 0)
	if got := s.wantOwed(seller, 5000, 0); len(got.Tickets) != 1 || got.Ledger.Entries[1].Reason != ledger.Resale {
		t.Errorf("the seller has %+v", got)
	}
}

// An exchange for a more expensive night has a payment of its own, whose refund belongs to that night.
func TestReturnedRefundOfASurcharge(t *testing.T) {
	t.Parallel()
	s := openRedirectShop(t, true, fakestripe.Config{})
	night := func(date string, cents int64) string {
		return enginetest.Hall(t, s.e, func(spec *engine.EventSpec) {
			spec.Series = "run"
			spec.EventDate = date
			spec.Prices["seated"] = euros(cents)
		})
	}
	s.event = night("2099-05-01", 5000)
	b := s.sellByCard("A-1")
	s.event = night("2099-05-02", 8000)
	must(s.e.MoveBooking(t.Context(), engine.MoveRequest{
		BookingID: b.BookingID, EventID: s.event, PaymentMethod: "stripe", PaymentOptions: charge("", "pm_card_visa").Options,
	}))(t)
	enginetest.Drain(t, s.e)
	cancelSeats(t, s.e, b)

	s.returnRefund(s.fake.Payments()[1].ID, 0)
	s.wantOwed(b, 3000, 5000)
	if listed := openPayments(t, s.e).FailedRefunds[0]; listed.BookingID != b.BookingID {
		t.Errorf("it is listed as %+v", listed)
	}
	noError(t, s.payOut(b, 3000))
	s.wantOwed(b, 0, 8000)
}

func TestReturnedRefundOfACancelledEvent(t *testing.T) {
	t.Parallel()
	s := openRedirectShop(t, true, fakestripe.Config{})
	b := s.sellByCard("A-1")
	must(s.e.CancelEvent(t.Context(), engine.EventCancellation{EventID: s.event, Reason: "rain"}))(t)
	s.returnRefund(b.PaymentID, 0)
	if progress := must(s.e.Event(t.Context(), s.event))(t).Refunds; progress.Owed != 1 || progress.Done != 0 {
		t.Errorf("the refunds are %+v", progress)
	}
	noError(t, s.payOut(b, 5000))
	if progress := must(s.e.Event(t.Context(), s.event))(t).Refunds; progress.Owed != 0 || progress.Done != 1 {
		t.Errorf("after the payout, the refunds are %+v", progress)
	}
}

// A buyer who has not got the refund asks the bank, and must not get the money twice.
func TestReturnedRefundAndAChargeback(t *testing.T) {
	t.Parallel()
	s := openRedirectShop(t, true, fakestripe.Config{})
	b := s.sellByCard("A-1")
	cancelSeats(t, s.e, b)
	s.returnRefund(b.PaymentID, 0)
	dispute := func(status string) {
		noError(t, s.fake.SetDispute(b.PaymentID, status, 5000))
		s.fake.Drain()
	}

	dispute("needs_response")
	wantIs(t, "a payout", s.payOut(b, 5000), engine.ErrBookingChanged)
	wantIs(t, "ending it", errOf(s.e.Admin().EndPayment(t.Context(), engine.EndPaymentRequest{CheckoutID: b.HoldID, By: "ann", Reason: "cash"})), engine.ErrMoneyWanted)
	dispute("lost")
	s.wantOwed(b, 0, 0)
	dispute("won")
	s.wantOwed(b, 5000, 0)
}

func TestReturnedRefundOfAPaymentThatBoughtNothing(t *testing.T) {
	t.Parallel()
	s := openRedirectShop(t, false, fakestripe.Config{})
	h := s.hold(s.event)
	intent := s.goToBank(h, "ideal")
	s.advance(3 * time.Minute)
	hold(t, s.e, s.event, "A-2")
	noError(t, s.fake.Authenticate(intent, true))
	s.learn(30 * time.Second)
	s.finishRefunds(intent)
	s.want(h, engine.HoldExpired, engine.HoldPaymentReturned)

	s.returnRefund(intent, 0)
	s.fake.ForgetEvents()
	s.advance(48 * time.Hour) // the checkout is forgotten too
	failed := openPayments(t, s.e).FailedRefunds
	if len(failed) != 1 || failed[0].HoldID != h.HoldID || failed[0].BookingID != "" || *failed[0].Amount != euros(10_000) {
		t.Fatalf("the failed refunds are %+v", failed)
	}
	wantIs(t, "deleting the event", s.e.DeleteEvent(t.Context(), engine.EventDeletion{EventID: s.event}), engine.ErrEventInUse)

	for range 2 {
		must(s.e.Admin().EndPayment(t.Context(), engine.EndPaymentRequest{CheckoutID: failed[0].CheckoutID, By: "ann", Reason: "bank transfer"}))(t)
	}
	if ended := must(s.e.Admin().EndedPayments(t.Context(), engine.PaymentQuery{}))(t).Items; len(ended) != 1 || s.failedAmount() != 0 {
		t.Errorf("the ended payments are %+v, and %d is still owed", ended, s.failedAmount())
	}
}

// Staff have paid the buyer for a refund that failed before it arrived. Stripe lists that failure like any other.
func TestRefundThatWasEndedOnItsWayIsNotOwed(t *testing.T) {
	t.Parallel()
	s := openRedirectShop(t, true, fakestripe.Config{})
	b := sell(t, s.e, s.event, "A-1", "pm_card_pendingRefund")
	go func() { _, _ = s.e.CancelBooking(t.Context(), engine.CancelRequest{BookingID: b.BookingID}) }()
	refundOf(t, s.fake, b.PaymentID)
	s.returnRefund(b.PaymentID, 0)
	s.advance(refundPoll)
	if got := s.failedAmount(); got != 0 {
		t.Errorf("%d is listed as returned, although the payment is still open", got)
	}
	must(s.e.Admin().EndPayment(t.Context(), engine.EndPaymentRequest{CheckoutID: b.HoldID, By: "ann", Reason: "bank transfer"}))(t)
	s.advance(refundPoll)
	s.wantOwed(b, 0, 5000)
}

func TestEveryReturnedRefundIsListed(t *testing.T) {
	t.Parallel()
	const buyers = 110
	s := openRedirectShop(t, false, fakestripe.Config{})
	for range buyers {
		b := s.sellByCard("A-1")
		cancelSeats(t, s.e, b)
		noError(t, s.fake.SetRefund(refundOf(t, s.fake, b.PaymentID), "failed", "declined"))
	}
	s.advance(refundPoll)
	if got := len(openPayments(t, s.e).FailedRefunds); got != buyers {
		t.Errorf("%d refunds are listed", got)
	}
}
