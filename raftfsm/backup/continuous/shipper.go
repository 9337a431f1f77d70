package continuous

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/raftfsm/clock"
	"github.com/usherhq/usher/raftfsm/outcome"
)

// ErrConflict is wrapped if the location has the backup of another cluster.
var ErrConflict = errors.New("usher: the backup location belongs to another cluster")

// Config configures a Shipper. The caller has filled in the defaults.
type Config struct {
	Store         Store
	Encrypt       func([]byte) ([]byte, error) // nil means no encryption
	Retention     time.Duration                // how far back a restore can go
	SnapshotEvery time.Duration                // the interval between checkpoints
	Interval      time.Duration                // the interval between segments while the logs grow
	// PlaintextIfPresent lets the Shipper write only to a location that already has an unencrypted backup.
	PlaintextIfPresent bool

	Node *raftfsm.Node
	// Alone says that all replicas are in this process, so Node uploads regardless of which replica leads.
	Alone  bool
	Wall   func() time.Time
	Logger *slog.Logger
	// Guard runs a call of Store or Encrypt, and turns a panic into an error.
	Guard func(method string, call func() error) error
	// Records returns the cluster's erasures and key revocations, except those for whose name stored returns true.
	Records func(stored func(name string) bool) ([]Record, error)
}

const (
	// samplesPerInterval is how many restore points a segment has at most while the store keeps up.
	samplesPerInterval = 5
	// finishTimeout limits how long the backup delays the end of a node.
	finishTimeout = 3 * time.Second
	retryAfter    = time.Second
)

// Shipper runs the continuous backup on one node. Every node has one, which either ships or follows the progress of the node that
// does. Its methods are safe for concurrent use.
type Shipper struct {
	cfg          Config
	location     location
	logs         []groupLog
	metrics      metrics
	tick         time.Duration // the interval between samples of what is committed
	flushWaiters atomic.Int32  // callers that wait for the next segment

	foundPlaintext atomic.Bool

	mu       sync.Mutex // guards the fields below
	samples  samples
	progress progress
	shipper  string            // the node that ships, as far as this one knows
	assigned string            // the node that should ship; Run makes it the shipper
	problems map[string]string // this node's current errors, by the operation that failed
}

// New returns a Shipper, which does nothing before Run.
func New(cfg Config) *Shipper {
	s := &Shipper{cfg: cfg, tick: min(cfg.Interval/samplesPerInterval, 100*time.Millisecond), problems: make(map[string]string)}
	s.location = location{store: cfg.Store, maxBackoff: time.Second, attempt: s.attempt}
	for no := range cfg.Node.Groups() {
		s.logs = append(s.logs, cfg.Node.Group(no))
	}
	s.metrics.init()
	cfg.Node.AnswerBackupProgress(s.serveProgress)

	cfg.Node.BeforePurge(s.Flush)
	return s
}

func start(ctx context.Context, f func(context.Context)) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var wg sync.WaitGroup
	wg.Go(func() { f(ctx) })
	return func() {
		cancel()
		wg.Wait()
	}
}

// sample takes a sample, and remembers it unless the store already has its entries.
func (s *Shipper) sample() sample {
	s.mu.Lock()
	defer s.mu.Unlock()
	now := sample{known: s.cfg.Node.Causes().Now()}
	// The time is read last and rounded up, so that no entry is in a restore point from before its commit.
	now.wall = s.cfg.Wall().Add(time.Millisecond - 1).Truncate(time.Millisecond).UTC()
	now.taken = time.Now()
	if !covers(s.progress.Stored, now.known) {
		s.samples.add(now)
	}
	return now
}

func (s *Shipper) ship(ctx context.Context) {
	var gap error
	for {
		err := s.runSession(ctx, gap)

		backoff := retryAfter
		gap = nil
		switch {
		case ctx.Err() != nil:
			return
		case errors.Is(err, errGap):
			gap = err
			backoff = s.tick
		case errors.Is(err, errSuperseded):
			backoff = s.cfg.Interval
		default:
			s.update(func(p *progress) { p.Conflict = errors.Is(err, ErrConflict) })
			s.setProblem("session", err)
			if errors.Is(err, ErrConflict) || errors.Is(err, ErrPlaintext) {
				backoff = s.checkEvery()
			}
		}
		if !clock.Sleep(ctx, backoff) {
			return
		}
	}
}

// Flush waits until the store has everything that this process knows to be committed. Errors: ErrConflict, outcome.ErrClosed, and ctx's.
func (s *Shipper) Flush(ctx context.Context) error {
	s.flushWaiters.Add(1)
	defer s.flushWaiters.Add(-1)
	want := s.sample().known
	for {
		p := s.ownProgress()
		switch {
		case p.Conflict:
			return ErrConflict
		case p.has(want):
			return nil
		case s.cfg.Node.Err() != nil:
			return outcome.ErrClosed
		case !clock.Sleep(ctx, s.tick/4):
			return fmt.Errorf("usher: the backup is behind (%s): %w", cmp.Or(p.Error, "no error so far"), ctx.Err())
		}
	}
}

// Finish waits briefly for the last uploads of a node that is about to stop. It returns at once if another node is the one that
// uploads, or if the store is failing. s may be nil.
func (s *Shipper) Finish() {
	if s == nil {
		return
	}
	s.mu.Lock()
	canUpload := s.shipper == s.cfg.Node.ID()
	// Failures of pruning and of the audit do not hold up the uploads.
	for operation := range s.problems {
		holdsUpUploads := operation != "Delete" && operation != "audit"
		if holdsUpUploads {
			canUpload = false
		}
	}
	s.mu.Unlock()
	if !canUpload || s.cfg.Node.Err() != nil {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), finishTimeout)
	defer cancel()
	if err := s.Flush(ctx); err != nil {
		s.cfg.Logger.Warn("usher: the continuous backup lacks the last changes until a node ships them", "err", err)
	}
}

func (s *Shipper) checkEvery() time.Duration { return min(20*s.cfg.Interval, s.cfg.SnapshotEvery/2) }
