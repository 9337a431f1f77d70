package clock

import (
	"os"
	"strings"

	"golang.org/x/sys/unix"
)

const clockWithSleep = unix.CLOCK_BOOTTIME

func bootID() string {
	id, _ := os.ReadFile("/proc/sys/kernel/random/boot_id") // without this file, restarts use the wall clock
	return strings.TrimSpace(string(id))
}

// Synchronized reports whether a time service has set the wall clock.
func (*systemClock) Synchronized() bool {
	var t unix.Timex // without modes, the call only reads
	state, err := unix.Adjtimex(&t)
	return err == nil && state != unix.TIME_ERROR
}
