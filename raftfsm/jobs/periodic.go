package jobs

import (
	"slices"
	"sync"
	"time"
)

// periodic is a job that runs at an interval of real time, and when a test calls CatchUp.
type periodic struct {
	owner *Runner
	job   func() (next time.Duration)
	gap   time.Duration // CatchUp skips the job for this long after a run

	mu   sync.Mutex    // held while the job runs
	last time.Duration // when it last ran, by Scheduler.Now
}

// Poll runs job at every interval, and at every CatchUp. job does what the state says is due, so an extra run must be harmless. It
// returns the time until it next has work, or Never; 0 asks for another round because the state has changed. Only CatchUp uses that
// value.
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
	r.count(1, 0)
	r.mu.Lock()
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
				p.run(0)
			case <-r.ctx.Done():
				return
			}
		}
	}()
}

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
