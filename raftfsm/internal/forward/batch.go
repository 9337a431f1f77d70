package forward

import (
	"encoding/binary"
	"errors"
	"fmt"
	"time"

	"go.opentelemetry.io/otel/trace"

	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/raftfsm/propose"
	"github.com/usherhq/usher/raftfsm/wire"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
)

// Layout of a batch of commands: group, with the bit withCauses (2 bytes), number of commands (4), for each command the time that its
// caller still waits, in milliseconds (4), the commands, the sender's vector clock. Integers are little-endian.
//
// Layout of the response: the leader's applied index, which is not before the entries of these commands (8), number of commands
// (4), for each command, in order, 0 and its result, or 1 and its error, and the leader's term (8).

const (
	// withCauses is always set. Without it, a node of cluster version 19 would not expect the vector clock.
	withCauses = 1 << 15

	batchHeader     = 2 + 4
	responseHeader  = 8 + 4
	termSize        = 8
	minCommandBytes = 4 + 1 // a timeout and an op

	responseResult = 0
	responseError  = 1

	maxBatchCommands = 4096
	maxForwardTime   = 30 * time.Second
)

const resultVariant = 0

var errBadResponse = errors.New("usher: the response to forwarded commands is corrupt")

type Batch struct {
	Group    int
	causes   command.Vector // the sender's vector clock
	requests []*propose.Request
	budgets  []time.Duration // how long each caller still waits
	traces   []traced
	spans    []trace.Span // one for each of traces, or none
}

// These are kinds of peer.Calls. Package raftfsm defines the others.
const (
	CallBatch       = 1
	CallReadIndex   = 2
	CallTracedBatch = 3
)

func appendBatch(buf []byte, group int, budgets []time.Duration) []byte {
	buf = wire.PutU32(wire.PutU16(buf, uint16(group|withCauses)), uint32(len(budgets)))
	for _, d := range budgets {
		timeout := min(max(d, time.Millisecond), maxForwardTime) // ReadBatch rejects any other
		buf = wire.PutU32(buf, uint32(timeout/time.Millisecond))
	}
	return buf
}

// ReadBatch returns requests whose byte slices point into body. Errors wrap outcome.ErrBadBatch.
func ReadBatch(body []byte) (*Batch, error) {
	if len(body) < batchHeader {
		return nil, fmt.Errorf("%w: %d bytes", outcome.ErrBadBatch, len(body))
	}

	b := &Batch{Group: int(binary.LittleEndian.Uint16(body) &^ withCauses)}
	count := binary.LittleEndian.Uint32(body[2:])
	commands, vector, err := command.SplitVector(body[batchHeader:])
	if err == nil {
		b.causes, err = command.DecodeVector(vector, command.Vector{})
	}
	if err != nil {
		return nil, fmt.Errorf("%w: %w", outcome.ErrBadBatch, err)
	}

	reader := command.NewReader(commands, count)
	isTooShort := uint64(len(reader.Buf)) < uint64(count)*minCommandBytes
	if count == 0 || count > maxBatchCommands || isTooShort {
		return nil, fmt.Errorf("%w: %d commands in %d bytes", outcome.ErrBadBatch, count, len(body))
	}
	for range count {
		timeout := time.Duration(reader.U32()) * time.Millisecond
		if timeout == 0 || timeout > maxForwardTime {
			return nil, fmt.Errorf("%w: a command has the invalid timeout %v", outcome.ErrBadBatch, timeout)
		}
		b.budgets = append(b.budgets, timeout)
	}

	b.requests = make([]*propose.Request, 0, count)
	for {
		request := propose.NewRequest()
		if !request.Read(&reader) {
			request.Free()
			break
		}
		b.requests = append(b.requests, request)
		if !command.Forwardable(request.Cmd, b.Group) || !request.Prepare() {
			reader.Fail("command %d cannot be forwarded to group %d", request.Cmd.Op().Number, b.Group)
			break
		}
	}
	if reader.Err != nil {
		b.Free()
		return nil, fmt.Errorf("%w: %w", outcome.ErrBadBatch, reader.Err)
	}
	return b, nil
}

// Free frees the requests of a batch that will not be proposed.
func (b *Batch) Free() {
	for _, r := range b.requests {
		r.Free()
	}
}

func appendResponse(buf []byte, f *fields.Fields, res *command.Result, err error) []byte {
	if err == nil && res.Err != nil && outcome.Number(res.Err) == 0 {
		// A result can carry only an error that has a number, so send this refusal in place of the result. The command did reach
		// the log, so NotApplied would be wrong.
		err = &outcome.Error{Outcome: outcome.Unknown, Err: res.Err}
	}
	if err != nil {
		return outcome.Append(append(buf, responseError), err)
	}
	buf, _ = f.Encode(append(buf, responseResult), (*result)(res), resultVariant) // no command has a result beyond the limits
	return buf
}

type responseReader struct {
	index  uint64
	rd     wire.Reader
	fields fields.Fields
}

func (a *responseReader) open(reply []byte, commands int) error {
	if len(reply) < responseHeader {
		return fmt.Errorf("%w: %d bytes", errBadResponse, len(reply))
	}
	a.index = binary.LittleEndian.Uint64(reply)
	n := binary.LittleEndian.Uint32(reply[8:])
	if int64(n) != int64(commands) {
		return fmt.Errorf("%w: %d responses to %d commands", errBadResponse, n, commands)
	}
	a.rd = wire.Reader{Buf: reply[responseHeader:]}
	return nil
}

// next decodes a result into out, or returns the command's error as callErr. After a decodeErr, nothing more can be decoded.
func (a *responseReader) next(out *command.Result) (callErr, decodeErr error) {
	rd := &a.rd
	rd.At++ // the number of the command, for error messages
	switch kind := rd.U8(); {
	case rd.Err != nil:
	case kind == responseResult:
		// Decode needs a zero value.
		*out = command.Result{Result: shard.Result{Outcome: inventory.Outcome{Conflicts: out.Conflicts[:0]}}}
		rd.Buf, decodeErr = a.fields.Decode(rd.Buf, (*result)(out), resultVariant)
		if decodeErr != nil {
			rd.Fail("%v", decodeErr)
		}
	case kind == responseError:
		var rest []byte
		callErr, rest, decodeErr = outcome.Read(rd.Buf)
		if decodeErr != nil {
			rd.Fail("%v", decodeErr)
			break
		}
		rd.Buf = rest
	default:
		rd.Fail("unknown response kind %d", kind)
	}
	if rd.Err != nil {
		return nil, fmt.Errorf("%w: %w", errBadResponse, rd.Err)
	}
	return callErr, nil
}

func (a *responseReader) end() error {
	if len(a.rd.Buf) != 0 {
		return fmt.Errorf("%w: %d bytes follow the last result", errBadResponse, len(a.rd.Buf))
	}
	return nil
}
