//go:build unix

package disk

import (
	"testing"

	"golang.org/x/sys/unix"

	"github.com/usherhq/usher/raftfsm/testkit"
)

// Between fork and exec, a child process has a copy of every descriptor. That copy must not keep a closed lock.
// Windows has no fork.
func TestCloseUnlocksBesideAChildProcess(t *testing.T) {
	dir := t.TempDir()
	lock, err := LockDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	inherited, err := unix.Dup(int(lock.f.Fd()))
	if err != nil {
		t.Fatal(err)
	}
	defer unix.Close(inherited)
	testkit.Close(t, lock)
	lock, err = LockDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	testkit.Close(t, lock)
}
