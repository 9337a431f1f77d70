package listener

import (
	"context"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
)

// Front is an [http.Server] that serves simple HTTP/1.1 requests before net/http sees them.
type Front struct {
	// Malformed, if not nil, replaces net/http's response to a request that it cannot parse, and is given that response's status.
	Malformed func(x *Exchange, status int)
	// Linger, if not nil, is called before closing a connection whose request was not read to its end.
	Linger func(net.Conn)

	http    *http.Server
	tracker *Tracker
	serve   func(*Exchange)

	stopping atomic.Bool // is set while mu is held, but read without it
	mu       sync.Mutex
	open     map[*frontConn]struct{} // the connections that a shutdown has to wait for
	drained  chan struct{}           // closed when stopping is set and open is empty
}

// NewFront puts a front before server, which it takes over. The server's ErrorLog, MaxHeaderBytes, and timeouts for headers and idle
// connections must be set, and apply to the front too. tracker is the Tracker that the server's ConnState reports to.
//
// serve is offered requests with at most a short body, on the connection's goroutine. If it sends no response, server gets the request.
// It needs the server's WriteTimeout. If serve is nil, the front only closes connections after ambiguous framing.
func NewFront(server *http.Server, tracker *Tracker, serve func(*Exchange)) *Front {
	if serve == nil {
		serve = func(*Exchange) {}
	}
	s := &Front{http: server, tracker: tracker, serve: serve, open: map[*frontConn]struct{}{}, drained: make(chan struct{})}
	track := server.ConnState
	server.ConnState = func(conn net.Conn, state http.ConnState) {
		if track != nil {
			track(conn, state)
		}
		if wrapped, ok := conn.(fronted); ok {
			wrapped.front().stateChanged(state)
		}
	}
	server.Handler = withUpgradeWriter(server.Handler)
	closeAfterAmbiguousFraming(server)
	return s
}

// Serve may be called once. Unlike [http.Server.Serve], it does not retry a temporary error.
func (s *Front) Serve(l net.Listener) error {
	ctx, cancel := context.WithCancelCause(context.Background())
	wrapped := &frontListener{Listener: l, server: s, ctx: ctx, cancel: cancel}
	defer wrapped.running.Wait()
	return s.http.Serve(wrapped)
}

func (s *Front) Shutdown(ctx context.Context) error {
	s.stop((*frontConn).closeIfWaiting)
	if err := s.http.Shutdown(ctx); err != nil {
		return err
	}

	// net/http has not waited for the front's requests, because their connections look idle to it.
	select {
	case <-s.drained:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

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
	wasStopping := s.stopping.Swap(true)
	if !wasStopping && len(s.open) == 0 {
		close(s.drained)
	}
	for c := range s.open {
		end(c)
	}
}

// add registers a connection, unless the server is stopping. The connection then ends with its first read.
func (s *Front) add(c *frontConn) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.stopping.Load() {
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
