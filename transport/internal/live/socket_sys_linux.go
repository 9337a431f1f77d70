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

// rawOf returns the file descriptor of a connection, or nil if it must be used through its methods.
func rawOf(c net.Conn) (raw syscall.RawConn) {
	switch c.(type) { // not any syscall.Conn: its own Read may do more
	case *net.TCPConn, *net.UnixConn:
		raw, _ = c.(syscall.Conn).SyscallConn()
	}
	return raw
}

// fill waits until there is something to read. It takes a buffer only then.
func (s *socket) fill() error {
	var n int
	var err error
	failed := s.raw.Read(func(fd uintptr) bool {
		s.read = buffers.Get().(*buffer)
		for {
			n, err = syscall.Read(int(fd), s.read[:])
			if err != syscall.EINTR {
				break
			}
		}
		if n > 0 {
			return true
		}
		buffers.Put(s.read)
		s.read = nil
		if err != syscall.EAGAIN {
			return true
		}
		if s.BeforeWait != nil {
			s.BeforeWait()
		}
		return false // waits, and calls this function again
	})
	switch {
	case failed != nil:
		return failed
	case err != nil:
		return os.NewSyscallError("read", err)
	case n <= 0:
		return io.EOF
	}
	s.unread = s.read[:n]
	return nil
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
	if err = e.file.SetReadDeadline(time.Time{}); err == nil { // fails unless Go's poller has taken the file
		e.raw, err = e.file.SyscallConn()
	}
	if err != nil {
		e.close()
		return nil, err
	}
	return e, nil
}

// arm asks for one event when fd is readable, which it may be already.
func (e *pollEvents) arm(fd uintptr, id uint64, first bool) error {
	op := unix.EPOLL_CTL_MOD
	if first {
		op = unix.EPOLL_CTL_ADD
	}
	return unix.EpollCtl(e.fd, op, int(fd), &unix.EpollEvent{Events: unix.EPOLLIN | unix.EPOLLONESHOT, Fd: int32(id), Pad: int32(id >> 32)})
}

// run reports events until close.
func (e *pollEvents) run(readable func(id uint64)) {
	list := make([]unix.EpollEvent, 128)
	_ = e.raw.Read(func(fd uintptr) bool {
		for {
			n, err := unix.EpollWait(int(fd), list, 0)
			for _, event := range list[:max(n, 0)] {
				readable(uint64(uint32(event.Fd)) | uint64(event.Pad)<<32)
			}
			if n < len(list) && err != unix.EINTR {
				return false // waits, and calls this function again
			}
		}
	})
}

func (e *pollEvents) close() { _ = e.file.Close() }

// sendWithoutWaiting sends what the kernel takes without waiting, and returns its length. Errors are left to the write that follows.
// The call cannot block, so the scheduler is not told of it, and sendto skips the file layer that write goes through.
func sendWithoutWaiting(fd uintptr, data []byte) int {
	n, _, errno := unix.RawSyscall6(unix.SYS_SENDTO, fd, uintptr(unsafe.Pointer(&data[0])), uintptr(min(len(data), SocketBufferSize)), unix.MSG_DONTWAIT|unix.MSG_NOSIGNAL, 0, 0)
	if errno != 0 {
		return 0
	}
	return int(n)
}
