package shard

import (
	"errors"

	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/network"
	"github.com/usherhq/usher/shard/opcode"
)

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
	opExtendBuyer = opcode.Define[Extend](opcode.Op{Number: 100, Since: IsolationVersion})
)

func (c *Extend) Op() *opcode.Op {
	if c.BuyerTTL != 0 {
		return opExtendBuyer
	}
	return opExtend
}

func (c *Extend) RequestKey() (uint32, *inventory.Key) { return c.Event, &c.Key }

func (c *Extend) Reset() { *c = Extend{} }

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

// apply moves the hold's expiry, unless the hold is being paid. If the hold has ended, the error says how, or is
// ErrStaleFencingToken if one of its seats has been granted again. With ErrNotExtendable, out.Expires is the hold's expiry, and
// out.Count its maximum lifetime in seconds.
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

// Repeated corrects the result of an Extend without a key that may have been applied twice. If the first attempt reached the
// hold's limit, the second gets ErrNotExtendable, which counts as success.
func (c *Extend) Repeated(out *Result) {
	if c.Key.IsZero() && out.Err == inventory.ErrNotExtendable {
		out.Err = nil
		out.Count = 0
	}
}

// expiry returns the new expiry of a hold that expires at current, and can be extended until limit. The limits never shorten a
// hold, but a caller may. A buyer's request to shorten a hold that lasts beyond the limit is ignored, because the buyer could not
// get that time back.
func (c *Extend) expiry(now, current, limit int64) (int64, error) {
	wanted := now + c.TTL
	buyer := c.BuyerTTL != 0
	switch {
	case !buyer && inventory.IsLong(c.TTL):
		return wanted, nil
	case wanted > current && limit <= current:
		return current, inventory.ErrNotExtendable
	case wanted > current && buyer:
		return max(current, min(wanted, limit, now+c.BuyerTTL)), nil
	case wanted > current:
		return min(wanted, limit), nil
	case buyer && limit < current:
		return current, nil
	default:
		return wanted, nil
	}
}

// Release ends a hold and frees its seats.
type Release struct {
	Event uint32
	Hold  uint32
	Token uint64 // the hold's fencing token; 0 skips the check
	// Declined means that the hold ends because its payment was declined. A retry with the same key, even a Book, learns of this
	// by Result.Declined.
	Declined bool
	Key      inventory.Key
}

var opRelease = opcode.Define[Release](opcode.Op{Number: 3, Since: 1})

func (*Release) Op() *opcode.Op { return opRelease }

func (c *Release) RequestKey() (uint32, *inventory.Key) { return c.Event, &c.Key }

func (c *Release) Fields(f *fields.Fields) {
	fields.Fixed32(f, &c.Event)
	fields.Fixed32(f, &c.Hold)
	fields.Fixed64(f, &c.Token)
	f.Flags(&c.Declined)
	keyField(f, &c.Key)
}

// apply changes nothing if the hold was released or has expired. A booked hold is ErrAlreadyBooked.
func (c *Release) apply(s *State, now int64, out *Result) {
	key := &c.Key
	e, ok := s.startCommand(now, c.Event, key, out)

	// A release must succeed even without room for its key: others wait for the seats, and a second release does no harm.
	if key.Buyer() != 0 && lacksRoomForKey(out.Err) {
		key = &inventory.Key{}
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
	case h.Expires() <= now && s.office.ConfirmedLate(c.Event, c.Hold) != 0: // its seats were sold under a new hold
		out.Err = inventory.ErrAlreadyBooked
		return
	}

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

	const noExpiry = 0
	e.AnswerHold(c.Hold, noExpiry, &out.Outcome)
	if c.Declined {
		out.Count = 1
	}
	e.Remember(now, key, &out.Outcome)
}

func lacksRoomForKey(err error) bool {
	return errors.Is(err, inventory.ErrIdempotencyFull) || err == network.ErrKeys
}

// CheckUsable returns nil if hold n is held at the time now with this token (0: not checked). Otherwise it says why not; for a
// hold that has ended, this never changes. Read-only.
//
// Of a bundle, only the first hold is usable, and only once all are granted.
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

// checkUsable is CheckUsable, but also ends the hold if it has expired, so that the state agrees with the result.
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
