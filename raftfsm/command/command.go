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

// This file encodes one command for the log. A command is stored as its optional prefixes, then its op, a byte that identifies its
// type, and then its fields.
//
// Two commands ask for seats: a shard.Hold names seats of one event, and a shard.Claim is the general form.

// Encode appends a command to buf, and reports whether it may be proposed: it is within its limits, and may have its prefixes.
// A truncated command would be misread by every replica, and would halt them all. The limits are those of the state machine,
// which rejects larger values anyway.
func Encode(buf []byte, e *Envelope) (_ []byte, fits bool) {
	if h := quickHold(e); h != nil {
		buf = appendKeys(buf, e)
		buf = appendAdmission(buf, e)
		return appendHold(buf, h), holdFits(h) && prefixesFit(e)
	}
	enc := encoders.Get().(*encoder)
	defer encoders.Put(enc)
	return enc.encode(buf, e)
}

// quickHold returns the command if it is a hold without terms or an audit entry. That is the most frequent command, and needs no encoder.
func quickHold(e *Envelope) *shard.Hold {
	if h, ok := e.Cmd.(*shard.Hold); ok && e.Terms == nil && e.Audit == nil {
		return h
	}
	return nil
}

// Aliases of the state machines' types. An Envelope is a command with its optional prefixes in the log: an audit entry, the caller's
// API key, a former key, the terms (pricing) of a claim, and an admission from a waiting room.
//
// Idempotency keys are hashed together with their caller. The former key is the hash that the request's idempotency key had if an
// earlier attempt was sent without an API key. It lets the retry find that attempt's result.
type (
	Command  = opcode.Command
	Envelope = group.Envelope
	Result   = group.Result
)

// Refusal returns the result of a command that was refused without the log.
func Refusal(now int64, err error) Result {
	return Result{Result: shard.Result{Outcome: inventory.Outcome{Now: now, Err: err}}}
}

// maxTerms is the largest size of the encoded terms of a claim.
const maxTerms = boxoffice.MaxCommand / 2

// encoder holds a fields.Fields, the general codec that each command drives through its Fields method. Encoders are pooled,
// because a Fields that is passed to an interface's method would otherwise be allocated each time.
type encoder struct {
	fields  fields.Fields
	scratch []byte // memory that Buffer.Prepare encodes into
}

var encoders = sync.Pool{New: func() any { return new(encoder) }}

// AppendCommand appends a command to buf without reporting whether it fits. It is for a command that is known to be valid, or that
// is only for a snapshot.
func AppendCommand(buf []byte, e *Envelope) []byte {
	buf, _ = Encode(buf, e)
	return buf
}

// encode is the general case of Encode. Prefixes precede the op, in this order: audit entry, API key, former key, terms, admission.
func (enc *encoder) encode(buf []byte, e *Envelope) (_ []byte, fits bool) {
	if e.Cmd == nil {
		return buf, false
	}
	var auditErr, termsErr, err error
	start := len(buf)
	op := e.Cmd.Op()

	// Write the prefixes.
	if e.Audit != nil {
		buf, auditErr = enc.fields.Encode(append(buf, opcode.PrefixAudit), e.Audit, opcode.PrefixAudit)
	}
	buf = appendKeys(buf, e)
	if e.Terms != nil {
		buf, termsErr = enc.fields.EncodeNested(append(buf, opcode.PrefixTerms), e.Terms, maxTerms)
	}
	buf = appendAdmission(buf, e)

	// Write the op and the fields. Holds have a faster codec of their own.
	if h, ok := e.Cmd.(*shard.Hold); ok && holdFits(h) {
		buf = appendHold(buf, h)
	} else if op.Office { // box office commands have their own range of op numbers
		buf, err = enc.fields.EncodeNested(append(buf, opcode.PrefixOffice, op.Number), e.Cmd, boxoffice.MaxCommand)
	} else {
		buf, err = enc.fields.Encode(append(buf, op.Number), e.Cmd, op.Number)
	}

	withinLimits := auditErr == nil && termsErr == nil && err == nil && len(buf)-start <= MaxCommand
	return buf, withinLimits && !op.SnapshotOnly && prefixesFit(e)
}

// prefixesFit reports whether the command may have its prefixes. Only holds and claims may have terms or an admission. An admission
// also requires the command's flag Admitted, which says that a waiting room has let the buyer in.
func prefixesFit(e *Envelope) bool {
	if e.FormerKey != nil && !formerKeyFits(e) {
		return false
	}
	switch c := e.Cmd.(type) {
	case *shard.Hold:
		return c.Admitted || !e.HasAdmission()
	case *shard.Claim:
		return c.Admitted || !e.HasAdmission()
	}
	return e.Terms == nil && !e.HasAdmission()
}

// appendKeys appends the API key and the former idempotency key.
func appendKeys(buf []byte, e *Envelope) []byte {
	if e.APIKey != 0 {
		buf = wire.PutU64(append(buf, opcode.PrefixAPIKey), uint64(e.APIKey))
	}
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

// formerKeyFits reports whether the command may have its former key: only commands with an idempotency key may have one.
func formerKeyFits(e *Envelope) bool {
	_, key := e.RequestKey()
	return key != nil && !key.IsZero() && *e.FormerKey != [16]byte{}
}

// Forwardable reports whether the leader of a group accepts c from other nodes. A command that the group cannot apply would halt
// every replica.
func Forwardable(c Command, groupNo int) bool {
	if c == nil || c.Op().LeaderOnly {
		return false
	}
	if groupNo == 0 { // the directory, which has a state machine of its own
		return directory.Applies(c)
	}
	return group.Applies(c)
}
