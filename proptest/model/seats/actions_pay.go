package seats

import (
	"slices"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

func (x *Run) checkout() error {
	event, e, hold := x.target()
	if x.needsNewHold(e.Find(hold)) {
		if err := x.Do(&shard.Hold{Event: event, Seats: x.Places(e, 6), TTL: x.TTL(), Holder: x.Holder(), Admitted: true}); err != nil {
			return err
		}
		if x.last.Err == nil {
			hold = x.last.Number
		}
	}

	c := x.payFor(event, e, hold)
	c.Token = e.token(hold)
	if err := x.Do(c); err != nil || x.last.Checkout != shard.CheckoutPaying || x.last.Err != nil {
		return err
	}
	checkout := x.last.Number

	// Make the payment harder: let the hold expire or enter its grace period, and fill the idempotency table.
	if k := x.m.checkout(checkout); k.Until-x.now < 60_000 && property.OneIn(x.Dice, 4) {
		x.stamp = max(x.stamp, k.Until)
		if err := x.Do(&shard.Expire{Limit: 1_000}); err != nil {
			return err
		}
		if err := x.holdMore(event, e, e.Holds[k.Hold-1]); err != nil {
			return err
		}
	} else if k.Own < k.Until && property.OneIn(x.Dice, 6) {
		x.stamp = max(x.stamp, k.Own) // from here on only the grace period keeps the hold
	}
	if !c.Key.IsZero() && property.OneIn(x.Dice, 3) {
		if err := x.fillKeys(event, e); err != nil {
			return err
		}
	}
	return x.reportOnCheckout(checkout)
}

func (x *Run) needsNewHold(h *ModelHold) bool {
	if h == nil || h.State != inventory.HoldHeld {
		return true
	}
	return h.Bundle == nil && x.Roll(3) > 0
}

// holdMore prepares a late payment that must fail: the holder of the ended hold takes other seats, up to the event's limit per holder.
func (x *Run) holdMore(no uint32, e *ModelEvent, gone *ModelHold) error {
	limit := int(e.Create.Rules.PerHolder) - int(e.holderSeats(gone.Holder))
	if limit < 1 || x.Roll(3) == 0 {
		return nil
	}
	var free []uint32
	for i := range e.Seats {
		if seat := uint32(i); e.statusAt(x.now, seat) == inventory.Available && !slices.Contains(gone.Seats, seat) && len(free) < limit {
			free = append(free, seat)
		}
	}
	return x.Do(&shard.Hold{Event: no, Seats: free, TTL: inventory.MaxTTL, Holder: []byte(gone.Holder), Admitted: true})
}

// fillKeys fills an event's idempotency table, if that is small. A paid hold must be booked even then.
func (x *Run) fillKeys(no uint32, e *ModelEvent) error {
	for range min(e.Create.MaxKeys, 9) {
		x.keys++
		k := inventory.Key{Hash: [16]byte{4, byte(x.keys), byte(x.keys >> 8)}}
		if err := x.Do(&shard.Block{Event: no, Seats: x.seats(e, 1), Unblock: true, Key: k}); err != nil {
			return err
		}
	}
	return nil
}

func (x *Run) reportOnCheckout(n uint32) error {
	for range x.Roll(7) {
		k := x.m.checkout(n)
		if k == nil {
			return nil
		}
		if property.OneIn(x.Dice, 5) {
			if err := x.Wait(); err != nil {
				return err
			}
		}

		// Instead of a report, the buyer may cancel seats, or an operator may end a refund by hand.
		if k.Booking != 0 && x.Roll(2) == 0 {
			if err := x.Do(x.cancelSeat(k)); err != nil {
				return err
			}
			continue
		}
		if k.State == shard.CheckoutRefunding && x.Roll(3) == 0 {
			if err := x.Do(&shard.EndPayment{Checkout: n, Step: k.Returned, By: []byte("ann"), Reason: []byte("cash")}); err != nil {
				return err
			}
			continue
		}

		report := x.reportFor(k, x.chooseReport(k))
		if err := x.reserveAgain(k, report); err != nil {
			return err
		}
		if err := x.Do(report); err != nil {
			return err
		}
	}
	return nil
}

func (x *Run) chooseReport(k *ModelCheckout) shard.Report {
	likely := x.likelyReport(k)
	anyKind := property.OneIn(x.Dice, 5)
	if !anyKind && k.State == shard.CheckoutLapsed {
		anyKind = x.Roll(2) == 0
	}
	if anyKind {
		return shard.Report(1 + x.Roll(7))
	}
	return likely
}

// reserveAgain claims an expired bundle's seats again for a late payment, and puts the outcome into c. Now and then it skips
// that, or does it wrongly on purpose.
func (x *Run) reserveAgain(k *ModelCheckout, c *shard.Settle) error {
	h := x.m.Events[k.Event].Find(k.Hold)
	paid := c.Word == shard.ReportAuthorized || c.Word == shard.ReportCaptured
	late := k.State == shard.CheckoutLapsed || k.State == shard.CheckoutDeclined
	if !paid || !late {
		return nil
	}
	isBundle := h != nil && h.Bundle != nil
	if !isBundle || x.Roll(4) == 0 {
		return nil
	}
	again := &shard.Claim{TTL: property.Pick[int64](x.Dice, inventory.MinTTL, 60_000), Holder: []byte(h.Holder), Admitted: true}
	for _, p := range h.Bundle.partsHere() {
		again.Items = append(again.Items, inventory.Item{Event: p.Event, Seats: p.Hold.Seats})
	}
	switch x.Roll(6) {
	case 0:
		again.Holder = x.Holder()
	case 1:
		again.Items = again.Items[:1+x.Roll(len(again.Items))]
	case 2:
		it := &again.Items[x.Roll(len(again.Items))]
		it.Seats = x.Places(x.m.Events[it.Event], 2)
	}
	if err := x.Do(again); err != nil {
		return err
	}

	c.Anew = x.last.Number
	c.Gone = x.last.Err != nil
	if property.OneIn(x.Dice, 3) {
		return x.Wait()
	}
	return nil
}

func (x *Run) cancelSeat(k *ModelCheckout) Op {
	e := x.m.Events[k.Event]
	b := e.Bookings[k.Booking-1]
	if len(seatsIn(b.Seats)) < 2 || x.Roll(4) == 0 {
		return x.cancelSeatsOf(k.Event, e, k.Booking)
	}
	return &shard.CancelSeats{
		Event: k.Event, Booking: k.Booking, Seats: []uint32{property.Pick(x.Dice, seatsIn(b.Seats)...)}, Refund: x.m.refundable(b) / 3, Key: x.key(),
	}
}

func (x *Run) likelyReport(k *ModelCheckout) shard.Report {
	switch k.State {
	case shard.CheckoutPaying:
		return property.Pick(x.Dice, shard.ReportAuthorized, shard.ReportAuthorized, shard.ReportAuthorized, shard.ReportCaptured, shard.ReportDeclined, shard.ReportFailed)
	case shard.CheckoutCaptured:
		return shard.ReportCaptured
	case shard.CheckoutBooked:
		return property.Pick(x.Dice, shard.ReportCaptured, shard.ReportCaptured, shard.ReportCaptured, shard.ReportUncollected)
	case shard.CheckoutLapsed, shard.CheckoutDeclined:
		return property.Pick(x.Dice, shard.ReportAuthorized, shard.ReportCaptured, shard.ReportVoided, shard.ReportFailed)
	case shard.CheckoutUnwinding:
		return property.Pick(x.Dice, shard.ReportVoided, shard.ReportRefunded, shard.ReportCaptured)
	case shard.CheckoutRefunding:
		return shard.ReportRefunded
	}
	return shard.Report(1 + x.Roll(7))
}

// churnCheckouts fails enough payments that some checkouts are forgotten, which happens 64 at a time.
func (x *Run) churnCheckouts() error {
	no, e := x.event()
	hold := &shard.Hold{Event: no, Seats: x.seats(e, 1), TTL: inventory.MaxTTL, Holder: []byte("grinder"), Admitted: true}
	if err := x.Do(hold); err != nil || x.last.Err != nil {
		return err
	}
	n := x.last.Number
	for range x.Roll(140) {
		err := x.Do(&shard.Pay{Event: no, Hold: n, Method: []byte("m")})
		if err == nil && x.last.Err == nil {
			err = x.Do(&shard.Settle{Checkout: x.last.Number, Word: shard.ReportFailed})
		}
		if err != nil {
			return err
		}
	}
	return x.finishOldCheckouts()
}

// finishOldCheckouts now and then completes all open checkouts, because a chunk of 64 can be forgotten only if all are complete.
func (x *Run) finishOldCheckouts() error {
	if x.Roll(2) == 0 {
		return nil
	}
	for _, k := range x.m.Checkouts {
		for range 4 {
			if k.Forgotten || !k.Busy() {
				break
			}
			c := &shard.Settle{Checkout: k.Number, Word: shard.ReportVoided, Payment: []byte(k.Payment), Step: k.Returned}
			switch {
			case k.Taken || k.State == shard.CheckoutRefunding:
				c.Word = shard.ReportRefunded
			case k.State == shard.CheckoutBooked:
				c.Word = shard.ReportCaptured
			}
			if c.Word == shard.ReportCaptured && len(c.Payment) == 0 {
				c.Payment = []byte("pi")
			}
			if err := x.Do(c); err != nil {
				return err
			}
		}
	}
	return nil
}

func (x *Run) payAgain() Op {
	for i := len(x.m.Checkouts) - 1; i >= max(0, len(x.m.Checkouts)-10); i-- {
		k := x.m.Checkouts[i]
		if k.State != shard.CheckoutPaying || x.Roll(3) == 0 {
			continue
		}
		c := x.payFor(k.Event, x.m.Events[k.Event], k.Hold)
		c.Token = 0
		if x.m.Events[k.Event].Find(k.Hold).Lease {
			c.Token = x.m.Events[k.Event].token(k.Hold)
		}
		if x.Roll(4) > 0 {
			c.Key = k.Key
		}

		// A different request with the same key has another fingerprint.
		if !c.Key.IsZero() && property.OneIn(x.Dice, 4) {
			c.Key.Print[30] ^= 1
		}
		return c
	}
	return x.pay()
}
