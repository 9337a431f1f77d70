package shard

import (
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
)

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

// Allot gives seats to a channel: all of them or none. It creates the channel if there is none with this
// name; otherwise the channel gets the new key.
type Allot struct {
	Event  uint32
	Seats  []uint32 // strictly ascending, 1…MaxBlockSeats
	Name   []byte   // 1…MaxChannelName
	Hash   [16]byte // of the channel's key; not zero
	Reason []byte   // as in Block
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

// apply reserves the seats for buyers who know the channel's key. Held or booked seats are conflicts, and
// then nothing changes.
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
	e = s.own(c.Event)
	s.endExpiredOn(e, now, c.Seats)
	out.Count = e.Allot(c.Seats, c.Name, c.Hash, c.Reason)
	out.Version = e.Version()
	e.Remember(now, &c.Key, &out.Outcome)
}
