package auditlog

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/shard/audit"
)

const (
	linger = 25 * time.Millisecond
	// No entry is begun while a node's unfiled entries, or a group's outbox, have this many bytes.
	maxBacklog = 8 << 20
	maxOutbox  = 32 << 20
)

const directoryGroup = 0

type Cluster interface {
	Groups() int
	Reader(group int) *raftfsm.Replica
	PassedBarrier() bool
	CommitMany(ctx context.Context, group int, commands []command.Command) (accepted int, _ error)
	AwaitWrites(ctx context.Context, group int) error
}

// Filer begins the entries of one engine, and files them in bulk once they have ended.
type Filer struct {
	life    context.Context
	cluster Cluster
	origin  uint64

	begun      atomic.Uint64
	backlog    atomic.Int64 // the bytes in queue; changed under mu
	outboxFull atomic.Bool
	hurry      chan struct{}

	mu       sync.Mutex
	queue    []queued      // ended, and not known to be filed; run is running if, and only if, there are any
	filed    uint64        // how many entries have left the queue
	progress chan struct{} // closed and replaced when filed grows
}

func NewFiler(life context.Context, cluster Cluster) *Filer {
	return &Filer{life: life, cluster: cluster, origin: max(rand.Uint64(), 1), hurry: make(chan struct{}, 1), progress: make(chan struct{})}
}

// Begin returns the entry of a request, and writes nothing. It returns nil if the entry must be written to the directory before
// the request runs: the action is long, filing has fallen behind, or the cluster waits at the barrier, which filing would bypass.
func (f *Filer) Begin(share uint64, routine bool, action string) *Entry {
	isBehind := f.backlog.Load() >= maxBacklog || f.outboxFull.Load()
	if isBehind || len(action) > audit.MaxAction || !f.cluster.PassedBarrier() {
		return nil
	}
	id := audit.ID{Origin: f.origin, Sequence: f.begun.Add(1)}
	now := f.cluster.Reader(directoryGroup).Now()
	return &Entry{filer: f, action: audit.Entry{ID: id, At: now, Share: share, Routine: routine, Action: action}}
}

func (f *Filer) add(ended queued) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.queue = append(f.queue, ended)
	f.backlog.Add(int64(ended.Size()))
	if len(f.queue) == 1 {
		go f.run()
	}
}

func (f *Filer) run() {
	for hurry := f.hurry; f.pause(hurry); {
		f.mu.Lock()
		batch := slices.Clip(f.queue)
		f.mu.Unlock()

		if _, err := f.cluster.CommitMany(f.life, directoryGroup, directory.FileAudits(filings(batch))); err != nil {
			hurry = nil // back off, whoever waits
			continue
		}
		if isEmpty := f.dequeue(len(batch)); isEmpty {
			return
		}
		hurry = f.hurry
	}
}

func (f *Filer) pause(hurry <-chan struct{}) bool {
	select {
	case <-time.After(linger):
	case <-hurry:
	case <-f.life.Done():
	}
	return f.life.Err() == nil
}

func (f *Filer) dequeue(count int) (isEmpty bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	bytes := 0
	for i := range count {
		bytes += f.queue[i].Size()
	}
	f.backlog.Add(int64(-bytes))

	f.queue = append([]queued(nil), f.queue[count:]...) // releases the memory of a backlog
	f.filed += uint64(count)
	close(f.progress)
	f.progress = make(chan struct{})
	return len(f.queue) == 0
}

func (f *Filer) HasUnfiled() bool { return f.backlog.Load() > 0 }

// Flush waits until the entries that have ended so far are filed. Errors: ErrNoQuorum if ctx ends first, and ErrClosed.
func (f *Filer) Flush(ctx context.Context) error {
	f.mu.Lock()
	wanted := f.filed + uint64(len(f.queue))
	f.mu.Unlock()
	for {
		f.mu.Lock()
		isFiled := f.filed >= wanted
		progress := f.progress
		f.mu.Unlock()
		if isFiled {
			return nil
		}

		select {
		case f.hurry <- struct{}{}:
		default:
		}
		select {
		case <-progress:
		case <-ctx.Done():
			return fmt.Errorf("%w: entries of the audit log are not stored yet: %w", outcome.ErrNoQuorum, ctx.Err())
		case <-f.life.Done():
			return outcome.ErrClosed
		}
	}
}
