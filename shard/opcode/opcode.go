// Package opcode registers each encoding of a command, an Op, under its number in the Raft log.
//
// A command is a struct in the package of the state machine that applies it. Everything about it stands beside the struct:
//
//	var opExpire = opcode.Define[Expire](opcode.Op{Number: 7, Since: 1, LeaderOnly: true})
//
//	func (*Expire) Op() *opcode.Op                       { return opExpire }
//	func (c *Expire) Fields(f *fields.Fields)            { fields.Fixed32(f, &c.Limit) }
//	func (c *Expire) apply(s *State, now int64, out *Result)
//
// Numbers and encodings never change their meaning, because old logs must stay readable. Package command, in raftfsm, has a
// golden file for each.
package opcode

import (
	"fmt"
	"slices"

	"github.com/usherhq/usher/shard/fields"
)

// MaxBytes is the largest size of an encoded command. Longer lists are sent in several commands.
const MaxBytes = 100 << 10

// Command is a change that all replicas of one Raft log apply.
type Command interface {
	// Op returns the oldest of the type's ops that can hold the fields that are set, so that a new op is needed only where its
	// fields are used.
	Op() *Op
	// Fields lists the command's fields, with their limits.
	fields.Value
}

// Versioned is implemented by a command with values that nodes of the latest release cannot apply, although they know its op.
type Versioned interface {
	// MinVersion returns the cluster version that the values need, or 0 if the op's version is enough.
	MinVersion() uint32
}

// Costly is a command that takes longer to apply than a hold does.
type Costly interface {
	// Work returns the cost of applying the command, in units of one shard.Hold.
	Work() int
}

// Reusable is implemented by frequent commands. A replica decodes all commands of the type into one value, so applying a command
// must keep no reference to it.
type Reusable interface {
	Command
	// Reset zeroes the command. It may keep the capacity of lists.
	Reset()
}

// Op describes one encoding of a command.
type Op struct {
	Number uint8
	// Since is the cluster version that introduced the op. A replica halts at an unknown op, so the op is not proposed before all
	// nodes have that version.
	Since        uint32
	Office       bool // a command of the box office, which has its own numbers, and follows PrefixOffice in the log
	LeaderOnly   bool // the leader does not accept the command from other nodes
	SnapshotOnly bool // the command occurs in snapshots of the directory, and cannot be proposed

	empty func() Command // set by Define
}

// These numbers are reserved for prefixes, which stand before a command in the log.
const (
	PrefixAdmission = 27 // the admission that the following claim presents
	PrefixFormerKey = 57 // the idempotency key that the following command may have had before
	PrefixOffice    = 58 // the next byte is the number of a box office command
	PrefixTerms     = 59 // the pricing terms of the following claim
	PrefixAPIKey    = 71 // the API key of the following command's caller
	PrefixAudit     = 76 // the entry in the audit log of the following command's request
)

// These tables are written only while packages are initialised.
var (
	defined             []*Op
	plainOps, officeOps [256]*Op
)

// Define registers an op of the command type T. It must be called in the declaration of a package-level variable, and panics
// if the number is taken.
func Define[T any, P interface {
	*T
	Command
}](op Op) *Op {
	table := &plainOps
	if op.Office {
		table = &officeOps
	}
	reserved := !op.Office && slices.Contains([]uint8{PrefixAdmission, PrefixFormerKey, PrefixOffice, PrefixTerms, PrefixAPIKey, PrefixAudit}, op.Number)
	badNumber := table[op.Number] != nil || reserved || op.Number == 0
	badVersion := op.Since == 0 || op.Since > Newest
	if badNumber || badVersion {
		panic(fmt.Sprintf("opcode: %T needs a cluster version and an unused number, and has %+v", P(nil), op))
	}
	op.empty = func() Command { return P(new(T)) }
	table[op.Number] = &op
	defined = append(defined, &op)
	return &op
}

// Find returns the op with this number, or nil.
func Find(number uint8, office bool) *Op {
	if office {
		return officeOps[number]
	}
	return plainOps[number]
}

// All returns the ops of all packages that are linked into the binary.
func All() []*Op { return slices.Clone(defined) }

// Newest is the newest cluster version that this release supports. It need not have ops of its own: a version may only
// change what existing commands do.
const Newest uint32 = 20

// Oldest is the oldest cluster version at which this release writes, and from which a cluster can be upgraded node by node. Code
// that proposes commands may rely on all that it has. Logs of earlier versions are only replayed.
const Oldest uint32 = 19

// New returns an empty command of the op's type.
func (op *Op) New() Command { return op.empty() }

// Since returns the cluster version that all nodes must have before c is proposed.
func Since(c Command) uint32 {
	if v, ok := c.(Versioned); ok {
		return max(c.Op().Since, v.MinVersion())
	}
	return c.Op().Since
}
