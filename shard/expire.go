package shard

import (
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
	"github.com/usherhq/usher/shard/table"
)

// Expire ends expired holds and forgets old records, at most Limit holds and pages of records. It also ends blocks and
// allotments whose time has come. The leader proposes it when NextDue has passed.
// Claims do not wait for it: they end the expired holds in their way themselves, except for renewals.
type Expire struct{ Limit uint32 }

// ExpireLimit is the Limit that leaders propose. Even with the largest holds, one command then frees only about a million seats.
const ExpireLimit = 1024

var opExpire = opcode.Define[Expire](opcode.Op{Number: 7, Since: 1, LeaderOnly: true})

func (*Expire) Op() *opcode.Op            { return opExpire }
func (c *Expire) Fields(f *fields.Fields) { fields.Fixed32(f, &c.Limit) }

// NextDue returns a time, in unix milliseconds, before which nothing expires or is forgotten. Read-only.
func (s *State) NextDue() int64 {
	due := s.GroupDue()
	for no := range s.events {
		due = min(due, s.EventDue(uint32(no)))
	}
	return due
}

// EventDue returns a time before which nothing expires or is forgotten in event no, which must exist. Nothing is due in an archived
// event.
func (s *State) EventDue(no uint32) int64 {
	if e := s.events[no]; e != nil {
		return min(e.Due(), e.RenewalsDue())
	}
	return never
}

// GroupDue returns a time before which no checkout and no bundle (a reservation over several events) can be forgotten.
func (s *State) GroupDue() int64 { return min(s.bundles.Due, s.checkouts.Due) }

// apply goes through events and holds in the order of their numbers, so that replicas end the same holds
// even if the limit is reached. out.Count is how many holds ended. out.More is true if the limit was reached
// and there may be more to do.
func (c *Expire) apply(s *State, now int64, out *Result) {
	out.Reset(now)
	left := int(c.Limit)
	for no := range s.events {
		if s.EventDue(uint32(no)) > now {
			continue
		}
		if left <= 0 {
			out.More = true
			return
		}
		e := s.own(uint32(no))
		left -= e.Sweep(now, left, &out.Outcome)
		s.endDependents(now, e)
		left -= s.endRenewals(now, e, left, out)
	}

	// Spend the rest of the limit on forgetting old bundles and checkouts.
	if left > 0 && s.bundles.Due <= now {
		left -= table.Forget(&s.bundles.bundleTable, now, left, s.bundles.unindex)
	}
	if left > 0 && s.checkouts.Due <= now {
		left -= table.Forget(&s.checkouts.checkoutTable, now, left, s.checkouts.unindex)
	}
	out.More = left <= 0 && s.NextDue() <= now
}

// endAllExpired ends all expired holds of an event, and returns the event as it is afterwards. It is cheap, because it visits only
// what is due, and each hold expires once. If the event shares a per-holder limit with others (a tour), their expired holds end too.
func (s *State) endAllExpired(now int64, e *inventory.Event) *inventory.Event {
	if e.InTour(now) {
		s.endExpiredInTour(now, e.No())
		return s.at(e.No())
	}
	if e.Due() > now {
		return e
	}
	s.Sweep(now, e.No(), int(never))
	return s.at(e.No())
}

// Sweep ends the expired holds of one event and forgets its old records, but leaves its renewals alone. It returns how much of the
// limit it has used.
func (s *State) Sweep(now int64, event uint32, limit int) int {
	if e := s.events[event]; limit <= 0 || e == nil || e.Due() > now {
		return 0
	}
	e := s.own(event)
	done := e.Sweep(now, limit, new(inventory.Outcome))
	s.endDependents(now, e)
	return done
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

// ExtendableUntil returns the latest expiry to which a hold, which must exist, can be extended, in unix milliseconds. A buyer has
// another limit than other callers. The result is math.MaxInt64 if there is no limit. A hold may already last longer. Read-only.
func (s *State) ExtendableUntil(event, hold uint32, buyer bool) int64 {
	e := s.at(event)
	h, _ := e.Hold(hold)
	if buyer && h.Offer() {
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
