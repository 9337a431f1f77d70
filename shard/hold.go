package shard

import (
	"errors"

	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/network"
	"github.com/usherhq/usher/shard/opcode"
	"github.com/usherhq/usher/shard/seating"
)

// This file defines the commands that create, extend and release a hold. The event itself, in package inventory, decides whether
// seats are free. The commands add what involves other events of the group: bundles (holds over several events), and tours (events
// that share one limit per holder).

// Hold is the command that claims exactly these seats of one event: all of them or none. [Claim] is for all other claims.
type Hold struct {
	Event    uint32
	Mark     network.Mark // with Buyer: identifies a guest's network, which may hold only a share of the seats
	Seats    []uint32     // strictly ascending: seats, then places in areas (inventory.AreaCode); 1…MaxSeatsPerHold
	TTL      int64        // milliseconds, MinTTL…MaxLongTTL
	Holder   []byte       // 1…MaxHolderLen
	Lease    bool         // Book, Pay and Release must show the token
	Admitted bool         // the holder has an admission, which gated events require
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

// Fields defines the encoding. Package command, in raftfsm, has a faster codec for holds that must match it.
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

// markField encodes or decodes the mark of a claim, if its flags say that it has one.
func markField(f *fields.Fields, marked, buyer bool, m *network.Mark) {
	if marked {
		fields.Fixed32(f, m)
		f.Require(*m != 0 && buyer, "the guest's mark is 0, or the claim is not a buyer's")
	}
}

func (c *Hold) MinVersion() uint32 {
	if c.Mark != 0 {
		return network.Since
	}
	return holdVersion(c.Holder, c.TTL, c.Buyer)
}

// notBuyer is the value of an argument buyer where the stricter limits for buyers do not apply.
const notBuyer = false

// holdVersion returns the cluster version that a hold with this holder and TTL needs, for a buyer or not.
func holdVersion(holder []byte, ttl int64, buyer bool) uint32 {
	switch {
	case buyer:
		return IsolationVersion
	case ttl > inventory.MaxTTL:
		return 8
	case len(holder) > inventory.ShortHolderLen:
		return 5
	}
	return 0
}

// fillTerms sets the fields of empty terms. Returning them would make the CPU wait to copy what it has just written field by field.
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
	var t inventory.Terms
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

	// Grant the seats, which expired holds may still occupy, and remember the result for retries.
	e = s.own(c.Event)
	if e.Due() <= now {
		s.endExpiredOn(e, now, c.Seats)
	}
	t.TTL = e.HoldLife().Cut(t.TTL)
	e.Grant(now, c.Seats, &t, 0, &out.Outcome)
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
	if e.Due() <= now && (c.Buyer || e.MustSweepFirst(c.Seats)) {
		return false // expired holds must end first, which is a write
	}
	if e.InTour(now) && s.tourIsDue(now, c.Event) {
		return false
	}
	var t inventory.Terms
	c.fillTerms(&t)
	t.MaxSeats = s.allowed(e, c.Holder)
	if out.Err = e.Refuse(now, c.Seats, &t, &c.Key, nil, &out.Outcome); out.Err != nil {
		s.markUndecided(nil, out)
	}
	if out.Err == nil && e.InTour(now) && e.Rules().Orphans == seating.OrphansAllow { // ErrOrphanSeats would come first
		out.Err = s.refuseSeatsInTour(c.Event, c.Holder, c.Seats, &out.Outcome)
	}
	return out.Err != nil
}

// endExpiredOn ends the expired holds on seats that are about to be granted or blocked.
func (s *State) endExpiredOn(e *inventory.Event, now int64, seats []uint32) {
	e.EndExpiredOn(now, seats)
	if e.HasEnded() {
		s.endDependents(now, e)
	}
}

// Extend moves a hold's expiry to now + TTL, within its maximum lifetime (inventory.Life). The fencing token stays the same.
type Extend struct {
	Event uint32
	Hold  uint32
	Token uint64
	TTL   int64 // milliseconds, MinTTL…MaxLongTTL
	// BuyerTTL is set if a buyer asks: the longest TTL that it gets, in milliseconds, MinTTL…MaxTTL.
	BuyerTTL int64
	Key      inventory.Key
}

var (
	opExtend      = opcode.Define[Extend](opcode.Op{Number: 2, Since: 1})
	opExtendBuyer = opcode.Define[Extend](opcode.Op{Number: 100, Since: IsolationVersion}) // with BuyerTTL
)

func (c *Extend) Op() *opcode.Op {
	if c.BuyerTTL != 0 {
		return opExtendBuyer
	}
	return opExtend
}

func (c *Extend) RequestKey() (uint32, *inventory.Key) { return c.Event, &c.Key }
func (c *Extend) Reset()                               { *c = Extend{} }

func (c *Extend) Fields(f *fields.Fields) {
	fields.Fixed32(f, &c.Event)
	fields.Fixed32(f, &c.Hold)
	fields.Fixed64(f, &c.Token)
	fields.Fixed64(f, &c.TTL)
	if f.Variant() == opExtendBuyer.Number {
		fields.Fixed32(f, &c.BuyerTTL)
		f.Require(inventory.MinTTL <= c.BuyerTTL && c.BuyerTTL <= inventory.MaxTTL, "the buyer's TTL is out of range")
	}
	keyField(f, &c.Key)
}

func (c *Extend) MinVersion() uint32 { return holdVersion(nil, c.TTL, notBuyer) }

// Release ends a hold and frees its seats.
type Release struct {
	Event uint32
	Hold  uint32
	Token uint64 // the hold's fencing token; 0 skips the check
	// Declined means that the hold ends because its payment was declined. out.Count is then 1, and it is also
	// 1 when a later command, even a Book, repeats the key.
	Declined bool
	Key      inventory.Key
}

var opRelease = opcode.Define[Release](opcode.Op{Number: 3, Since: 1})

func (*Release) Op() *opcode.Op                         { return opRelease }
func (c *Release) RequestKey() (uint32, *inventory.Key) { return c.Event, &c.Key }

func (c *Release) Fields(f *fields.Fields) {
	fields.Fixed32(f, &c.Event)
	fields.Fixed32(f, &c.Hold)
	fields.Fixed64(f, &c.Token)
	f.Flags(&c.Declined)
	keyField(f, &c.Key)
}

// apply moves the hold's expiry, unless the hold is being paid. If the hold has ended, the error says how;
// it is ErrStaleFencingToken if one of the seats has been granted again. With ErrNotExtendable, out.Expires is when the hold
// expires, and out.Count its maximum lifetime in seconds.
func (c *Extend) apply(s *State, now int64, out *Result) {
	e, ok := s.startCommand(now, c.Event, &c.Key, out)
	if !ok {
		return
	}
	if c.TTL < inventory.MinTTL || c.TTL > inventory.MaxLongTTL {
		out.Err = inventory.ErrBadRequest
		return
	}
	if out.Err = s.checkUsable(now, e, c.Hold, c.Token, out); out.Err != nil {
		return
	}
	if out.Err = s.checkNotPaying(e, c.Hold, out); out.Err != nil {
		return
	}

	// Compute the new expiry, and move all holds of the bundle to it.
	h, _ := e.Hold(c.Hold)
	limit := s.ExtendableUntil(c.Event, c.Hold, c.BuyerTTL != 0)
	out.Expires, out.Err = c.expiry(now, h.Expires(), limit)
	if out.Err != nil {
		out.Count = uint32((limit - h.HeldAt()) / 1000)
		return
	}
	e = s.own(c.Event)
	s.moveExpiry(e, c.Hold, out.Expires)
	e.AnswerHold(c.Hold, out.Expires, &out.Outcome)
	e.Remember(now, &c.Key, &out.Outcome)
}

// Repeated corrects the result of an Extend that may have been applied twice. Without an idempotency key, the second attempt gets
// ErrNotExtendable if the first one reached the hold's limit. The hold was extended, so that counts as success.
func (c *Extend) Repeated(out *Result) {
	if c.Key.IsZero() && out.Err == inventory.ErrNotExtendable {
		out.Err = nil
		out.Count = 0
	}
}

// expiry returns the new expiry of a hold that expires at current, and can be extended until limit. Limits never shorten a hold.
func (c *Extend) expiry(now, current, limit int64) (int64, error) {
	switch wanted, buyer := now+c.TTL, c.BuyerTTL != 0; {
	case !buyer && inventory.IsLong(c.TTL):
		return wanted, nil
	case wanted > current && limit <= current:
		return current, inventory.ErrNotExtendable
	case wanted > current && buyer:
		return max(current, min(wanted, limit, now+c.BuyerTTL)), nil
	case wanted > current:
		return min(wanted, limit), nil
	case buyer && limit < current:
		return current, nil // the buyer could not undo a shortening
	default:
		return wanted, nil
	}
}

// apply frees the seats. It changes nothing if the hold was released or has expired; a booked hold is
// ErrAlreadyBooked.
func (c *Release) apply(s *State, now int64, out *Result) {
	key := &c.Key
	e, ok := s.startCommand(now, c.Event, key, out)
	if key.Buyer() != 0 && (errors.Is(out.Err, inventory.ErrIdempotencyFull) || out.Err == network.ErrKeys) {
		key = &inventory.Key{} // release without a key: others wait for the seats, and a second release does no harm
		e, ok = s.startCommand(now, c.Event, key, out)
	}
	if !ok {
		return
	}
	h, ok := e.Hold(c.Hold)
	switch {
	case !ok || !s.holdIsShown(e, c.Hold):
		out.Err = inventory.ErrUnknownHold
		return
	case c.Token == 0 && h.Lease() && !c.Declined:
		out.Err = inventory.ErrTokenRequired
		return
	case c.Token != 0 && c.Token != e.Token(c.Hold):
		out.Err = inventory.ErrStaleFencingToken
		return
	case h.State() == inventory.HoldBooked:
		out.Err = inventory.ErrAlreadyBooked
		return
	}

	// End the hold, unless it has ended before.
	e = s.own(c.Event)
	if h.State() == inventory.HoldHeld {
		end := inventory.HoldReleased
		if h.Expires() <= now {
			end = inventory.HoldExpired
		}
		e.EndHold(now, c.Hold, end)
		s.endDependents(now, e)
	} else if key.Mark() != 0 {
		key = &inventory.Key{} // a guest could otherwise fill the table by releasing one hold again and again
	}
	e.AnswerHold(c.Hold, 0, &out.Outcome)
	if c.Declined {
		out.Count = 1
	}
	e.Remember(now, key, &out.Outcome)
}

// CheckUsable returns nil if hold n is held at the time now with this token (0: not checked). Otherwise it says why
// not; for a hold that has ended, this never changes. Read-only.
//
// Of a reservation over several events (see bundle.go) only the first hold is usable, and only once all are granted.
func (s *State) CheckUsable(now int64, no, n uint32, token uint64) error {
	e := s.Live(no)
	if e == nil {
		return ErrUnknownEvent
	}
	if !s.holdIsShown(e, n) {
		return inventory.ErrUnknownHold
	}
	return e.CheckUsable(now, n, token)
}

// checkUsable returns an error unless hold n is active and has this token. It also ends the hold if it has expired, so that the
// state agrees with the result.
func (s *State) checkUsable(now int64, e *inventory.Event, n uint32, token uint64, out *Result) error {
	err := s.CheckUsable(now, e.No(), n, token)
	if h, _ := e.Hold(n); err == inventory.ErrHoldExpired && h.State() == inventory.HoldHeld {
		e = s.own(e.No())
		e.EndHold(now, n, inventory.HoldExpired)
		s.endDependents(now, e)
		out.Version = e.Version()
	}
	return err
}
