package process

import (
	"cmp"
	"os"
	"os/exec"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// Supported is whether a fleet runs on this system. It needs /proc, and all of 127.0.0.0/8 as loopback addresses.
const Supported = true

// tie lets a child die with this process. In a group of its own, it does not get the terminal's Ctrl-C, which would look like a
// crash.
func tie(cmd *exec.Cmd) {
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
}

// cpuTime reads the clock of clock_getcpuclockid(3), which counts nanoseconds, where /proc counts hundredths of a second.
func cpuTime(pid int) (time.Duration, error) {
	var used unix.Timespec
	err := unix.ClockGettime(int32(^pid<<3|2), &used)
	return time.Duration(used.Nano()), err
}

// SocketPair returns the two ends of a connection, of which one is for [Fleet.Start].
func SocketPair(name string) (ours, theirs *os.File, err error) {
	pair, err := unix.Socketpair(unix.AF_UNIX, unix.SOCK_STREAM|unix.SOCK_CLOEXEC|unix.SOCK_NONBLOCK, 0)
	if err != nil {
		return nil, nil, err
	}
	return os.NewFile(uintptr(pair[0]), name), os.NewFile(uintptr(pair[1]), name), nil
}

// ChoosePortLate is a dialer's Control. It lets connect choose the source port instead of bind, so that a port can serve several
// destinations.
func ChoosePortLate(_, _ string, c syscall.RawConn) error {
	var err error
	failed := c.Control(func(fd uintptr) { err = unix.SetsockoptInt(int(fd), unix.IPPROTO_IP, unix.IP_BIND_ADDRESS_NO_PORT, 1) })
	return cmp.Or(failed, err)
}
