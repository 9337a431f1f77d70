package transport

import (
	"context"
	"net/url"
	"sync/atomic"
	"testing"
	"time"

	"github.com/usherhq/usher/engine/payment"
)

// providerAhead knows more than the engine, as after a restore. Its first page has a refund of the last payment, and its
// second a payment that the engine has never made.
type providerAhead struct {
	payment.Provider
	last atomic.Pointer[payment.Payment]
}

func (p *providerAhead) Authorize(ctx context.Context, c payment.Charge) (payment.Payment, error) {
	paid, err := p.Provider.Authorize(ctx, c)
	p.last.Store(&payment.Payment{ID: paid.ID, Status: payment.Captured, Amount: c.Amount, Charge: c.Key})
	return paid, err
}

func (p *providerAhead) Payments(_ context.Context, since time.Time, after string) ([]payment.Listed, string, error) {
	listed := payment.Listed{Payment: *p.last.Load(), CreatedAt: since}
	if after == "" {
		listed.Refunded = 1000
		return []payment.Listed{listed}, "2", nil
	}
	listed.ID = "lost"
	listed.Charge = ""
	listed.Disputed = true
	return []payment.Listed{listed}, "", nil
}

func TestPaymentMismatches(t *testing.T) {
	h := newServer(t, provider("sandbox", &providerAhead{Provider: payment.NewSandbox(0)}))
	booking := h.settled(h.book("s0"))
	const path = "/payments/mismatches?since=2020-01-01T00:00:00Z"
	ops := h.ops()
	first := ops.get(path).is(200).count("items", 1).fields(fields{
		"items.0.kind": "unknown_refund", "items.0.booking_id": booking.at("booking_id"), "items.0.event_id": testEventID, "items.0.difference.amount": 1000,
	})
	ops.get(path+"&after="+url.QueryEscape(first.str("next"))).is(200).count("items", 1).fields(fields{
		"items.0.kind": "no_booking", "items.0.payment_id": "lost", "items.0.difference.amount": 5000, "items.0.disputed": true, "next": nil,
	})
}
