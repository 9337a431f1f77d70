package bench

import (
	"sync"
	"time"

	"github.com/usherhq/usher/engine"
)

// fastClock runs rate times as fast as real time, and can be stepped forward. Raft's own timers still use real time.
//
// A fast clock is safe for the engine, because timeouts merely expire early. A slow one would not be, so rate is at least 1.
type fastClock struct {
	mu     sync.Mutex
	start  time.Time     // the wall clock when passed was 0
	passed time.Duration // simulated time since start, as of the last update
	since  time.Time     // real time when passed was last updated
	rate   float64
}

var _ engine.Clock = (*fastClock)(nil)

func newFastClock(start time.Time) *fastClock {
	return &fastClock{start: start.Round(0), since: time.Now(), rate: 1}
}

func (c *fastClock) Monotonic() time.Duration {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.count()
}

// count updates c.passed. The caller holds c.mu.
func (c *fastClock) count() time.Duration {
	now := time.Now()
	c.passed += time.Duration(float64(now.Sub(c.since)) * c.rate)
	c.since = now
	return c.passed
}

func (c *fastClock) Wall() time.Time { return c.start.Add(c.Monotonic()) }

// Boot describes a machine that booted when the clock was made, and never sleeps.
func (c *fastClock) Boot() (string, time.Duration) { return "bench", c.Monotonic() }

func (c *fastClock) Run(rate float64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.count()
	c.rate = max(rate, 1)
}

// AdvanceTo sets the clock to a monotonic time, unless it is already later.
func (c *fastClock) AdvanceTo(at time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.passed = max(c.count(), at)
}
