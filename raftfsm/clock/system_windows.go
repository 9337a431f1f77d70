package clock

import (
	"time"

	"golang.org/x/sys/windows"
)

// Tick is how far a reading of the system's clocks may be behind, because they advance in steps: at each timer interrupt, of
// which there are at least 64 a second.
const Tick = time.Second / 64

// bootClock continues from one reading of GetTickCount64 with Go's monotonic clock. That is the interrupt time, which counts sleep
// and hibernation. Later readings of GetTickCount64 would not do: it moves in other steps, so Boot would often find it too slow.
type bootClock struct {
	opened time.Time
	uptime time.Duration // at that moment
}

func openBootClock() bootClock { return bootClock{time.Now(), windows.DurationSinceBoot()} }

// read returns no id, since Windows documents none. Restarts use the wall clock.
func (c bootClock) read() (id string, since time.Duration) {
	return "", c.uptime + time.Since(c.opened)
}
