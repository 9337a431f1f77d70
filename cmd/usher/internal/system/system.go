// Package system hides the differences between operating systems from the commands. A function that a system does not support
// returns [errors.ErrUnsupported]. Package raftfsm/syserr classifies system errors, and raftfsm/disk writes durable files.
package system

import (
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"
)

// CPUTime returns the user and system time that the process has used. On Windows it grows in steps of about 16 ms.
func CPUTime() time.Duration { return cpuTime() }

// Memory returns the bytes of the machine's physical memory.
func Memory() (uint64, error) { return memory() }

// FileLimit returns how many files and sockets the process may have open. Go has already raised the soft limit as far as it can.
func FileLimit() (uint64, error) { return fileLimit() }

type Clock struct {
	Kept  bool          // a time service keeps it synchronized
	Error time.Duration // the greatest error that the kernel expects
}

// ReadClock asks the kernel, which a time service such as chrony keeps informed. It works only on Linux.
func ReadClock() (Clock, error) { return readClock() }

// SameFileSystem reports whether two paths are on one file system. A path that does not exist counts as its parent.
func SameFileSystem(a, b string) (bool, error) {
	x, err := nearestDevice(a)
	if err != nil {
		return false, err
	}
	y, err := nearestDevice(b)
	return err == nil && x == y, err
}

func nearestDevice(path string) (uint64, error) {
	for {
		id, err := device(path)
		if err == nil || path == filepath.Dir(path) {
			return id, err
		}
		path = filepath.Dir(path)
	}
}

// FileKey returns a map key for a path. It ignores case on systems whose file systems usually do.
func FileKey(path string) string {
	if ignoresCase {
		return strings.ToLower(path)
	}
	return path
}

// AnybodyReads reports whether all users may read a file. It is false on Windows, where an access control list decides, and Go
// makes the mode up.
func AnybodyReads(mode fs.FileMode) bool { return hasModes && mode.IsRegular() && mode&0o004 != 0 }

// AnybodyWrites is like [AnybodyReads], for writing.
func AnybodyWrites(mode fs.FileMode) bool { return hasModes && mode.IsRegular() && mode&0o002 != 0 }

// ScratchFile creates a file that the system deletes when it is closed, even if the process is killed. It is in dir, or in the
// directory for temporary files if dir is empty.
func ScratchFile(dir, prefix string) (*os.File, error) { return scratchFile(dir, prefix) }

// Preallocate extends an empty file to size bytes. Only Linux also reserves their blocks.
func Preallocate(f *os.File, size int64) error { return preallocate(f, size) }
