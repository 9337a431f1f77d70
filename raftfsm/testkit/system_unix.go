//go:build unix

package testkit

import (
	"io/fs"
	"os"
	"syscall"
	"testing"
	"time"
)

// WantMode checks the permission bits of a file or directory.
func WantMode(t testing.TB, path string, want fs.FileMode) {
	t.Helper()
	if info, err := os.Stat(path); err != nil {
		t.Error(err)
	} else if got := info.Mode().Perm(); got != want {
		t.Errorf("%s has mode %v, want %v", path, got, want)
	}
}

// CPUTime returns the CPU time that the process has used. It is steadier than the time that passes on a shared machine.
func CPUTime(t testing.TB) time.Duration {
	var u syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
		t.Fatal(err)
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}
