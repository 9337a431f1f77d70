package replicas

import (
	"context"
	"math/rand/v2"
	"sync/atomic"
	"time"

	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/jobs"
	"github.com/usherhq/usher/raftfsm/propose"
	"github.com/usherhq/usher/raftfsm/telemetry"
)

// MaxGroups does not count the directory.
const MaxGroups = 64

const (
	// ElectionWait bounds how long a call waits for a leader. An election can take three
	// seconds, and many clients give up after ten without learning why.
	ElectionWait = 8 * time.Second
	backoff      = 20 * time.Millisecond // the mean interval between retries
)

// Owner is the engine. Set uses it only after an error, or while waiting.
type Owner interface {
	Done() <-chan struct{}
	Err() error // nil while the engine runs
}

// Node is a [raftfsm.Node] as the engine's features use it. It is an interface for the reason that [raftfsm.Replica] gives.
type Node interface {
	Groups() int
	Floor(group int) uint64
	Replica(group int) *raftfsm.Replica
	Propose(ctx context.Context, group int, r *propose.Request) error
	ProposeMany(ctx context.Context, group int, b *propose.Batch)
	ReadIndex(ctx context.Context, group int, linearizable bool) (uint64, error)
	PreloadAtLeader(ctx context.Context, group int, event uint32)
	AskLeader(ctx context.Context, topic raftfsm.Topic, group int, request, response any) error
	AnswerAsLeader(topic raftfsm.Topic, h func(ctx context.Context, group int, request []byte) (response any, err error))
	Skip(ctx context.Context, r raftfsm.SkipRequest) (*raftfsm.Skipped, error)
	Unpurged(d *directory.Directory, e *directory.Erasure) []string
	SetWarning(about, text string)
}

// Set holds the replicas of this process. Add all nodes before calling any other method. After that it is safe for concurrent use.
type Set struct {
	// Changes can be used before nodes are added.
	Changes Signal

	tracer any // see TracerOf
	owner  Owner
	alone  bool
	nodes  []Node // the first one also talks to other processes

	// gaveUpAt is, for each group, the index for which a Stale read has waited in vain.
	gaveUpAt [MaxGroups + 1]atomic.Uint64

	version atomic.Uint32 // caches a cluster version that all nodes support; it never falls
}

// New returns a set without nodes. alone says that all replicas will be in this process, so none can be behind another node.
func New(owner Owner, alone bool, tracer *telemetry.Tracer) *Set {
	return &Set{owner: owner, alone: alone, tracer: tracer}
}

// TracerOf returns nil if tracing is off. It is no field or method, for the reason that [raftfsm.Replica] gives.
func TracerOf(s *Set) *telemetry.Tracer { return s.tracer.(*telemetry.Tracer) }

func (s *Set) Add(n Node) { s.nodes = append(s.nodes, n) }

func (s *Set) Nodes() []Node { return s.nodes }

func (s *Set) Node() Node { return s.nodes[0] }

// Groups returns the number of groups, including the directory.
func (s *Set) Groups() int { return s.nodes[0].Groups() }

// Has reports whether group is a group of events.
func (s *Set) Has(group int) bool { return group >= 1 && group < s.Groups() }

func (s *Set) Alone() bool { return s.alone }

// Reader returns this process's most current replica of a group. Successive calls never see an older state, and see every write
// that this process has acknowledged. For other nodes' writes, see AwaitFreshness.
func (s *Set) Reader(group int) *raftfsm.Replica {
	best := s.nodes[0].Replica(group)
	for _, n := range s.nodes[1:] {
		if g := n.Replica(group); g.Applied() > best.Applied() {
			best = g
		}
	}
	return best
}

// Leader returns this process's replica that leads a group, or nil. A deposed leader may not know it yet, so the highest term decides.
func (s *Set) Leader(group int) *raftfsm.Replica {
	var best *raftfsm.Replica
	for _, n := range s.nodes {
		g := n.Replica(group)
		if !g.IsLeader() {
			continue
		}
		if best == nil || g.Term() > best.Term() {
			best = g
		}
	}
	return best
}

func (s *Set) leaderNode(group int) Node {
	if g := s.Leader(group); g != nil {
		for _, n := range s.nodes {
			if n.Replica(group) == g {
				return n
			}
		}
	}
	return s.nodes[0]
}

func (s *Set) Preload(ctx context.Context, group int, event uint32) {
	for _, n := range s.nodes {
		n.Replica(group).Preload(event)
	}
	if !s.alone {
		s.Node().PreloadAtLeader(ctx, group, event)
	}
}

// StaleFor returns for how long this process has known no leader of a group; 0 if there is one. The
// replica that last had a leader counts, because Reader shows at least its state.
func (s *Set) StaleFor(group int) time.Duration {
	var last time.Time
	for _, n := range s.nodes {
		since, stale := n.Replica(group).Stale()
		if !stale {
			return 0
		}
		if since.After(last) {
			last = since
		}
	}
	return time.Since(last)
}

// WhileLeading calls start whenever a replica of this process begins to lead a group of events.
func (s *Set) WhileLeading(r *jobs.Runner, start func(term *jobs.Runner, g *raftfsm.Replica)) {
	for _, n := range s.nodes {
		for group := 1; group < n.Groups(); group++ {
			g := n.Replica(group)
			r.WhileLeading(g.Leadership(), func(term *jobs.Runner) { start(term, g) })
		}
	}
}

// backOff sleeps with jitter. It returns false if ctx or the engine has ended.
func (s *Set) backOff(ctx context.Context) bool {
	t := time.NewTimer(backoff/2 + rand.N(backoff))
	defer t.Stop()
	select {
	case <-t.C:
		return true
	case <-ctx.Done():
	case <-s.owner.Done():
	}
	return false
}

// Placement returns the directory's record of where an event is. An evicted record is read from the archive without a lock. A
// corrupt archive halts the replica, so that callers retry elsewhere and a restart rebuilds the archive.
func (s *Set) Placement(l *directory.Listed) (*directory.Placement, error) {
	p, corrupt := l.Placement()
	if corrupt != nil {
		// The panic does not escape. A view recovers from a frame.ArchiveError, halts the replica, and returns an error.
		return nil, s.Reader(0).ViewDirectory(func(*directory.Directory) { panic(corrupt) })
	}
	return p, nil
}
