package shard

import (
	"slices"

	"github.com/usherhq/usher/shard/inventory"
)

// holdIsShown reports whether a caller may use hold n directly. Callers see only a bundle's first hold, and only once the home
// group has decided the bundle.
func (s *State) holdIsShown(e *inventory.Event, n uint32) bool {
	h, ok := e.Hold(n)
	if !ok || h.Bundle() == 0 {
		return true // the caller reports an unknown hold
	}
	r := s.bundles.Get(h.Bundle())
	if r == nil {
		return h.State() != inventory.HoldHeld // the bundle was forgotten
	}
	return r.isFirst(e.No(), n)
}

func (r *bundle) isFirst(event, hold uint32) bool {
	isDecidedHere := r.home == 0 && r.state != BundleOpen
	if !isDecidedHere || len(r.parts) == 0 {
		return false
	}
	return r.parts[0].Event == event && r.parts[0].Hold == hold
}

func (s *State) bookingIsShown(e *inventory.Event, n uint32) bool {
	b := e.Booking(n)
	if b.Bundle == 0 {
		return s.PaidFor(e.No(), n) == 0
	}
	r := s.bundles.Get(b.Bundle)
	if r == nil {
		return false
	}
	if r.isFirst(e.No(), b.Hold) {
		return true
	}

	// The first part of a split bundle may have moved to other seats and a new hold, so that isFirst fails. A bundle has one
	// record in each event, so comparing the event is enough.
	isSplit := r.split.Sold > 0
	return isSplit && r.parts[0].Event == e.No()
}

func (s *State) moveExpiry(e *inventory.Event, n uint32, until int64) {
	e.SetExpiry(n, until)
	h, _ := e.Hold(n)
	if h.Bundle() == 0 {
		return
	}
	for _, part := range s.bundles.Get(h.Bundle()).parts {
		isOtherHold := part.Event != e.No() || part.Hold != n
		if part.Group == 0 && isOtherHold {
			s.own(part.Event).SetExpiry(part.Hold, until)
		}
	}
}

// endDependents must be called after holds have ended in an event. It updates their checkouts, and ends their bundles.
func (s *State) endDependents(now int64, e *inventory.Event) {
	s.updateUnpaidCheckouts(now, e)
	for n, ok := e.TakeEndedBundle(); ok; n, ok = e.TakeEndedBundle() {
		r := s.bundles.Get(n)
		if r == nil || r.state != BundleHeld {
			continue // the command that ended the holds has also ended the bundle
		}
		next := *r
		next.state = BundleEnded
		next.endedAt = now
		next.pending = otherGroups(r.parts)
		s.putBundle(n, next)
		s.endParts(now, &next, s.endState(&next))
	}
}

func (s *State) endState(r *bundle) inventory.HoldState {
	for _, part := range r.parts {
		if part.Group != 0 {
			continue
		}
		if h, ok := s.at(part.Event).Hold(part.Hold); ok && h.State() != inventory.HoldHeld {
			return h.State()
		}
	}
	return inventory.HoldExpired
}

func otherGroups(parts []Part) []uint16 {
	var groups []uint16
	for _, p := range parts {
		if p.Group != 0 {
			groups = append(groups, p.Group)
		}
	}
	slices.Sort(groups)
	return slices.Compact(groups)
}

func (s *State) endParts(now int64, r *bundle, end inventory.HoldState) {
	for _, part := range r.parts {
		if part.Group != 0 {
			continue
		}
		e := s.own(part.Event)
		if h, ok := e.Hold(part.Hold); ok && h.State() == inventory.HoldHeld {
			e.EndHold(now, part.Hold, end)
			e.TakeEndedBundle() // EndHold has queued this bundle, which has already ended
			s.updateUnpaidCheckouts(now, e)
		}
	}
}

// sellRest books the rest of c.Hold's bundle in this group, if it has one. The caller has just sold c.Hold, so its booking is the
// newest in e.
func (s *State) sellRest(now int64, e *inventory.Event, c *Book) {
	h, _ := e.Hold(c.Hold)
	number := h.Bundle()
	if number == 0 {
		return
	}
	booked := *s.bundles.Get(number)
	booked.parts = slices.Clone(booked.parts)
	for k := range booked.parts {
		part := &booked.parts[k]
		if k < len(c.Parts) {
			part.Amount = c.Parts[k]
		}
		switch {
		case k == 0:
			part.Amount = c.Amount
			part.Booking = e.Bookings()
		case part.Group == 0:
			sale := *c.sale()
			sale.Amount = part.Amount
			part.Booking = s.sell(now, s.own(part.Event), part.Hold, &sale)
		}
	}
	booked.pending = otherGroups(booked.parts)
	booked.state = BundleBooked
	s.putBundle(number, booked)
}

func (s *State) sellParts(now int64, n uint32, c *Resolve) {
	booked := *s.bundles.Get(n)
	booked.parts = slices.Clone(booked.parts)
	for k := range booked.parts {
		part := &booked.parts[k]
		for _, priced := range c.Parts {
			if priced.Event == part.Event && priced.Hold == part.Hold && priced.Amount > 0 {
				part.Amount = priced.Amount
			}
		}
		e := s.own(part.Event)
		part.Booking = s.sell(now, e, part.Hold, &inventory.Sale{Amount: part.Amount, Currency: c.Currency, Payment: c.Payment})
		s.noteChange(now, e, part.Booking, inventory.ChangeBooked, nil)
	}
	booked.state = BundleBooked
	booked.since = 0
	s.putBundle(n, booked)
}

func (s *State) cancelRest(now int64, n uint32, kind inventory.ChangeKind) {
	r := s.bundles.Get(n)
	if r == nil || r.state != BundleBooked {
		return
	}
	s.cancelParts(now, n, kind)
}

func (s *State) cancelParts(now int64, n uint32, kind inventory.ChangeKind) {
	r := *s.bundles.Get(n)
	r.pending = otherGroups(r.parts)
	r.state = BundleCancelled
	s.putBundle(n, r)
	for _, p := range r.parts {
		if p.Group == 0 {
			s.cancelBooking(now, s.own(p.Event), p.Booking, kind)
		}
	}
}
