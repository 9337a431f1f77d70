package listener

import (
	"context"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
)

// Front is an [http.Server] with a fast path, "the front", which parses and serves simple HTTP/1.1 requests before net/http sees
// them. All other requests on the same connections go to net/http. The package comment explains why that is safe.
type Front struct {
	// Malformed responds to a request that net/http cannot parse, in place of net/http's plain text with that status. It may be nil.
	Malformed func(x *Exchange, status int)
	// Linger is called after the response to a request that was not read to its end, before the connection is closed. It may be nil.
	Linger func(net.Conn)

	http    *http.Server
	tracker *Tracker
	serve   func(*Exchange)

	stopping atomic.Bool // set while mu is held
	mu       sync.Mutex
	open     map[*frontConn]struct{}
	drained  chan struct{} // closed when stopping is set and open is empty
}

// NewFront puts a front before h, which it takes over. h needs its ErrorLog, ConnState, MaxHeaderBytes, and timeouts for headers, writes
// and idle connections. They apply to the front too. t is the tracker that ConnState reports to.
//
// serve is offered requests with at most a short body, on the connection's goroutine. If it sends no response, h gets the request.
func NewFront(h *http.Server, t *Tracker, serve func(*Exchange)) *Front {
	s := &Front{http: h, tracker: t, serve: serve, open: map[*frontConn]struct{}{}, drained: make(chan struct{})}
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
func (s *Front) Serve(l net.Listener) error {
	ctx, cancel := context.WithCancelCause(context.Background())
	ready := &queue{Listener: l, server: s, ctx: ctx, cancel: cancel}
	defer ready.running.Wait()
	return s.http.Serve(ready)
}

// Shutdown is like [http.Server.Shutdown].
func (s *Front) Shutdown(ctx context.Context) error {
	s.stop((*frontConn).closeIfWaiting)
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
func (s *Front) Close() error {
	s.stop(func(c *frontConn) {
		_ = Below(c).Close()
		s.tracker.Closed(c.outer()) // ends the context of its request
	})
	return s.http.Close()
}

func (s *Front) stop(end func(*frontConn)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.stopping.Swap(true) && len(s.open) == 0 {
		close(s.drained)
	}
	for c := range s.open {
		end(c)
	}
}

func (s *Front) add(c *frontConn) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.stopping.Load() { // otherwise it ends with its first read
		s.open[c] = struct{}{}
	}
}

func (s *Front) remove(c *frontConn) {
	s.mu.Lock()
	defer s.mu.Unlock()
	_, known := s.open[c]
	delete(s.open, c)
	if known && s.stopping.Load() && len(s.open) == 0 {
		close(s.drained)
	}
}
