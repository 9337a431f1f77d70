package guard

import (
	"sync/atomic"
	"time"

	"github.com/usherhq/usher/raftfsm/clock"
)

// Clock guards a clock. After its first panic the system's clock replaces it. Monotonic continues from the last value, so that no
// hold ends early.
func (g *Guard) Clock(c clock.Clock) clock.Clock {
	return &guardedClock{guard: g, inner: c, system: clock.System()}
}

type guardedClock struct {
	guard  *Guard
	inner  clock.Clock
	system clock.Clock
	broken atomic.Bool
	ahead  atomic.Int64 // inner.Monotonic − system.Monotonic when last read; nanoseconds
}

// ask returns false if the inner clock has panicked, now or before.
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
