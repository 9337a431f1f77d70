// Package audit lets a command carry its request's entry in the audit log, so that the change and the entry are atomic.
//
// The audit log is in the directory. A group keeps each entry in its [Outbox] until the directory has it, in case the serving
// node stops before filing it. Package internal/auditlog describes the protocol.
package audit

import (
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/opcode"
)

// CarriedVersion is the cluster version from which commands carry entries.
const CarriedVersion = 19

// MaxAction is the largest size of Entry.Action, in bytes. It fits into opcode.MaxBytes beside the longest box office command.
const MaxAction = 2 << 10

// ID is the same in all copies of an entry.
type ID struct {
	Origin   uint64 // random, and new for each start of a node; never 0
	Sequence uint64
}

// Fields implements [fields.Value].
func (id *ID) Fields(f *fields.Fields) {
	fields.Fixed64(f, &id.Origin)
	fields.Fixed64(f, &id.Sequence)
}

// Entry is an operator's action, without its result. It never changes.
type Entry struct {
	ID      ID
	At      int64  // when the request began, in unix ms of the directory's time
	Share   uint64 // a hash that identifies the caller
	Routine bool   // the action comes with every sale or guest
	Action  string // a directory.AuditRecord in JSON
}

// Fields implements [fields.Value].
func (e *Entry) Fields(f *fields.Fields) {
	e.ID.Fields(f)
	fields.Fixed64(f, &e.At)
	fields.Fixed64(f, &e.Share)
	f.Flags(&e.Routine)
	fields.Blob(f, fields.Len16, &e.Action, MaxAction)
	f.Require(e.ID.Origin != 0 && e.Action != "" && len(e.Action) <= MaxAction, "an audit entry has no origin, or its action is empty or too long")
}

const entryOverhead = 64

// Size returns the entry's memory in bytes, which is more than its encoding takes.
func (e *Entry) Size() int { return entryOverhead + len(e.Action) }

// Trim removes the entries that the directory has from a group's outbox. It is idempotent.
type Trim struct {
	End uint64 // an earlier result of Outbox.End
}

var opTrim = opcode.Define[Trim](opcode.Op{Number: 77, Since: CarriedVersion})

func (*Trim) Op() *opcode.Op { return opTrim }

func (c *Trim) Fields(f *fields.Fields) { fields.Fixed64(f, &c.End) }
