package heat

import (
	"cmp"
	"fmt"
	"time"
)

// HalfLife is the default time in which counts halve.
const HalfLife = 30 * time.Second

const minInterval = 10 * time.Millisecond

// Config configures a Heat. The zero value has all defaults.
type Config struct {
	HalfLife  time.Duration // of counts; 0 means 30 s, at least 1 s
	Interval  time.Duration // between ticks; 0 means 1 s, at least 10 ms
	MaxEvents int           // events with counts at the same time; 0 means 256, at least 1
	MaxBytes  int64         // of all seat counters; 0 means 64 MiB (3.2 million seats), at least one page (5376 bytes)
}

func (c Config) withDefaults() Config {
	c.HalfLife = cmp.Or(c.HalfLife, HalfLife)
	c.Interval = cmp.Or(c.Interval, time.Second)
	c.MaxEvents = cmp.Or(c.MaxEvents, 256)
	c.MaxBytes = cmp.Or(c.MaxBytes, 64<<20)
	return c
}

// Validate returns an error if a value is out of range.
func (c Config) Validate() error {
	switch d := c.withDefaults(); {
	case d.HalfLife < time.Second:
		return fmt.Errorf("heat: HalfLife is %v; it must be at least 1s", c.HalfLife)
	case d.Interval < minInterval:
		return fmt.Errorf("heat: Interval is %v; it must be at least 10ms", c.Interval)
	case d.MaxEvents < 1:
		return fmt.Errorf("heat: MaxEvents is %d; it must be at least 1", c.MaxEvents)
	case d.MaxBytes < pageBytes:
		return fmt.Errorf("heat: MaxBytes is %d; it must be at least %d, the size of a page", c.MaxBytes, pageBytes)
	}
	return nil
}
