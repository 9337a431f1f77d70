package listener

import (
	"io"
	"net"
	"os"
	"syscall"
	"unsafe"

	"golang.org/x/sys/unix"
)

// direct reads and writes a TCP socket with raw system calls. They never block, so the scheduler need not know of them. If it does,
// it hands the CPU to another thread whenever the kernel takes a little longer.
type direct struct {
	raw         syscall.RawConn
	read, write func(fd uintptr) bool // bound once, to save an allocation for each call

	// The arguments and results of the current call.
	vector [2]syscall.Iovec
	n      uintptr
	errno  syscall.Errno
}

// newDirect returns nil for a connection other than a *net.TCPConn, whose own Read and Write may do more.
func newDirect(c net.Conn) *direct {
	tcp, ok := c.(*net.TCPConn)
	if !ok {
		return nil
	}
	raw, err := tcp.SyscallConn()
	if err != nil {
		return nil
	}
	d := &direct{raw: raw}
	d.read = func(fd uintptr) bool {
		for d.errno = syscall.EINTR; d.errno == syscall.EINTR; {
			d.n, _, d.errno = syscall.RawSyscall6(unix.SYS_RECVFROM, fd, uintptr(unsafe.Pointer(d.vector[0].Base)), uintptr(d.vector[0].Len), 0, 0, 0)
		}
		return d.errno != syscall.EAGAIN
	}
	d.write = func(fd uintptr) bool {
		message := syscall.Msghdr{Iov: &d.vector[0], Iovlen: 2} // as writev, without the checks for files
		d.n, _, d.errno = syscall.RawSyscall(unix.SYS_SENDMSG, fd, uintptr(unsafe.Pointer(&message)), 0)
		return true
	}
	return d
}

func (d *direct) set(i int, b []byte) {
	d.vector[i].Base = unsafe.SliceData(b)
	d.vector[i].SetLen(len(b))
}

func (d *direct) Read(to []byte) (int, error) {
	d.set(0, to)
	err := d.raw.Read(d.read)
	d.set(0, nil)
	switch {
	case err != nil:
		return 0, err
	case d.errno != 0:
		return 0, os.NewSyscallError("read", d.errno)
	case d.n == 0:
		return 0, io.EOF
	}
	return int(d.n), nil
}

// maxDirect bounds the bytes of one raw write, during which the goroutine cannot be preempted.
const maxDirect = 256 << 10

// tryWrite writes what the socket takes at once, and returns the rest. An error is left for the write of that rest.
func (d *direct) tryWrite(head, body []byte) (_, _ []byte) {
	d.set(0, head)
	d.set(1, body[:min(len(body), maxDirect)])
	err := d.raw.Write(d.write)
	clear(d.vector[:])
	if err != nil || d.errno != 0 {
		return head, body
	}
	ofHead := min(int(d.n), len(head))
	return head[ofHead:], body[int(d.n)-ofHead:]
}
