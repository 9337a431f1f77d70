//go:build linux

package load

import (
	"context"
	"os"
	"time"

	"golang.org/x/sys/unix"
)

// alarm lets one goroutine sleep precisely, without spinning. Go's own timers can be a millisecond late in a process that is mostly
// idle, which is as long as a claim takes. A timer of the kernel wakes the network poller at once.
type alarm struct {
	fd   int
	file *os.File
}

// newAlarm returns an alarm, which is closed when ctx ends.
func newAlarm(ctx context.Context) (*alarm, error) {
	fd, err := unix.TimerfdCreate(unix.CLOCK_MONOTONIC, unix.TFD_NONBLOCK|unix.TFD_CLOEXEC)
	if err != nil {
		return nil, err
	}
	a := &alarm{fd: fd, file: os.NewFile(uintptr(fd), "alarm")}
	context.AfterFunc(ctx, func() { a.file.Close() })
	return a, nil
}

func (a *alarm) sleepUntil(t time.Time) error {
	left := time.Until(t)
	if left <= 0 {
		return nil
	}
	if err := unix.TimerfdSettime(a.fd, 0, &unix.ItimerSpec{Value: unix.NsecToTimespec(left.Nanoseconds())}, nil); err != nil {
		return err
	}
	var expirations [8]byte
	_, err := a.file.Read(expirations[:])
	return err
}
