package front

import (
	"bufio"
	"net"
	"net/http"
)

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
