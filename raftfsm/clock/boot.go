package clock

import (
	"sync/atomic"
	"time"
)

const (
	// bootTrust is how long a reading of the boot clock is extrapolated.
	bootTrust = time.Millisecond
	// bootSlack is how much a correct boot clock may seem to lag, because the clocks are not read at the same moment. The leader
	// lease has a larger safety margin.
	bootSlack = 10 * time.Millisecond
	// bootLost is added when the boot clock was slower than the monotonic clock, which a correct one never is. No leader
	// lease lasts that long.
	bootLost = time.Minute
)

// Boot measures the time since boot for the leader lease, which must count sleep. The monotonic clock stops during sleep. Reading
// the boot clock is a system call, which can cost more than a claim, so Boot mostly extrapolates its last reading.
//
// Sleep moves the boot clock and the wall clock by the same amount, before any process runs again. So Boot reads the boot clock
// whenever the wall and monotonic clocks diverge. It misses a sleep only if the wall clock was also set back by exactly as much,
// both within bootTrust of a reading. Otherwise it lags only by the time it takes to read the clocks.
//
// If the boot clock missed the pause of a virtual machine, or was set back, Boot advances by the clock that counted most. A pause
// that no clock counted cannot be detected: see Clock.
type Boot struct {
	clock Clock
	last  atomic.Pointer[bootReading]
	ahead atomic.Int64 // what is added to the machine's boot clock, in nanoseconds; it only grows
}

// NewBoot returns a boot clock over the machine's clocks.
func NewBoot(c Clock) *Boot { return &Boot{clock: c} }

// bootReading is taken in the order of its fields. Time that passes in between makes the leader lease look older, which is safe.
type bootReading struct {
	mono time.Duration
	wall time.Time
	raw  time.Duration
	boot time.Duration
}

// Latest returns an upper bound on the time since boot, for measuring how long ago something happened.
func (c *Boot) Latest() time.Duration {
	last := c.last.Load() // read first, so that the clocks below are read after it
	mono := c.clock.Monotonic()
	wall := c.clock.Wall()

	if last != nil {
		passed := mono - last.mono
		drift := wall.Sub(last.wall) - passed
		isRecent := 0 <= passed && passed < bootTrust
		clocksAgree := -bootTrust < drift && drift < bootTrust
		if isRecent && clocksAgree {
			return last.boot + passed
		}
	}

	_, raw := c.clock.Boot()
	if last != nil {
		c.catchUp(mono-last.mono, wall.Sub(last.wall), raw-last.raw)
	}
	boot := raw + time.Duration(c.ahead.Load())
	c.last.Store(&bootReading{mono: mono, wall: wall, raw: raw, boot: boot})
	return boot
}

// catchUp adds to c.ahead the time that the boot clock has missed, given each clock's advance since the last reading. Concurrent
// callers may both add it, which safely ages the leader lease.
func (c *Boot) catchUp(mono, wall, boot time.Duration) {
	var lost time.Duration
	if mono-boot > bootSlack {
		lost = mono - boot + bootLost
	}
	if wall-boot > bootSlack {
		lost = max(lost, wall-boot)
	}
	if lost > 0 {
		c.ahead.Add(int64(lost))
	}
}

// Earliest returns a lower bound on the time since boot, for recording when something began.
func (c *Boot) Earliest() time.Duration {
	ahead := c.ahead.Load() // read first, so that a catchUp in between cannot make the result late
	_, raw := c.clock.Boot()
	return raw + time.Duration(ahead)
}
