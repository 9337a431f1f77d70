package dispatch

import (
	"runtime"
	"sync/atomic"
	"testing"
	"testing/synctest"
)

func TestTasksThatBlockOrExitDelayNoOthers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var g Workers
		var done atomic.Int32
		release := make(chan struct{})
		for range 100 {
			g.Go(func() { <-release; done.Add(1) })
			g.Go(runtime.Goexit)
			g.Go(func() { done.Add(1) })
		}
		synctest.Wait()
		if done.Load() != 100 {
			t.Errorf("%d of 100 quick tasks have run", done.Load())
		}
		close(release)
		g.Wait()
		if done.Load() != 200 {
			t.Errorf("Wait returned after %d of 200 tasks", done.Load())
		}
	})
}
