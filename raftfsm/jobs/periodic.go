package jobs

import (
	"slices"
	"sync"
	"time"
)

// This file runs periodic jobs. In production a ticker drives each job. A test, which may have moved the clock, calls
// Scheduler.CatchUp instead of waiting: that runs all periodic jobs at once, until none has work left. A job belongs to a Runner,
// which cancels it, and all Runners share one Scheduler, which keeps the time and lists the jobs.

// periodic is a job that runs at an interval of real time, and when a test calls CatchUp.
type periodic struct {
	owner *Runner
	job   func() (next time.Duration)
	gap   time.Duration // CatchUp skips the job for this long after a run

	mu   sync.Mutex    // held while the job runs
	last time.Duration // when it last ran, by Scheduler.Now
}

// Poll runs job at every interval, and at every CatchUp. job does what the state says is due, so an extra run must be harmless.
// job returns the time until it next has work, or Never. It returns 0 to be run again at once, because it has changed the state.
// Only CatchUp uses the result.
func (r *Runner) Poll(interval time.Duration, job func() (next time.Duration)) {
	r.startPeriodic(interval, &periodic{job: job})
}

// Every runs job at every interval. Unlike Poll it makes no extra runs: CatchUp runs it only if the interval has passed.
func (r *Runner) Every(interval time.Duration, job func()) {
	r.startPeriodic(interval, &periodic{gap: interval, job: func() time.Duration {
		job()
		return Never
	}})
}

// startPeriodic registers p with the Scheduler, and starts the goroutine that runs it at every interval.
func (r *Runner) startPeriodic(interval time.Duration, p *periodic) {
	p.last = r.Now()
	p.owner = r
	r.count(1, 0) // one more goroutine for Close to wait for, but no active task
	r.mu.Lock()   // the lock and the list are those of the embedded Scheduler
	r.periodic = append(r.periodic, p)
	r.mu.Unlock()
	go func() {
		defer r.count(-1, 0)
		defer p.remove()
		tick := time.NewTicker(interval)
		defer tick.Stop()
		for {
			select {
			case <-tick.C:
				p.run(noGap)
			case <-r.ctx.Done():
				return
			}
		}
	}()
}

// noGap makes run ignore how recently the job has run.
const noGap = 0

// run runs the job, unless it was cancelled or has run within gap.
func (p *periodic) run(gap time.Duration) (next time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	now := p.owner.Now()
	if p.owner.ctx.Err() != nil || now-p.last < gap {
		return Never
	}
	p.last = now
	return p.job()
}

// remove takes a cancelled job out of the Scheduler. If CatchUp is running the job, it waits for that run to end.
func (p *periodic) remove() {
	p.mu.Lock()
	defer p.mu.Unlock()
	s := p.owner.Scheduler
	s.mu.Lock()
	defer s.mu.Unlock()
	s.periodic = slices.DeleteFunc(slices.Clone(s.periodic), func(q *periodic) bool { return q == p }) // CatchUp may be reading the old slice
}
