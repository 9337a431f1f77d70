package bench

import (
	"context"
	"errors"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sys/cpu"

	"github.com/usherhq/usher/cmd/usher/internal/system"
	"github.com/usherhq/usher/engine"
)

// load runs simulated clients, called workers, and adds up their latencies and errors over any number of runs. The zero value is
// ready to use.
type load struct {
	Elapsed time.Duration // of all runs
	CPU     time.Duration // of the whole process during them

	stop   atomic.Bool
	errors atomic.Int64
	first  atomic.Pointer[error]
	shards []latencyShard

	_    cpu.CacheLinePad // every call writes next, and reads the fields around it
	next atomic.Int64
	_    cpu.CacheLinePad
}

// latencyShard holds the latencies of some of the workers. With a single shard, workers would wait for its mutex. With a shard for
// each worker, the histograms would take a gigabyte.
type latencyShard struct {
	mu           sync.Mutex
	won, refused Histogram
	_            cpu.CacheLinePad
}

// worker is passed by value to avoid a cache miss in each call: thousands of other workers run while it waits for its response.
type worker struct {
	No      int
	shard   *latencyShard
	pending *[]refusalSample // buffers refusals, which are too fast to lock the shard for each
}

type refusalSample struct {
	took    time.Duration
	refused int
}

const maxPending = 32

// Run calls work in n goroutines that start together, and waits for them. Running returns false after d, after an error, and when
// ctx ends.
func (l *load) Run(ctx context.Context, n int, d time.Duration, work func(context.Context, worker) error) {
	ctx, cancel := context.WithTimeout(ctx, d+CallTimeout)
	defer cancel()

	// A load that has failed in an earlier run stays stopped.
	for len(l.shards) < min(n, 8*runtime.GOMAXPROCS(0)) {
		l.shards = append(l.shards, latencyShard{won: NewHistogram(), refused: NewHistogram()})
	}
	l.stop.Store(l.Err() != nil)
	defer context.AfterFunc(ctx, l.Stop)()

	gate := make(chan struct{})
	var workers sync.WaitGroup
	for i := range n {
		w := worker{No: i, shard: &l.shards[i%len(l.shards)], pending: new([]refusalSample)}
		workers.Go(func() {
			<-gate
			l.Fail(work(ctx, w))
			w.flush()
		})
	}

	start := time.Now()
	used := system.CPUTime()
	close(gate)
	defer time.AfterFunc(d, l.Stop).Stop()
	workers.Wait()
	l.Elapsed += time.Since(start)
	l.CPU += system.CPUTime() - used
}

func (l *load) Running() bool { return !l.stop.Load() }

func (l *load) Stop() { l.stop.Store(true) }

// Take hands out n consecutive numbers of work items, and returns the first.
func (l *load) Take(n int) int { return int(l.next.Add(int64(n))) - n }

// Rewind makes Take begin at 0 again, and returns how many numbers it had handed out.
func (l *load) Rewind() int { return int(l.next.Swap(0)) }

// Fail counts an error and ends the run, unless err is nil.
func (l *load) Fail(err error) {
	if err != nil {
		l.errors.Add(1)
		first := err // the copy escapes to the heap, so that err does not
		l.first.CompareAndSwap(nil, &first)
		l.Stop()
	}
}

func (l *load) Err() error {
	if first := l.first.Load(); first != nil {
		return *first
	}
	return nil
}

// Count gives each claim of a call the call's latency.
func (w worker) Count(took time.Duration, won, refused int) {
	if won > 0 {
		w.shard.mu.Lock()
		w.shard.won.Add(took, won)
		w.shard.mu.Unlock()
	}
	if refused > 0 {
		*w.pending = append(*w.pending, refusalSample{took, refused})
		if len(*w.pending) == maxPending {
			w.flush()
		}
	}
}

// Record counts a claim. It returns err, unless that only says that the seats were taken.
func (w worker) Record(took time.Duration, err error) error {
	switch {
	case err == nil:
		w.Count(took, 1, 0)
	case isTaken(err):
		w.Count(took, 0, 1)
	default:
		return err
	}
	return nil
}

// RecordMany returns the last error that is not merely a taken seat.
func (w worker) RecordMany(took time.Duration, results []engine.HoldResult) (failed error) {
	won := 0
	refused := 0
	for i := range results {
		switch err := results[i].Err; {
		case err == nil:
			won++
		case isTaken(err):
			refused++
		default:
			failed = err
		}
	}
	w.Count(took, won, refused)
	return failed
}

func (w worker) flush() {
	w.shard.mu.Lock()
	defer w.shard.mu.Unlock()
	for _, s := range *w.pending {
		w.shard.refused.Add(s.took, s.refused)
	}
	*w.pending = (*w.pending)[:0]
}

// isTaken tries the type first, because errors.Is adds a tenth to a refusal's time.
func isTaken(err error) bool {
	if _, ok := err.(*engine.SeatsUnavailableError); ok {
		return true
	}
	return errors.Is(err, engine.ErrSeatsUnavailable)
}

func isHoldEnded(err error) bool {
	return errors.Is(err, engine.ErrHoldExpired) || errors.Is(err, engine.ErrStaleFencingToken) || errors.Is(err, engine.ErrHoldReleased)
}
