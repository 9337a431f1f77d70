package jobs

import (
	"context"
	"sync"
)

// Runner owns a set of background jobs, which it cancels together. Its methods may be called from any goroutine.
type Runner struct {
	*Scheduler
	parent *Runner
	ctx    context.Context
	cancel context.CancelFunc

	goroutines int // of this Runner and its children; guarded by the Scheduler's mu
}

// NewRunner returns a Runner whose jobs are cancelled when ctx ends.
func (s *Scheduler) NewRunner(ctx context.Context) *Runner {
	r := &Runner{Scheduler: s}
	r.ctx, r.cancel = context.WithCancel(ctx)
	return r
}

// Context returns the context that ends when the jobs must stop.
func (r *Runner) Context() context.Context { return r.ctx }

// Go starts a task. It does so even after the context has ended, so that a task can hand over its clean-up.
func (r *Runner) Go(task func()) {
	r.count(1, 1)
	go func() {
		defer r.count(-1, -1)
		task()
	}()
}

func (r *Runner) count(goroutines, active int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for at := r; at != nil; at = at.parent {
		at.goroutines += goroutines
		if at.goroutines == 0 {
			r.changed.Broadcast()
		}
	}
	r.addActive(active)
}

// Close cancels the jobs, and waits until they have ended.
func (r *Runner) Close() {
	r.cancel()
	r.mu.Lock()
	defer r.mu.Unlock()
	for r.goroutines > 0 {
		r.changed.Wait()
	}
}

// WhileLeading calls start whenever a term of l begins, and at once if l leads. start must not block: it starts jobs on
// term, which are cancelled when leadership is lost or r is closed. The jobs of the previous term may still be ending.
func (r *Runner) WhileLeading(l *Leadership, start func(term *Runner)) {
	begin := func() context.CancelFunc {
		term := r.NewRunner(r.ctx)
		term.parent = r
		r.count(1, 0) // so that a concurrent Close waits for the jobs
		defer r.count(-1, 0)
		if r.ctx.Err() == nil {
			start(term)
		}
		return term.cancel
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.begin = append(l.begin, begin)
	if l.term != 0 {
		l.cancel = append(l.cancel, begin())
	}
}

// Leadership tracks whether one replica leads its Raft group, and in which term. The zero value does not lead.
type Leadership struct {
	mu     sync.Mutex
	term   uint64
	begin  []func() context.CancelFunc
	cancel []context.CancelFunc
}

// Set reports the Raft term in which the replica leads, or 0 if it does not. A change cancels the jobs of the old term, and
// starts those of the new one.
func (l *Leadership) Set(term uint64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if term == l.term {
		return
	}
	for _, cancel := range l.cancel {
		cancel()
	}
	l.term = term
	l.cancel = nil
	if term == 0 {
		return
	}
	for _, begin := range l.begin {
		l.cancel = append(l.cancel, begin())
	}
}
