package shard

import (
	"bytes"
	"slices"

	"github.com/usherhq/usher/shard/inventory"
)

// A late payment succeeds after its hold has ended. If the holder may still have all the seats, they are granted again and sold
// at once. Otherwise the checkout unwinds.
//
// A bundle may span several groups, so it cannot be granted again here. The checkout's driver reserves its seats, and reports the
// new hold in Settle.Anew, or its failure in Settle.Gone.

func (s *State) sellLate(t *transition) {
	hold, why := s.grantAgain(t)
	if hold == 0 && why == "" {
		s.awaitSeats(t)
		return
	}
	t.checkout.late = true
	if hold == 0 {
		t.notePayment()
		t.checkout.unwind(why)
		s.putCheckout(t.number, t.checkout)
		return
	}
	t.checkout.reason = ""
	s.bookPaid(t, hold)
}

// awaitSeats records the payment, and leaves it to the checkout's driver to reserve the seats again.
func (s *State) awaitSeats(t *transition) {
	t.checkout.state = CheckoutLapsed // it may have been CheckoutDeclined
	t.checkout.endedAt = 0
	t.checkout.payment = string(t.settle.Payment)
	if t.checkout.pending == nil {
		t.checkout.pending = &pendingPayment{}
	}
	s.putCheckout(t.number, t.checkout)
}

// grantAgain returns a new hold on the seats of an ended one, or 0 and the reason. It returns 0 without a reason if the driver
// must first reserve the seats.
func (s *State) grantAgain(t *transition) (hold uint32, why string) {
	e := s.at(t.checkout.event)
	h, ok := e.Hold(t.checkout.hold)
	switch {
	case !t.matches():
		return 0, t.mismatch()
	case !ok:
		return 0, forgottenHold
	case h.Bundle() != 0:
		return s.findReplacement(t, h)
	}

	again, why := s.mayGrantAgain(t.now, e.No(), t.checkout.hold, t.checkout.channel)
	if why != "" {
		return 0, why
	}
	return s.regrant(t.now, &again, noBundle), ""
}

type regrant struct {
	event uint32
	seats []uint32
	terms inventory.Terms
}

// mayGrantAgain returns the reason if the seats of an ended hold cannot be sold to its holder. channel is the one that some of
// the seats came from, or 0.
func (s *State) mayGrantAgain(now int64, event, hold uint32, channel uint8) (_ regrant, why string) {
	e := s.at(event)
	h, known := e.Hold(hold)
	if !known {
		return regrant{}, forgottenHold
	}
	seats := slices.Clone(h.Seats())
	again := inventory.Terms{TTL: inventory.MinTTL, Holder: bytes.Clone(h.Holder()), Lease: h.Lease(), Channel: channel}
	again.MaxSeats = s.allowed(e, again.Holder)
	if e.MustSweepFirst(seats) {
		e = s.endAllExpired(now, e)
	}

	// A hold without seats only pays for a change of a booking. The new seats may be in another event, so this event's
	// objections, such as the end of its sale, are ignored. The event must only have a hold number left.
	paysForChange := len(seats) == 0 && s.version >= SeasonsVersion
	isExempt := paysForChange && !e.HoldsUsedUp()
	if err := e.RefuseAgain(now, seats, &again); err != nil && !isExempt {
		return regrant{}, whyNotGranted[err]
	}
	if s.refuseSeatsInTour(event, again.Holder, seats, new(inventory.Outcome)) != nil {
		return regrant{}, whyNotGranted[inventory.ErrLimitExceeded]
	}
	if s.office.VoucherIsGone(event, hold) {
		return regrant{}, "paid after the hold had ended, and others have used up its voucher"
	}
	if s.office.TypesAreGone(event, hold) {
		return regrant{}, "paid after the hold had ended, and its ticket type is sold out"
	}
	return regrant{event, seats, again}, ""
}

// regrant grants a hold that the caller sells at once.
func (s *State) regrant(now int64, g *regrant, bundle uint32) uint32 {
	e := s.own(g.event)
	s.endExpiredOn(e, now, g.seats)
	var out inventory.Outcome
	e.Grant(now, g.seats, &g.terms, bundle, &out)
	return out.Number
}

const forgottenHold = "paid long after the hold had ended"

var whyNotGranted = map[error]string{
	inventory.ErrSaleOver:         "paid after the hold had ended, and the event's sale is over",
	inventory.ErrTooManyHolds:     "paid after the event's hold numbers were used up",
	inventory.ErrSeatsUnavailable: "paid after the hold had ended, and others have its seats",
	inventory.ErrPromised:         "paid after the hold had ended, and the free places are promised to other buyers",
	inventory.ErrLimitExceeded:    "paid after the hold had ended, and the holder has as many seats as is allowed",
	inventory.ErrProductLimit:     "paid after the hold had ended, and the holder has as much of a product as is allowed",
}

// findReplacement is grantAgain for a bundle, whose new hold the driver reserves.
func (s *State) findReplacement(t *transition, ended inventory.Hold) (hold uint32, why string) {
	switch e := s.at(t.checkout.event); {
	case t.settle.Gone:
		return 0, "paid after the holds of several events had ended, and not all of their seats could be had again"
	case t.settle.Anew == 0:
		return 0, ""
	case !s.replaces(t.now, e, ended, t.settle.Anew):
		return 0, "paid after the holds of several events had ended, and those that were to stand for them had, too"
	}
	return t.settle.Anew, ""
}

// replaces reports whether newHold can be sold in place of an ended hold.
func (s *State) replaces(now int64, e *inventory.Event, ended inventory.Hold, newHold uint32) bool {
	h, ok := e.Hold(newHold)
	isActive := ok && h.State() == inventory.HoldHeld && h.Expires() > now
	if !isActive || h.Paying() {
		return false
	}
	isFirstOfBundle := h.Bundle() != 0 && s.holdIsShown(e, newHold)
	if !isFirstOfBundle || !bytes.Equal(ended.Holder(), h.Holder()) {
		return false
	}

	old, next := s.bundles.Get(ended.Bundle()), s.bundles.Get(h.Bundle())
	return old != nil && slices.EqualFunc(old.parts, next.parts, func(a, b Part) bool {
		if a.Group != b.Group || a.Event != b.Event {
			return false
		}
		if a.Group != 0 { // another group's seats are unknown here
			return true
		}
		e := s.at(a.Event)
		oldHold, hasOld := e.Hold(a.Hold)
		nextHold, hasNext := e.Hold(b.Hold)
		return hasOld && hasNext && slices.Equal(oldHold.Seats(), nextHold.Seats())
	})
}
