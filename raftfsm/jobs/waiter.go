package jobs

import (
	"context"
	"sync/atomic"
	"time"
)

// Waiter is how a task waits, so that Scheduler.Drain can tell whether the task is idle. One task at a time may call Wait. Any
// goroutine may call Wake.
type Waiter struct {
	s      *Scheduler
	signal chan struct{}
	woken  atomic.Bool
	timer  *time.Timer

	// What the task waits for; guarded by the Scheduler's mu.
	done, changed <-chan struct{}
	until         time.Duration
}

// NewWaiter returns a Waiter for a task of s.
func (s *Scheduler) NewWaiter() *Waiter { return &Waiter{s: s, signal: make(chan struct{}, 1)} }

// Wake ends the present Wait, or else the next one.
func (w *Waiter) Wake() {
	w.woken.Store(true)
	select {
	case w.signal <- struct{}{}:
	default:
	}
}

// Wait blocks until ctx ends, changed is closed, Wake is called, or Now reaches until. changed may be nil, and until may
// be Never. Wait may return early, so the caller must check its condition again.
func (w *Waiter) Wait(ctx context.Context, changed <-chan struct{}, until time.Duration) {
	s := w.s
	done := ctx.Done()

	s.mu.Lock()
	left := until - s.now()
	w.done = done
	w.changed = changed
	w.until = until
	s.waiting[w] = struct{}{}
	s.addActive(-1)
	s.mu.Unlock()

	var timeout <-chan time.Time
	if until != Never {
		if w.timer == nil {
			w.timer = time.NewTimer(left)
		}
		w.timer.Reset(left)
		defer w.timer.Stop()
		timeout = w.timer.C
	}
	select {
	case <-done:
	case <-changed:
	case <-w.signal:
	case <-timeout:
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.waiting, w)
	w.woken.Store(false)
	s.addActive(1)
}

// isDue requires that the caller holds the Scheduler's mu.
func (w *Waiter) isDue(now time.Duration) bool {
	select {
	case <-w.done:
		return true
	case <-w.changed:
		return true
	default:
		return w.woken.Load() || w.until <= now
	}
}

// Sleep makes a task wait for d. It returns false if ctx has ended.
func (s *Scheduler) Sleep(ctx context.Context, d time.Duration) bool {
	w := s.NewWaiter()
	for until := s.Now() + d; ctx.Err() == nil && s.Now() < until; {
		w.Wait(ctx, nil, until)
	}
	return ctx.Err() == nil
}
