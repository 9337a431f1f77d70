package system

import (
	"os"
	"time"

	"golang.org/x/sys/unix"
)

const (
	FileLimitSettings = "systemd: LimitNOFILE=, containers: ulimits, shell: ulimit -n"
	// ListsRoots reports whether [crypto/x509.SystemCertPool] contains the system's root certificates.
	ListsRoots  = true
	ignoresCase = false
)

func memory() (uint64, error) {
	var info unix.Sysinfo_t
	err := unix.Sysinfo(&info)
	return uint64(info.Totalram) * uint64(info.Unit), err
}

func readClock() (Clock, error) {
	var t unix.Timex // without modes it only reads
	state, err := unix.Adjtimex(&t)
	return Clock{Kept: state != unix.TIME_ERROR && t.Status&unix.STA_UNSYNC == 0, Error: time.Duration(t.Maxerror) * time.Microsecond}, err
}

func preallocate(f *os.File, size int64) error { return unix.Fallocate(int(f.Fd()), 0, 0, size) }
