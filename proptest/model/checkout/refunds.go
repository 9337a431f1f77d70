package checkout

import (
	"fmt"
	"maps"
	"slices"

	"github.com/usherhq/usher/engine/payment"
)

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

// refund executes a refund. A retry with the same key returns the state of the first.
func (t *fakeProvider) refund(c *payment.Call) (*deposit, error) {
	paid, err := t.paymentOf(c)
	if err != nil {
		return nil, err
	}
	earlier := paid.refunds[c.Key]
	switch {
	case paid.status != payment.Captured:
		return nil, payment.ErrWrongState
	case earlier != nil && earlier.amount != c.Amount.Amount:
		return nil, payment.ErrKeyReused
	case earlier != nil && earlier.state >= refundFailed:
		return nil, &payment.RefundFailedError{Refund: c.Key, Amount: c.Amount}
	case earlier != nil:
		return paid, nil
	case c.Amount.Amount < 0 || c.Amount.Amount > paid.captured-paid.refunded-paid.returning:
		return nil, payment.ErrRejected
	}
	if err := t.refuseDisputed(paid, c.Amount.Amount); err != nil && c.Amount.Amount > 0 {
		return nil, err
	}

	r := &refund{amount: c.Amount.Amount, state: refundOnItsWay}
	paid.refunds[c.Key] = r
	paid.returning += r.amount
	t.x.tally["refunds"]++
	if t.x.noFailures || t.x.Roll(4) >= t.slowRefunds {
		t.finishRefund(paid, r)
	} else {
		t.x.tally["refunds on their way"]++
	}
	return paid, nil
}

func (t *fakeProvider) finishRefund(d *deposit, r *refund) {
	r.state = refundArrived
	d.returning -= r.amount
	d.refunded += r.amount
	t.notify(d, false)
}

// finishRefunds lets pending refunds arrive or fail. It also plays the operator, who replaces a failed refund by hand.
func (t *fakeProvider) finishRefunds(all bool) {
	happens := func(oneIn int) bool { return all || t.x.Roll(oneIn) == 0 }
	for _, d := range t.deposits {
		for _, key := range slices.Sorted(maps.Keys(d.refunds)) {
			r := d.refunds[key]
			switch {
			case r.state == refundOnItsWay && happens(2):
				t.decideRefund(d, r)
			case r.state == refundFailed && happens(4):
				t.replaceRefund(d, r)
			}
		}
	}
}

// decideRefund never fails the refund of a disputed payment.
func (t *fakeProvider) decideRefund(d *deposit, r *refund) {
	if t.x.Roll(3) < 2 || d.chargeback.Status != 0 {
		t.finishRefund(d, r)
		return
	}
	r.state = refundFailed
	d.returning -= r.amount
	t.x.tally["refunds failed"]++
	t.notify(d, false)
}

func (t *fakeProvider) replaceRefund(d *deposit, failed *refund) {
	failed.state = refundMadeUp
	made := &refund{amount: min(failed.amount, d.captured-d.refunded-d.returning)}
	d.refunds[fmt.Sprint("people ", len(d.refunds))] = made
	d.returning += made.amount
	t.finishRefund(d, made)
}
