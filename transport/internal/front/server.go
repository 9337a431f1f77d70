// Package front serves the most frequent GET requests of a port before net/http sees them, which halves their cost. All other
// requests on the same connections still go to net/http.
//
//	server    accepts connections, and drains them
//	conn      the connection that net/http reads from: it passes on one request at a time
//	head      finds the end of a request, if there can be no doubt about it
//	exchange  a request that the front serves, and its response
//	direct    the system calls for a TCP socket
//	upgrade   gives a websocket the bare connection
//
// Two parsers on one connection must agree on where each request ends, or a request could be smuggled in another. So the
// front knows only a strict subset of HTTP/1.1, and rejects nothing. From the first request outside that subset, the
// connection is net/http's alone. Begin with conn.go.
package front

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"net"
	"net/http"
	"runtime/debug"
	"sync"
	"sync/atomic"
	"time"

	"github.com/usherhq/usher/transport/internal/conns"
)

// Server is an [http.Server] with a front.
type Server struct {
	http    *http.Server
	tracker *conns.Tracker
	serve   func(*Exchange)

	stopping atomic.Bool // set while mu is held
	mu       sync.Mutex
	open     map[*conn]struct{}
	drained  chan struct{} // closed when stopping is set and open is empty
}

// New puts a front before h, which it takes over. h needs its ErrorLog, ConnState, MaxHeaderBytes, and timeouts for headers, writes
// and idle connections. They apply to the front too. t is the tracker that ConnState reports to.
//
// serve is offered GET requests without a body, on the connection's goroutine. If it sends no response, h gets the request.
func New(h *http.Server, t *conns.Tracker, serve func(*Exchange)) *Server {
	s := &Server{http: h, tracker: t, serve: serve, open: map[*conn]struct{}{}, drained: make(chan struct{})}
	track := h.ConnState
	h.ConnState = func(c net.Conn, state http.ConnState) {
		track(c, state)
		if c, ok := c.(fronted); ok {
			c.front().changed(state)
		}
	}
	h.Handler = upgrading(h.Handler)
	return s
}

// Serve is like [http.Server.Serve], but any error of l ends it. It may be called once.
func (s *Server) Serve(l net.Listener) error {
	ctx, cancel := context.WithCancelCause(context.Background())
	ready := &queue{Listener: l, ctx: ctx, cancel: cancel, conns: make(chan net.Conn)}
	var running sync.WaitGroup
	defer running.Wait()
	running.Go(func() {
		for {
			c, err := l.Accept()
			if err != nil {
				cancel(err)
				return
			}
			switch c := c.(type) {
			case *tls.Conn:
				s.tracker.Opened(c)
				running.Go(func() { s.handshake(c, ready) })
			case interface{ ConnectionState() tls.ConnectionState }: // an application's own TLS
				ready.put(c.(net.Conn))
			default:
				ready.put(&conn{Conn: c, server: s, direct: newDirect(c)})
			}
		}
	})
	return s.http.Serve(ready)
}

// handshake learns which protocol a client speaks, since net/http serves HTTP/2 only on a bare *tls.Conn.
func (s *Server) handshake(c *tls.Conn, ready *queue) {
	defer func() {
		if v := recover(); v != nil { // in a function of the application's tls.Config
			s.http.ErrorLog.Printf("panic in the TLS handshake with %v: %v\n%s", c.RemoteAddr(), v, debug.Stack())
			s.tracker.Closed(c)
			_ = conns.Below(c).Close()
		}
	}()
	_ = c.SetDeadline(time.Now().Add(s.http.ReadHeaderTimeout))
	err := c.HandshakeContext(ready.ctx)
	_ = c.SetDeadline(time.Time{})
	s.tracker.Closed(c)
	if err != nil || cmp.Or(c.ConnectionState().NegotiatedProtocol, "http/1.1") != "http/1.1" {
		ready.put(c) // net/http gets the same error, and deals with it
		return
	}
	ready.put(secureConn{&conn{Conn: c, server: s}})
}

// Shutdown is like [http.Server.Shutdown].
func (s *Server) Shutdown(ctx context.Context) error {
	s.stop((*conn).closeIfWaiting)
	if err := s.http.Shutdown(ctx); err != nil {
		return err
	}
	select { // net/http takes a connection for idle while the front serves it
	case <-s.drained:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// Close is like [http.Server.Close].
func (s *Server) Close() error {
	s.stop(func(c *conn) {
		_ = conns.Below(c).Close()
		s.tracker.Closed(c.outer()) // ends the context of its request
	})
	return s.http.Close()
}

func (s *Server) stop(end func(*conn)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.stopping.Swap(true) && len(s.open) == 0 {
		close(s.drained)
	}
	for c := range s.open {
		end(c)
	}
}

func (s *Server) add(c *conn) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.stopping.Load() { // otherwise it ends with its first read
		s.open[c] = struct{}{}
	}
}

func (s *Server) remove(c *conn) {
	s.mu.Lock()
	defer s.mu.Unlock()
	_, known := s.open[c]
	if delete(s.open, c); known && s.stopping.Load() && len(s.open) == 0 {
		close(s.drained)
	}
}

// queue is the listener from which net/http gets the connections.
type queue struct {
	net.Listener
	ctx    context.Context // ends when the listener is closed or fails
	cancel context.CancelCauseFunc
	conns  chan net.Conn
}

func (q *queue) put(c net.Conn) {
	select {
	case q.conns <- c:
	case <-q.ctx.Done():
		_ = conns.Below(c).Close()
	}
}

func (q *queue) Accept() (net.Conn, error) {
	select {
	case c := <-q.conns:
		return c, nil
	case <-q.ctx.Done():
		return nil, errors.Join(context.Cause(q.ctx)) // wrapped, since net/http would retry a temporary error forever
	}
}

func (q *queue) Close() error {
	q.cancel(net.ErrClosed)
	return q.Listener.Close()
}
