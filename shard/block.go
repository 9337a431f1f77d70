package shard

import (
	"cmp"

	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
	"github.com/usherhq/usher/shard/seating"
)

const noChannel = ""

// Block takes seats off sale, or with Unblock puts them back on sale: all of them or none.
type Block struct {
	Event   uint32
	Seats   []uint32 // strictly ascending, 1…MaxBlockSeats
	Unblock bool
	Reason  []byte // ≤ MaxReasonLen, kept while the seats are blocked
	Key     inventory.Key
}

var opBlock = opcode.Define[Block](opcode.Op{Number: 6, Since: 1})

func (*Block) Op() *opcode.Op                         { return opBlock }
func (c *Block) RequestKey() (uint32, *inventory.Key) { return c.Event, &c.Key }

func (c *Block) Fields(f *fields.Fields) {
	fields.Fixed32(f, &c.Event)
	f.Flags(&c.Unblock)
	fields.Blob(f, fields.Len8, &c.Reason, inventory.MaxReasonLen)
	f.Seats(&c.Seats, inventory.MaxBlockSeats)
	keyField(f, &c.Key)
}

// apply blocks or unblocks the seats; out.Count is how many of them changed. Held or booked seats are
// conflicts, and then nothing changes.
func (c *Block) apply(s *State, now int64, out *Result) {
	e, ok := s.startCommand(now, c.Event, &c.Key, out)
	if !ok {
		return
	}
	if len(c.Reason) > inventory.MaxReasonLen {
		out.Err = inventory.ErrBadRequest
		return
	}
	if out.Err = e.RefuseBlock(now, c.Seats, &out.Outcome); out.Err != nil {
		return
	}
	if !c.Unblock {
		if out.Err = s.refuseOffSale(now, e, c.Seats, out); out.Err != nil {
			return
		}
	}

	e = s.own(c.Event)
	s.endExpiredOn(e, now, c.Seats)
	if c.Unblock {
		out.Count = e.Unblock(c.Seats)
		e.NoteFreed()
	} else {
		out.Count = e.Block(c.Seats, c.Reason)
	}
	out.Version = e.Version()
	e.Remember(now, &c.Key, &out.Outcome)
}

// refuseOffSale returns inventory.ErrPromised if a waiting room has guaranteed the seats to admitted buyers.
func (s *State) refuseOffSale(now int64, e *inventory.Event, seats []uint32, out *Result) error {
	if !e.Guarantees(now) {
		return nil
	}
	e = s.endAllExpired(now, e)
	return e.RefusePromised(now, nil, e.GeneralAmong(seats, noChannel), &out.Outcome)
}

// Allot gives seats to a channel: all of them or none. It creates the channel, or else gives it the new key. Held or booked seats
// are conflicts.
type Allot struct {
	Event  uint32
	Seats  []uint32 // strictly ascending, 1…MaxBlockSeats
	Name   []byte   // 1…MaxChannelName
	Hash   [16]byte // of the channel's key; not zero
	Reason []byte   // ≤ MaxReasonLen
	Key    inventory.Key
}

var opAllot = opcode.Define[Allot](opcode.Op{Number: 18, Since: 1})

func (*Allot) Op() *opcode.Op                         { return opAllot }
func (c *Allot) RequestKey() (uint32, *inventory.Key) { return c.Event, &c.Key }

func (c *Allot) Fields(f *fields.Fields) {
	fields.Fixed32(f, &c.Event)
	fields.Blob(f, fields.Len8, &c.Name, inventory.MaxChannelName)
	f.Array(c.Hash[:])
	fields.Blob(f, fields.Len8, &c.Reason, inventory.MaxReasonLen)
	f.Seats(&c.Seats, inventory.MaxBlockSeats)
	keyField(f, &c.Key)
}

func (c *Allot) apply(s *State, now int64, out *Result) {
	e, ok := s.startCommand(now, c.Event, &c.Key, out)
	if !ok {
		return
	}
	if len(c.Reason) > inventory.MaxReasonLen || !e.CanAllot(c.Name, c.Hash) {
		out.Err = inventory.ErrBadRequest
		return
	}
	if out.Err = e.RefuseBlock(now, c.Seats, &out.Outcome); out.Err != nil {
		return
	}
	if out.Err = s.refuseOffSale(now, e, c.Seats, out); out.Err != nil {
		return
	}

	e = s.own(c.Event)
	s.endExpiredOn(e, now, c.Seats)
	out.Count = e.Allot(c.Seats, c.Name, c.Hash, c.Reason)
	out.Version = e.Version()
	e.Remember(now, &c.Key, &out.Outcome)
}

// Restrict extends Block and Allot: it also takes places of standing areas and an end time, and can leave a channel's key as it is.
type Restrict struct {
	Event   uint32
	Seats   []uint32 // strictly ascending, at most MaxBlockSeats
	Places  []uint32 // area codes (see inventory.SplitCode), ascending; Seats and Places must not both be empty
	Unblock bool
	// With Unblock, Label only selects the places to release: see [inventory.Lots.Release].
	Label inventory.Label
	Hash  [16]byte // of the channel's new key; zero keeps an existing channel's key
	Key   inventory.Key

	Override bool // take the seats even if a waiting room has promised them to admitted buyers
}

var (
	opRestrict         = opcode.Define[Restrict](opcode.Op{Number: 180, Since: ConsoleVersion})
	opRestrictOverride = opcode.Define[Restrict](opcode.Op{Number: 252, Since: GuaranteeVersion})
)

func (c *Restrict) Op() *opcode.Op {
	if c.Override {
		return opRestrictOverride
	}
	return opRestrict
}

func (c *Restrict) RequestKey() (uint32, *inventory.Key) { return c.Event, &c.Key }

func (c *Restrict) Fields(f *fields.Fields) {
	if f.Reading() {
		c.Override = f.Variant() == opRestrictOverride.Number
	}
	fields.Fixed32(f, &c.Event)
	f.Flags(&c.Unblock)
	f.Seats(&c.Seats, inventory.MaxBlockSeats)
	f.Seats(&c.Places, seating.MaxPlanAreas)
	fields.Blob(f, fields.Len8, &c.Label.Channel, inventory.MaxChannelName)
	fields.Blob(f, fields.Len8, &c.Label.Reason, inventory.MaxReasonLen)
	fields.Fixed64(f, &c.Label.Until)
	f.Array(c.Hash[:])
	keyField(f, &c.Key)
}

// apply changes all seats and places or none; out.Count is how many have left general sale, or returned to it. The errors are those
// of Block and Allot, ErrBadRequest for an end that has passed, ErrUnknownChannel for a new channel without a key, and
// ErrLimitExceeded if the event would exceed inventory.MaxLots.
func (c *Restrict) apply(s *State, now int64, out *Result) {
	e, ok := s.startCommand(now, c.Event, &c.Key, out)
	if !ok || s.office.RecallKey(c.Event, &c.Key, out) {
		return
	}

	e = s.endAllExpired(now, e)
	hash := cmp.Or(c.Hash, e.KeyOf(c.Label.Channel))
	version := e.Version()
	out.Err = c.refuse(e, now, hash, out)
	out.Version = version
	if out.Err != nil {
		return
	}

	e = s.own(c.Event)
	if c.Unblock {
		out.Count = e.Unblock(c.Seats) + e.ReleasePlaces(c.Places, c.Label)
		e.NoteFreed()
	} else {
		if c.Label.Channel == noChannel {
			out.Count = e.Block(c.Seats, []byte(c.Label.Reason))
		} else {
			out.Count = e.Allot(c.Seats, []byte(c.Label.Channel), hash, []byte(c.Label.Reason))
		}
		e.SetUntil(c.Seats, c.Label.Until)
		out.Count += e.KeepPlaces(c.Places, c.Label)
	}
	out.Version = e.Version()
	e.Remember(now, &c.Key, &out.Outcome)
	if len(c.Places) > 0 { // a late retry would take further places
		s.office.KeepKey(c.Event, &c.Key, out)
	}
}

// refuse returns why the command cannot be applied. hash is that of the key that the channel would have.
func (c *Restrict) refuse(e *inventory.Event, now int64, hash [16]byte, out *Result) error {
	allots := !c.Unblock && c.Label.Channel != noChannel
	isEmpty := len(c.Seats)+len(c.Places) == 0
	endHasPassed := !c.Unblock && c.Label.Until != 0 && c.Label.Until <= now
	switch {
	case isEmpty || len(c.Label.Reason) > inventory.MaxReasonLen || endHasPassed:
		return inventory.ErrBadRequest
	case allots && hash == [16]byte{}:
		return inventory.ErrUnknownChannel
	case allots && !e.CanAllot([]byte(c.Label.Channel), hash):
		return inventory.ErrBadRequest
	}

	if len(c.Seats) > 0 {
		if err := e.RefuseBlock(now, c.Seats, &out.Outcome); err != nil {
			return err
		}
	}
	if err := e.RefusePlaces(c.Places, c.Unblock, &out.Outcome); err != nil {
		return err
	}

	if c.Unblock || c.Override {
		return nil
	}
	leaving := e.GeneralAmong(c.Seats, noChannel) + e.GeneralAmong(c.Places, noChannel)
	return e.RefusePromised(now, nil, leaving, &out.Outcome)
}

// Preview is a dry run: it writes to out what applying the command would. It reports whether the command would change anything, even
// if only the reason for which a seat is blocked. Read-only.
func (c *Restrict) Preview(e *inventory.Event, now int64, out *Result) (changes bool) {
	hash := cmp.Or(c.Hash, e.KeyOf(c.Label.Channel))
	version := e.Version()
	out.Err = c.refuse(e, now, hash, out)
	out.Now = now
	out.Version = version
	if out.Err != nil {
		return false
	}

	if c.Unblock {
		out.Count += c.countReleased(e)
	} else {
		out.Count += c.countTaken(e)
	}
	changesKey := hash != e.KeyOf(c.Label.Channel)
	return out.Count > 0 || changesKey || c.changesLabel(e)
}

// countTaken counts what would leave general sale. Allotted seats have the status Blocked too.
func (c *Restrict) countTaken(e *inventory.Event) (count uint32) {
	for _, seat := range c.Seats {
		if e.Status(seat) != inventory.Blocked {
			count++
		}
	}
	for _, code := range c.Places {
		_, places, _ := inventory.SplitCode(code)
		count += places
	}
	return count
}

func (c *Restrict) countReleased(e *inventory.Event) (count uint32) {
	for _, seat := range c.Seats {
		if e.Status(seat) == inventory.Blocked {
			count++
		}
	}

	for _, code := range c.Places {
		area, places, _ := inventory.SplitCode(code)
		free := uint32(0)
		for _, lot := range e.Lots() {
			if lot.Area == area && lot.Channel == c.Label.Channel {
				free += lot.Free
			}
		}
		count += min(places, free)
	}
	return count
}

func (c *Restrict) changesLabel(e *inventory.Event) bool {
	if c.Unblock {
		return false
	}
	for _, seat := range c.Seats {
		current := inventory.Label{Channel: e.KeptFor(seat), Reason: e.Reason(seat), Until: e.Until(seat)}
		if c.Label != current {
			return true
		}
	}
	return false
}
