package system

import (
	"errors"
	"os"

	"golang.org/x/sys/unix"
)

// These are explained in system_linux.go.
const (
	FileLimitSettings = "sysctl kern.maxfilesperproc and kern.maxfiles, shell: ulimit -n" // Go raises the limit up to the first
	ListsRoots        = false
	ignoresCase       = true
)

func memory() (uint64, error) { return unix.SysctlUint64("hw.memsize") }

func readClock() (Clock, error) { return Clock{}, errors.ErrUnsupported }

func preallocate(f *os.File, size int64) error { return f.Truncate(size) }
