package jobs

import (
	"slices"
	"sync"
	"time"
)

type periodic struct {
	owner *Runner
	job   func() (next time.Duration)
	gap   time.Duration // CatchUp skips the job for this long after a run

	mu   sync.Mutex    // held while the job runs
	last time.Duration // when it last ran, by Scheduler.Now
}

// Poll runs job at every interval and at every CatchUp, so an extra run must be harmless. job returns the time until it next has
// work, Never, or 0 to be run again at once. Only CatchUp uses the result.
func (r *Runner) Poll(interval time.Duration, job func() (next time.Duration)) {
	r.startPeriodic(interval, &periodic{job: job})
}

// Every is like Poll, but makes no extra runs: CatchUp runs job only if the interval has passed.
func (r *Runner) Every(interval time.Duration, job func()) {
	r.startPeriodic(interval, &periodic{gap: interval, job: func() time.Duration {
		job()
		return Never
	}})
}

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
				p.run(noGap)
			case <-r.ctx.Done():
				return
			}
		}
	}()
}

const noGap = 0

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

// remove takes the job out of the Scheduler, after waiting for a run by CatchUp to end.
func (p *periodic) remove() {
	p.mu.Lock()
	defer p.mu.Unlock()
	s := p.owner.Scheduler
	s.mu.Lock()
	defer s.mu.Unlock()
	s.periodic = slices.DeleteFunc(slices.Clone(s.periodic), func(q *periodic) bool { return q == p }) // CatchUp may be reading the old slice
}
