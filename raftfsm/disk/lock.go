package disk

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
)

// LockFile is the file in a data directory that LockDir locks.
const LockFile = "LOCK"

// DirInUseError means that another node, in any process, has the data directory open.
type DirInUseError struct {
	Dir string
	PID int // 0 if that process has not written its id yet
}

func (e *DirInUseError) Error() string {
	if e.PID == 0 {
		return fmt.Sprintf("usher: data directory %s is in use", e.Dir)
	}
	return fmt.Sprintf("usher: data directory %s is in use by process %d", e.Dir, e.PID)
}

// DirLock is an exclusive lock on a data directory. The kernel releases it when the process dies, so no stale lock can
// remain.
type DirLock struct{ f *os.File }

// LockDir creates dir for this user only, if it is missing, and locks it. It never waits: a directory in use is a
// *DirInUseError.
func LockDir(dir string) (*DirLock, error) {
	if err := makePrivateDir(dir); err != nil {
		return nil, err
	}
	f, err := os.OpenFile(filepath.Join(dir, LockFile), os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return nil, err
	}
	locked, err := tryLock(f)
	if err == nil && !locked {
		err = &DirInUseError{Dir: dir, PID: readPID(f)}
	}
	if err != nil {
		return nil, errors.Join(err, f.Close())
	}
	if err := writePID(f); err != nil {
		return nil, errors.Join(err, f.Close())
	}
	return &DirLock{f}, nil
}

// Close releases the lock. The file stays: if it were removed, two processes could each lock a file of this
// name.
func (l *DirLock) Close() error {
	// Closing alone is not enough: a child process shares the lock from fork until exec, and Windows may release it late.
	// If unlocking fails, closing still releases it.
	_ = unlock(l.f)
	return l.f.Close()
}

func writePID(f *os.File) error {
	if err := f.Truncate(0); err != nil {
		return err
	}
	_, err := f.WriteAt([]byte(strconv.Itoa(os.Getpid())+"\n"), 0)
	return err
}

func readPID(f *os.File) int {
	var buf [32]byte
	n, _ := f.ReadAt(buf[:], 0)
	pid, _ := strconv.Atoi(strings.TrimSpace(string(buf[:n])))
	return pid
}
