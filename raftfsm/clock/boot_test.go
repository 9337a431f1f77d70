package clock

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/usherhq/usher/raftfsm/testkit"
)

// TestBootClock: Boot agrees with the machine's boot clock, and reads it only when the other clocks give a
// reason. A wall clock that is set ahead counts as time that the boot clock has missed.
func TestBootClock(t *testing.T) {
	c := testkit.NewClock()
	b := NewBoot(c)
	lost := time.Duration(0)
	for _, step := range []struct {
		name string
		do   func()
		asks int
		lost time.Duration
	}{
		{"first", func() {}, 1, 0},
		{"at once", func() {}, 0, 0},
		{"a moment", func() { c.Elapse(400 * time.Microsecond) }, 0, 0},
		{"another", func() { c.Elapse(400 * time.Microsecond) }, 0, 0},
		{"trust has run out", func() { c.Elapse(400 * time.Microsecond) }, 1, 0},
		{"sleep", func() {
			c.Now = c.Now.Add(time.Minute)
			c.Since += time.Minute
		}, 1, 0},
		{"after it", func() { c.Elapse(10 * time.Microsecond) }, 0, 0},
		{"wall clock set", func() { c.Jump(-time.Hour) }, 1, 0},
		{"wall clock put right", func() { c.Jump(time.Hour) }, 1, time.Hour},
		{"an hour", func() { c.Elapse(time.Hour) }, 1, 0},
		{"sleep, and the wall clock set back later", func() {
			c.Now = c.Now.Add(time.Minute)
			c.Since += time.Minute
			b.Latest()
			c.Jump(-time.Minute)
		}, 2, 0},
		{"boot clock set back", func() { c.Elapse(time.Second); c.Since -= time.Hour }, 1, time.Hour + bootLost},
		{"after that", func() { c.Elapse(time.Second) }, 1, 0},
	} {
		lost += step.lost
		step.do()
		before := c.Asked
		if step.name == "sleep, and the wall clock set back later" {
			before--
		}
		if got := b.Latest(); got != c.Since+lost {
			t.Errorf("%s: %v, the boot clock says %v, and %v were lost", step.name, got, c.Since, lost)
		}
		if got := c.Asked - before; got != step.asks {
			t.Errorf("%s: the boot clock was read %d times, want %d", step.name, got, step.asks)
		}
	}
}

// TestHoldsOfAMachineThatStoodStill: group time never runs faster than real time, so that no hold ends early.
// It never goes back.
func TestHoldsOfAMachineThatStoodStill(t *testing.T) {
	t.Parallel()
	for seed := range uint64(100) {
		dice := rand.New(rand.NewPCG(seed, 8))
		c := testkit.NewClock()
		c.Since = 10000 * time.Hour
		l := NewLogical(c, 0)
		first := l.Now()
		last := int64(0)
		real := time.Duration(0)
		for range 300 {
			d := time.Duration(dice.Int64N(int64(time.Minute)))
			if dice.IntN(8) == 0 {
				c.Standstill(dice, d)
			} else {
				c.Elapse(d)
			}
			real += d
			now := l.Stamp()
			if now < last {
				t.Fatalf("seed %d: went back by %d ms", seed, last-now)
			}
			if passed, most := now-first, real.Milliseconds(); passed > most+most/slewDivisor {
				t.Fatalf("seed %d: %d ms passed, and %d by the group's time", seed, most, passed)
			}
			last = now
		}
	}
}
