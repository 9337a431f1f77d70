package raftfsm

import (
	"context"
	"fmt"
	"time"

	"github.com/hashicorp/raft"
	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/trace"

	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/internal/forward"
	"github.com/usherhq/usher/raftfsm/internal/peer"
	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/raftfsm/propose"
	"github.com/usherhq/usher/raftfsm/telemetry"
	"github.com/usherhq/usher/raftfsm/wire"
	"github.com/usherhq/usher/shard"
)

// Propose runs a request through a group's log: here if this node leads the group, and otherwise by one hop to the leader. With a
// nil error, r.Result holds the state machine's decision, which may be a refusal. Errors come from consensus, such as ErrNotLeader
// if the leader is unknown or no longer leads.
func (n *Node) Propose(ctx context.Context, group int, r *propose.Request) error {
	g := n.Group(group)
	if g.IsLeader() {
		return g.Propose(ctx, r)
	}

	if p := g.Panic(); p != nil { // the leader has probably panicked too, and this replica could not read the result back
		return &outcome.Error{Outcome: outcome.NotApplied, Err: p}
	}
	leader := g.Leader()
	noOtherLeader := leader == "" || leader == n.cfg.NodeID
	if noOtherLeader || !command.Forwardable(r.Cmd, group) {
		return &outcome.Error{Outcome: outcome.NotApplied, Err: outcome.ErrNotLeader}
	}
	if isWellFormed := r.Prepare(); !isWellFormed {
		r.Result = r.Unfit(g.Now())
		return nil
	}

	if event, ok := g.fsm.EvictedEventOf(r.Cmd); ok {
		g.Preload(event) // this replica applies the command too
		n.PreloadAtLeader(ctx, group, event)
	}
	if n.cfg.Tracer.Sampled(ctx) {
		return n.forwardTraced(ctx, leader, group, r)
	}
	return n.forwards.Propose(ctx, leader, group, r)
}

func (n *Node) forwardTraced(ctx context.Context, leader string, group int, r *propose.Request) error {
	_, span := n.cfg.Tracer.Start(ctx, "forward", trace.WithSpanKind(trace.SpanKindClient), trace.WithAttributes(attribute.String("usher.leader", leader)))
	err := n.forwards.ProposeTraced(ctx, leader, group, r, new(span.SpanContext()))
	telemetry.EndSpan(span, err)
	return err
}

// ProposeMany runs the requests of a batch through a group's log, here or at the leader. It does not wait for their results: the
// caller must call Await with the same context. The whole batch travels to the leader together.
func (n *Node) ProposeMany(ctx context.Context, group int, b *propose.Batch) {
	g := n.Group(group)
	if g.IsLeader() {
		g.ProposeMany(b)
		return
	}
	if p := g.Panic(); p != nil {
		b.Refuse(b.Requests, p)
		return
	}
	leader := g.Leader()
	if leader == "" || leader == n.cfg.NodeID {
		b.Refuse(b.Requests, outcome.ErrNotLeader)
		return
	}
	n.forwards.ProposeMany(leader, group, b, forward.Deadline(ctx))
}

// Floor returns the highest log index that another node has reported to this node for a group. Callers may have seen that entry's
// result, so until the local replica has applied it, a local read could show them older state.
func (n *Node) Floor(group int) uint64 { return n.forwards.Floor(group) }

// ReadIndex returns an index of a group's log. A replica that has applied it shows everything that any replica has shown before the
// call. If linearizable is true, the leader first proves that it still leads. Otherwise the index may come from a leader that was
// deposed a moment ago. Errors wrap ErrNotLeader when no leader is known or it has changed, and ErrNoQuorum when it cannot be reached.
func (n *Node) ReadIndex(ctx context.Context, group int, linearizable bool) (uint64, error) {
	g := n.Group(group)
	if g.IsLeader() {
		return g.readIndex(ctx, linearizable)
	}
	if p := g.Panic(); p != nil {
		return 0, p
	}
	leader := g.Leader()
	if leader == "" || leader == n.cfg.NodeID {
		return 0, &outcome.Error{Outcome: outcome.NotApplied, Err: outcome.ErrNotLeader}
	}
	return n.forwards.ReadIndex(ctx, leader, group, linearizable)
}

func (g *Group) readIndex(ctx context.Context, linearizable bool) (uint64, error) {
	if err := g.fsm.HaltedErr(); err != nil {
		return 0, err
	}

	// Without linearizability, the leader only has to know all that its predecessors committed.
	if !linearizable && g.appliedInOwnTerm() {
		return g.lastCommitted(), nil
	}

	index := g.lastCommitted()
	if g.Current() {
		return index, nil
	}

	// A no-op entry proves the leadership. Once it is applied, so is everything committed before it.
	r := propose.NewRequest()
	r.Cmd = &shard.Tick{}
	defer r.Free()
	if err := g.Propose(ctx, r); err != nil {
		return 0, err
	}
	return g.Applied(), nil
}

// lastCommitted returns the index of the last command known to be committed. This replica may not have applied it yet, while
// others have already shown it.
func (g *Group) lastCommitted() uint64 {
	// pending is 0 if every committed command is applied. It is read first, so that Applied covers a command applied in between.
	pending := g.notApplied(g.raft.CommitIndex())
	return max(pending, g.Applied())
}

// appliedInOwnTerm reports whether the leader has applied a command of its own term, and so everything that its predecessors
// acknowledged. The entry that raft adds at an election does not reach the state machine and does not count.
func (g *Group) appliedInOwnTerm() bool { return g.fsm.AppliedTerm() == g.Term() }

// serveReadIndex responds to another node's ReadIndex. It announces the commit, because that node is about to wait for the entry.
func (n *Node) serveReadIndex(ctx context.Context, from string, body []byte) ([]byte, error) {
	group, linearizable, err := forward.ReadIndexRequest(body)
	if err != nil {
		return nil, err
	}
	g, err := n.localLeader(group)
	if err != nil {
		return nil, err
	}
	index, err := g.readIndex(ctx, linearizable)
	if err != nil {
		return nil, forward.RemoteError(err)
	}
	g.trans.AnnounceCommit(raft.ServerID(from))
	return wire.PutU64(nil, index), nil
}

// forwardHandlers limits the batches from other nodes that are handled at once. Each peer sends only a few at a
// time for each group.
const forwardHandlers = 1024

func (n *Node) handleForwards() {
	n.calls.HandleMany(forward.CallBatch, forwardHandlers, n.serveForward(forward.ReadBatch))
	n.calls.HandleMany(forward.CallTracedBatch, forwardHandlers, n.serveForward(forward.ReadTracedBatch))
	n.calls.Handle(forward.CallReadIndex, membersOnly, n.serveReadIndex)
	n.calls.HandleMany(callLoad, loadHandlers, jsonHandler(n.serveLoad))
}

// localLeader fails if this replica does not lead, because nothing is forwarded twice.
func (n *Node) localLeader(group int) (*Group, error) {
	if group >= n.Groups() {
		return nil, fmt.Errorf("%w: group %d", peer.ErrUnknownGroup, group)
	}
	g := n.Group(group)
	if err := g.fsm.HaltedErr(); err != nil {
		return nil, forward.RemoteError(err)
	}
	if !g.IsLeader() {
		return nil, &outcome.Error{Outcome: outcome.NotApplied, Err: outcome.ErrNotLeader}
	}
	return g, nil
}

func (n *Node) serveForward(read func(body []byte) (*forward.Batch, error)) peer.Handler {
	return func(ctx context.Context, _ string, body []byte) ([]byte, error) {
		arrivedAt := time.Now()
		batch, err := read(body)
		if err != nil {
			return nil, err
		}
		g, err := n.localLeader(batch.Group)
		if err != nil {
			batch.Free()
			return nil, err
		}
		batch.Trace(ctx, n.cfg.Tracer, n.cfg.NodeID)
		return batch.Answer(ctx, arrivedAt, g.proposer, n.cfg.Causes, g.position), nil
	}
}
