package term

import (
	"time"

	"golang.org/x/sys/unix"
)

// CPUTime returns the user and system time that the process has used.
func CPUTime() time.Duration {
	var u unix.Rusage
	if unix.Getrusage(unix.RUSAGE_SELF, &u) != nil {
		return 0 // never fails for the process itself
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}
