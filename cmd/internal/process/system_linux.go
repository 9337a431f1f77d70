package process

import (
	"cmp"
	"fmt"
	"os"
	"os/user"
	"strconv"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// Supported reports whether this package works on this system. It needs /proc, and all of 127.0.0.0/8 as loopback addresses.
const Supported = true

// childAttributes makes a child get the signal stop when this process dies. The child has its own process group, because the
// terminal's Ctrl-C would look like a crash.
func childAttributes(stop syscall.Signal, dropRoot bool) (a *syscall.SysProcAttr, err error) {
	a = &syscall.SysProcAttr{Setpgid: true, Pdeathsig: stop}
	if dropRoot {
		a.Credential, err = unprivileged()
	}
	return a, err
}

// unprivileged returns the user for programs that refuse to run as root, or nil if this process is not root.
func unprivileged() (*syscall.Credential, error) {
	if os.Geteuid() != 0 {
		return nil, nil
	}
	who, err := user.Lookup("postgres")
	if err != nil {
		who, err = user.Lookup("nobody")
	}
	if err != nil {
		return nil, fmt.Errorf("PostgreSQL refuses to run as root, and there is no other user for it: %w", err)
	}
	uid, _ := strconv.ParseUint(who.Uid, 10, 32)
	gid, _ := strconv.ParseUint(who.Gid, 10, 32)
	return &syscall.Credential{Uid: uint32(uid), Gid: uint32(gid)}, nil
}

func chownUnprivileged(dir string) error {
	who, err := unprivileged()
	if who == nil {
		return err
	}
	return os.Chown(dir, int(who.Uid), int(who.Gid))
}

func isInMemory(dir string) bool {
	var fs unix.Statfs_t
	if err := unix.Statfs(dir, &fs); err != nil {
		return false
	}
	kind := uint32(fs.Type)
	return kind == unix.TMPFS_MAGIC || kind == unix.RAMFS_MAGIC
}

// cpuTime reads the process's CPU clock, which counts nanoseconds, whereas /proc counts hundredths of a second.
func cpuTime(pid int) (time.Duration, error) {
	var used unix.Timespec
	clockID := int32(^pid<<3 | 2) // the encoding that clock_getcpuclockid(3) uses
	err := unix.ClockGettime(clockID, &used)
	return time.Duration(used.Nano()), err
}

// SocketPair returns the two ends of a connection to a child process. Give theirs to the child as [Options].Stdio.
func SocketPair(name string) (ours, theirs *os.File, err error) {
	pair, err := unix.Socketpair(unix.AF_UNIX, unix.SOCK_STREAM|unix.SOCK_CLOEXEC|unix.SOCK_NONBLOCK, 0)
	if err != nil {
		return nil, nil, err
	}
	return os.NewFile(uintptr(pair[0]), name), os.NewFile(uintptr(pair[1]), name), nil
}

// ChoosePortLate is a Control function for a net.Dialer. It lets connect choose the source port instead of bind, so that one port
// can serve several destinations.
func ChoosePortLate(_, _ string, c syscall.RawConn) error {
	var err error
	failed := c.Control(func(fd uintptr) { err = unix.SetsockoptInt(int(fd), unix.IPPROTO_IP, unix.IP_BIND_ADDRESS_NO_PORT, 1) })
	return cmp.Or(failed, err)
}
