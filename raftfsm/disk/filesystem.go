package disk

import (
	"errors"
	"strings"

	"golang.org/x/sys/unix"
)

// The reasons for a failed write that WhyFull returns.
const (
	Full     = "full"
	Quota    = "quota"
	ReadOnly = "read-only"
)

// FileSystem is the size and free space of a file system.
type FileSystem struct {
	Free, Total        uint64 // bytes
	FreeInodes, Inodes uint64 // Inodes is 0 where there is no limit
}

// ReadFileSystem returns the space of the file system that holds directory.
func ReadFileSystem(folder string) (FileSystem, error) {
	var s unix.Statfs_t
	if err := unix.Statfs(folder, &s); err != nil {
		return FileSystem{}, err
	}
	block := uint64(s.Bsize)
	return FileSystem{Free: s.Bavail * block, Total: s.Blocks * block, FreeInodes: s.Ffree, Inodes: s.Files}, nil
}

// WhyFull returns Full, Quota or ReadOnly if a write failed for that reason, else "". It also compares the
// error's text, because not all libraries wrap the operating system's error.
func WhyFull(err error) string {
	if err == nil {
		return ""
	}
	for _, e := range []struct {
		errno unix.Errno
		why   string
	}{{unix.ENOSPC, Full}, {unix.EDQUOT, Quota}, {unix.EROFS, ReadOnly}} {
		if errors.Is(err, e.errno) || strings.Contains(err.Error(), e.errno.Error()) {
			return e.why
		}
	}
	return ""
}
