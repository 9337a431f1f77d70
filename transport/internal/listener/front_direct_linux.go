package listener

import (
	"io"
	"net"
	"os"
	"syscall"
	"unsafe"

	"golang.org/x/sys/unix"
)

// direct reads and writes a TCP socket with raw system calls, which is safe because the socket never blocks. In an ordinary
// system call, the scheduler hands the CPU to another thread whenever the kernel takes a little longer. One goroutine at a time
// may use a direct.
type direct struct {
	raw syscall.RawConn
	// The callbacks for raw are created once, to save an allocation for each call, and so use the fields below for their
	// arguments and results.
	read, write func(fd uintptr) (done bool)

	vector [2]syscall.Iovec // the buffers; a read uses only the first
	n      uintptr          // bytes transferred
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
		for {
			buffer := &d.vector[0]
			d.n, _, d.errno = syscall.RawSyscall6(unix.SYS_RECVFROM, fd, uintptr(unsafe.Pointer(buffer.Base)), uintptr(buffer.Len), 0, 0, 0)
			if d.errno != syscall.EINTR {
				return d.errno != syscall.EAGAIN
			}
		}
	}
	d.write = func(fd uintptr) bool {
		message := syscall.Msghdr{Iov: &d.vector[0], Iovlen: 2} // sendmsg works like writev, without the checks for files
		d.n, _, d.errno = syscall.RawSyscall(unix.SYS_SENDMSG, fd, uintptr(unsafe.Pointer(&message)), 0)
		return true // a write never waits
	}
	return d
}

func (d *direct) setBuffer(i int, buffer []byte) {
	d.vector[i].Base = unsafe.SliceData(buffer)
	d.vector[i].SetLen(len(buffer))
}

func (d *direct) Read(buffer []byte) (int, error) {
	d.setBuffer(0, buffer)
	err := d.raw.Read(d.read)
	d.setBuffer(0, nil) // do not keep the buffer alive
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

// tryWrite writes what the socket takes without waiting. After an error it returns head and body unchanged, so that the caller's
// ordinary write reports the error.
func (d *direct) tryWrite(head, body []byte) (headLeft, bodyLeft []byte) {
	d.setBuffer(0, head)
	d.setBuffer(1, body[:min(len(body), maxDirect)])
	err := d.raw.Write(d.write)
	clear(d.vector[:])
	if err != nil || d.errno != 0 {
		return head, body
	}
	headWritten := min(int(d.n), len(head))
	bodyWritten := int(d.n) - headWritten
	return head[headWritten:], body[bodyWritten:]
}
