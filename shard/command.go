package shard

import (
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
)

// Command is a command that changes seats, bundles, checkouts or the feed. Package opcode says how to write one.
type Command interface {
	opcode.Command
	// apply overwrites out. It checks everything before it changes anything.
	apply(s *State, now int64, out *Result)
}

// Apply applies a command at the time now, which Advance has returned, and writes the result to out.
func (s *State) Apply(now int64, c Command, out *Result) { c.apply(s, now, out) }

// Keyed is a command whose idempotency key may have a former hash, see State.ApplyRepeated.
type Keyed interface {
	// RequestKey returns the idempotency key, and the event that remembers the result.
	RequestKey() (event uint32, key *inventory.Key)
}

// keyField lists an optional idempotency key. A zero key takes one byte.
func keyField(f *fields.Fields, k *inventory.Key) {
	present := !k.IsZero()
	if f.Flags(&present); present {
		f.Array(k.Hash[:])
		f.Array(k.Print[:])
		f.Require(!k.IsZero(), "the idempotency key is all zeros")
	}
}

// Tick only advances the group's time. Its commit also proves leadership. The directory applies it too.
type Tick struct{}

var opTick = opcode.Define[Tick](opcode.Op{Number: 10, Since: 1, LeaderOnly: true})

func (*Tick) Op() *opcode.Op        { return opTick }
func (*Tick) Fields(*fields.Fields) {}

func (*Tick) apply(_ *State, now int64, out *Result) { out.Reset(now) }

// Checksum makes each replica record its digest at this entry. The directory applies it too.
type Checksum struct{}

var opChecksum = opcode.Define[Checksum](opcode.Op{Number: 20, Since: 2, LeaderOnly: true})

func (*Checksum) Op() *opcode.Op        { return opChecksum }
func (*Checksum) Fields(*fields.Fields) {}

func (*Checksum) apply(_ *State, now int64, out *Result) { out.Reset(now) }
