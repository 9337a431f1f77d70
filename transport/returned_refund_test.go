package transport

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/payment"
)

// returningBank lists the failed refund that a test gives it.
type returningBank struct {
	*payment.Sandbox
	failed atomic.Pointer[payment.FailedRefund]
}

func (p *returningBank) FailedRefunds(context.Context) (all []payment.FailedRefund, _ error) {
	if refund := p.failed.Load(); refund != nil {
		all = append(all, *refund)
	}
	return all, nil
}

func (p *returningBank) SeeTo(context.Context, string, string) error { return nil }

func TestLedgerShowsAReturnedRefund(t *testing.T) {
	t.Parallel()
	bank := &returningBank{Sandbox: payment.NewSandbox(0)}
	h := newServer(t, withClock, provider("sandbox", bank))
	sold := h.pay(h.hold("s0")).is(201)
	enginetest.Drain(t, h.engine)
	h.delete(sold.location()).is(200)
	enginetest.Drain(t, h.engine)

	b := must(h.engine.BookingByID(t.Context(), sold.str("booking_id")))
	bank.failed.Store(&payment.FailedRefund{Refund: "re_1", Amount: *b.Amount, PaymentID: b.PaymentID, Charge: b.HoldID})
	h.clock.Advance(10 * time.Minute)
	enginetest.Drain(t, h.engine)
	h.get(sold.location()).is(200).field("ledger.owed", b.Amount.Amount).present("ledger.entries.1.failed_at")
}
