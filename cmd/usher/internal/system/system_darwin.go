package system

import (
	"errors"
	"os"

	"golang.org/x/sys/unix"
)

const (
	// FileLimitSettings names the settings that raise the limit on open files. Go raises the limit up to kern.maxfilesperproc.
	FileLimitSettings = "sysctl kern.maxfilesperproc and kern.maxfiles, shell: ulimit -n"

	// ListsRoots is false, because macOS verifies certificates itself, and Go cannot list its root certificates.
	ListsRoots = false

	// ignoresCase is true, because file names on macOS are usually case-insensitive.
	ignoresCase = true
)

func memory() (uint64, error) { return unix.SysctlUint64("hw.memsize") }

func readClock() (Clock, error) { return Clock{}, errors.ErrUnsupported }

func preallocate(f *os.File, size int64) error { return f.Truncate(size) }
