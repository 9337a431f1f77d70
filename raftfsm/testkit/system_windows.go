package testkit

import (
	"io/fs"
	"os"
	"testing"
	"time"

	"golang.org/x/sys/windows"
)

// WantMode checks the only permission bit that Windows has: whether the owner may write.
func WantMode(t testing.TB, path string, want fs.FileMode) {
	t.Helper()
	if info, err := os.Stat(path); err != nil {
		t.Error(err)
	} else if got := info.Mode().Perm(); got&0o200 != want&0o200 {
		t.Errorf("%s has mode %v, want %v", path, got, want)
	}
}

// CPUTime returns the CPU time that the process has used. It is steadier than the time that passes on a shared machine.
func CPUTime(t testing.TB) time.Duration {
	var created, exited, kernel, user windows.Filetime
	if err := windows.GetProcessTimes(windows.CurrentProcess(), &created, &exited, &kernel, &user); err != nil {
		t.Fatal(err)
	}

	// Nanoseconds shifts a Filetime to the Unix epoch. These two are durations, so undo the shift for each.
	shift := new(windows.Filetime).Nanoseconds()
	return time.Duration(kernel.Nanoseconds() + user.Nanoseconds() - 2*shift)
}
