package server

import (
	"context"
	"crypto/tls"
	"log/slog"
	"net"
	"net/http"
	"sync"
	"time"

	"golang.org/x/net/netutil"

	"github.com/usherhq/usher/internal/fastpath"
	"github.com/usherhq/usher/transport"
)

// NewSite is like [Listen] with a main listener that is already open, which it closes after an error.
func NewSite(log *slog.Logger, main net.Listener, monitoring string) (*Site, error) {
	monitor, err := openMonitor(monitoring, log)
	if err != nil {
		CloseListeners(main)
		return nil, err
	}
	return &Site{Log: log, Listener: main, monitor: monitor}, nil
}

func (n *Node) Handler() http.Handler { return n.server.Handler() }

func (n *Node) OpsHandler() http.Handler { return n.server.OpsHandler() }

// CloseHandlers closes the websockets of a node whose handlers were mounted in another server.
func (n *Node) CloseHandlers() { n.server.Close() }

// ServeHandler serves h on the main listener until ctx ends, and then waits for the requests in flight. Bodies have no deadlines,
// because the uploads and streams of another site may take any time.
//
// hotPaths is for a handler that has no streams. Over plain HTTP, they take the fast path.
func (s *Site) ServeHandler(ctx context.Context, h http.Handler, hotPaths ...string) error {
	server := &http.Server{
		Handler:           h,
		ReadHeaderTimeout: 10 * time.Second,
		IdleTimeout:       130 * time.Second, // a proxy must close first, or a POST can meet the close; Caddy waits 2 minutes
		MaxHeaderBytes:    64 << 10,
		ErrorLog:          slog.NewLogLogger(s.Log.Handler(), slog.LevelDebug),
	}
	most := HandlerConnections(s.Log)
	shedConnections(server, most)

	listener := retrying(s.Listener, s.Log)
	if s.HTTPS == nil && len(hotPaths) > 0 { // the fast path is fastest on connections that no listener has wrapped
		server.WriteTimeout = time.Minute
	} else {
		hotPaths = nil
		listener = netutil.LimitListener(listener, most)
	}
	serving := fastpath.Wrap(server, hotPaths)

	var running sync.WaitGroup
	defer running.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	if s.HTTPS != nil {
		config := s.tls().Clone()
		config.NextProtos = append([]string{"h2", "http/1.1"}, config.NextProtos...)
		listener = tls.NewListener(listener, config)
		running.Go(func() { s.HTTPS.Run(ctx, func(string) {}) }) // Run also logs its warnings
	}
	failed := make(chan error, 1)
	running.Go(func() { failed <- serving.Serve(listener) })
	select {
	case err := <-failed:
		return err
	case <-ctx.Done():
	}

	draining, stopDraining := context.WithTimeout(context.Background(), transport.DefaultLimits().Drain)
	defer stopDraining()
	if serving.Shutdown(draining) != nil {
		return serving.Close()
	}
	return nil
}

// HandlerConnections returns how many connections ServeHandler accepts: half of the affordable sockets, because each proxied
// request needs a second one to the protected website.
func HandlerConnections(log *slog.Logger) int {
	return boundConnections(log, transport.Limits{}).OpenFiles / 2
}

// shedConnections closes new connections beyond most. So that a crowd's idle connections keep nobody out, it turns keep-alive off
// well before that, which leaves room for websockets and requests in flight.
func shedConnections(server *http.Server, most int) {
	many := most / 3
	var mu sync.Mutex
	open := 0
	shedding := false
	server.ConnState = func(conn net.Conn, state http.ConnState) {
		if state == http.StateActive || state == http.StateIdle {
			return
		}
		mu.Lock()
		defer mu.Unlock()
		if state == http.StateNew {
			open++
		} else {
			open-- // closed, or hijacked for a websocket
		}
		switch {
		case state == http.StateNew && open > most:
			conn.Close()
		case !shedding && open >= many:
			shedding = true
			server.SetKeepAlivesEnabled(false)
		case shedding && open < many/2:
			shedding = false
			server.SetKeepAlivesEnabled(true)
		}
	}
}
