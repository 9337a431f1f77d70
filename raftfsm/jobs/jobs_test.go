package jobs_test

import (
	"context"
	"errors"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/usherhq/usher/raftfsm/jobs"
	"github.com/usherhq/usher/raftfsm/testkit"
)

// inBubble runs f with a Runner whose clock stands still. Real time passes only while all goroutines are blocked.
func inBubble(t *testing.T, f func(t *testing.T, r *jobs.Runner, c *testkit.Clock)) {
	synctest.Test(t, func(t *testing.T) {
		c := testkit.NewClock()
		r := jobs.New(c).NewRunner(t.Context())
		defer r.Close()
		f(t, r, c)
	})
}

func drain(t *testing.T, r *jobs.Runner) {
	t.Helper()
	if err := r.Drain(t.Context()); err != nil {
		t.Fatal(err)
	}
}

func TestJobsEndWithTheirTerm(t *testing.T) {
	inBubble(t, func(t *testing.T, r *jobs.Runner, _ *testkit.Clock) {
		var lead jobs.Leadership
		var started, running atomic.Int32
		start := func(term *jobs.Runner) {
			started.Add(1)
			term.Go(func() {
				running.Add(1)
				defer running.Add(-1)
				term.Sleep(term.Context(), time.Hour)
			})
		}
		r.WhileLeading(&lead, start)
		for i, step := range []struct {
			do               func()
			started, running int32
		}{
			{func() {}, 0, 0},
			{func() { lead.Set(2) }, 1, 1},
			{func() { lead.Set(2) }, 1, 1},
			{func() { lead.Set(4) }, 2, 1}, // another node led in between
			{func() { r.WhileLeading(&lead, start) }, 3, 2},
			{func() { lead.Set(0) }, 3, 0},
			{func() { lead.Set(5) }, 5, 2},
			{r.Close, 5, 0},
			{func() { lead.Set(6) }, 5, 0},
		} {
			step.do()
			drain(t, r)
			if started.Load() != step.started || running.Load() != step.running {
				t.Fatalf("step %d: %d started, %d running", i, started.Load(), running.Load())
			}
		}
	})
}

func TestSleepEndsByTheFasterClock(t *testing.T) {
	inBubble(t, func(t *testing.T, r *jobs.Runner, c *testkit.Clock) {
		var woke atomic.Int32
		r.Go(func() {
			for r.Sleep(r.Context(), time.Minute) {
				woke.Add(1)
			}
		})
		for i, step := range []struct {
			advance func(time.Duration)
			d       time.Duration
			woke    int32
		}{{c.Elapse, 0, 0}, {c.Elapse, time.Minute - 1, 0}, {c.Elapse, 1, 1}, {time.Sleep, time.Minute - 1, 1}, {time.Sleep, 1, 2}} {
			step.advance(step.d)
			drain(t, r)
			if woke.Load() != step.woke {
				t.Fatalf("step %d: the task woke %d times", i, woke.Load())
			}
		}
	})
}

func TestCatchUp(t *testing.T) {
	inBubble(t, func(t *testing.T, r *jobs.Runner, c *testkit.Clock) {
		var ran []string
		work := 2
		r.Poll(time.Hour, func() time.Duration {
			ran = append(ran, "poll")
			if work == 0 {
				return time.Second
			}
			work--
			return 0
		})
		r.Every(time.Minute, func() { ran = append(ran, "every") })
		r.Go(func() { <-r.Context().Done() }) // a call that hangs does not delay CatchUp
		if next := r.CatchUp(); next != time.Second {
			t.Errorf("next in %v", next)
		}
		c.Elapse(time.Minute)
		r.CatchUp()
		if want := []string{"poll", "poll", "poll", "poll", "every"}; !slices.Equal(ran, want) {
			t.Errorf("ran %v, want %v", ran, want)
		}
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		if err := r.Drain(ctx); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("Drain beside a running task: %v", err)
		}
	})
}

// A periodic job and a task pass work back and forth. Drain returns only after the last round.
func TestDrainFollowsChains(t *testing.T) {
	r := jobs.New(nil).NewRunner(t.Context())
	defer r.Close()
	var n atomic.Int32
	w := r.NewWaiter()
	r.Go(func() {
		for ; r.Context().Err() == nil; w.Wait(r.Context(), nil, jobs.Never) {
			if n.Load()%2 == 1 {
				n.Add(1)
			}
		}
	})
	r.Poll(time.Hour, func() time.Duration {
		if at := n.Load(); at%2 == 0 && at < 1000 {
			n.Add(1)
			w.Wake()
		}
		return jobs.Never
	})
	drain(t, r)
	if n.Load() != 1000 {
		t.Errorf("Drain returned after %d of 1000 steps", n.Load())
	}
}

// Each delivery of a webhook may need seconds to store its progress. Close must not add them up.
func TestJobsEndInParallel(t *testing.T) {
	inBubble(t, func(t *testing.T, r *jobs.Runner, _ *testkit.Clock) {
		for range 64 {
			var lead jobs.Leadership
			lead.Set(1)
			r.WhileLeading(&lead, func(term *jobs.Runner) {
				term.Go(func() {
					<-term.Context().Done()
					time.Sleep(time.Second)
				})
			})
		}
		began := time.Now()
		r.Close()
		if time.Since(began) != time.Second {
			t.Errorf("Close took %v", time.Since(began))
		}
	})
}

// TestCoarseClockDoesNotRunAhead: a clock that follows real time in steps must not make backoffs shorter.
func TestCoarseClockDoesNotRunAhead(t *testing.T) {
	inBubble(t, func(t *testing.T, r *jobs.Runner, c *testkit.Clock) {
		for range 100 {
			time.Sleep(10 * time.Millisecond)
			r.Now()
			c.Elapse(10 * time.Millisecond)
			r.Now()
		}
		if now := r.Now(); now != time.Second {
			t.Errorf("after one second of both clocks, it is %v", now)
		}
	})
}
