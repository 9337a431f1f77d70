package stripe_test

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/payment/stripe"
	"github.com/usherhq/usher/internal/fakestripe"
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
	b = awaitMoney(t, e, b.BookingID, engine.PaymentRefunded)
	if b.Refunded == nil || b.Refunded.Amount != 5000 {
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
	awaitRefused(t, e, b, 5000)
	byHand := must(fake.RefundByHand(b.PaymentID, 5000))(t)
	noError(t, fake.SetRefund(byHand.ID, "succeeded", ""))
	awaitMoney(t, e, b.BookingID, engine.PaymentRefunded)
	awaitRefused(t, e, b, 0)
	if page := openPayments(t, e); len(page.Items)+len(page.FailedRefunds) > 0 {
		t.Errorf("%+v", page)
	}
}

// TestRefundsFailAfterAll: the bank returns a refund that had arrived. An alarm is raised at once, and the
// refund stays in the list until an operator has ended it.
func TestRefundsFailAfterAll(t *testing.T) {
	t.Parallel()
	said := new(testkit.Log)
	clock := enginetest.NewRunningClock()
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
		must(e.Admin().EndPayment(t.Context(), engine.EndPaymentRequest{CheckoutID: f.CheckoutID, By: "ann", Reason: "bank transfer"}))(t)
	}
	if page := openPayments(t, e); len(page.FailedRefunds) != 0 {
		t.Errorf("seen to, and still there: %+v", page)
	}
}

// awaitRefused waits until a booking's ledger shows this amount as refused by the provider.
func awaitRefused(t *testing.T, e *engine.Engine, b engine.Booking, want int64) {
	t.Helper()
	enginetest.Eventually(t, fmt.Sprint("the refused refunds are ", want), func() bool {
		return must(e.BookingByID(t.Context(), b.BookingID))(t).Ledger.Refunds.Refused == want
	})
}

// tooLate is a rate-limited provider whose payments are too old to be refunded.
type tooLate struct {
	payment.Provider
	refunds atomic.Int64
}

func (*tooLate) Limits() payment.Limits { return payment.Limits{PerSecond: 10_000} }

func (p *tooLate) Refund(context.Context, payment.Call) (payment.Payment, error) {
	p.refunds.Add(1)
	return payment.Payment{}, fmt.Errorf("%w: it is older than 180 days", payment.ErrRejected)
}

// TestRefusedRefundShowsInTheLedger: the ledger says that the money is not on its way until staff have paid it.
func TestRefusedRefundShowsInTheLedger(t *testing.T) {
	t.Parallel()
	p := &tooLate{Provider: payment.NewSandbox(0)}
	clock := enginetest.NewRunningClock()
	e, id := openHall(t, map[string]payment.Provider{"bank": p}, enginetest.WithClock(clock))
	b := must(e.Book(t.Context(), engine.BookRequest{HoldID: hold(t, e, id, "A-1", "A-2").HoldID, PaymentMethod: "bank"}))(t)
	awaitMoney(t, e, b.BookingID, engine.PaymentCaptured)
	cancelSeats(t, e, b, "A-1")
	awaitRefused(t, e, b, 5000)
	for range 20 {
		clock.Advance(30 * time.Second)
		enginetest.Drain(t, e)
	}
	if n := p.refunds.Load(); n < 4 || n > 8 {
		t.Errorf("%d attempts in ten minutes", n)
	}
	must(e.Admin().EndPayment(t.Context(), engine.EndPaymentRequest{CheckoutID: openPayments(t, e).Items[0].CheckoutID, By: "ann", Reason: "bank transfer"}))(t)
	awaitRefused(t, e, b, 0)
	wantMoney(t, e, b, engine.PaymentCaptured, 5000)
}
