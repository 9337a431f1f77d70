package system

import (
	"errors"
	"os"

	"golang.org/x/sys/unix"
)

const (
	// Go raises the limit on open files up to kern.maxfilesperproc.
	FileLimitSettings = "sysctl kern.maxfilesperproc and kern.maxfiles, shell: ulimit -n"

	// macOS verifies certificates itself.
	ListsRoots = false

	ignoresCase = true
)

func memory() (uint64, error) { return unix.SysctlUint64("hw.memsize") }

func readClock() (Clock, error) { return Clock{}, errors.ErrUnsupported }

func preallocate(f *os.File, size int64) error { return f.Truncate(size) }
