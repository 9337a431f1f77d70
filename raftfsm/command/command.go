package command

import (
	"sync"

	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/wire"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/group"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
)

// The types of the state machines that those who propose commands need.
type (
	Command  = opcode.Command
	Envelope = group.Envelope
	Result   = group.Result
)

// Refusal returns the result of a command that was refused without the log.
func Refusal(now int64, err error) Result {
	return Result{Result: shard.Result{Outcome: inventory.Outcome{Now: now, Err: err}}}
}

// Buffer is an Envelope with memory for the most frequent commands, so that these need no allocation. Cmd may point into the
// Buffer: copy only the Envelope.
type Buffer struct {
	Envelope
	hold    shard.Hold
	release shard.Release
}

// SetHold makes the buffer's hold its command, and returns it. The caller must set all fields.
func (b *Buffer) SetHold() *shard.Hold {
	b.Cmd = &b.hold
	return &b.hold
}

// SetRelease makes a copy of c the command.
func (b *Buffer) SetRelease(c shard.Release) { b.release, b.Cmd = c, &b.release }

// Clear removes the command, and all references to its memory.
func (b *Buffer) Clear() { b.Envelope, b.hold.Seats, b.hold.Holder = Envelope{}, nil, nil }

// maxTerms is the largest size of the encoded terms of a claim.
const maxTerms = boxoffice.MaxCommand / 2

// encoder is pooled, because a Fields that is passed to an interface's method would be allocated.
type encoder struct {
	fields  fields.Fields
	scratch []byte
}

var encoders = sync.Pool{New: func() any { return new(encoder) }}

// AppendCommand appends an encoded command, for which Fits must hold, to buf. Up to three prefixes precede the op, in this
// order: former key, terms, admission.
func AppendCommand(buf []byte, e *Envelope) []byte {
	if h, ok := e.Cmd.(*shard.Hold); ok && e.Terms == nil {
		return appendHold(appendAdmission(appendFormerKey(buf, e), e), h)
	}
	enc := encoders.Get().(*encoder)
	defer encoders.Put(enc)
	buf = appendFormerKey(buf, e)
	if e.Terms != nil {
		buf, _ = enc.fields.EncodeNested(append(buf, opcode.PrefixTerms), e.Terms, maxTerms) // Fits has seen the error
	}
	buf, _ = enc.append(appendAdmission(buf, e), e.Cmd) // likewise
	return buf
}

func appendFormerKey(buf []byte, e *Envelope) []byte {
	if e.FormerKey == nil {
		return buf
	}
	return append(append(buf, opcode.PrefixFormerKey), e.FormerKey[:]...)
}

func appendAdmission(buf []byte, e *Envelope) []byte {
	if !e.HasAdmission() {
		return buf
	}
	return wire.PutU32(wire.PutU32(append(buf, opcode.PrefixAdmission), e.Admission.Room), e.Admission.Ticket)
}

// append appends the op and the fields of c. The error is fields.ErrLimit.
func (enc *encoder) append(buf []byte, c Command) ([]byte, error) {
	if h, ok := c.(*shard.Hold); ok {
		return appendHold(buf, h), nil
	}
	op := c.Op()
	if op.Office {
		return enc.fields.EncodeNested(append(buf, opcode.PrefixOffice, op.Number), c, boxoffice.MaxCommand)
	}
	return enc.fields.Encode(append(buf, op.Number), c, op.Number)
}

// Fits reports whether a command may be proposed: it is within its limits, and may have its prefixes. A truncated command would
// be misread by every replica, and would halt them all. The limits are those of the state machine, which rejects larger values
// anyway.
func Fits(e *Envelope) bool {
	if e.FormerKey != nil && !formerKeyFits(e) || e.Terms != nil && !termsFit(e) {
		return false
	}
	switch c := e.Cmd.(type) {
	case nil:
		return false
	case *shard.Hold:
		return holdFits(c) && (c.Admitted || !e.HasAdmission())
	case *shard.Claim:
		return fieldsFit(c) && (c.Admitted || !e.HasAdmission())
	}
	return !e.HasAdmission() && !e.Cmd.Op().SnapshotOnly && fieldsFit(e.Cmd)
}

func fieldsFit(c Command) bool {
	enc := encoders.Get().(*encoder)
	defer encoders.Put(enc)
	buf, err := enc.append(enc.scratch[:0], c)
	if len(buf) > MaxCommand {
		return false // and the pool does not keep that much memory
	}
	enc.scratch = buf
	return err == nil
}

// formerKeyFits reports whether the command may have its former key: only commands with an idempotency key may have one.
func formerKeyFits(e *Envelope) bool {
	_, key := e.RequestKey()
	return key != nil && !key.IsZero() && *e.FormerKey != [16]byte{}
}

func termsFit(e *Envelope) bool {
	return e.IsClaim() && (e.Terms.MaxSize() <= maxTerms || len(fields.Append(nil, e.Terms)) <= maxTerms)
}

// Forwardable reports whether the leader of a group accepts c from other nodes. A command that the group cannot apply would halt
// every replica.
func Forwardable(c Command, groupNo int) bool {
	if c == nil || c.Op().LeaderOnly {
		return false
	}
	if groupNo == 0 {
		return directory.Applies(c)
	}
	return group.Applies(c)
}
