package live

import (
	"bufio"
	"io"
	"net"
	"net/http"
	"os"
	"sync"
	"syscall"
	"time"
)

// socket is the connection below a websocket. One system call reads all frames that have come, and one sends all frames
// of a flush. While nothing happens, a socket has no buffers.
type socket struct {
	net.Conn
	raw syscall.RawConn // nil if the connection has no file descriptor

	// Used only by the reader.
	idle   func()  // called before a read has to wait; may be nil
	read   *buffer // has unread bytes; nil if there are none
	unread []byte

	mu       sync.Mutex
	gathers  bool      // writes go to written, until release
	written  *buffer   // nil if it is empty
	size     int       // bytes in written
	deadline time.Time // of the next write
}

// buffer is a buffer for reading or for writing.
type buffer [32 << 10]byte

var socketBuffers = sync.Pool{New: func() any { return new(buffer) }}

func newSocket(c net.Conn) *socket {
	s := &socket{Conn: c}
	switch c := c.(type) { // not any type with this method: its own Read may do more
	case *net.TCPConn:
		s.raw, _ = c.SyscallConn()
	case *net.UnixConn:
		s.raw, _ = c.SyscallConn()
	}
	return s
}

// CloseWrite sends what was gathered, and closes the sending side if the connection can do that.
func (s *socket) CloseWrite() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := s.send(nil); err != nil {
		return err
	}
	if half, ok := s.Conn.(interface{ CloseWrite() error }); ok {
		return half.CloseWrite()
	}
	return nil
}

// Read returns what the last system call left, or else waits for more.
func (s *socket) Read(to []byte) (int, error) {
	if s.read == nil {
		if s.raw == nil {
			if s.idle != nil {
				s.idle()
			}
			return s.Conn.Read(to)
		}
		if err := s.fill(); err != nil {
			return 0, err
		}
	}
	n := copy(to, s.unread)
	if s.unread = s.unread[n:]; len(s.unread) == 0 {
		socketBuffers.Put(s.read)
		s.read = nil
	}
	return n, nil
}

// fill waits until there is something to read. It takes a buffer only then.
func (s *socket) fill() error {
	var n int
	var err error
	failed := s.raw.Read(func(fd uintptr) bool {
		s.read = socketBuffers.Get().(*buffer)
		for {
			if n, err = syscall.Read(int(fd), s.read[:]); err != syscall.EINTR {
				break
			}
		}
		if n > 0 {
			return true
		}
		socketBuffers.Put(s.read)
		s.read = nil
		if err != syscall.EAGAIN {
			return true
		}
		if s.idle != nil {
			s.idle()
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

// gather keeps what is written from now on, until release.
func (s *socket) gather() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.gathers = true
}

// release sends what was gathered.
func (s *socket) release(deadline time.Time) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.gathers, s.deadline = false, deadline
	return s.send(nil)
}

// Write sends data, or gathers it. If it gathers, an error comes from a later call.
func (s *socket) Write(data []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.gathers && s.size+len(data) <= len(buffer{}) {
		if s.written == nil {
			s.written = socketBuffers.Get().(*buffer)
		}
		s.size += copy(s.written[s.size:], data)
		return len(data), nil
	}
	return len(data), s.send(data)
}

// send sends what was gathered, and then data. The caller holds mu.
func (s *socket) send(data []byte) error {
	if s.size == 0 && len(data) == 0 {
		return nil
	}
	err := s.Conn.SetWriteDeadline(s.deadline)
	if s.size > 0 {
		if err == nil {
			_, err = s.Conn.Write(s.written[:s.size])
		}
		socketBuffers.Put(s.written)
		s.written, s.size = nil, 0
	}
	if err == nil && len(data) > 0 {
		_, err = s.Conn.Write(data)
	}
	return err
}

// SetWriteDeadline sets the deadline of the next write. It does not change that of a write in flight on another
// goroutine.
func (s *socket) SetWriteDeadline(t time.Time) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.deadline = t
	return nil
}

// hijacker gives the websocket library a socket in place of the HTTP connection.
type hijacker struct{ http.ResponseWriter }

func (h hijacker) Hijack() (net.Conn, *bufio.ReadWriter, error) {
	c, rw, err := http.NewResponseController(h.ResponseWriter).Hijack()
	if err != nil {
		return nil, nil, err
	}
	return newSocket(c), rw, nil
}
