package clock

import (
	"sync/atomic"
	"time"
)

// This file measures the age of a leader lease, the short time in which a leader may serve from memory without asking the other
// nodes. That measurement must include any time for which the machine slept, so it uses the boot clock. The monotonic clock stops
// during sleep.

const (
	// bootTrust is how long a reading of the boot clock is extrapolated with the monotonic clock, before it is read again.
	bootTrust = time.Millisecond
	// bootSlack is a tolerance. The clocks are not read at the same moment, so a correct boot clock can seem to have advanced a
	// little less than the others. A difference up to bootSlack is ignored; the leader lease has a larger safety margin.
	bootSlack = 10 * time.Millisecond
	// bootLost is added when the boot clock was slower than the monotonic clock, which a correct one never is. No leader
	// lease lasts that long.
	bootLost = time.Minute
)

// Boot measures the time since boot, sleep included, for the leader lease. Reading the boot clock is a system call, which can cost
// more than a claim. So Boot mostly extrapolates its last reading with the monotonic and wall clocks, which need none.
//
// Only sleep makes the boot clock and the monotonic clock differ. It moves the wall clock too, by the same amount and
// in the same kernel step, before any process runs again. So as long as the wall and monotonic clocks advance together,
// the machine has not slept, unless the wall clock was also set back by exactly as much, with both happening within
// bootTrust of a reading. Whenever they diverge, Boot reads the boot clock. The result is never behind it, except by
// the time it takes to read the clocks.
//
// A virtual machine may have been paused while its boot clock did not count, or was set back. Boot then advances by the
// clock that counted most, and additionally by bootLost if the boot clock was slower than the monotonic one. A pause
// that no clock counted cannot be detected; see Clock.
type Boot struct {
	clock Clock
	last  atomic.Pointer[bootReading]
	ahead atomic.Int64 // what is added to the machine's boot clock, in nanoseconds; it only grows
}

// NewBoot returns a boot clock over the machine's clocks.
func NewBoot(c Clock) *Boot { return &Boot{clock: c} }

// bootReading is one reading of all clocks, taken in the order of the fields. Time that passes in between makes boot late and the
// leader lease look older, which is safe.
type bootReading struct {
	mono time.Duration
	wall time.Time
	raw  time.Duration // what the machine's boot clock said
	boot time.Duration // raw + ahead
}

// Latest returns an upper bound on the time since boot, for measuring how long ago something happened.
func (c *Boot) Latest() time.Duration {
	last := c.last.Load() // read first, so that the clocks below are read after it
	mono := c.clock.Monotonic()
	wall := c.clock.Wall()

	// Extrapolate a recent reading, if the wall clock shows that the machine has not slept since.
	if last != nil {
		passed := mono - last.mono
		drift := wall.Sub(last.wall) - passed
		isRecent := 0 <= passed && passed < bootTrust
		clocksAgree := -bootTrust < drift && drift < bootTrust
		if isRecent && clocksAgree {
			return last.boot + passed
		}
	}

	// Otherwise take a new reading.
	_, raw := c.clock.Boot()
	if last != nil {
		c.catchUp(mono-last.mono, wall.Sub(last.wall), raw-last.raw)
	}
	boot := raw + time.Duration(c.ahead.Load())
	c.last.Store(&bootReading{mono: mono, wall: wall, raw: raw, boot: boot})
	return boot
}

// catchUp adds to c.ahead the time that the boot clock has failed to count. The arguments say how far each clock has advanced
// since the last reading. Two concurrent callers may both add the time. The leader lease then seems older than it is, which is
// safe.
func (c *Boot) catchUp(mono, wall, boot time.Duration) {
	var lost time.Duration
	if mono-boot > bootSlack {
		lost = mono - boot + bootLost // a correct boot clock is never slower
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
