// Package workers serves those items of a batch that may have to wait, so that they do not delay the others.
package workers

import "sync"

// Pool has the goroutines of one call. Its zero value is ready.
type Pool struct {
	sync.WaitGroup // Go does not count towards maxWorkers; Wait waits for all

	mu      sync.Mutex
	queue   []func()
	started int
}

const maxWorkers = 256

// Later runs work on another goroutine, or queues it if maxWorkers are busy. It never blocks.
func (p *Pool) Later(work func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.started == maxWorkers {
		p.queue = append(p.queue, work)
		return
	}
	p.started++
	p.Go(func() {
		for ; work != nil; work = p.nextWork() {
			work()
		}
	})
}

// nextWork returns the next queued work, or nil if the worker must end.
func (p *Pool) nextWork() (work func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.queue) == 0 {
		p.started--
		return nil
	}
	work, p.queue = p.queue[0], p.queue[1:]
	return work
}
