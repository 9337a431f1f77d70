package engine

import "sync"

// workers serve those items of a batch that may have to wait, so that they do not delay the others.
type workers struct {
	running sync.WaitGroup // all goroutines of the call

	mu      sync.Mutex
	queue   []func() // work that waits for a free worker
	started int      // workers that are running
}

// maxWorkers limits the goroutines of one call for work that waits.
const maxWorkers = 256

// later runs work on another goroutine, or queues it if maxWorkers are busy. It never blocks.
func (w *workers) later(work func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.started == maxWorkers {
		w.queue = append(w.queue, work)
		return
	}
	w.started++
	w.running.Go(func() {
		for ; work != nil; work = w.nextWork() {
			work()
		}
	})
}

// nextWork takes the next work from the queue. If there is none it returns nil, and the worker must end.
func (w *workers) nextWork() (work func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if len(w.queue) == 0 {
		w.started--
		return nil
	}
	work, w.queue = w.queue[0], w.queue[1:]
	return work
}
