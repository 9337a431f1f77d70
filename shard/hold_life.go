package shard

import "github.com/usherhq/usher/shard/inventory"

// This file computes how long a hold may last. An event limits the total lifetime of its holds (inventory.Life), counted from the
// grant, with one limit for buyers and another for other callers. A bundle ties together the holds of one reservation over several
// events, which all get the shortest of their limits. Times are in unix milliseconds.

// ExtendableUntil returns the latest expiry to which a hold, which must exist, can be extended, in unix milliseconds. A buyer has
// another limit than other callers. The result is math.MaxInt64 if there is no limit. A hold may already last longer. Read-only.
func (s *State) ExtendableUntil(event, hold uint32, buyer bool) int64 {
	e := s.at(event)
	h, _ := e.Hold(hold)
	if buyer && h.Offer() { // a buyer cannot extend an offer from a waiting list
		return h.HeldAt()
	}
	return s.lifeOf(e, h).End(h.HeldAt(), buyer)
}

// payableUntil returns when a hold expires while it is being paid: grace ms later than before, within its maximum lifetime. A hold
// that the organizer has already extended beyond that lifetime gets the whole grace period.
func (s *State) payableUntil(e *inventory.Event, h inventory.Hold, grace int64, buyer bool) int64 {
	if limit := s.lifeOf(e, h).End(h.HeldAt(), buyer); h.Expires() <= limit {
		return min(h.Expires()+grace, limit)
	}
	return h.Expires() + grace
}

// lifeOf returns a hold's maximum lifetime, which limits ordinary extensions and a payment's grace period. For a hold over
// several events it is the shortest that any of them sets.
func (s *State) lifeOf(e *inventory.Event, h inventory.Hold) inventory.Life {
	life := e.HoldLife()
	if r := s.bundles.Get(h.Bundle()); r != nil {
		life = life.And(r.life) // the limit of the events in other groups
		for _, p := range r.parts {
			if p.Group == 0 { // an event of this group
				life = life.And(s.at(p.Event).HoldLife())
			}
		}
	}
	return life
}
