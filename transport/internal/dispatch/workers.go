package dispatch

import "sync"

// Workers is a sync.WaitGroup that reuses goroutines, for tasks that cost less than growing a new stack.
//
// A task that blocks must not hold up the others. So while tasks wait, Workers keeps one spare goroutine, which the scheduler
// runs when a CPU is idle or a task blocks. That gives about one goroutine for each CPU, plus one for each blocked task.
type Workers struct {
	sync.WaitGroup

	mu    sync.Mutex
	tasks []func()
	spare bool // a goroutine has been started and has not taken a task yet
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

func (g *Workers) run() {
	const asSpare, asWorker = true, false
	for task := g.take(asSpare); task != nil; task = g.take(asWorker) {
		task()
	}
}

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
