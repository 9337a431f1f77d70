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

// load runs the simulated clients of a benchmark, called workers, and adds up the latencies and errors that they record, over any
// number of runs. The zero value is ready to use.
type load struct {
	Elapsed time.Duration // of all runs
	CPU     time.Duration // of the whole process during them

	stop   atomic.Bool
	errors atomic.Int64
	first  atomic.Pointer[error] // the first error
	shards []latencyShard

	_    cpu.CacheLinePad // every call writes next, and reads the fields around it
	next atomic.Int64     // the number that Take hands out next
	_    cpu.CacheLinePad
}

// latencyShard holds the latencies of some of the workers. With a single shard, workers would wait for its mutex. With a shard for
// each worker, the histograms would take a gigabyte.
type latencyShard struct {
	mu           sync.Mutex
	won, refused Histogram
	_            cpu.CacheLinePad
}

// worker is one simulated client. It is passed by value to avoid a cache miss in each call. While a client waits for its response,
// thousands of others run, so a struct behind a pointer would no longer be in the CPU cache.
type worker struct {
	No      int
	shard   *latencyShard
	pending *[]refusalSample // buffers refusals, which are too fast to lock the shard for each
}

// refusalSample is the latency of one call, and how many of its claims were refused.
type refusalSample struct {
	took    time.Duration
	refused int
}

// maxPending is how many refusalSamples a worker buffers.
const maxPending = 32

// Run calls work in n goroutines that start together, and waits for them. After d, after an error of any of them, and when ctx
// ends, Running returns false.
func (l *load) Run(ctx context.Context, n int, d time.Duration, work func(context.Context, worker) error) {
	ctx, cancel := context.WithTimeout(ctx, d+CallTimeout)
	defer cancel()

	// Prepare the histograms. A load that has failed in an earlier run stays stopped.
	for len(l.shards) < min(n, 8*runtime.GOMAXPROCS(0)) {
		l.shards = append(l.shards, latencyShard{won: NewHistogram(), refused: NewHistogram()})
	}
	l.stop.Store(l.Err() != nil)
	defer context.AfterFunc(ctx, l.Stop)()

	// Start all workers, but hold them back until the clock starts.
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

	// Release the workers, and wait until they have stopped.
	start := time.Now()
	used := system.CPUTime()
	close(gate)
	defer time.AfterFunc(d, l.Stop).Stop()
	workers.Wait()
	l.Elapsed += time.Since(start)
	l.CPU += system.CPUTime() - used
}

// Running reports whether workers may begin another call.
func (l *load) Running() bool { return !l.stop.Load() }

// Stop ends the current run.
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

// Err returns the first error.
func (l *load) Err() error {
	if first := l.first.Load(); first != nil {
		return *first
	}
	return nil
}

// Count records the numbers of claims that one call won and lost. Each claim has the latency of the call.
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

// Record records a call with one claim. It returns err, unless that only says that the seats were taken.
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

// RecordMany records a call of HoldMany. It returns the last error that is not merely a taken seat, or nil.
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

// flush moves the worker's buffered refusals into its shard's histogram.
func (w worker) flush() {
	w.shard.mu.Lock()
	defer w.shard.mu.Unlock()
	for _, s := range *w.pending {
		w.shard.refused.Add(s.took, s.refused)
	}
	*w.pending = (*w.pending)[:0]
}

// isTaken reports whether err is engine.ErrSeatsUnavailable. It tries the type first: errors.Is adds a tenth to a refusal's time.
func isTaken(err error) bool {
	if _, ok := err.(*engine.SeatsUnavailableError); ok {
		return true
	}
	return errors.Is(err, engine.ErrSeatsUnavailable)
}

// isHoldEnded reports whether a call was refused because the holder's lease has ended.
func isHoldEnded(err error) bool {
	return errors.Is(err, engine.ErrHoldExpired) || errors.Is(err, engine.ErrStaleFencingToken) || errors.Is(err, engine.ErrHoldReleased)
}
