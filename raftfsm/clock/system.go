package clock

import "time"

// System returns the machine's own clock.
func System() Clock { return &systemClock{start: time.Now(), boot: openBootClock()} }

type systemClock struct {
	start time.Time
	boot  bootClock
}

func (c *systemClock) Wall() time.Time { return time.Now().Round(0) }

func (c *systemClock) Monotonic() time.Duration { return time.Since(c.start) }

func (c *systemClock) Boot() (string, time.Duration) { return c.boot.read() }
