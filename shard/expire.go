package shard

import (
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
	"github.com/usherhq/usher/shard/table"
)

// This file ends expired holds, which is called a sweep, and forgets old records. The state has no clock, so a hold stays in it
// after its expiry until some command ends it. Something is "due" once the time for such work has come.
//
// The old records are bundles, which tie together the holds of several events, and checkouts, the records of payments. Both are
// stored in pages, and forgotten a page at a time.

// Expire ends expired holds and forgets old records. Limit bounds its work: each hold and each page of records counts as 1. Expire
// also puts blocked or allotted seats back on sale when their time has come. The leader proposes it when NextDue has passed.
//
// Claims do not wait for Expire. They end the expired holds that are in their way, except for renewals, the long holds that keep the
// seats of season subscribers.
type Expire struct{ Limit uint32 }

// ExpireLimit is the Limit that leaders propose. Even with the largest holds, one command then frees only about a million seats.
const ExpireLimit = 1024

var opExpire = opcode.Define[Expire](opcode.Op{Number: 7, Since: 1, LeaderOnly: true})

func (*Expire) Op() *opcode.Op            { return opExpire }
func (c *Expire) Fields(f *fields.Fields) { fields.Fixed32(f, &c.Limit) }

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
		e := s.own(uint32(no)) // the event for writing, copied if a snapshot shares it
		left -= e.Sweep(now, left, &out.Outcome)
		s.endDependents(now, e) // updates the payments and bundles of the ended holds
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

// NextDue returns a time, in unix milliseconds, before which nothing expires or is forgotten. Read-only.
func (s *State) NextDue() int64 {
	due := s.GroupDue()
	for no := range s.events {
		due = min(due, s.EventDue(uint32(no)))
	}
	return due
}

// EventDue returns a time before which nothing expires or is forgotten in event no, which must exist. Nothing is due in an event
// that was evicted to disk.
func (s *State) EventDue(no uint32) int64 {
	if e := s.events[no]; e != nil {
		return min(e.Due(), e.RenewalsDue())
	}
	return never
}

// GroupDue returns a time before which no checkout and no bundle (a reservation over several events) can be forgotten.
func (s *State) GroupDue() int64 { return min(s.bundles.Due, s.checkouts.Due) }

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
	s.Sweep(now, e.No(), noSweepLimit)
	return s.at(e.No())
}

// noSweepLimit is the limit with which Sweep does all that is due.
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
