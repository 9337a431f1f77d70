package webhooks

import (
	"context"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/usherhq/usher/raftfsm/jobs"
)

var slow = Backoff{Min: time.Second, Max: 5 * time.Minute}

func enter(t *testing.T, g *Gate, fresh bool) Permit {
	t.Helper()
	p, ok := g.Enter(t.Context(), fresh)
	if !ok {
		t.Fatal("the gate let nobody in")
	}
	return p
}

// down makes the gate find the receiver down, with repeated failures of one message.
func down(t *testing.T, g *Gate) {
	t.Helper()
	for i, want := range []bool{false, false, false, true, false} {
		if held, news := enter(t, g, i == 0).Down(0); !held || news != want {
			t.Fatalf("failure %d: held %v, news %v", i+1, held, news)
		}
	}
}

// TestGateTriesOneAtATime: 64 groups have a message for a receiver that is down for an hour. After
// each has tried once, they take turns with growing pauses. All go on when the receiver is back.
func TestGateTriesOneAtATime(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const groups = 64
		g := NewGate(slow, jobs.New(nil))
		began := time.Now()
		var inside, tries, done atomic.Int32
		var turns [groups]atomic.Int32
		var all sync.WaitGroup
		for group := range groups {
			all.Go(func() {
				for try := 0; ; try++ {
					p := enter(t, g, try == 0)
					if n := inside.Add(1); n > 1 && tries.Load() > groups && done.Load() == 0 {
						t.Errorf("%d messages are tried at the same time", n)
					}
					time.Sleep(10 * time.Millisecond)
					inside.Add(-1)
					tries.Add(1)
					turns[group].Add(1)
					if time.Since(began) > time.Hour {
						done.Add(1)
						p.Up()
						return
					}
					p.Down(0)
				}
			})
		}
		all.Wait()
		if took := time.Since(began); took > time.Hour+slow.Max+time.Second {
			t.Errorf("the last one went on after %v", took)
		}
		// Pauses are 1, 2, … 256 s and then 5 min, each less a random part of up to half.
		if n := tries.Load() - 2*groups; n < 10 || n > 36 {
			t.Errorf("%d tries in an hour beside everybody's first and last", n)
		}
		for group := range turns {
			if n := turns[group].Load(); n > 3 {
				t.Errorf("group %d had %d turns of %d", group, n, tries.Load())
			}
		}
	})
}

// TestGateAsksWithAnotherMessage: a message that fails does not delay others, and the receiver
// does not count as down while it accepts others.
func TestGateAsksWithAnotherMessage(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		g := NewGate(slow, jobs.New(nil))
		for range 10 { // the pause is now minutes long
			enter(t, g, false).Down(0)
		}
		at := time.Now()
		if back := enter(t, g, true).Up(); !back || time.Since(at) != 0 {
			t.Errorf("another message: back %v, after %v", back, time.Since(at))
		}
		bad, good := enter(t, g, false), enter(t, g, true)
		good.Up()
		if held, _ := bad.Down(0); held {
			t.Error("others were taken while a message failed, and the gate is shut")
		}
	})
}

func TestGateWaitsAsTold(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		g := NewGate(slow, jobs.New(nil))
		older := enter(t, g, true)
		at := time.Now()
		if held, _ := enter(t, g, true).Down(time.Minute); !held {
			t.Error("who was told to wait is not held back")
		}
		older.Up() // an answer to an older message does not end the pause
		p := enter(t, g, true)
		if took := time.Since(at); took < time.Minute || took > 66*time.Second {
			t.Errorf("told to wait a minute, it waited %v", took)
		}
		p.Up()
		for range 9 {
			enter(t, g, false).Down(0)
		}
		enter(t, g, false).Down(2 * time.Second)
		at = time.Now()
		enter(t, g, false).Up()
		if took := time.Since(at); took < 2*time.Second || took > 3*time.Second {
			t.Errorf("told to wait 2 s after long pauses, it waited %v", took)
		}
	})
}

func TestGateHurries(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		g := NewGate(slow, jobs.New(nil))
		for range 10 {
			enter(t, g, false).Down(0)
		}
		at := time.Now()
		time.AfterFunc(time.Second, g.Hurry)
		enter(t, g, false).Up()
		if took := time.Since(at); took != time.Second {
			t.Errorf("it waited %v for who called it after a second", took)
		}
	})
}

// TestGateOfThoseWhoGiveUp: the gate does not wait for a message whose context has ended, or for a
// pass that is dropped.
func TestGateOfThoseWhoGiveUp(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		g := NewGate(slow, jobs.New(nil))
		down(t, g)
		ctx, cancel := context.WithTimeout(t.Context(), time.Millisecond)
		defer cancel()
		if _, ok := g.Enter(ctx, false); ok {
			t.Error("it was let in though its time was over")
		}
		enter(t, g, false).Drop()
		ended, end := context.WithCancel(t.Context())
		end()
		for range 100 { // let in and given up at the same moment
			if p, ok := g.Enter(ended, true); ok {
				p.Drop()
			}
		}
		enter(t, g, true).Up()
	})
}
