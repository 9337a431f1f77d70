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

// IsUpgrade reports whether the request is a websocket's handshake.
func (x *Exchange) IsUpgrade() bool { return x.head.upgrade }

// Upgrade passes a handshake to the server's handler, which must either hijack the connection or write a short response. To net/http
// a connection that is hijacked in this way has ended, so it reuses the 10 KB of buffers that it would otherwise give away.
func (x *Exchange) Upgrade(r *http.Request) {
	r.Host = strings.Clone(r.Host)
	for _, values := range r.Header { // a websocket that keeps its Origin must not keep the whole head, with its cookies
		for i, value := range values {
			values[i] = strings.Clone(value)
		}
	}
	w := &handshakeWriter{x: x, header: http.Header{}}
	x.conn.server.http.Handler.ServeHTTP(w, r)
	if x.err == http.ErrHijacked {
		return
	}
	for name, value := range request.Lines(w.header) {
		x.Add(name, value)
	}
	x.Send(cmp.Or(w.status, http.StatusOK), w.body, func() {})
}

// handshakeWriter is the [http.ResponseWriter] of Upgrade.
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
	w.x.conn.phase.Store(upgraded)
	w.x.err = http.ErrHijacked
	c := w.x.Conn()
	_ = c.SetReadDeadline(time.Time{})
	return c, bufio.NewReadWriter(bufio.NewReaderSize(c, 0), bufio.NewWriterSize(c, handshakeBytes)), nil
}

// SetWriteDeadline does nothing once a websocket has the socket: net/http calls it even after it has failed to read a request.
func (c *frontConn) SetWriteDeadline(t time.Time) error {
	if c.phase.Load() == upgraded {
		return nil
	}
	return c.Conn.SetWriteDeadline(t)
}

// upgrading gives h an upgradeWriter for each request that asks for another protocol.
func upgrading(h http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodGet && r.Header["Upgrade"] != nil {
			w = upgradeWriter{w}
		}
		h.ServeHTTP(w, r)
	})
}

type upgradeWriter struct{ http.ResponseWriter }

// Unwrap gives http.ResponseController the inner writer.
func (w upgradeWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }

// Hijack returns the bare connection, since a websocket needs its file descriptor to wait without a buffer. Only a client that has
// sent much more without waiting for the response keeps the front's.
func (w upgradeWriter) Hijack() (net.Conn, *bufio.ReadWriter, error) {
	c, rw, err := http.NewResponseController(w.ResponseWriter).Hijack()
	if f, ok := c.(fronted); ok && len(f.front().unread) == 0 {
		c = f.front().Conn
	}
	return c, rw, err
}

// WriteHeader closes the connection of a client that is told to come back later. A full server has few files to spare, and
// the next client would wait in the kernel's queue until this one had been idle for long enough.
func (w upgradeWriter) WriteHeader(status int) {
	if status == http.StatusServiceUnavailable || status == http.StatusTooManyRequests {
		w.Header().Set("Connection", "close")
	}
	w.ResponseWriter.WriteHeader(status)
}
