package propose

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/usherhq/usher/raftfsm/clock"
	"github.com/usherhq/usher/raftfsm/testkit"
)

// TestEvidenceOfAMachineThatStoodStill checks that a leader whose machine was paused does not answer from memory before
// it has heard from a majority again, whatever its clocks show. Another node may lead by then.
func TestEvidenceOfAMachineThatStoodStill(t *testing.T) {
	t.Parallel()
	const runs, steps = 300, 300
	believed := 0
	for seed := range uint64(runs) {
		dice := rand.New(rand.NewPCG(seed, 19))
		c := testkit.NewClock()
		c.Since = 10000 * time.Hour // so that the clock can be set back
		b := clock.NewBoot(c)
		e := newLease(time.Second, 0)
		var real, proposed time.Duration // real is the true time
		for range steps {
			switch dice.IntN(4) {
			case 0:
				d := time.Duration(dice.Int64N(int64(400 * time.Millisecond)))
				c.Elapse(d)
				real += d
			case 1:
				at := b.Earliest()
				began := real
				d := time.Duration(dice.Int64N(int64(100 * time.Millisecond)))
				c.Elapse(d) // the time until the entry is committed
				real += d
				e.confirm(at)
				if e.provedAt.Load() == int64(at) {
					proposed = began
				}
			case 2:
				d := time.Second + time.Duration(dice.Int64N(int64(2*time.Hour)))
				c.Standstill(dice, d)
				c.Elapse(time.Millisecond)
				real += d + time.Millisecond
			}
			if !e.valid(b.Latest()) {
				continue
			}
			believed++
			if age := real - proposed; age > e.span+time.Millisecond {
				t.Fatalf("seed %d: what was heard %v ago is believed", seed, age)
			}
		}
	}
	if believed < runs*steps/10 {
		t.Errorf("evidence was believed %d times: this test looks at next to nothing", believed)
	}
}

// Windows advances its clocks 64 times a second.
func TestLeaseWithACoarseClock(t *testing.T) {
	const hold, tick, step = 100 * time.Millisecond, time.Second / 64, time.Millisecond
	read := func(real time.Duration) time.Duration { return real.Truncate(tick) }
	for proposed := time.Hour; proposed < time.Hour+tick; proposed += step {
		e := newLease(hold, tick)
		e.confirm(read(proposed))
		if !e.valid(read(proposed+hold/2)) || e.valid(read(proposed+hold*9/10)) {
			t.Errorf("proposed at %v: the lease must last half of the hold, and end within nine tenths", proposed)
		}
		e.suspend()
		e.resume(read(proposed + step))
		e.confirm(read(proposed))
		if e.valid(read(proposed + step)) {
			t.Errorf("proposed at %v: an entry from before the end of a transfer has renewed the lease", proposed)
		}
	}
}
