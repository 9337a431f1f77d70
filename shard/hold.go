package shard

import (
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/network"
	"github.com/usherhq/usher/shard/opcode"
	"github.com/usherhq/usher/shard/seating"
)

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
	opHoldFlags = opcode.Define[Hold](opcode.Op{Number: 11, Since: 1})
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

func markField(f *fields.Fields, marked, buyer bool, m *network.Mark) {
	if marked {
		fields.Fixed32(f, m)
		f.Require(*m != 0 && buyer, "the guest's mark is 0, or the claim is not a buyer's")
	}
}

// notBuyer is the argument buyer where the stricter limits for buyers do not apply.
const notBuyer = false

// fillTerms takes a pointer for speed: copying a struct that was just written field by field stalls the CPU.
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

	if e.Replay(now, &c.Key, &out.Outcome) {
		return
	}

	if c.Buyer || e.MustSweepFirst(c.Seats) {
		e = s.endAllExpired(now, e)
	}
	t := inventory.Terms{Guest: s.limitsAsGuest(c.Mark)}
	c.fillTerms(&t)
	t.MaxSeats = s.allowed(e, c.Holder)
	if out.Err = e.Refuse(now, c.Seats, &t, &c.Key, &s.scratch, &out.Outcome); out.Err != nil {
		s.markUndecided(nil, out)
		return
	}
	if e.InTour(now) {
		if out.Err = s.refuseSeatsInTour(c.Event, c.Holder, c.Seats, &out.Outcome); out.Err != nil {
			return
		}
	}

	// Grant the seats, which expired holds may still occupy.
	e = s.own(c.Event)
	if e.Due() <= now {
		s.endExpiredOn(e, now, c.Seats)
	}
	t.TTL = e.HoldLife().Cut(t.TTL)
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

	// Ending expired holds is a write, so only the log can decide the claim.
	if e.Due() <= now {
		if c.Buyer || e.MustSweepFirst(c.Seats) {
			return false
		}
	}
	if e.InTour(now) && s.tourIsDue(now, c.Event) {
		return false
	}

	// Without scratch memory, Refuse does not look for orphans. If the event forbids orphans, apply could report that error
	// first, so the tour's limit is not checked.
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

func (s *State) endExpiredOn(e *inventory.Event, now int64, seats []uint32) {
	e.EndExpiredOn(now, seats)
	if e.HasEnded() {
		s.endDependents(now, e)
	}
}
