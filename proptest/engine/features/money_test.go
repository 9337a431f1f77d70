package features

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/proptest/internal/property"
)

// The payment methods. Usher refunds only those of the sandbox itself: the others are owed until staff pay them out.
const (
	sandbox  = "sandbox"
	external = "external"
	imported = "imported"
	cash     = "cash"
	card     = "card"
)

// charge is a payment for a booking.
type charge struct {
	method         string
	nights         []*night // that a surcharge is for; nil: it is the sale
	paid, refunded int64
	kept           int64                 // for cancelled tickets
	dispute        payment.DisputeStatus // of the whole payment, before any refund; empty: none
}

// isChargedBack reports whether the buyer's bank has the money. No refund must be sent then.
func (c *charge) isChargedBack() bool {
	return c.dispute == payment.DisputeOpen || c.dispute == payment.DisputeLost
}

// books are the sums of some payments.
type books struct{ paid, refunded, chargedBack int64 }

// atBank returns what the sandbox has captured and refunded for some orders.
func atBank(orders []*order) (sum books) {
	for _, o := range orders {
		sum.paid = sum.paid + o.total(sandbox).paid
		sum.refunded = sum.refunded + o.total(sandbox).refunded
	}
	return sum
}

func (o *order) pay(method string, amount int64, nights ...*night) {
	o.payments = append(o.payments, &charge{method: method, paid: amount, nights: nights})
}

func (c *charge) refundable() int64 { return c.paid - c.refunded - c.kept }

// trial returns an order with copies of the payments, to try out a refund.
func (o *order) trial() *order {
	copied := &order{bookingID: o.bookingID}
	for _, c := range o.payments {
		copied.payments = append(copied.payments, new(*c))
	}
	return copied
}

// paymentsFor returns the sale and a night's surcharges, and apart from them those of other nights. nil means all nights.
func (o *order) paymentsFor(n *night) (own, others []*charge) {
	own = where(o.payments, func(c *charge) bool { return n == nil || c.nights == nil || slices.Contains(c.nights, n) })
	return own, without(o.payments, own)
}

// refund draws on what is charged back, then on the night's own payments, and then on the others, each from the last to the first.
func (o *order) refund(n *night, amount int64) {
	own, others := o.paymentsFor(n)
	all := append(others, own...)
	slices.Reverse(all)
	for _, c := range append(where(all, (*charge).isChargedBack), all...) {
		share := min(amount, c.refundable())
		c.refunded += share
		amount -= share
	}
	need(amount == 0, "the model refunds %d more than was paid for %s", amount, o.bookingID)
}

// keep keeps the night's own payments first, from the first on, and last what is charged back.
func (o *order) keep(n *night, amount int64) {
	all := slices.Concat(o.paymentsFor(n))
	for _, c := range append(without(all, where(all, (*charge).isChargedBack)), all...) {
		share := min(amount, c.refundable())
		c.kept += share
		amount -= share
	}
}

func (o *order) kept() (sum int64) {
	for _, c := range o.payments {
		if !c.isChargedBack() {
			sum += c.kept
		}
	}
	return sum
}

func (o *order) refundable() (left int64) {
	for _, c := range o.payments {
		left += c.refundable()
	}
	return left
}

// total adds up the payments with these methods, or all. A chargeback replaces the refunds of its payment.
func (o *order) total(methods ...string) (sum books) {
	for _, c := range where(o.payments, func(c *charge) bool { return len(methods) == 0 || slices.Contains(methods, c.method) }) {
		sum.paid += c.paid
		if c.isChargedBack() {
			sum.chargedBack += c.paid
		} else {
			sum.refunded += c.refunded
		}
	}
	return sum
}

func (o *order) owed() int64 { return o.total(external, imported, cash, card).refunded - o.paidOut }

func amountOf(tickets []*ticket) (sum int64) {
	for _, t := range tickets {
		sum += t.amount
	}
	return sum
}

// tender is how somebody pays.
type tender struct {
	method   string
	options  json.RawMessage
	declined bool
}

// tender picks a way for staff to pay an amount.
func (w *world) tender(amount int64) tender {
	switch {
	case amount > 0 && property.OneIn(w, 3):
		if method := w.inTurn(external, cash, card); method != external {
			return tender{method: method, options: fmt.Appendf(nil, `{"method":%q,"amount":{"amount":%d,"currency":%q}}`, method, amount, w.code)}
		}
		return w.prepaid(amount)
	case amount > 0 && property.OneIn(w, 12):
		return tender{method: sandbox, options: []byte(`{"method":"sandbox","outcome":"decline"}`), declined: true}
	}
	return tender{method: sandbox, options: []byte(`{"method":"sandbox"}`)}
}

func (w *world) anyMethod() string { return property.Pick(w, sandbox, sandbox, cash, card) }

// prepaid is money that the shop has taken. It names the amount, so the engine rejects any other price.
func (w *world) prepaid(amount int64) tender {
	const form = `{"method":"external","reference":"%s","amount":{"amount":%d,"currency":%q}}`
	return tender{method: external, options: fmt.Appendf(nil, form, w.unique("receipt"), amount, w.code)}
}

// bank is the sandbox with books of its own. It outlives the engines of a run.
type bank struct {
	*payment.Sandbox
	down      atomic.Bool // it fails all refunds
	redirects atomic.Bool // it shows payments as waiting for their buyers
	mu        sync.Mutex
	payments  map[string]payment.Payment // those that were captured, by id
}

func (b *bank) Authorize(ctx context.Context, c payment.Charge) (payment.Payment, error) {
	return b.show(b.Sandbox.Authorize(ctx, c))
}

func (b *bank) Lookup(ctx context.Context, c payment.Charge) (payment.Payment, error) {
	return b.show(b.Sandbox.Lookup(ctx, c))
}

func (b *bank) show(p payment.Payment, err error) (payment.Payment, error) {
	if b.redirects.Load() && p.Status == payment.Authorized {
		p.Status = payment.Pending
		p.Redirect = true
		p.Next = []byte(`{"type":"redirect"}`)
	}
	return p, err
}

func (b *bank) Capture(ctx context.Context, c payment.Call) (payment.Payment, error) {
	return b.note(ctx, c, b.Sandbox.Capture)
}

func (b *bank) Refund(ctx context.Context, c payment.Call) (payment.Payment, error) {
	if b.down.Load() {
		return payment.Payment{}, errors.New("the bank is down")
	}
	return b.note(ctx, c, b.Sandbox.Refund)
}

func (b *bank) note(ctx context.Context, c payment.Call, step func(context.Context, payment.Call) (payment.Payment, error)) (payment.Payment, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	p, err := step(ctx, c)
	if err == nil {
		b.payments[p.ID] = p
	}
	return p, err
}

func (b *bank) total() (sum books) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, p := range b.payments {
		sum.paid += p.Amount.Amount
		sum.refunded += p.Refunded
	}
	return sum
}
