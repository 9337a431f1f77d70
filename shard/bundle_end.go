package shard

import (
	"slices"

	"github.com/usherhq/usher/shard/inventory"
)

// This file extends, ends, books and cancels a bundle: the holds of one reservation over several events, each of which is a "part".
// Callers act on the first hold, whose Raft group is the bundle's home. The other holds in this group (Part.Group is 0) follow in
// the same command. Holds in other groups follow when their group is notified; the bundle lists these groups as pending.

// holdIsShown reports whether a caller may use hold n directly. Callers see a bundle as a single hold: its first, which is in the
// home group. Even that hold is hidden until every group has granted its seats and the home group has decided the bundle.
func (s *State) holdIsShown(e *inventory.Event, n uint32) bool {
	h, ok := e.Hold(n)
	if !ok || h.Bundle() == 0 {
		return true // in no bundle; or no such hold, which the caller reports
	}
	r := s.bundles.Get(h.Bundle())
	if r == nil {
		return h.State() != inventory.HoldHeld // the bundle was forgotten because it ended long ago
	}
	return r.isFirst(e.No(), n)
}

// isFirst reports whether a hold is the first part of a decided bundle whose home is this group.
func (r *bundle) isFirst(event, hold uint32) bool {
	isDecidedHere := r.home == 0 && r.state != BundleOpen
	if !isDecidedHere || len(r.parts) == 0 {
		return false
	}
	return r.parts[0].Event == event && r.parts[0].Hold == hold
}

// bookingIsShown reports whether callers may use booking record n directly. That excludes the later records of a bundle, and extra
// payments: records that only hold the money paid for changing another booking.
func (s *State) bookingIsShown(e *inventory.Event, n uint32) bool {
	b := e.Booking(n)
	if b.Bundle == 0 {
		return s.PaidFor(e.No(), n) == 0 // PaidFor is 0 for any record but an extra payment
	}
	r := s.bundles.Get(b.Bundle)
	if r == nil {
		return false
	}
	if r.isFirst(e.No(), b.Hold) {
		return true
	}

	// A booked bundle is "split" if its parts can change independently. Its first part may then have moved to other seats, which
	// gives the booking record a new hold, so isFirst fails. A bundle has one record in each event, so comparing the event is
	// enough.
	isSplit := r.split.Sold > 0
	return isSplit && r.parts[0].Event == e.No()
}

// moveExpiry sets the expiry of a hold, and of all other holds of its bundle in this group.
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

// endDependents must be called after holds have ended in an event. It updates the checkouts (payments) that were paying for these
// holds, and ends their bundles with all the other parts. The event queues the numbers of these bundles, and TakeEndedBundle pops
// the next.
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

// endState returns the state (released or expired) of the first hold that has ended in a bundle.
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

// otherGroups returns the other groups that take part in a bundle, ascending.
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

// endParts ends the remaining holds of a bundle in this group.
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

// sellRest books the other holds of a bundle in this group, and marks the bundle as booked. The caller has just sold the first
// hold, c.Hold, so that hold's booking is the newest in e. It does nothing for a hold without a bundle.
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

// sellParts books this group's holds of bundle n, which the home group has booked. c is the home group's message, and has the
// prices.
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

// cancelRest cancels the other bookings of a bundle after the first one.
func (s *State) cancelRest(now int64, n uint32, kind inventory.ChangeKind) {
	r := s.bundles.Get(n)
	if r == nil || r.state != BundleBooked {
		return
	}
	s.cancelParts(now, n, kind)
}

// cancelParts marks a bundle as cancelled and cancels its bookings in this group.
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
