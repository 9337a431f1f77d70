package live

import (
	"bufio"
	"net"
	"net/http"
	"sync"
	"syscall"
	"time"

	"github.com/gorilla/websocket"

	"github.com/usherhq/usher/transport/internal/listener"
	"github.com/usherhq/usher/transport/internal/observe"
)

// The socket*.go files have the connection below a websocket. One system call reads all frames that have arrived, and one sends all
// frames of a batch. An idle socket has no buffers. On Linux it needs no goroutine either, because it is "parked": one poller
// waits for all of them.

// socket is the net.Conn of the websocket library, which reads frames and writes control frames. Messages must be
// written with a [writeBatch].
type socket struct {
	net.Conn
	raw   syscall.RawConn // below TLS; nil unless the connection is a socket of Linux
	plain bool            // nothing is between Conn and raw
	id    uint64          // guarded by poller.mu; 0 until it is first parked

	mu     sync.Mutex // held while frames are written
	failed error      // nothing may follow a close frame, or a frame that was cut off

	// Used only by the reader.
	BeforeWait func()       // called before a read has to wait; may be nil
	input      bufio.Reader // from which the library reads; without a buffer while the socket is parked
	read       *buffer      // has unread bytes; nil if there are none
	unread     []byte

	deadline time.Time // of the library's next write; guarded by the library

}

// SocketBufferSize is how many bytes are read or gathered for one system call.
const SocketBufferSize = 32 << 10

type buffer [SocketBufferSize]byte

var buffers = sync.Pool{New: func() any { return new(buffer) }}

// inputSize is the size of socket.input. The library takes over a reader only if it has more than 256 bytes.
const inputSize = 288

func newSocket(c net.Conn) *socket {
	below := listener.Below(c)
	s := &socket{Conn: c, raw: rawOf(below)}
	s.plain = s.raw != nil && below == c
	s.makeInput()
	return s
}

func (s *socket) makeInput() { s.input = *bufio.NewReaderSize(s, inputSize) }

// upgradeSocket is u.Upgrade. The websocket's NetConn is a *socket.
func upgradeSocket(u websocket.Upgrader, w http.ResponseWriter, r *http.Request) (*websocket.Conn, error) {
	u.ReadBufferSize = 0  // takes the hijacker's reader
	u.WriteBufferSize = 1 // control frames need none, and 0 would keep that of net/http
	return u.Upgrade(hijacker{w}, r, observe.OnlyID(w))
}

type hijacker struct{ http.ResponseWriter }

func (h hijacker) Hijack() (net.Conn, *bufio.ReadWriter, error) {
	c, rw, err := http.NewResponseController(h.ResponseWriter).Hijack()
	if err != nil || rw.Reader.Buffered() > 0 { // the library rejects a client that has not waited for the handshake
		return c, rw, err
	}
	s := newSocket(c)
	return s, bufio.NewReadWriter(&s.input, rw.Writer), nil
}

// HasInput reports whether there are bytes that were received, and that the library has not used.
func (s *socket) HasInput() bool { return s.input.Buffered() > 0 || s.read != nil }

// SkipPong waits for the next frame, and consumes it if it is an empty pong. The library would consume it too, but then
// block until a message comes. Call it between messages. After a timeout it can be called again.
func (s *socket) SkipPong() (skipped bool, err error) {
	const masked, size = 0x80, 6 // two bytes of header, and the mask
	head, err := s.input.Peek(2)
	if err != nil || head[0] != finalBit|websocket.PongMessage || head[1] != masked {
		return false, err
	}
	if _, err = s.input.Peek(size); err == nil {
		_, err = s.input.Discard(size)
	}
	return err == nil, err
}

// Read returns what the last system call left, or else waits for more.
func (s *socket) Read(to []byte) (int, error) {
	if s.read == nil {
		if !s.plain {
			if s.BeforeWait != nil {
				s.BeforeWait()
			}
			return s.Conn.Read(to)
		}
		if err := s.fill(); err != nil {
			return 0, err
		}
	}
	n := copy(to, s.unread)
	s.unread = s.unread[n:]
	if len(s.unread) == 0 {
		buffers.Put(s.read)
		s.read = nil
		s.unread = nil
	}
	return n, nil
}
