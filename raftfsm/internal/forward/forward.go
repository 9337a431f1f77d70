package forward

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"go.opentelemetry.io/otel/trace"

	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/internal/peer"
	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/raftfsm/propose"
)

// This file is the follower's side of forwarding. Only the leader of a group can propose commands to the group's log, so any
// other node sends its commands there. A node can also ask the leader for its read index: the entry up to which a replica must
// catch up before it serves a read.

// Forwarder sends the commands and index requests of this node to the leaders of their groups.
type Forwarder struct {
	calls       *peer.Calls
	metrics     *Metrics
	vectorClock *command.VectorClock // the newest entry of each group that this node knows of
	lanes       sync.Map             // laneKey → *lane: the queue of commands for one node and group
	callers     sync.Map             // node id → *atomic.Int64: requests that wait for that node
	floors      []atomic.Uint64      // by group, the highest log index in any response to a batch
	indexes     *indexRequests       // lets readers share their requests for a read index
}

// laneKey identifies a lane by its destination: a node, and a group that the node leads.
type laneKey struct {
	node  string
	group int
	class int // see classOf
}

// largeClasses is how many lanes a group has for large claims.
const largeClasses = 8

// classOf returns which of a group's lanes a request takes. A batch is answered as a whole, and large claims may wait long at the
// leader. So they have lanes of their own, which callers with different API keys mostly do not share.
func classOf(r *propose.Request) int {
	if !propose.IsLarge(&r.Envelope) {
		return 0
	}
	return 1 + int(r.APIKey%largeClasses)
}

// New returns a Forwarder. groups is the node's number of groups, including group 0. vectorClock is sent with each batch, and
// updated from each response.
func New(calls *peer.Calls, groups int, vectorClock *command.VectorClock, m *Metrics) *Forwarder {
	return &Forwarder{calls: calls, metrics: m, vectorClock: vectorClock, floors: make([]atomic.Uint64, groups), indexes: newIndexRequests(calls)}
}

// Propose sends a request to the node leader, which proposes it to the log of a group, and waits for the result. Its errors are
// those of propose.Proposer.Propose.
func (f *Forwarder) Propose(ctx context.Context, leader string, group int, r *propose.Request) error {
	return f.ProposeTraced(ctx, leader, group, r, nil)
}

// ProposeTraced is Propose with tracing: if span is not nil, the leader continues that trace.
func (f *Forwarder) ProposeTraced(ctx context.Context, leader string, group int, r *propose.Request, span *trace.SpanContext) error {
	err := f.lane(leader, group, classOf(r)).propose(ctx, r, span)
	f.metrics.answered(err)
	return err
}

// ProposeMany sends the requests of a batch to the node leader, which proposes them to the log of a group. It does not wait for
// their results: the caller must call Batch.Await. A request that has not been sent by the deadline until fails with the outcome
// NotApplied.
func (f *Forwarder) ProposeMany(leader string, group int, b *propose.Batch, until time.Time) {
	b.Failed = f.metrics.answered

	// Refuse the requests that are too many, and queue each run of the others that takes one lane.
	requests := b.Enter(f.lane(leader, group, 0).callers, maxCallers)
	for len(requests) > 0 {
		class := classOf(requests[0])
		n := 1
		for n < len(requests) && classOf(requests[n]) == class {
			n++
		}
		if err := f.lane(leader, group, class).enqueue(until, nil, requests[:n]...); err != nil {
			b.Refuse(requests[:n], err)
		}
		requests = requests[n:]
	}
}

// ReadIndex asks the leader of a group for the group's index. If linearizable is true, the leader first confirms that
// it still leads.
func (f *Forwarder) ReadIndex(ctx context.Context, leader string, group int, linearizable bool) (uint64, error) {
	return f.indexes.readIndex(ctx, indexKey{leader, group, linearizable})
}

// AskForCommit makes the leader of a group tell this node's replica the commit index at once. It sends a read-index request,
// which has that side effect, and does not wait for the response.
func (f *Forwarder) AskForCommit(leader string, group int) {
	_, _ = f.indexes.join(indexKey{node: leader, group: group}) // it fails only after Close
}

// Floor returns the highest index of a group's log in any response to a batch. State older than that may lack writes
// that were acknowledged to callers.
func (f *Forwarder) Floor(group int) uint64 { return f.floors[group].Load() }

// lane returns the queue of commands for one node, group and class, and creates it at its first use.
func (f *Forwarder) lane(node string, group, class int) *lane {
	key := laneKey{node, group, class}
	if l, ok := f.lanes.Load(key); ok {
		return l.(*lane)
	}
	waiting, _ := f.callers.LoadOrStore(node, new(atomic.Int64))
	l, _ := f.lanes.LoadOrStore(key, &lane{forwarder: f, laneKey: key, callers: waiting.(*atomic.Int64)})
	return l.(*lane)
}

// raiseFloor raises a group's Floor to index, unless it is higher already.
func (f *Forwarder) raiseFloor(group int, index uint64) {
	floor := &f.floors[group]
	for {
		current := floor.Load()
		if current >= index || floor.CompareAndSwap(current, index) {
			return
		}
	}
}

// Redirect is called when a group has a new leader. Requests may still be queued for an earlier leader, which may be unreachable.
// Redirect fails them with outcome.ErrNotLeader, so that their callers can try the new leader.
func (f *Forwarder) Redirect(group int, leader string) {
	f.lanes.Range(func(key, l any) bool {
		if k := key.(laneKey); k.group == group && k.node != leader {
			l.(*lane).failPending(&outcome.Error{Outcome: outcome.NotApplied, Err: outcome.ErrNotLeader})
		}
		return true
	})
}
