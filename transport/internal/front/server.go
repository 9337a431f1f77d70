// Package front serves the most frequent requests of a port before net/http sees them, which halves their cost. All other
// requests on the same connections still go to net/http.
//
//	server    knows the connections, and drains them
//	accept    accepts them
//	conn      the connection that net/http reads from: it passes on one request at a time
//	head      finds the end of a request, if there can be no doubt about it
//	exchange  a request that the front serves
//	response  its response
//	rejected  what follows when net/http rejects a request
//	direct    the system calls for a TCP socket
//	upgrade   gives a websocket the bare connection
//
// Two parsers on one connection must agree on where each request ends, or a request could be smuggled in another. So the
// front knows only a strict subset of HTTP/1.1, and rejects nothing. From the first request outside that subset, the
// connection is net/http's alone. Begin with conn.go.
package front

import (
	"context"
	"net"
	"net/http"
	"sync"
	"sync/atomic"

	"github.com/usherhq/usher/transport/internal/conns"
)

// Server is an [http.Server] with a front.
type Server struct {
	// Malformed responds to a request that net/http cannot parse, in place of net/http's plain text with that status. It may be nil.
	Malformed func(x *Exchange, status int)
	// Linger is called after the response to a request that was not read to its end, before the connection is closed. It may be nil.
	Linger func(net.Conn)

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
// serve is offered requests with at most a short body, on the connection's goroutine. If it sends no response, h gets the request.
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
	ready := &queue{Listener: l, server: s, ctx: ctx, cancel: cancel}
	defer ready.running.Wait()
	return s.http.Serve(ready)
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
