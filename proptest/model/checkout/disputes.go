package checkout

import (
	"fmt"

	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/dispute"
)

func (x *Run) allowDisputes() error {
	x.disputes = true
	_, err := x.do(&shard.Upgrade{Version: shard.TicketsVersion})
	return err
}

func (x *Run) disputePayment() error {
	if !x.disputes || len(x.purchases) == 0 {
		return nil
	}

	checkout, ok := x.house.Checkout(uint32(1 + x.Roll(len(x.purchases))))
	if !ok || checkout.Payment == "" {
		return nil
	}
	paid := x.provider.find("", checkout.Payment)
	if paid == nil || !paid.canBeDisputed(&checkout) {
		return nil
	}

	switch paid.chargeback.Status {
	case 0: // there is no dispute yet
		paid.chargeback = dispute.Report{Event: checkout.Event, Booking: checkout.Booking, ID: "dp", Amount: property.Pick(x.Dice, paid.captured, paid.captured/2+1, 1)}
		if checkout.Booking == 0 {
			paid.chargeback.Hold, paid.chargeback.Try = checkout.Hold, checkout.Try
		}
		if err := x.recordDispute(paid, dispute.Open); err != nil || x.Roll(2) == 0 {
			return err
		}
		fallthrough
	case dispute.Open:
		return x.decideDispute(paid, property.Pick(x.Dice, dispute.Won, dispute.Lost, dispute.Lost))
	case dispute.Lost:
		if x.Roll(2) == 0 {
			return x.decideDispute(paid, dispute.Won)
		}
	}

	// The dispute is decided, so a late copy of the opening report must change nothing.
	late := &shard.RecordDispute{Report: paid.chargeback}
	before := x.digest()
	late.Status = dispute.Open
	if _, err := x.do(late); err != nil || x.digest() == before {
		return err
	}
	return fmt.Errorf("a late report has reopened the dispute of %s", paid.id)
}

func (d *deposit) canBeDisputed(checkout *shard.CheckoutInfo) bool {
	if d.captured == 0 || d.hasFailedRefund() {
		return false
	}
	if checkout.Booking != 0 {
		return true
	}

	// Without a booking, a dispute is possible only while Usher is returning captured money, and only if no earlier dispute has
	// named a booking.
	return checkout.Taken && d.chargeback.Booking == 0
}

// decideDispute first replaces the leaders and delivers all delayed calls. A decision takes days, so nothing from before may
// still be in flight.
func (x *Run) decideDispute(d *deposit, to dispute.Status) error {
	x.leaders = []*process{{since: x.now}}
	if _, err := x.deliverCalls(true); err != nil {
		return err
	}
	return x.recordDispute(d, to)
}

// recordDispute writes a dispute's status to the log, and wakes the leader's jobs, because a refund may have been waiting for the
// decision.
func (x *Run) recordDispute(d *deposit, to dispute.Status) error {
	d.chargeback.Status = to
	c := &shard.RecordDispute{Report: d.chargeback, Cancel: !x.noFailures && x.Roll(3) == 0}
	out, err := x.do(c)
	if err == nil && out.Err != nil {
		err = fmt.Errorf("the dispute of %s was refused: %w", d.id, out.Err)
	}
	x.tally[fmt.Sprint("dispute ", to)]++
	for _, j := range x.leader().jobs {
		x.wake(j.n)
	}
	return err
}

func (x *Run) closeDisputes() error {
	for _, d := range x.provider.deposits {
		if d.chargeback.Status == dispute.Open {
			if err := x.decideDispute(d, property.Pick(x.Dice, dispute.Won, dispute.Lost)); err != nil {
				return err
			}
		}
	}
	return nil
}

// covered returns how much of a payment Usher need not refund, because a chargeback has already returned it.
func (x *Run) covered(d *deposit) int64 {
	return x.house.Disputes().Totals(d.chargeback.Payment).Covered
}

// refuseDisputed rejects a refund while the dispute is open. Once the dispute is lost, the provider allows refunds again, so it
// is up to Usher to deduct the whole chargeback first and not pay the buyer twice.
func (t *fakeProvider) refuseDisputed(d *deposit, amount int64) error {
	switch c := &d.chargeback; {
	case c.Status == dispute.Open:
		return payment.ErrDisputed
	case c.Status == dispute.Lost && t.x.covered(d) < c.Amount:
		t.fail("payment %s is refunded, though only %d of its chargeback of %d were deducted", d.id, t.x.covered(d), c.Amount)
	case c.Status == dispute.Lost && d.refunded+d.returning+amount+c.Amount > d.captured:
		t.fail("payment %s of %d is paid back twice: %d is refunded, after refunds of %d and a chargeback of %d", d.id, d.captured, amount, d.refunded+d.returning, c.Amount)
	}
	return nil
}

func (d *deposit) hasFailedRefund() bool {
	for _, r := range d.refunds {
		if r.state == refundFailed {
			return true
		}
	}
	return false
}
