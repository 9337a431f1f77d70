package shard

import (
	"slices"

	"github.com/usherhq/usher/shard/inventory"
)

// This file extends, ends, books and cancels a bundle: the holds of one reservation over several events, each of which is a "part".
// Callers act on the first hold, whose Raft group is the bundle's home. The other holds in this group (Part.Group is 0) follow in
// the same command. Holds in other groups follow when their group is notified; the bundle lists these groups as pending.

// holdIsShown reports whether a caller may use hold n directly. Of a bundle's holds only the first one in the home
// group may be used, and only once the bundle is complete.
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
	return r.home == 0 && r.state != BundleOpen && len(r.parts) > 0 && r.parts[0].Event == event && r.parts[0].Hold == hold
}

// bookingIsShown reports whether callers may use booking record n directly. That excludes the later records of a bundle, and extra
// payments: records that only hold the money paid for changing another booking.
func (s *State) bookingIsShown(e *inventory.Event, n uint32) bool {
	b := e.Booking(n)
	if b.Bundle == 0 {
		return s.PaidFor(e.No(), n) == 0
	}
	r := s.bundles.Get(b.Bundle)
	return r != nil && (r.isFirst(e.No(), b.Hold) || r.split.Sold > 0 && r.parts[0].Event == e.No()) // in a split bundle, whose nights change independently, a move can change the first hold
}

// moveExpiry sets the expiry of a hold, and of all other holds of its bundle in this group.
func (s *State) moveExpiry(e *inventory.Event, n uint32, until int64) {
	e.SetExpiry(n, until)
	h, _ := e.Hold(n)
	if h.Bundle() == 0 {
		return
	}
	for _, part := range s.bundles.Get(h.Bundle()).parts {
		if part.Group == 0 && (part.Event != e.No() || part.Hold != n) {
			s.own(part.Event).SetExpiry(part.Hold, until)
		}
	}
}

// endDependents ends the bundles of the holds that have just ended in an event, and updates the checkouts
// that were paying them.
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
			e.TakeEndedBundle() // the ended bundle is this one
			s.updateUnpaidCheckouts(now, e)
		}
	}
}

// sellRest books the other holds of a bundle in this group after the first one.
func (s *State) sellRest(now int64, e *inventory.Event, c *Book) {
	h, _ := e.Hold(c.Hold)
	n := h.Bundle()
	if n == 0 {
		return
	}
	r := *s.bundles.Get(n)
	r.parts = slices.Clone(r.parts)
	for k := range r.parts {
		p := &r.parts[k]
		if k < len(c.Parts) {
			p.Amount = c.Parts[k]
		}
		switch {
		case k == 0:
			p.Amount = c.Amount
			p.Booking = e.Bookings()
		case p.Group == 0:
			part := *c.sale()
			part.Amount = p.Amount
			p.Booking = s.sell(now, s.own(p.Event), p.Hold, &part)
		}
	}
	r.pending = otherGroups(r.parts)
	r.state = BundleBooked
	s.putBundle(n, r)
}

// sellParts books this group's part of a bundle that the home group has booked.
func (s *State) sellParts(now int64, n uint32, c *Resolve) {
	r := *s.bundles.Get(n)
	r.parts = slices.Clone(r.parts)
	for k := range r.parts {
		p := &r.parts[k]
		for _, q := range c.Parts {
			if q.Event == p.Event && q.Hold == p.Hold && q.Amount > 0 {
				p.Amount = q.Amount
			}
		}
		e := s.own(p.Event)
		p.Booking = s.sell(now, e, p.Hold, &inventory.Sale{Amount: p.Amount, Currency: c.Currency, Payment: c.Payment})
		s.noteChange(now, e, p.Booking, inventory.ChangeBooked, nil)
	}
	r.state = BundleBooked
	r.since = 0
	s.putBundle(n, r)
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
