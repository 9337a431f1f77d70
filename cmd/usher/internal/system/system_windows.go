package system

import (
	"cmp"
	"crypto/rand"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"time"
	"unsafe"

	"golang.org/x/sys/windows"
)

const (
	FileLimitSettings = "Windows has no setting for it"

	// Windows verifies certificates itself.
	ListsRoots = false

	ignoresCase = true

	PortDenied = "another program has it exclusively, or Windows has reserved it (netsh interface ipv4 show excludedportrange protocol=tcp)"

	hasModes = false
)

func cpuTime() time.Duration {
	var created, exited, kernel, user windows.Filetime
	_ = windows.GetProcessTimes(windows.CurrentProcess(), &created, &exited, &kernel, &user) // never fails for the process itself
	return span(kernel) + span(user)
}

// span converts a count of 100 ns. Filetime.Nanoseconds would take it for a date since 1601.
func span(t windows.Filetime) time.Duration {
	return 100 * (time.Duration(t.HighDateTime)<<32 | time.Duration(t.LowDateTime))
}

// memoryStatus is MEMORYSTATUSEX of sysinfoapi.h.
type memoryStatus struct {
	length, load uint32
	totalPhys    uint64
	_            [6]uint64
}

var globalMemoryStatusEx = windows.NewLazySystemDLL("kernel32.dll").NewProc("GlobalMemoryStatusEx")

func memory() (uint64, error) {
	status := memoryStatus{length: uint32(unsafe.Sizeof(memoryStatus{}))}
	if ok, _, err := globalMemoryStatusEx.Call(uintptr(unsafe.Pointer(&status))); int32(ok) == 0 {
		return 0, err
	}
	return status.totalPhys, nil
}

// fileLimit returns the fixed limit on the kernel handles of a process ("Kernel Objects" in the documentation of Win32).
func fileLimit() (uint64, error) { return 1 << 24, nil }

func readClock() (Clock, error) { return Clock{}, errors.ErrUnsupported }

// device returns the serial number of the volume. The drive letter would not do: a volume can be mounted in a directory.
func device(path string) (uint64, error) {
	f, err := os.Open(path)
	if err != nil {
		return 0, err
	}
	defer f.Close()
	var info windows.ByHandleFileInformation
	if err := windows.GetFileInformationByHandle(windows.Handle(f.Fd()), &info); err != nil {
		return 0, &fs.PathError{Op: "stat", Path: path, Err: err}
	}
	return uint64(info.VolumeSerialNumber), nil
}

// scratchFile cannot remove the name at once, because os opens files without FILE_SHARE_DELETE.
func scratchFile(dir, prefix string) (*os.File, error) {
	name := filepath.Join(cmp.Or(dir, os.TempDir()), prefix+rand.Text())
	return os.OpenFile(name, os.O_RDWR|os.O_CREATE|os.O_EXCL|windows.O_FILE_FLAG_DELETE_ON_CLOSE, 0o600)
}

func preallocate(f *os.File, size int64) error { return f.Truncate(size) }
