package clock

import "golang.org/x/sys/unix"

// clockWithSleep is mach_continuous_time. Go's monotonic clock is mach_absolute_time: the same counter, without sleep.
const clockWithSleep = unix.CLOCK_MONOTONIC_RAW

func bootID() string {
	id, _ := unix.Sysctl("kern.bootsessionuuid") // a sandbox may hide it; then restarts use the wall clock
	return id
}
