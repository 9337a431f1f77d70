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

// Clock is an engine.Clock that the test moves. Holds, sales, waiting rooms and sessions go by it. After a failed call to a payment
// provider or a webhook, the engine waits before it retries. That wait ends as soon as its duration has passed, either on this clock
// or in real time.
type Clock struct {
	start   time.Time
	running bool         // if true, the real time since start counts too
	skipped atomic.Int64 // the total time that Advance has added, in nanoseconds

	moving  sync.Mutex       // held by Advance
	mu      sync.Mutex       // guards engines
	engines []*engine.Engine // the engines that Advance waits for
}

var _ engine.Clock = (*Clock)(nil)

// NewClock returns a clock that stands at now.
func NewClock(now time.Time) *Clock {
	return &Clock{start: now.Round(0).Truncate(time.Millisecond)} // as exact as the engine's time
}

// NewRunningClock returns a clock that shows the system's time plus what Advance has added. It is for engines that must
// see time pass by itself, such as the nodes of a cluster, whose leader leases end by this clock.
func NewRunningClock() *Clock { return &Clock{start: time.Now(), running: true} }

// Attach makes Advance wait for an engine that was opened with this clock by package engine. Open and OpenOnDisk call it.
func (c *Clock) Attach(e *engine.Engine) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.engines = append(slices.DeleteFunc(c.engines, hasEnded), e)
}

// hasEnded reports whether an engine is closed or has failed, so that Advance need not wait for it.
func hasEnded(e *engine.Engine) bool { return e.Err() != nil }

// Advance lets d go by, and returns when the engines have done all that became due: holds have expired, sales have begun,
// waiting rooms have admitted at their pace, sessions have ended. Things happen in their order, each at its own time.
//
// Calls to payment providers and webhooks that became due are started, and may still be in flight: Drain waits for them.
func (c *Clock) Advance(d time.Duration) {
	if d < 0 {
		panic(fmt.Sprintf("enginetest: the clock cannot go back by %v", -d))
	}
	c.moving.Lock()
	defer c.moving.Unlock()

	// Move from one due job to the next, and let the engines run their jobs after every step, including the last.
	for next := c.catchUp(); d > 0; next = c.catchUp() {
		step := min(next, d)
		c.skipped.Add(int64(step))
		d -= step
	}
}

// catchUp lets the engines do what is due now. It returns the time until the next job is due.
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
