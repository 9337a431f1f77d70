package forward

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"time"

	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/internal/peer"
	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/raftfsm/propose"
	"github.com/usherhq/usher/raftfsm/wire"
	"github.com/usherhq/usher/shard/fields"
)

// Answer proposes the commands together, and returns the response when all have a result or have timed out. vectorClock is the
// one that p writes into its entries. The batch must not be used again.
func (b *Batch) Answer(ctx context.Context, arrivedAt time.Time, p *propose.Proposer, vectorClock *command.VectorClock, applied func() command.Position) []byte {
	vectorClock.Merge(b.causes) // the commands may depend on every entry that their sender knew of

	proposed := propose.NewBatch(b.requests)
	p.ProposeMany(proposed)
	until := make([]time.Time, len(b.budgets))
	for i, budget := range b.budgets {
		until[i] = arrivedAt.Add(budget)
	}
	proposed.Await(ctx, until)
	b.endSpans()

	const indexBytes, usualResultBytes = 8, 64
	reply := make([]byte, indexBytes, responseHeader+usualResultBytes*len(b.requests)) // the index is filled in below
	reply = wire.PutU32(reply, uint32(len(b.requests)))
	encoder := new(fields.Fields)
	for _, r := range b.requests {
		err := r.Err()
		if ctx.Err() != nil && errors.Is(err, ctx.Err()) {
			err = &outcome.Error{Outcome: outcome.Of(err), Err: outcome.ErrClosed} // ctx ends with this node
		}
		if len(reply) > peer.MaxReply/2 { // keep the reply within its limit
			err = &outcome.Error{Outcome: outcome.Unknown, Err: fmt.Errorf("%w: the response is too long", outcome.ErrNoQuorum)}
		}
		reply = appendResponse(reply, encoder, &r.Result, RemoteError(err))
		r.Free()
	}

	// The index is read last, so that it covers the entries of all decided commands.
	last := applied()
	binary.LittleEndian.PutUint64(reply, last.Index)
	return wire.PutU64(reply, last.Term)
}

// RemoteError converts an error for callers on other nodes. If this node is starting, closing or halted, they get
// outcome.ErrNoQuorum, because the group may soon have another leader.
func RemoteError(err error) error {
	if err == nil {
		return nil
	}
	isUnavailable := errors.Is(err, outcome.ErrClosed) || errors.Is(err, outcome.ErrHalted) || errors.Is(err, outcome.ErrStarting)
	if !isUnavailable {
		return err
	}
	why := err.Error()
	if fault, ok := errors.AsType[*outcome.Fault](err); ok {
		why = fault.Redacted()
	}
	return &outcome.Error{Outcome: outcome.Of(err), Err: fmt.Errorf("%w: the leader cannot respond: %s", outcome.ErrNoQuorum, why)}
}
