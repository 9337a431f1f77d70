package enginetest

import (
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/internal/testhook"
	"github.com/usherhq/usher/raftfsm/jobs"
)

// Clock is an engine.Clock that the test moves. Holds, sales, waiting rooms and sessions go by it. The backoff after a failed
// call to a payment provider or a webhook ends once it has passed on this clock or in real time.
type Clock struct {
	start   time.Time
	running bool
	skipped atomic.Int64 // nanoseconds that Advance has added

	moving  sync.Mutex // held by Advance
	mu      sync.Mutex // guards engines
	engines []*engine.Engine
}

var _ engine.Clock = (*Clock)(nil)

// NewClock returns a clock that stands at now.
func NewClock(now time.Time) *Clock {
	return &Clock{start: now.Round(0).Truncate(time.Millisecond)} // as exact as the engine's time
}

// NewRunningClock returns a clock that shows the system's time plus what Advance has added. The nodes of a cluster need one,
// because their leader leases end by it.
func NewRunningClock() *Clock { return &Clock{start: time.Now(), running: true} }

// Attach makes Advance wait for an engine that was opened with this clock by package engine. Open and OpenOnDisk call it.
func (c *Clock) Attach(e *engine.Engine) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.engines = append(slices.DeleteFunc(c.engines, hasEnded), e)
}

func hasEnded(e *engine.Engine) bool { return e.Err() != nil }

// Advance lets d go by, and returns when the engines have done all that became due, in order and each at its own time. Calls to
// payment providers and webhooks may still be in flight: Drain waits for them.
func (c *Clock) Advance(d time.Duration) {
	if d < 0 {
		panic(fmt.Sprintf("enginetest: the clock cannot go back by %v", -d))
	}
	c.moving.Lock()
	defer c.moving.Unlock()

	// The engines run their jobs after every step, including the last.
	for next := c.catchUp(); d > 0; next = c.catchUp() {
		step := min(next, d)
		c.skipped.Add(int64(step))
		d -= step
	}
}

func (c *Clock) catchUp() (next time.Duration) {
	c.mu.Lock()
	c.engines = slices.DeleteFunc(c.engines, hasEnded)
	engines := slices.Clone(c.engines)
	c.mu.Unlock()
	next = jobs.Never
	for _, e := range engines {
		next = min(next, testhook.Jobs(e).CatchUp())
	}
	return next
}

// Now returns the clock's time.
func (c *Clock) Now() time.Time { return c.start.Add(c.Monotonic()).Round(0) }

// Wall implements engine.Clock.
func (c *Clock) Wall() time.Time { return c.Now() }

// Monotonic implements engine.Clock.
func (c *Clock) Monotonic() time.Duration {
	d := time.Duration(c.skipped.Load())
	if c.running {
		d += time.Since(c.start)
	}
	return d
}

// Boot implements engine.Clock.
func (c *Clock) Boot() (string, time.Duration) { return "test", time.Hour + c.Monotonic() }
