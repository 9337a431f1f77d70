package calls

import (
	"runtime"
	"sync"
	"sync/atomic"
	"time"
)

const (
	stepsPerWorker = 64 // fewer steps are not worth the growth of another goroutine's stack
	// A worker that is not blocked takes far more than minSteps in stallTime.
	stallTime = 2 * time.Millisecond
	minSteps  = 4
)

// inTurn calls step for 0…n-1, and waits. The steps are short, but any may block, so a few goroutines take them in turn, and
// double whenever they stall. Unlike with dispatch.Workers, a brief wait for a common lock does not give each step its own
// goroutine.
func inTurn(n int, step func(i int)) {
	var taken atomic.Int64
	var workers sync.WaitGroup
	defer workers.Wait()
	allTaken := make(chan struct{})
	work := func() {
		for i := int(taken.Add(1)) - 1; i < n; i = int(taken.Add(1)) - 1 {
			if i == n-1 {
				close(allTaken)
			}
			step(i)
		}
	}

	started := min(1+n/stepsPerWorker, runtime.GOMAXPROCS(0), n)
	for range started {
		workers.Go(work)
	}
	ticker := time.NewTicker(stallTime)
	defer ticker.Stop()
	for before := 0; before < n; {
		select {
		case <-allTaken:
			return
		case <-ticker.C:
		}
		now := int(taken.Load())
		if now-before < started*minSteps {
			more := min(started, max(n-now, 0))
			for range more {
				workers.Go(work)
			}
			started += more
		}
		before = now
	}
}
