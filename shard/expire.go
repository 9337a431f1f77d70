package shard

import (
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
	"github.com/usherhq/usher/shard/table"
)

// The state has no clock, so an expired hold stays in it until a command ends it, which is called a sweep.

// Expire ends expired holds and forgets old records. Limit bounds its work: each hold and each page of records counts as 1.
// Expire also puts blocked or allotted seats back on sale when their time has come. The leader proposes it when NextDue has
// passed.
//
// Claims do not wait for Expire. They end the expired holds that are in their way, except for renewals.
type Expire struct{ Limit uint32 }

// ExpireLimit is the Limit that leaders propose. Even with the largest holds, one command then frees only about a million seats.
const ExpireLimit = 1024

var opExpire = opcode.Define[Expire](opcode.Op{Number: 7, Since: 1, LeaderOnly: true})

func (*Expire) Op() *opcode.Op            { return opExpire }
func (c *Expire) Fields(f *fields.Fields) { fields.Fixed32(f, &c.Limit) }

// apply goes by the numbers of events and holds, so that replicas end the same holds even if the limit is reached. out.Count is
// how many holds ended.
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

	if left > 0 && s.bundles.Due <= now {
		left -= table.Forget(&s.bundles.bundleTable, now, left, s.bundles.unindex)
	}
	if left > 0 && s.checkouts.Due <= now {
		left -= table.Forget(&s.checkouts.checkoutTable, now, left, s.checkouts.unindex)
	}
	out.More = left <= 0 && s.NextDue() <= now
}

// NextDue returns a time, in unix milliseconds, before which nothing expires or is forgotten. Read-only.
func (s *State) NextDue() int64 {
	due := s.GroupDue()
	for no := range s.events {
		due = min(due, s.EventDue(uint32(no)))
	}
	return due
}

// EventDue returns a time before which nothing expires or is forgotten in event no, which must exist.
func (s *State) EventDue(no uint32) int64 {
	if e := s.events[no]; e != nil {
		return min(e.Due(), e.RenewalsDue())
	}
	return never
}

// GroupDue returns a time before which no checkout and no bundle can be forgotten.
func (s *State) GroupDue() int64 { return min(s.bundles.Due, s.checkouts.Due) }

// endAllExpired ends the expired holds of an event and its tour, and returns the event as it is afterwards. It is cheap, because
// it visits only what is due.
func (s *State) endAllExpired(now int64, e *inventory.Event) *inventory.Event {
	if e.InTour(now) {
		s.endExpiredInTour(now, e.No())
		return s.at(e.No())
	}
	if e.Due() > now {
		return e
	}
	s.Sweep(now, e.No(), noSweepLimit)
	return s.at(e.No())
}

const noSweepLimit = int(never)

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
