package jobs

import (
	"context"
	"math"
	"sync"
	"time"

	"github.com/usherhq/usher/raftfsm/clock"
)

// This file keeps the time of the background jobs, and lets a test wait for them. A test may replace the clock and move it
// forward; the Scheduler then treats that time as having passed. A periodic job runs at an interval. A task is a goroutine that
// does its waiting through the Scheduler, which therefore knows when all tasks are idle.

// Never is an infinite duration. As a deadline or as the result of a job, it means that nothing is due.
const Never time.Duration = math.MaxInt64

// Scheduler keeps the time of an engine's jobs, and knows which of them are at work. Its methods may be called from any
// goroutine.
type Scheduler struct {
	start time.Time
	clock clock.Clock // nil: real time

	mu      sync.Mutex
	changed sync.Cond // signalled when active, or a Runner's count of goroutines, reaches 0

	// These fields let Now follow the jumps of a test's clock.
	ahead  time.Duration // how far Now is ahead of real time; it never falls
	offset time.Duration // how far the clock was ahead of real time when both were last read
	lag    time.Duration // how much the clock has recently lost to real time, at most maxJitter

	// These fields track the jobs.
	periodic []*periodic          // in the order in which they were started
	waiting  map[*Waiter]struct{} // the tasks that are waiting
	active   int                  // tasks that are not waiting
	wakeups  uint64               // how often a task has started or resumed
}

// New returns a Scheduler that follows c; nil means the system's clock.
func New(c clock.Clock) *Scheduler {
	s := &Scheduler{start: time.Now(), clock: c, waiting: make(map[*Waiter]struct{})}
	s.changed.L = &s.mu
	if c != nil {
		s.offset = c.Monotonic()
	}
	return s
}

// Now returns the time since New. It advances with the Scheduler's clock or with real time, whichever is faster. So a test can skip
// a backoff by moving its clock forward. And if the test's clock stands still, jobs such as the retry of a payment still become due.
func (s *Scheduler) Now() time.Duration {
	if s.clock == nil {
		return time.Since(s.start)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.now()
}

// maxJitter is the largest step of a clock that may be due to its resolution, and not to a jump. Adding up such steps would make
// Now run faster than both clocks, and end backoffs early.
const maxJitter = 20 * time.Millisecond

// now returns the time since New, for a caller that holds mu. If the clock has jumped, it wakes the tasks whose time has come.
func (s *Scheduler) now() time.Duration {
	if s.clock == nil {
		return time.Since(s.start)
	}

	// A gain of the clock on real time moves Now forward.
	reading := s.clock.Monotonic()
	passed := time.Since(s.start)
	if gain := s.noteOffset(reading - passed); gain > 0 {
		s.ahead += gain
		for w := range s.waiting {
			if w.until <= passed+s.ahead {
				w.Wake()
			}
		}
	}
	return passed + s.ahead
}

// noteOffset records how far the clock is ahead of real time. It returns how much the clock has gained since the last call, apart
// from jitter. The caller holds mu.
func (s *Scheduler) noteOffset(offset time.Duration) (gain time.Duration) {
	change := offset - s.offset
	s.offset = offset
	if change > maxJitter {
		return change // the clock has jumped
	}

	// A coarse clock falls behind between its steps, and catches up with each step. That is no gain. So a loss adds to s.lag, and
	// a small gain counts only after it has made up for the lag.
	if change <= s.lag {
		s.lag = min(s.lag-change, maxJitter)
		return 0
	}
	gain = change - s.lag
	s.lag = 0
	return gain
}

// addActive counts tasks that start or resume (n > 0), or that end or wait. The caller holds mu.
func (s *Scheduler) addActive(n int) {
	if n > 0 {
		s.wakeups++
	}
	s.active += n
	if s.active == 0 {
		s.changed.Broadcast()
	}
}

// CatchUp runs the periodic jobs on the calling goroutine until none has work, and returns the time until the next is due. It also
// wakes the tasks that are due. Unlike Drain it does not wait for them, so it may be called from inside a task, for example by a
// test's payment provider.
func (s *Scheduler) CatchUp() (next time.Duration) {
	for next <= 0 {
		s.mu.Lock()
		s.now() // wakes the tasks that are due
		all := s.periodic
		s.mu.Unlock()
		next = Never
		for _, p := range all {
			next = min(next, p.run(p.gap))
		}
	}
	return next
}

// Drain returns when no job is due or running: every task has ended, or waits for a change or a later time. Its only
// error is that of ctx. A job must not call it.
func (s *Scheduler) Drain(ctx context.Context) error {
	// The end of ctx must interrupt the wait in awaitIdle.
	defer context.AfterFunc(ctx, func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.changed.Broadcast()
	})()
	// Tasks and periodic jobs make work for each other, so the tasks must stay idle during a whole CatchUp. They have if the
	// count of wakeups is the same before and after it.
	for before := s.awaitIdle(ctx); ctx.Err() == nil; {
		s.CatchUp()
		after := s.awaitIdle(ctx)
		if after == before {
			break
		}
		before = after
	}
	return ctx.Err()
}

// awaitIdle waits until no task is active or about to resume, or ctx ends. It returns the count of wakeups.
func (s *Scheduler) awaitIdle(ctx context.Context) uint64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	for ctx.Err() == nil && !s.isIdle() {
		s.changed.Wait()
	}
	return s.wakeups
}

// isIdle reports whether no task is active or due. It wakes a task that is due. The caller holds mu.
func (s *Scheduler) isIdle() bool {
	now := s.now()
	for w := range s.waiting {
		if w.isDue(now) {
			w.Wake() // its timer is of real time, and may be late
			return false
		}
	}
	return s.active == 0
}
