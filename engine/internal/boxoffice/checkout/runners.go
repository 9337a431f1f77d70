package checkout

import (
	"sync"

	"github.com/usherhq/usher/raftfsm/jobs"
)

// runners run a group's drivers. A goroutine for each driver would cost more than the driver's work, mostly to grow its stack. So
// a runner takes one driver after the other, and another starts only when all are in calls that may block.
type runners struct {
	jobs *jobs.Runner

	mu    sync.Mutex
	ready []*driver
	free  int // runners that are not in mayBlock; len(ready) > 0 implies free > 0
}

func (r *runners) add(drivers ...*driver) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.ready = append(r.ready, drivers...)
	r.startIfNeeded()
}

// startIfNeeded starts a runner if no other will take the ready drivers. The caller holds mu.
func (r *runners) startIfNeeded() {
	if r.free > 0 || len(r.ready) == 0 {
		return
	}
	r.free++
	r.jobs.Go(func() {
		for d := r.next(); d != nil; d = r.next() {
			d.run()
		}
	})
}

// next returns a runner's next driver, or nil if the runner must end.
func (r *runners) next() *driver {
	r.mu.Lock()
	defer r.mu.Unlock()
	if len(r.ready) == 0 {
		r.free--
		return nil
	}
	d := r.ready[0]
	r.ready[0] = nil
	r.ready = r.ready[1:]
	return d
}

// mayBlock calls f on the calling runner, and makes sure that no other driver waits for it.
func (r *runners) mayBlock(f func()) {
	r.addFree(-1)
	defer r.addFree(1)
	f()
}

func (r *runners) addFree(n int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.free += n
	r.startIfNeeded()
}
