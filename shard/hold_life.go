package shard

import "github.com/usherhq/usher/shard/inventory"

// ExtendableUntil returns the latest expiry, in unix ms, to which an existing hold can be extended, or math.MaxInt64 if there is
// no limit. A hold may already last longer. Read-only.
func (s *State) ExtendableUntil(event, hold uint32, buyer bool) int64 {
	e := s.at(event)
	h, _ := e.Hold(hold)
	if buyer && h.Offer() {
		return h.HeldAt()
	}
	return s.lifeOf(e, h).End(h.HeldAt(), buyer)
}

// payableUntil adds grace ms to a hold's expiry, within its maximum lifetime. A hold that the organizer has already extended
// beyond that lifetime gets the whole grace period.
func (s *State) payableUntil(e *inventory.Event, h inventory.Hold, grace int64, buyer bool) int64 {
	if limit := s.lifeOf(e, h).End(h.HeldAt(), buyer); h.Expires() <= limit {
		return min(h.Expires()+grace, limit)
	}
	return h.Expires() + grace
}

// lifeOf returns a hold's maximum lifetime, which for a bundle is the shortest among its events.
func (s *State) lifeOf(e *inventory.Event, h inventory.Hold) inventory.Life {
	life := e.HoldLife()
	if r := s.bundles.Get(h.Bundle()); r != nil {
		life = life.And(r.life)
		for _, p := range r.parts {
			if p.Group == 0 {
				life = life.And(s.at(p.Event).HoldLife())
			}
		}
	}
	return life
}
