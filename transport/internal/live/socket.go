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

// A socket is tuned for tens of thousands of mostly idle clients. One system call reads all frames that have arrived, and one
// sends a whole batch. An idle socket has no buffers, and on Linux no goroutine.
//
// "The library" is gorilla/websocket. It does the handshake, parses incoming frames and writes control frames. Messages bypass
// it, and must be written with a [writeBatch].

// socket is the library's net.Conn. Input goes from the kernel to read, then to input, and from there to the library.
type socket struct {
	net.Conn
	raw   syscall.RawConn // below any TLS; nil unless the connection is a Linux socket
	plain bool            // nothing such as TLS is between Conn and raw
	id    uint64          // for the poller; guarded by poller.mu, and 0 until first parked

	mu     sync.Mutex // held while frames are written, so that they do not interleave; guards failed
	failed error      // set after a close frame or a frame that was cut off, since nothing may follow either

	// Only the connection's reader uses these fields.
	BeforeWait func()       // called before a read has to wait; may be nil
	input      bufio.Reader // has no buffer while the socket is parked
	read       *buffer      // pooled; nil once all its bytes have been used
	unread     []byte       // the bytes in read that have not been used

	deadline time.Time // the deadline of the library's next write; the library serializes its use
}

// SocketBufferSize is how many bytes are read or gathered for one system call.
const SocketBufferSize = 32 << 10

type buffer [SocketBufferSize]byte

var buffers = sync.Pool{New: func() any { return new(buffer) }}

// inputSize is the size of socket.input. The library takes over a reader only if it has more than 256 bytes.
const inputSize = 288

func newSocket(netConn net.Conn) *socket {
	below := listener.Below(netConn)
	s := &socket{Conn: netConn, raw: rawOf(below)}
	s.plain = s.raw != nil && below == netConn
	s.makeInput()
	return s
}

func (s *socket) makeInput() { s.input = *bufio.NewReaderSize(s, inputSize) }

// upgradeSocket returns a websocket whose NetConn is a *socket, and keeps the library from allocating buffers.
func upgradeSocket(upgrader websocket.Upgrader, w http.ResponseWriter, r *http.Request) (*websocket.Conn, error) {
	upgrader.ReadBufferSize = 0  // makes the library use the hijacker's reader
	upgrader.WriteBufferSize = 1 // control frames need no buffer, and 0 would keep net/http's
	return upgrader.Upgrade(hijacker{w}, r, observe.OnlyID(w))
}

type hijacker struct{ http.ResponseWriter }

func (h hijacker) Hijack() (net.Conn, *bufio.ReadWriter, error) {
	netConn, buffered, err := http.NewResponseController(h.ResponseWriter).Hijack()
	if err != nil || buffered.Reader.Buffered() > 0 { // the library rejects a client that has not waited for the handshake
		return netConn, buffered, err
	}
	s := newSocket(netConn)
	return s, bufio.NewReadWriter(&s.input, buffered.Writer), nil
}

func (s *socket) HasInput() bool { return s.input.Buffered() > 0 || s.read != nil }

// SkipPong waits for the next frame, and consumes it if it is an empty pong. The library would consume it too, but then
// block until a message comes. Call it between messages. After a timeout it can be called again.
func (s *socket) SkipPong() (skipped bool, err error) {
	const (
		headerSize     = 2
		pongSize       = headerSize + 4 // the header and the masking key
		maskedAndEmpty = 0x80           // the header's second byte: the mask bit, and a length of 0
	)
	header, err := s.input.Peek(headerSize)
	if err != nil {
		return false, err
	}
	isEmptyPong := header[0] == finalBit|websocket.PongMessage && header[1] == maskedAndEmpty
	if !isEmptyPong {
		return false, nil
	}

	// Wait for the whole pong before consuming any of it, so that a timeout leaves the input intact.
	if _, err := s.input.Peek(pongSize); err != nil {
		return false, err
	}
	_, err = s.input.Discard(pongSize)
	return err == nil, err
}

func (s *socket) Read(to []byte) (int, error) {
	if s.read == nil {
		// Without direct access to the descriptor, there is no telling whether the read will wait.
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
