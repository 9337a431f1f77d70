package store

import (
	"os"
	"syscall"
	"testing"

	"github.com/usherhq/usher/raftfsm/testkit"
)

// TestBoltAppendsWithoutFileDescriptors: a failed append stops the node, so a crowd that takes all descriptors must not cause one.
// The limit is that of the process, so the test is not parallel.
func TestBoltAppendsWithoutFileDescriptors(t *testing.T) {
	s := mustOpen(t, t.TempDir(), Bolt)
	defer testkit.Close(t, s)
	var limit syscall.Rlimit
	if err := syscall.Getrlimit(syscall.RLIMIT_NOFILE, &limit); err != nil {
		t.Fatal(err)
	}
	if err := syscall.Setrlimit(syscall.RLIMIT_NOFILE, &syscall.Rlimit{Max: limit.Max}); err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := syscall.Setrlimit(syscall.RLIMIT_NOFILE, &limit); err != nil {
			t.Error(err)
		}
	}()
	if _, err := os.ReadFile(s.LogPath); err == nil {
		t.Fatal("files can still be opened")
	}
	mustStore(t, s.Log, testkit.Entries(1, 3, 10))
}
