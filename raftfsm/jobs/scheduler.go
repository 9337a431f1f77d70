package jobs

import (
	"context"
	"math"
	"sync"
	"time"

	"github.com/usherhq/usher/raftfsm/clock"
)

// Never is an infinite duration. As a deadline or as the result of a job, it means that nothing is due.
const Never time.Duration = math.MaxInt64

// Scheduler keeps the time of an engine's jobs, and knows which of them are at work. Its methods may be called from any
// goroutine.
type Scheduler struct {
	start time.Time
	clock clock.Clock

	mu      sync.Mutex
	changed sync.Cond // signalled when active, or a Runner's count of goroutines, reaches 0

	ahead  time.Duration // how far Now is ahead of real time; it never falls
	offset time.Duration // how far the clock was ahead of real time when both were last read
	lag    time.Duration // how much the clock has recently lost to real time, at most maxJitter

	periodic []*periodic
	waiting  map[*Waiter]struct{}
	active   int // tasks that are not waiting
	wakeups  uint64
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

// Now returns the time since New. It advances with the Scheduler's clock or with real time, whichever is faster. So a test can
// skip a backoff by moving its clock, and retries still become due if that clock stands still.
func (s *Scheduler) Now() time.Duration {
	if s.clock == nil {
		return time.Since(s.start)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.now()
}

// maxJitter is the largest step that may be due to a clock's resolution. Adding up such steps would make Now run faster than both
// clocks.
const maxJitter = 20 * time.Millisecond

// now is Now for a caller that holds mu. If the clock has jumped, it wakes the tasks that are due.
func (s *Scheduler) now() time.Duration {
	if s.clock == nil {
		return time.Since(s.start)
	}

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

// noteOffset returns how much the clock has gained on real time since the last call, apart from jitter. The caller holds mu.
func (s *Scheduler) noteOffset(offset time.Duration) (gain time.Duration) {
	change := offset - s.offset
	s.offset = offset
	if change > maxJitter {
		return change
	}

	// A coarse clock falls behind between its steps and catches up with each, so a small gain counts only after it has made up
	// for the lag.
	if change <= s.lag {
		s.lag = min(s.lag-change, maxJitter)
		return 0
	}
	gain = change - s.lag
	s.lag = 0
	return gain
}

// addActive requires that the caller holds mu.
func (s *Scheduler) addActive(n int) {
	if n > 0 {
		s.wakeups++
	}
	s.active += n
	if s.active == 0 {
		s.changed.Broadcast()
	}
}

// CatchUp runs the periodic jobs on the calling goroutine until none has work, and returns the time until the next is due. It
// wakes the tasks that are due but, unlike Drain, does not wait for them, so a task may call it.
func (s *Scheduler) CatchUp() (next time.Duration) {
	for next <= 0 {
		s.mu.Lock()
		s.now()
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
	defer context.AfterFunc(ctx, func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.changed.Broadcast()
	})()
	// Tasks and periodic jobs make work for each other, so no task may wake up during a whole CatchUp.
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

// awaitIdle returns the count of wakeups once no task is active or due, or ctx ends.
func (s *Scheduler) awaitIdle(ctx context.Context) uint64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	for ctx.Err() == nil && !s.isIdle() {
		s.changed.Wait()
	}
	return s.wakeups
}

// isIdle reports whether no task is active or due, and wakes one that is due. The caller holds mu.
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
