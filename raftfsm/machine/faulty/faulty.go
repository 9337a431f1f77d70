// Package faulty has a command that panics, for tests. No binary may import it.
package faulty

import (
	"sync"
	"sync/atomic"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
)

// Bug stands for a bug in the binary. Each test has its own, so that tests can run in parallel.
type Bug uint32

var (
	lastBug atomic.Uint32
	fixed   sync.Map
)

// NewBug returns a bug that is not fixed.
func NewBug() Bug { return Bug(lastBug.Add(1)) }

// SetFixed says whether the bug's commands work from now on, as if the binary were replaced.
func (b Bug) SetFixed(is bool) { fixed.Store(b, is) }

// Hold returns a command that holds a seat if the bug is fixed, and otherwise panics.
func (b Bug) Hold(event, seat uint32) *Hold { return &Hold{Bug: b, Event: event, Seat: seat} }

// Hold is a command that holds one seat. Until the bug is fixed, the embedded Command is nil, so applying a Hold panics.
type Hold struct {
	shard.Command
	Bug         Bug
	Event, Seat uint32
}

var opHold = opcode.Define[Hold](opcode.Op{Number: 255, Since: 1})

func (*Hold) Op() *opcode.Op { return opHold }

// Fields encodes or decodes the command. A replica that decodes it after the bug was fixed gets a real hold.
func (c *Hold) Fields(f *fields.Fields) {
	fields.Fixed32(f, &c.Bug)
	fields.Fixed32(f, &c.Event)
	fields.Fixed32(f, &c.Seat)
	if isFixed, _ := fixed.Load(c.Bug); f.Reading() && isFixed == true {
		c.Command = &shard.Hold{Event: c.Event, Seats: []uint32{c.Seat}, TTL: inventory.MaxTTL, Holder: []byte("faulty")}
	}
}
