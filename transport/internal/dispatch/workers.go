package dispatch

import "sync"

// Workers is a sync.WaitGroup whose goroutines run one task after another. It is for short tasks, which cost less than
// growing a new goroutine's stack.
//
// Any task may block, and must not hold up the tasks behind it. So while tasks are waiting, Workers keeps one spare goroutine, which has
// been started but has not run yet. Go's scheduler runs the spare when a CPU is idle or a task blocks. The result is about one goroutine
// for each CPU, plus one for each blocked task.
type Workers struct {
	sync.WaitGroup

	mu    sync.Mutex
	tasks []func() // the tasks that wait for a goroutine, oldest first
	spare bool     // a goroutine has been started and has not taken a task yet
}

// Go runs task concurrently, and never waits.
func (g *Workers) Go(task func()) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.tasks = append(g.tasks, task)
	g.keepSpare()
}

// keepSpare starts a goroutine if tasks wait and none is about to run. The caller holds mu.
func (g *Workers) keepSpare() {
	if !g.spare && len(g.tasks) > 0 {
		g.spare = true
		g.WaitGroup.Go(g.run)
	}
}

// run is one goroutine. It begins as the spare, and runs tasks until none is waiting.
func (g *Workers) run() {
	const asSpare, asWorker = true, false
	for task := g.take(asSpare); task != nil; task = g.take(asWorker) {
		task()
	}
}

// take returns the task that has waited longest, or nil. isSpare says that the calling goroutine has been the spare until now.
func (g *Workers) take(isSpare bool) (task func()) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if isSpare {
		g.spare = false
	}
	if len(g.tasks) > 0 {
		task = g.tasks[0]
		g.tasks[0] = nil
		g.tasks = g.tasks[1:]
		g.keepSpare()
	}
	return task
}
