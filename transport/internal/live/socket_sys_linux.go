package live

import (
	"io"
	"net"
	"os"
	"syscall"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

// fill reads into a pooled buffer, but holds none while it waits for input.
func (s *socket) fill() error {
	var n int
	var readErr error

	waitErr := s.raw.Read(func(fd uintptr) (done bool) {
		s.read = buffers.Get().(*buffer)
		for {
			n, readErr = syscall.Read(int(fd), s.read[:])
			if readErr != syscall.EINTR {
				break
			}
		}
		if n > 0 {
			return true
		}

		buffers.Put(s.read)
		s.read = nil
		if readErr != syscall.EAGAIN {
			return true
		}
		if s.BeforeWait != nil {
			s.BeforeWait()
		}
		return false
	})
	switch {
	case waitErr != nil:
		return waitErr
	case readErr != nil:
		return os.NewSyscallError("read", readErr)
	case n <= 0:
		return io.EOF
	}
	s.unread = s.read[:n]
	return nil
}

// rawOf returns nil for a connection that must be used through its methods.
func rawOf(netConn net.Conn) (raw syscall.RawConn) {
	// The Read method of another syscall.Conn may do more than read the descriptor.
	switch netConn.(type) {
	case *net.TCPConn, *net.UnixConn:
		raw, _ = netConn.(syscall.Conn).SyscallConn()
	}
	return raw
}

// pollEvents is an epoll instance. Go's own poller waits for it, so it takes no thread.
type pollEvents struct {
	fd   int
	file *os.File
	raw  syscall.RawConn
}

func newPollEvents() (*pollEvents, error) {
	fd, err := unix.EpollCreate1(unix.EPOLL_CLOEXEC)
	if err != nil {
		return nil, err
	}
	_ = unix.SetNonblock(fd, true)
	e := &pollEvents{fd: fd, file: os.NewFile(uintptr(fd), "epoll")}

	// Setting a deadline fails unless Go's poller has accepted the file.
	err = e.file.SetReadDeadline(time.Time{})
	if err == nil {
		e.raw, err = e.file.SyscallConn()
	}
	if err != nil {
		e.close()
		return nil, err
	}
	return e, nil
}

// arm asks for one event when fd is readable.
func (e *pollEvents) arm(fd uintptr, id uint64, first bool) error {
	op := unix.EPOLL_CTL_MOD
	if first {
		op = unix.EPOLL_CTL_ADD
	}

	// Package unix splits an event's 64 bits of user data into Fd and Pad.
	event := unix.EpollEvent{Events: unix.EPOLLIN | unix.EPOLLONESHOT, Fd: int32(id), Pad: int32(id >> 32)}
	return unix.EpollCtl(e.fd, op, int(fd), &event)
}

func (e *pollEvents) run(readable func(id uint64)) {
	const dontWait = 0 // the timeout of EpollWait; Go's poller does the waiting
	events := make([]unix.EpollEvent, 128)
	_ = e.raw.Read(func(fd uintptr) (done bool) {
		for {
			n, err := unix.EpollWait(int(fd), events, dontWait)
			for _, event := range events[:max(n, 0)] { // n is -1 after an error
				id := uint64(uint32(event.Fd)) | uint64(event.Pad)<<32
				readable(id)
			}
			drained := n < len(events) && err != unix.EINTR
			if drained {
				return false
			}
		}
	})
}

func (e *pollEvents) close() { _ = e.file.Close() }

// sendWithoutWaiting sends what the kernel takes without waiting, and returns how many bytes that was. It returns 0 after an
// error, which the ordinary write that follows will report. data must not be empty.
//
// The call cannot block, so the scheduler is not told of it, and sendto skips the file layer that write goes through.
func sendWithoutWaiting(fd uintptr, data []byte) int {
	size := min(len(data), SocketBufferSize)
	n, _, errno := unix.RawSyscall6(unix.SYS_SENDTO, fd, uintptr(unsafe.Pointer(&data[0])), uintptr(size), unix.MSG_DONTWAIT|unix.MSG_NOSIGNAL, 0, 0)
	if errno != 0 {
		return 0
	}
	return int(n)
}
