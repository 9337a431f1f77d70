package checkout

import (
	"fmt"
	"maps"
	"slices"

	"github.com/usherhq/usher/engine/payment"
)

// This file has the refunds of the simulated payment provider. A refund arrives at once or stays pending, and a pending refund may fail.
// A "deposit" is the provider's record of a payment.

// refund is a refund of a payment at the fake provider.
type refund struct {
	amount int64
	state  refundState
}

type refundState uint8

const (
	refundArrived refundState = iota
	refundOnItsWay
	refundFailed // the money is back at the provider
	refundMadeUp // it had failed, and an operator has dealt with it
)

// refund executes a refund call. A retry with the same key returns the state of the first refund.
func (t *fakeProvider) refund(c *payment.Call) (*deposit, error) {
	d, err := t.paymentOf(c)
	if err != nil {
		return nil, err
	}
	before := d.refunds[c.Key]
	switch {
	case d.status != payment.Captured:
		return nil, payment.ErrWrongState
	case before != nil && before.amount != c.Amount.Amount:
		return nil, payment.ErrKeyReused
	case before != nil && before.state >= refundFailed:
		return nil, &payment.RefundFailedError{Refund: c.Key, Amount: c.Amount}
	case before != nil:
		return d, nil
	case c.Amount.Amount < 0 || c.Amount.Amount > d.captured-d.refunded-d.returning:
		return nil, payment.ErrRejected
	}
	if err := t.refuseDisputed(d, c.Amount.Amount); err != nil && c.Amount.Amount > 0 {
		return nil, err
	}
	r := &refund{amount: c.Amount.Amount, state: refundOnItsWay}
	d.refunds[c.Key] = r
	d.returning += r.amount
	t.x.tally["refunds"]++
	if t.x.noFailures || t.x.Roll(4) >= t.slowRefunds {
		t.finishRefund(d, r)
	} else {
		t.x.tally["refunds on their way"]++
	}
	return d, nil
}

func (t *fakeProvider) finishRefund(d *deposit, r *refund) {
	r.state = refundArrived
	d.returning -= r.amount
	d.refunded += r.amount
	t.notify(d, false)
}

// finishRefunds lets some or all pending refunds arrive or fail. It also plays the operator, who replaces a failed refund by hand.
func (t *fakeProvider) finishRefunds(all bool) {
	for _, d := range t.deposits {
		for _, key := range slices.Sorted(maps.Keys(d.refunds)) {
			r := d.refunds[key]
			switch {
			case r.state == refundOnItsWay && (all || t.x.Roll(2) == 0):
				if t.x.Roll(3) < 2 || d.chargeback.Status != 0 {
					t.finishRefund(d, r)
					continue
				}
				r.state = refundFailed
				d.returning -= r.amount
				t.x.tally["refunds failed"]++
				t.notify(d, false)
			case r.state == refundFailed && (all || t.x.Roll(4) == 0):
				r.state = refundMadeUp
				made := &refund{amount: min(r.amount, d.captured-d.refunded-d.returning)}
				d.refunds[fmt.Sprint("people ", len(d.refunds))] = made
				d.returning += made.amount
				t.finishRefund(d, made)
			}
		}
	}
}
