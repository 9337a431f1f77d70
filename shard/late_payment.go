package shard

import (
	"bytes"
	"slices"

	"github.com/usherhq/usher/shard/inventory"
)

// A late payment succeeds after its hold has ended. If the holder may still have all the seats, they are granted again and sold at
// once; otherwise the payment is refunded. The functions here take a step: the provider's report (t.settle), with a copy of the
// payment's checkout record (t.r).
//
// A hold over several events may span several groups, so it cannot be granted again here. The checkout's driver, which is the
// leader's job that calls the provider, reserves these seats again, and reports the result in Settle.Anew or Settle.Gone.

// sellLate books the seats again, or starts the refund.
func (s *State) sellLate(t *step) {
	hold, why := s.grantAgain(t)
	if hold == 0 && why == "" {
		s.awaitSeats(t)
		return
	}
	t.r.late = true
	if hold == 0 {
		t.notePayment()
		t.r.unwind(why)
		s.putCheckout(t.n, t.r)
		return
	}
	t.r.reason = ""
	s.bookPaid(t, hold)
}

// awaitSeats records the payment, and leaves it to the checkout's driver to reserve the seats again.
func (s *State) awaitSeats(t *step) {
	t.r.state = CheckoutLapsed // the checkout may have been declined
	t.r.endedAt = 0
	t.r.payment = string(t.settle.Payment)
	if t.r.pending == nil {
		t.r.pending = &pendingPayment{}
	}
	s.putCheckout(t.n, t.r)
}

// grantAgain grants the seats of an ended hold to the same holder, in a new hold. If that is impossible, it
// returns 0 and the reason. It returns 0 without a reason if the driver must first reserve the seats.
func (s *State) grantAgain(t *step) (hold uint32, why string) {
	e := s.at(t.r.event)
	h, ok := e.Hold(t.r.hold)
	switch {
	case !t.matches():
		return 0, t.mismatch()
	case !ok:
		return 0, "paid long after the hold had ended"
	case h.Bundle() != 0:
		return s.findReplacement(t, h)
	}

	// Check that the seats are free, and that the holder's limits, the voucher and the ticket types still allow the sale.
	seats := slices.Clone(h.Seats())
	again := inventory.Terms{TTL: inventory.MinTTL, Holder: bytes.Clone(h.Holder()), Lease: h.Lease(), Channel: t.r.channel}
	again.MaxSeats = s.allowed(e, again.Holder)
	if e.MustSweepFirst(seats) {
		e = s.endAllExpired(t.now, e)
	}
	forChange := len(seats) == 0 && s.version >= SeasonsVersion // its seats may be of a later night: see HoldAside
	if err := e.RefuseAgain(t.now, seats, &again); err != nil && (!forChange || e.HoldsUsedUp()) {
		return 0, whyNotGranted[err]
	}
	if s.refuseSeatsInTour(e.No(), again.Holder, seats, new(inventory.Outcome)) != nil {
		return 0, whyNotGranted[inventory.ErrLimitExceeded]
	}
	if s.office.VoucherIsGone(e.No(), t.r.hold) {
		return 0, "paid after the hold had ended, and others have used up its voucher"
	}
	if s.office.TypesAreGone(e.No(), t.r.hold) {
		return 0, "paid after the hold had ended, and its ticket type is sold out"
	}
	e = s.own(e.No())
	s.endExpiredOn(e, t.now, seats)
	var out inventory.Outcome
	e.Grant(t.now, seats, &again, 0, &out)
	return out.Number, ""
}

// whyNotGranted maps each error of RefuseAgain to the reason that the checkout records.
var whyNotGranted = map[error]string{
	inventory.ErrSaleOver:         "paid after the hold had ended, and the event's sale is over",
	inventory.ErrTooManyHolds:     "paid after the event's hold numbers were used up",
	inventory.ErrSeatsUnavailable: "paid after the hold had ended, and others have its seats",
	inventory.ErrPromised:         "paid after the hold had ended, and the free places are promised to other buyers",
	inventory.ErrLimitExceeded:    "paid after the hold had ended, and the holder has as many seats as is allowed",
}

// findReplacement returns the new hold that the driver has reserved for an ended hold over several events.
func (s *State) findReplacement(t *step, ended inventory.Hold) (hold uint32, why string) {
	switch e := s.at(t.r.event); {
	case t.settle.Gone:
		return 0, "paid after the holds of several events had ended, and not all of their seats could be had again"
	case t.settle.Anew == 0:
		return 0, ""
	case !s.replaces(t.now, e, ended, t.settle.Anew):
		return 0, "paid after the holds of several events had ended, and those that were to stand for them had, too"
	}
	return t.settle.Anew, ""
}

// replaces reports whether newHold can be sold in place of an ended one. It must have the same holder,
// the same events, and in this group also the same seats.
func (s *State) replaces(now int64, e *inventory.Event, ended inventory.Hold, newHold uint32) bool {
	h, ok := e.Hold(newHold)
	isPayable := ok && h.State() == inventory.HoldHeld && h.Expires() > now && !h.Paying()
	if !isPayable || h.Bundle() == 0 || !s.holdIsShown(e, newHold) || !bytes.Equal(ended.Holder(), h.Holder()) {
		return false
	}
	old, next := s.bundles.Get(ended.Bundle()), s.bundles.Get(h.Bundle())
	return old != nil && slices.EqualFunc(old.parts, next.parts, func(a, b Part) bool {
		if a.Group != b.Group || a.Event != b.Event {
			return false
		}
		if a.Group != 0 { // in another group, whose seats are unknown here
			return true
		}
		e := s.at(a.Event)
		p, okA := e.Hold(a.Hold)
		q, okB := e.Hold(b.Hold)
		return okA && okB && slices.Equal(p.Seats(), q.Seats())
	})
}
