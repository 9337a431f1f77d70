package shard

import (
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/network"
	"github.com/usherhq/usher/shard/opcode"
	"github.com/usherhq/usher/shard/seating"
)

// This file defines the command that creates a hold of named seats. Hold.apply decides it on every replica, and State.RefuseHold
// lets the leader reject it beforehand if it has already lost.
//
// The event itself, in package inventory, decides whether seats are free. The command adds what involves other events of the group:
// bundles (holds over several events), and tours (events that share one limit per holder). An expired hold stays in the state until
// a command ends it, which is called a sweep; e.Due() is the earliest time at which a sweep may find work.

// Hold is the command that claims exactly these seats of one event: all of them or none. [Claim] is for all other claims.
type Hold struct {
	Event    uint32
	Mark     network.Mark // with Buyer: identifies a guest's network, which may hold only a share of the seats
	Seats    []uint32     // strictly ascending: seats, then places in areas (inventory.AreaCode); 1…MaxSeatsPerHold
	TTL      int64        // milliseconds, MinTTL…MaxLongTTL
	Holder   []byte       // 1…MaxHolderLen
	Lease    bool         // Book, Pay and Release must show the hold's fencing token
	Admitted bool         // the holder has an admission, which events with a waiting room may require
	Buyer    bool         // the caller is a buyer, who may hold only a limited number of seats at a time
	Key      inventory.Key
}

var (
	opHold      = opcode.Define[Hold](opcode.Op{Number: 1, Since: 1})
	opHoldFlags = opcode.Define[Hold](opcode.Op{Number: 11, Since: 1}) // with Lease, Admitted, Buyer and Mark
)

func (c *Hold) Op() *opcode.Op {
	if c.Lease || c.Admitted || c.Buyer || c.Mark != 0 {
		return opHoldFlags
	}
	return opHold
}

func (c *Hold) RequestKey() (uint32, *inventory.Key) { return c.Event, &c.Key }

// Fields both encodes and decodes the command. Package command, in raftfsm, has a faster codec for holds that must match it.
func (c *Hold) Fields(f *fields.Fields) {
	fields.Fixed32(f, &c.Event)
	fields.Fixed32(f, &c.TTL)
	fields.Blob(f, fields.Len8Or16, &c.Holder, inventory.MaxHolderLen)
	f.Seats(&c.Seats, seating.MaxSeatsPerHold)
	if f.Variant() == opHoldFlags.Number {
		marked := c.Mark != 0
		f.Flags(&c.Lease, &c.Buyer, &marked)
		f.Flags(&c.Admitted)
		markField(f, marked, c.Buyer, &c.Mark)
	}
	keyField(f, &c.Key)
}

// markField encodes or decodes the mark of a claim, if its flags say that it has one. A mark identifies the IP network of a guest, a
// buyer without an account.
func markField(f *fields.Fields, marked, buyer bool, m *network.Mark) {
	if marked {
		fields.Fixed32(f, m)
		f.Require(*m != 0 && buyer, "the guest's mark is 0, or the claim is not a buyer's")
	}
}

// notBuyer is passed for a parameter named buyer where the stricter limits for buyers do not apply.
const notBuyer = false

// fillTerms copies the conditions of the claim into t. It takes a pointer for speed: copying a struct that was
// just written field by field stalls the CPU.
func (c *Hold) fillTerms(t *inventory.Terms) {
	t.TTL = c.TTL
	t.Holder = c.Holder
	t.Mark = c.Mark
	t.Admitted = c.Admitted
	t.Lease = c.Lease
	t.Buyer = c.Buyer
}

// apply grants the seats. If it cannot, out says which seats were in the way, and nothing changes.
func (c *Hold) apply(s *State, now int64, out *Result) {
	out.Reset(now)
	e := s.Live(c.Event)
	if e == nil {
		out.Err = ErrUnknownEvent
		return
	}

	// A retry gets the result of the first attempt.
	if e.Replay(now, &c.Key, &out.Outcome) {
		return
	}

	// Check the claim, after ending the expired holds if they could affect the decision.
	if c.Buyer || e.MustSweepFirst(c.Seats) {
		e = s.endAllExpired(now, e)
	}
	t := inventory.Terms{Guest: s.limitsAsGuest(c.Mark)}
	c.fillTerms(&t)
	t.MaxSeats = s.allowed(e, c.Holder) // the holder's own limit, if a waiting room has set one
	if out.Err = e.Refuse(now, c.Seats, &t, &c.Key, &s.scratch, &out.Outcome); out.Err != nil {
		s.markUndecided(nil, out) // flags the taken seats that may be free again in a moment
		return
	}
	if e.InTour(now) {
		if out.Err = s.refuseSeatsInTour(c.Event, c.Holder, c.Seats, &out.Outcome); out.Err != nil {
			return
		}
	}

	// Grant the seats, which expired holds may still occupy, and remember the result for retries.
	e = s.own(c.Event) // the event for writing, copied if a snapshot shares it
	if e.Due() <= now {
		s.endExpiredOn(e, now, c.Seats)
	}
	t.TTL = e.HoldLife().Cut(t.TTL) // no longer than the event's maximum lifetime of holds
	e.Grant(now, c.Seats, &t, noBundle, &out.Outcome)
	e.Remember(now, &c.Key, &out.Outcome)
}

// RefuseHold reports whether applying c at the time now would reject it or replay its first result; out is then that
// result. The leader uses it to keep lost claims out of the log. If it returns false, the claim must be proposed.
// Read-only.
func (s *State) RefuseHold(now int64, c *Hold, out *Result) bool {
	out.Reset(now)
	e := s.Live(c.Event)
	if e == nil {
		out.Err = ErrUnknownEvent
		return true
	}
	if e.Replay(now, &c.Key, &out.Outcome) {
		return true
	}

	// If expired holds must end first, here or in the tour, only the log can decide the claim, because ending them is a write.
	if e.Due() <= now {
		if c.Buyer || e.MustSweepFirst(c.Seats) {
			return false
		}
	}
	if e.InTour(now) && s.tourIsDue(now, c.Event) {
		return false
	}

	// Make the checks of apply. Without scratch memory, Refuse does not look for orphans (single seats that the claim would leave
	// free). If the event forbids orphans, apply could report that error first, so the tour's limit is not checked.
	t := inventory.Terms{Guest: s.limitsAsGuest(c.Mark)}
	c.fillTerms(&t)
	t.MaxSeats = s.allowed(e, c.Holder)
	if out.Err = e.Refuse(now, c.Seats, &t, &c.Key, nil, &out.Outcome); out.Err != nil {
		s.markUndecided(nil, out)
	}
	if out.Err == nil && e.InTour(now) && e.Rules().Orphans == seating.OrphansAllow {
		out.Err = s.refuseSeatsInTour(c.Event, c.Holder, c.Seats, &out.Outcome)
	}
	return out.Err != nil
}

// endExpiredOn ends the expired holds on seats that are about to be granted or blocked.
func (s *State) endExpiredOn(e *inventory.Event, now int64, seats []uint32) {
	e.EndExpiredOn(now, seats)
	if e.HasEnded() {
		s.endDependents(now, e) // updates the payments and bundles of the ended holds
	}
}
