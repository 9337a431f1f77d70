package guard

import (
	"sync/atomic"
	"time"

	"github.com/usherhq/usher/raftfsm/clock"
)

// This file wraps a clock that an embedder supplies, so that a panic in the clock does not end the process.

// Clock guards a clock. After the first panic, the machine's own clock replaces it. Monotonic then
// continues from the last value of the given clock, so that no hold ends early.
func (g *Guard) Clock(c clock.Clock) clock.Clock {
	return &guardedClock{guard: g, inner: c, system: clock.System()}
}

// guardedClock reads the embedder's clock, inner, until it panics, and the system's clock from then on.
type guardedClock struct {
	guard  *Guard
	inner  clock.Clock
	system clock.Clock
	broken atomic.Bool  // inner has panicked
	ahead  atomic.Int64 // inner.Monotonic − system.Monotonic when last read; nanoseconds
}

// ask calls one of the given clock's methods. It returns false if the given clock has panicked, now or before.
func (c *guardedClock) ask(method string, read func()) bool {
	if c.broken.Load() {
		return false
	}
	if c.guard.Run("Config.Clock", method, func() error { read(); return nil }) != nil {
		c.broken.Store(true)
		return false
	}
	return true
}

func (c *guardedClock) Wall() (t time.Time) {
	if !c.ask("Wall", func() { t = c.inner.Wall() }) {
		return c.system.Wall()
	}
	return t
}

func (c *guardedClock) Monotonic() (d time.Duration) {
	system := c.system.Monotonic()
	if !c.ask("Monotonic", func() { d = c.inner.Monotonic() }) {
		return system + time.Duration(c.ahead.Load())
	}
	c.ahead.Store(int64(d - system))
	return d
}

func (c *guardedClock) Boot() (id string, since time.Duration) {
	if !c.ask("Boot", func() { id, since = c.inner.Boot() }) {
		return c.system.Boot()
	}
	return id, since
}
