package testkit

import (
	"math/rand/v2"
	"sync"
	"time"
)

// Clock is a clock.Clock whose readings a test sets. The test may write to the fields while nothing else reads the clock.
type Clock struct {
	mu    sync.Mutex
	Now   time.Time
	Mono  time.Duration
	ID    string        // the id of the current boot
	Since time.Duration // the time since that boot
	Asked int           // how often the boot clock was read
	Told  time.Duration // the value of Since that Boot last returned
}

// NewClock returns the clock of a machine that was booted an hour ago.
func NewClock() *Clock {
	return &Clock{Now: time.Date(2026, 8, 16, 19, 30, 0, 0, time.UTC), ID: "b1", Since: time.Hour}
}

// Wall returns Now.
func (c *Clock) Wall() time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.Now
}

// Monotonic returns Mono.
func (c *Clock) Monotonic() time.Duration {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.Mono
}

// Boot returns ID and Since.
func (c *Clock) Boot() (string, time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.Asked++
	c.Told = c.Since
	return c.ID, c.Since
}

// Elapse lets time go by on all clocks.
func (c *Clock) Elapse(d time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.Now = c.Now.Add(d)
	c.Mono += d
	c.Since += d
}

// Jump moves the wall clock alone.
func (c *Clock) Jump(d time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.Now = c.Now.Add(d)
}

// Standstill simulates a virtual machine that was paused for d. Each clock may count the pause or not, and the boot clock may go
// back. At least one clock shows the pause: no process could notice it otherwise.
func (c *Clock) Standstill(rng *rand.Rand, d time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	const (
		monotonicCounts = 1 << iota
		wallCounts
		bootCounts
		bootGoesBack
	)
	effects := 1 + rng.IntN(15)
	if effects&monotonicCounts != 0 {
		c.Mono += d
	}
	if effects&wallCounts != 0 {
		c.Now = c.Now.Add(d)
	}
	if effects&bootCounts != 0 {
		c.Since += d
	}
	if effects&bootGoesBack != 0 {
		c.Since = c.Told - 1 - time.Duration(rng.Int64N(int64(time.Hour)))
	}
}
