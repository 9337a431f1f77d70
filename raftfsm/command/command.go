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

// Encode appends a command to buf, and reports whether it may be proposed: it is within its limits, and may have its prefixes. A
// truncated command would halt every replica. The state machine rejects larger values anyway.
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

// quickHold recognizes the most frequent command, which needs no encoder.
func quickHold(e *Envelope) *shard.Hold {
	if h, ok := e.Cmd.(*shard.Hold); ok && e.Terms == nil && e.Audit == nil {
		return h
	}
	return nil
}

// Aliases of the state machines' types. An Envelope is a command with its optional prefixes. Idempotency keys are hashed with
// their caller, so the prefix FormerKey has the hash of an earlier attempt without an API key. It lets a retry find that
// attempt's result.
type (
	Command  = opcode.Command
	Envelope = group.Envelope
	Result   = group.Result
)

// Refusal returns the result of a command that was refused without the log.
func Refusal(now int64, err error) Result {
	return Result{Result: shard.Result{Outcome: inventory.Outcome{Now: now, Err: err}}}
}

const maxTerms = boxoffice.MaxCommand / 2

// encoder is pooled, because a Fields that is passed to an interface's method would be allocated each time.
type encoder struct {
	fields  fields.Fields
	scratch []byte
}

var encoders = sync.Pool{New: func() any { return new(encoder) }}

// AppendCommand is Encode without the check, for a command that is known to be valid or is only for a snapshot.
func AppendCommand(buf []byte, e *Envelope) []byte {
	buf, _ = Encode(buf, e)
	return buf
}

// encode writes the optional prefixes (audit entry, API key, former key, terms and admission, in this order), the op byte, and
// the fields.
func (enc *encoder) encode(buf []byte, e *Envelope) (_ []byte, fits bool) {
	if e.Cmd == nil {
		return buf, false
	}
	var auditErr, termsErr, err error
	start := len(buf)
	op := e.Cmd.Op()

	if e.Audit != nil {
		buf, auditErr = enc.fields.Encode(append(buf, opcode.PrefixAudit), e.Audit, opcode.PrefixAudit)
	}
	buf = appendKeys(buf, e)
	if e.Terms != nil {
		buf, termsErr = enc.fields.EncodeNested(append(buf, opcode.PrefixTerms), e.Terms, maxTerms)
	}
	buf = appendAdmission(buf, e)

	if h, ok := e.Cmd.(*shard.Hold); ok && holdFits(h) {
		buf = appendHold(buf, h)
	} else if op.Office {
		buf, err = enc.fields.EncodeNested(append(buf, opcode.PrefixOffice, op.Number), e.Cmd, boxoffice.MaxCommand)
	} else {
		buf, err = enc.fields.Encode(append(buf, op.Number), e.Cmd, op.Number)
	}

	withinLimits := auditErr == nil && termsErr == nil && err == nil && len(buf)-start <= MaxCommand
	return buf, withinLimits && !op.SnapshotOnly && prefixesFit(e)
}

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
	if groupNo == 0 {
		return directory.Applies(c)
	}
	return group.Applies(c)
}
