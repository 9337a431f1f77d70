//go:build unix

package disk

import (
	"errors"
	"os"

	"golang.org/x/sys/unix"
)

// SyncDir makes the file names in a directory survive a power loss. On macOS, File.Sync is F_FULLFSYNC, which also flushes the
// drive's cache.
func SyncDir(dir string) error {
	f, err := os.Open(dir)
	if err != nil {
		return err
	}
	return errors.Join(f.Sync(), f.Close())
}

// ReadFileSystem returns the space of the file system that holds folder.
func ReadFileSystem(folder string) (FileSystem, error) {
	var s unix.Statfs_t
	if err := unix.Statfs(folder, &s); err != nil {
		return FileSystem{}, err
	}
	block := uint64(s.Bsize)
	return FileSystem{Free: s.Bavail * block, Total: s.Blocks * block, FreeInodes: s.Ffree, Inodes: s.Files}, nil
}

// CreateUnlinked creates a file that is deleted when it is closed or the process ends. It has the name path for a moment only.
func CreateUnlinked(path string) (*os.File, error) {
	f, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return nil, err
	}
	if err := os.Remove(path); err != nil {
		return nil, errors.Join(err, f.Close())
	}
	return f, nil
}

func makePrivateDir(dir string) error {
	if err := MakeDir(dir); err != nil {
		return err
	}
	return os.Chmod(dir, 0o700)
}

// tryLock uses flock, not fcntl: a flock belongs to the open file, so it also excludes a second node in this process.
func tryLock(f *os.File) (locked bool, err error) {
	for {
		switch err := unix.Flock(int(f.Fd()), unix.LOCK_EX|unix.LOCK_NB); err {
		case unix.EINTR:
		case unix.EWOULDBLOCK:
			return false, nil
		default:
			return err == nil, err
		}
	}
}

func unlock(f *os.File) error { return unix.Flock(int(f.Fd()), unix.LOCK_UN) }

func isBusy(error) bool { return false }
