package stripe_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/internal/fakestripe"
)

// TestStripeDisputes: a chargeback reaches the booking, the list and the feed, and decides what a cancellation refunds.
func TestStripeDisputes(t *testing.T) {
	t.Parallel()
	e, id, fake := openEngine(t, fastStripe, fakestripe.Config{})
	for i, c := range []struct {
		outcome          string
		amount, refunded int64
		status           engine.PaymentStatus
	}{{"lost", 5000, 0, engine.PaymentChargedBack}, {"lost", 2000, 3000, engine.PaymentChargedBack}, {"won", 5000, 5000, engine.PaymentRefunded}} {
		b := sell(t, e, id, fmt.Sprint("A-", i+1), "pm_card_visa")
		noError(t, fake.SetDispute(b.PaymentID, "warning_needs_response", c.amount))
		fake.Drain()
		wantMoney(t, e, b, engine.PaymentCaptured, 0)
		noError(t, fake.SetDispute(b.PaymentID, "needs_response", c.amount))
		fake.Drain()
		open := must(boxoffice.Of(e).Disputes(t.Context(), ledger.DisputeQuery{Status: payment.DisputeOpen}))(t).Items
		feed := must(e.Feed(t.Context(), engine.FeedQuery{}))(t).Items
		if len(open) != 1 || open[0].BookingID != b.BookingID || open[0].Amount != euros(c.amount) || open[0].RespondBy == nil || feed[len(feed)-1].Type != "booking.disputed" {
			t.Errorf("open: %+v; feed: %+v", open, feed)
		}
		cancelSeats(t, e, b)
		wantMoney(t, e, b, engine.PaymentDisputed, 0)
		waiting := openPayments(t, e).Items[0]
		wantIs(t, "EndPayment", errOf(e.Admin().EndPayment(t.Context(), engine.EndPaymentRequest{CheckoutID: waiting.CheckoutID, By: "ann", Reason: "transfer"})), engine.ErrMoneyWanted)
		noError(t, fake.SetDispute(b.PaymentID, c.outcome, c.amount))
		fake.Drain()
		wantMoney(t, e, b, c.status, c.refunded)
		if got := fake.Payments()[i].Refunded; got != c.refunded || len(openPayments(t, e).Items) > 0 {
			t.Errorf("%+v: Stripe has refunded %d", c, got)
		}
	}
	first := must(boxoffice.Of(e).Disputes(t.Context(), ledger.DisputeQuery{Limit: 2}))(t)
	if rest := must(boxoffice.Of(e).Disputes(t.Context(), ledger.DisputeQuery{After: first.Next}))(t); len(first.Items) != 2 || len(rest.Items) != 1 {
		t.Errorf("pages: %+v, %+v", first, rest)
	}
}

// TestDisputeOvertakesARefund: Stripe withdraws a pending refund. Staff are not told to pay it, and it is made again after a win.
func TestDisputeOvertakesARefund(t *testing.T) {
	t.Parallel()
	e, id, fake := openEngine(t, fastStripe, fakestripe.Config{})
	b := sell(t, e, id, "A-1", "pm_card_pendingRefund")
	go func() { _, _ = e.CancelBooking(t.Context(), engine.CancelRequest{BookingID: b.BookingID}) }()
	refundOf(t, fake, b.PaymentID)
	noError(t, fake.SetDispute(b.PaymentID, "needs_response", 5000))
	fake.Drain()
	wantMoney(t, e, b, engine.PaymentDisputed, 0)
	noError(t, fake.SetDispute(b.PaymentID, "won", 5000))
	enginetest.Eventually(t, "the refund is made again", func() bool { return len(fake.Refunds(b.PaymentID)) == 2 })
	noError(t, fake.SetRefund(fake.Refunds(b.PaymentID)[1].ID, "succeeded", ""))
	awaitMoney(t, e, b.BookingID, engine.PaymentRefunded)
	if page := openPayments(t, e); len(page.Items)+len(page.FailedRefunds) > 0 {
		t.Errorf("%+v", page)
	}
}

// TestDisputeWithoutWebhooks: a refund finds the dispute that nobody has reported, and is not sent.
func TestDisputeWithoutWebhooks(t *testing.T) {
	t.Parallel()
	lost := fakestripe.Webhook{Sendings: func(fakestripe.Event) []time.Duration { return nil }}
	e, id, fake := openEngine(t, fastStripe, fakestripe.Config{Webhook: lost, Before: func(c fakestripe.Call) fakestripe.Fault {
		if c.Op == fakestripe.Refund {
			t.Error("a refund was sent")
		}
		return fakestripe.Fault{}
	}})
	b := sell(t, e, id, "A-1", "pm_card_visa")
	noError(t, fake.SetDispute(b.PaymentID, "lost", 5000))
	cancelSeats(t, e, b)
	wantMoney(t, e, b, engine.PaymentChargedBack, 0)
}

// TestUndecidedDisputeIsOpen: the bank may still have the money, so a refund must wait.
func TestUndecidedDisputeIsOpen(t *testing.T) {
	p, fake := start(t, fakestripe.Config{})
	c := charge("h", "pm_card_visa")
	id := must(p.Authorize(t.Context(), c))(t).ID
	must(p.Capture(t.Context(), call(c, id, "capture")))(t)
	for _, status := range []string{"appeal_needs_response", "appeal_under_review", "a_status_of_next_year"} {
		noError(t, fake.SetDispute(id, status, price.Amount))
		if got := must(p.Disputes(t.Context(), id))(t); len(got) != 1 || got[0].Status != payment.DisputeOpen {
			t.Errorf("%s: %+v", status, got)
		}
	}
}

// TestOldDisputeIsStillPolled: an appeal can outlast the list of recent disputes, and the refund waits for its outcome.
func TestOldDisputeIsStillPolled(t *testing.T) {
	t.Parallel()
	s := openRedirectShop(t, false, fakestripe.Config{})
	b := s.sellByCard("A-1")
	noError(t, s.fake.SetDispute(b.PaymentID, "appeal_under_review", 5000))
	s.advance(time.Hour)
	cancelSeats(t, s.e, b)
	wantMoney(t, s.e, b, engine.PaymentDisputed, 0)

	s.fake.Backdate(200 * 24 * time.Hour)
	noError(t, s.fake.SetDispute(b.PaymentID, "won", 5000))
	s.advance(time.Hour)
	wantMoney(t, s.e, b, engine.PaymentRefunded, 5000)
}
