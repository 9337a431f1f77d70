package listener

import (
	"bufio"
	"cmp"
	"net"
	"net/http"
	"strings"
	"time"

	"github.com/usherhq/usher/transport/internal/request"
)

func (x *Exchange) IsUpgrade() bool { return x.head.upgrade }

// Upgrade gives a handshake to the server's handler, which must either hijack the connection or write a short response.
//
// net/http is not told of a hijack, and believes that the connection has ended. That saves memory: net/http reuses the connection's 10 KB
// of buffers, whereas its own Hijack would hand them to the websocket.
func (x *Exchange) Upgrade(r *http.Request) {
	// The request's strings share one copy of all headers. Separate them, so that a websocket that keeps its Origin does not keep the
	// cookies too.
	r.Host = strings.Clone(r.Host)
	for _, values := range r.Header {
		for i, value := range values {
			values[i] = strings.Clone(value)
		}
	}

	w := &handshakeWriter{x: x, header: http.Header{}}
	x.conn.server.http.Handler.ServeHTTP(w, r)
	if x.connErr == http.ErrHijacked {
		return
	}

	for name, value := range request.Lines(w.header) {
		x.Add(name, value)
	}
	x.Send(cmp.Or(w.status, http.StatusOK), w.body, func() {})
}

// handshakeWriter buffers the response to a handshake that the front serves.
type handshakeWriter struct {
	x      *Exchange
	header http.Header
	status int
	body   []byte
}

func (w *handshakeWriter) Header() http.Header { return w.header }

func (w *handshakeWriter) WriteHeader(status int) { w.status = cmp.Or(w.status, status) }

func (w *handshakeWriter) Write(b []byte) (int, error) {
	w.body = append(w.body, b...)
	return len(b), nil
}

// handshakeBytes is enough for the usual response to a handshake.
const handshakeBytes = 256

func (w *handshakeWriter) Hijack() (net.Conn, *bufio.ReadWriter, error) {
	w.x.conn.phase.Store(phaseUpgraded)
	w.x.connErr = http.ErrHijacked // ends the front's loop, and tells Upgrade that no response is needed
	c := w.x.Conn()
	_ = c.SetReadDeadline(time.Time{})
	return c, bufio.NewReadWriter(bufio.NewReaderSize(c, 0), bufio.NewWriterSize(c, handshakeBytes)), nil
}

// SetWriteDeadline spares a websocket's socket. net/http calls it even after a failed read, which would break the websocket's writes.
func (c *frontConn) SetWriteDeadline(t time.Time) error {
	if c.phase.Load() == phaseUpgraded {
		return nil
	}
	return c.Conn.SetWriteDeadline(t)
}

func withUpgradeWriter(h http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodGet && r.Header["Upgrade"] != nil {
			w = upgradeWriter{w}
		}
		h.ServeHTTP(w, r)
	})
}

// upgradeWriter is the [http.ResponseWriter] for a handshake that net/http serves.
type upgradeWriter struct{ http.ResponseWriter }

func (w upgradeWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }

// Hijack returns the bare connection, since a websocket needs its file descriptor to wait without a buffer. The frontConn is kept
// only if it still holds unread bytes.
func (w upgradeWriter) Hijack() (net.Conn, *bufio.ReadWriter, error) {
	c, rw, err := http.NewResponseController(w.ResponseWriter).Hijack()
	if f, ok := c.(fronted); ok && len(f.front().unread) == 0 {
		c = f.front().Conn
	}
	return c, rw, err
}

// WriteHeader closes the connection after a 503 or a 429. A full server has few file descriptors, and the next client would
// otherwise wait until this connection was closed as idle.
func (w upgradeWriter) WriteHeader(status int) {
	if status == http.StatusServiceUnavailable || status == http.StatusTooManyRequests {
		w.Header().Set("Connection", "close")
	}
	w.ResponseWriter.WriteHeader(status)
}
