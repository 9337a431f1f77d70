//go:build linux || darwin

package clock

import (
	"time"

	"golang.org/x/sys/unix"
)

// Tick is how far a reading of the system's clocks may be behind, because they advance in steps. Here the steps are negligible.
const Tick time.Duration = 0

type bootClock struct{ id string }

func openBootClock() bootClock { return bootClock{bootID()} }

func (c bootClock) read() (id string, since time.Duration) {
	var ts unix.Timespec
	if err := unix.ClockGettime(clockWithSleep, &ts); err != nil {
		return "", 0
	}
	return c.id, time.Duration(ts.Nano())
}
