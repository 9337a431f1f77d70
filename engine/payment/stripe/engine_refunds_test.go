package stripe_test

import (
	"log/slog"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/payment/stripe"
	"github.com/usherhq/usher/engine/payment/stripe/fakestripe"
	"github.com/usherhq/usher/raftfsm/testkit"
)

// TestRefundsArrive: a refund shows as on its way until the bank has it, and then the booking says that it
// was refunded.
func TestRefundsArrive(t *testing.T) {
	t.Parallel()
	e, id, fake := openEngine(t, stripe.Config{APIKey: "sk_live_1"}, fakestripe.Config{})
	b := sell(t, e, id, "A-1", "pm_card_pendingRefund")
	done := make(chan error, 1)
	go func() {
		_, err := e.CancelBooking(t.Context(), engine.CancelRequest{BookingID: b.BookingID})
		done <- err
	}()
	refund := refundOf(t, fake, b.PaymentID)
	enginetest.Eventually(t, "it is known to be on its way", func() bool {
		page := openPayments(t, e)
		return len(page.Items) == 1 && page.Items[0].OnItsWay && page.Items[0].Problem == ""
	})
	awaitMoney(t, e, b.BookingID, engine.PaymentRefunding)
	noError(t, fake.SetRefund(refund, "succeeded", ""))
	if b = awaitMoney(t, e, b.BookingID, engine.PaymentRefunded); b.Refunded == nil || b.Refunded.Amount != 5000 {
		t.Errorf("%+v", b)
	}
	noError(t, <-done)
	if page := openPayments(t, e); len(page.Items)+len(page.FailedRefunds) > 0 {
		t.Errorf("%+v", page)
	}
}

// TestRefundsFailOnTheirWay: if a refund fails before it arrives, an alarm is raised and the payment stays
// open. It is complete after an operator has returned the money at Stripe.
func TestRefundsFailOnTheirWay(t *testing.T) {
	t.Parallel()
	e, id, fake := openEngine(t, stripe.Config{APIKey: "sk_live_1"}, fakestripe.Config{})
	b := sell(t, e, id, "A-1", "pm_card_pendingRefund")
	go func() { _, _ = e.CancelBooking(t.Context(), engine.CancelRequest{BookingID: b.BookingID}) }()
	refund := refundOf(t, fake, b.PaymentID)
	enginetest.Drain(t, e) // the checkout now waits for its next lookup
	noError(t, fake.SetRefund(refund, "failed", "lost_or_stolen_card"))
	enginetest.Eventually(t, "people are told", func() bool {
		page := openPayments(t, e)
		return len(page.Items) == 1 && strings.Contains(page.Items[0].Problem, "lost_or_stolen_card") && !page.Items[0].OnItsWay && len(page.FailedRefunds) == 0
	})
	byHand := must(fake.RefundByHand(b.PaymentID, 5000))(t)
	noError(t, fake.SetRefund(byHand.ID, "succeeded", ""))
	awaitMoney(t, e, b.BookingID, engine.PaymentRefunded)
	if page := openPayments(t, e); len(page.Items)+len(page.FailedRefunds) > 0 {
		t.Errorf("%+v", page)
	}
}

// TestRefundsFailAfterAll: the bank returns a refund that had arrived. An alarm is raised at once, and the
// refund stays in the list until an operator has ended it.
func TestRefundsFailAfterAll(t *testing.T) {
	t.Parallel()
	said, clock := new(testkit.Log), enginetest.NewRunningClock()
	e, id, fake := openEngine(t, stripe.Config{APIKey: "sk_live_1"}, fakestripe.Config{}, enginetest.WithClock(clock), func(c *engine.Config) {
		c.Logger = slog.New(slog.NewTextHandler(said, nil))
	})
	b := sell(t, e, id, "A-1", "pm_card_visa")
	must(e.CancelBooking(t.Context(), engine.CancelRequest{BookingID: b.BookingID}))(t)
	awaitMoney(t, e, b.BookingID, engine.PaymentRefunded)
	refund := refundOf(t, fake, b.PaymentID)
	noError(t, fake.SetRefund(refund, "failed", "expired_or_canceled_card"))
	fake.Drain()
	clock.Advance(10 * time.Minute) // the node polls for failed refunds, and finds this one again
	enginetest.Drain(t, e)
	alarms := slices.DeleteFunc(said.Lines(refund), func(line string) bool { return !strings.Contains(line, "level=ERROR") })
	if n := len(alarms); n != 1 {
		t.Errorf("people were told %d times:\n%s", n, said.Lines(""))
	}
	page := openPayments(t, e)
	if len(page.Items) != 0 || len(page.FailedRefunds) != 1 {
		t.Fatalf("%+v", page)
	}
	f := page.FailedRefunds[0]
	if f.RefundID != refund || f.BookingID != b.BookingID || f.HoldID != b.HoldID || f.PaymentID != b.PaymentID || f.Amount.Amount != 5000 || !strings.Contains(f.Reason, "expired_or_canceled_card") {
		t.Errorf("%+v", f)
	}
	for range 2 {
		must(e.EndPayment(t.Context(), engine.EndPaymentRequest{CheckoutID: f.CheckoutID, By: "ann", Reason: "bank transfer"}))(t)
	}
	if page := openPayments(t, e); len(page.FailedRefunds) != 0 {
		t.Errorf("seen to, and still there: %+v", page)
	}
}
