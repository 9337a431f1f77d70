package term

import (
	"errors"
	"os"
	"runtime/pprof"
	"time"

	"golang.org/x/sys/unix"
)

// StartProfile writes a CPU profile until stop is called. An empty path means no profile.
func StartProfile(path string) (stop func() error, err error) {
	if path == "" {
		return func() error { return nil }, nil
	}
	f, err := os.Create(path)
	if err != nil {
		return nil, err
	}
	if err := pprof.StartCPUProfile(f); err != nil {
		return nil, errors.Join(err, f.Close())
	}
	return func() error {
		pprof.StopCPUProfile()
		return f.Close()
	}, nil
}

// CPUTime returns the user and system time that the process has used.
func CPUTime() time.Duration {
	var u unix.Rusage
	if unix.Getrusage(unix.RUSAGE_SELF, &u) != nil {
		return 0 // never fails for the process itself
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}
