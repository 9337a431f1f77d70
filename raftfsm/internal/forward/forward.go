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

type Forwarder struct {
	calls       *peer.Calls
	metrics     *Metrics
	vectorClock *command.VectorClock
	lanes       sync.Map        // laneKey → *lane
	callers     sync.Map        // node id → *atomic.Int64: requests that wait for that node
	floors      []atomic.Uint64 // by group
	indexes     *indexRequests
}

type laneKey struct {
	node  string
	group int
	class int
}

const largeClasses = 8

// classOf returns which of a group's lanes a request takes. A batch is answered as a whole, and large claims may wait long at the
// leader, so they have lanes of their own, spread by API key.
func classOf(r *propose.Request) int {
	if !propose.IsLarge(&r.Envelope) {
		return 0
	}
	return 1 + int(r.APIKey%largeClasses)
}

// New returns a Forwarder. groups includes group 0.
func New(calls *peer.Calls, groups int, vectorClock *command.VectorClock, m *Metrics) *Forwarder {
	return &Forwarder{calls: calls, metrics: m, vectorClock: vectorClock, floors: make([]atomic.Uint64, groups), indexes: newIndexRequests(calls)}
}

// Propose sends a request to leader and waits for the result. Its errors are those of propose.Proposer.Propose.
func (f *Forwarder) Propose(ctx context.Context, leader string, group int, r *propose.Request) error {
	return f.ProposeTraced(ctx, leader, group, r, nil)
}

// ProposeTraced is Propose, and the leader continues the trace of span unless that is nil.
func (f *Forwarder) ProposeTraced(ctx context.Context, leader string, group int, r *propose.Request, span *trace.SpanContext) error {
	err := f.lane(leader, group, classOf(r)).propose(ctx, r, span)
	f.metrics.answered(err)
	return err
}

// ProposeMany sends a batch to leader without waiting: the caller must call Batch.Await. A request that has not been sent by the
// deadline until fails as NotApplied.
func (f *Forwarder) ProposeMany(leader string, group int, b *propose.Batch, until time.Time) {
	b.Failed = f.metrics.answered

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

// ReadIndex asks the leader for a group's index. If linearizable is true, the leader first confirms that it still leads.
func (f *Forwarder) ReadIndex(ctx context.Context, leader string, group int, linearizable bool) (uint64, error) {
	return f.indexes.readIndex(ctx, indexKey{leader, group, linearizable})
}

// AskForCommit makes the leader send this replica the commit index at once, as a side effect of a read-index request. It does not wait.
func (f *Forwarder) AskForCommit(leader string, group int) {
	_, _ = f.indexes.join(indexKey{node: leader, group: group}) // it fails only after Close
}

// Floor returns the highest index of a group's log in any response to a batch. State older than that may lack writes
// that were acknowledged to callers.
func (f *Forwarder) Floor(group int) uint64 { return f.floors[group].Load() }

func (f *Forwarder) lane(node string, group, class int) *lane {
	key := laneKey{node, group, class}
	if l, ok := f.lanes.Load(key); ok {
		return l.(*lane)
	}
	waiting, _ := f.callers.LoadOrStore(node, new(atomic.Int64))
	l, _ := f.lanes.LoadOrStore(key, &lane{forwarder: f, laneKey: key, callers: waiting.(*atomic.Int64)})
	return l.(*lane)
}

func (f *Forwarder) raiseFloor(group int, index uint64) {
	floor := &f.floors[group]
	for {
		current := floor.Load()
		if current >= index || floor.CompareAndSwap(current, index) {
			return
		}
	}
}

// Redirect fails the requests that are queued for a group's earlier leaders with outcome.ErrNotLeader, so that their callers can
// try the new one.
func (f *Forwarder) Redirect(group int, leader string) {
	f.lanes.Range(func(key, l any) bool {
		if k := key.(laneKey); k.group == group && k.node != leader {
			l.(*lane).failPending(&outcome.Error{Outcome: outcome.NotApplied, Err: outcome.ErrNotLeader})
		}
		return true
	})
}
