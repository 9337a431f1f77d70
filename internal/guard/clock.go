package guard

import (
	"sync/atomic"
	"time"

	"github.com/usherhq/usher/raftfsm/clock"
)

// This file wraps a clock that an embedder supplies, so that a panic in the clock does not end the process.

// Clock provides the machine's time. Its methods must be safe for concurrent use.
//
// A virtual machine that was paused and resumed may have clocks that did not count the pause, or a boot clock
// that was set back. Even then nothing is sold twice and no acknowledged write is lost, because both depend on
// a majority and not on clocks. Two things do depend on the machine's clocks:
//
//   - How long the machine keeps serving from memory as if it still led its groups (rejected claims, linearizable
//     reads, Fence). If none of the three clocks counted the pause, these results may be stale by the length of the
//     pause, until the machine hears from another node.
//   - When holds expire, if the machine is the only node. They never expire early, but are late by the time that
//     Monotonic missed.
type Clock interface {
	// Wall returns the time of day. It may jump.
	Wall() time.Time
	// Monotonic returns the time since an arbitrary moment in this process. It never decreases.
	Monotonic() time.Duration
	// Boot returns an id of this boot of the machine and the time since it, sleep included. An empty id means
	// that it is unknown.
	Boot() (bootID string, since time.Duration)
}

// Clock guards a clock. After the first panic, the machine's own clock replaces it. Monotonic then
// continues from the last value of the given clock, so that no hold ends early.
func (g *Guard) Clock(c Clock) Clock {
	return &guardedClock{guard: g, inner: c, system: clock.System()}
}

// guardedClock reads the embedder's clock, inner, until it panics, and the system's clock from then on.
type guardedClock struct {
	guard  *Guard
	inner  Clock
	system Clock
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
