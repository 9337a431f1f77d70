package transport

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"net/http"
	"sync"
	"time"

	"github.com/usherhq/usher/internal/guard"
	"github.com/usherhq/usher/raftfsm/syserr"
	"github.com/usherhq/usher/transport/internal/listener"
)

// Serve serves requests on l, and those of operators on ops unless that is nil, until ctx ends or a listener fails. It
// then stops accepting connections, closes the websockets, and waits up to Limits.Drain for the requests in flight.
// When it returns, the listeners are closed and all goroutines have ended. It returns nil if ctx ended, otherwise the
// listener's error. With Config.TLS it speaks HTTPS on l, in HTTP/2 or HTTP/1.1.
func (s *Server) Serve(ctx context.Context, l, ops net.Listener) error {
	if l == nil {
		return errors.New("transport: Serve: l is nil: it needs a listener")
	}

	l = s.bounded(s.accepting("the listener", l))
	stopWatching := watchConns(s.conns)
	defer stopWatching()
	public := s.httpServer(s.onMainPort(s.public), writeTimeout)
	public.ConnState = trackConns(s.conns)

	// Config.Callers rules out the fast path, because that function may look at anything in an http.Request.
	var fastPath func(*listener.Exchange)
	if usesOwnKeys := s.callers.check == nil; usesOwnKeys {
		fastPath = s.serveFront
	}
	servers := []*listener.Front{listener.NewFront(public, s.conns, fastPath)}
	listeners := []net.Listener{s.secured(l, "h2", "http/1.1")}

	if ops != nil {
		// A profile takes as long as the operator asks, and is sent only at its end.
		private := s.httpServer(s.ops, 5*time.Minute)
		operators := &listener.Tracker{Most: maxOpsConns}
		stopWatchingOps := watchConns(operators)
		defer stopWatchingOps()
		private.ConnState = trackConns(operators)
		servers = append(servers, listener.NewFront(private, operators, nil))
		listeners = append(listeners, boundedOps(s.accepting("the operations listener", ops), operators))
	}

	s.addresses.main.Store(tcpAddr(l))
	defer s.addresses.main.Store(nil)
	failed := make(chan error, len(servers))
	var running sync.WaitGroup
	for i, server := range servers {
		running.Go(func() { failed <- server.Serve(listeners[i]) })
	}
	var err error
	select {
	case <-ctx.Done():
	case err = <-failed:
	}

	s.stop()
	s.drain(servers)
	running.Wait()
	if errors.Is(err, http.ErrServerClosed) {
		err = nil
	}
	return err
}

func (s *Server) drain(servers []*listener.Front) {
	var ending sync.WaitGroup
	for _, server := range servers {
		ending.Go(func() { s.shutDown(server) })
	}
	s.closeSockets() // http.Server does not close hijacked connections
	ending.Wait()
	s.mirrors.Close()
	s.pipeline.Observer.Close()
}

func (s *Server) shutDown(server *listener.Front) {
	ctx, cancel := context.WithTimeout(context.Background(), s.limits.Drain)
	defer cancel()
	if err := server.Shutdown(ctx); err != nil {
		s.log.Warn("requests were cut off at shutdown", "after", s.limits.Drain, "error", err)
		_ = server.Close()
	}
}

func (s *Server) httpServer(h http.Handler, write time.Duration) *http.Server {
	return &http.Server{
		Handler:           h,
		ReadHeaderTimeout: readHeaderTimeout,
		// No ReadTimeout: it would also run while the request is served, and cancel its context. The pipeline sets
		// deadlines for requests with a body.
		WriteTimeout:   write,
		IdleTimeout:    idleTimeout,
		MaxHeaderBytes: maxHeaderBytes,
		HTTP2:          &http.HTTP2Config{MaxConcurrentStreams: maxStreams, MaxReceiveBufferPerConnection: maxStreamBytes, WriteByteTimeout: write / 2},
		ErrorLog:       slog.NewLogLogger(s.log.Handler(), slog.LevelDebug),
	}
}

// accepting returns a listener that neither panics nor ends when one Accept fails.
func (s *Server) accepting(name string, l net.Listener) net.Listener {
	return guard.Retrying(s.guard.Listener(name, l), func(err error) {
		s.log.Error("a connection could not be accepted; retrying", "listener", name, "error", err)
		if syserr.TooManyFiles(err) {
			s.conns.Shed()
		}
	})
}

func (s *Server) bounded(l net.Listener) net.Listener {
	if s.files == nil {
		return l
	}
	return s.files.Bound(l)
}

// boundedOps gives the operations listener its own bound, so that operators can connect while the public listeners are full.
func boundedOps(l net.Listener, t *listener.Tracker) net.Listener {
	return (&listener.FileLimit{Most: t.Most, Count: t.Len, Full: t.Shed}).Bound(l)
}

func watchConns(t *listener.Tracker) (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() { t.Run(ctx) })
	return func() {
		cancel()
		running.Wait()
	}
}

func trackConns(t *listener.Tracker) func(net.Conn, http.ConnState) {
	return func(c net.Conn, state http.ConnState) {
		switch state {
		case http.StateNew:
			t.Opened(c)
		case http.StateActive, http.StateIdle:
			t.SetBusy(c, state == http.StateActive)
		default:
			t.Closed(c)
		}
	}
}
