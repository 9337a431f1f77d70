package store

import (
	"os"
	"syscall"
	"testing"

	"github.com/usherhq/usher/raftfsm/testkit"
)

// TestWritesNeedNoFileDescriptors: a failed write stops the node, so a crowd that takes all descriptors must not cause one.
func TestWritesNeedNoFileDescriptors(t *testing.T) {
	eachKind(t, func(t *testing.T, kind Kind) {
		s := mustOpen(t, t.TempDir(), kind)
		defer testkit.Close(t, s)
		mustStore(t, s.Log, testkit.Entries(1, 3, 10))
		defer forbidOpening(t)()

		mustStore(t, s.Log, testkit.Entries(4, 3, 10))
		if err := s.Log.DeleteRange(1, 2); err != nil {
			t.Errorf("compacting the log: %v", err)
		}
		term := []byte("CurrentTerm")
		if err := s.Stable.SetUint64(term, 7); err != nil {
			t.Errorf("storing a term: %v", err)
		}
		if got, err := s.Stable.GetUint64(term); got != 7 {
			t.Errorf("the term is %d: %v", got, err)
		}
	})
}

// forbidOpening keeps the whole process from opening files until allow is called, so its test must not be parallel.
func forbidOpening(t *testing.T) (allow func()) {
	t.Helper()
	var limit syscall.Rlimit
	if err := syscall.Getrlimit(syscall.RLIMIT_NOFILE, &limit); err != nil {
		t.Fatal(err)
	}
	if err := syscall.Setrlimit(syscall.RLIMIT_NOFILE, &syscall.Rlimit{Max: limit.Max}); err != nil {
		t.Fatal(err)
	}
	if _, err := os.ReadFile(os.DevNull); err == nil {
		t.Error("files can still be opened")
	}
	return func() {
		if err := syscall.Setrlimit(syscall.RLIMIT_NOFILE, &limit); err != nil {
			t.Error(err)
		}
	}
}
