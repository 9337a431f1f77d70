package server

import (
	"context"
	"log/slog"
	"net"
	"net/http"
	"sync"
	"time"

	"golang.org/x/net/netutil"

	"github.com/usherhq/usher/internal/fastpath"
	"github.com/usherhq/usher/transport"
)

// NewSite returns a Site with a main listener that is already open. It opens the monitoring listener, unless that address is empty.
// After an error, it closes the main listener.
func NewSite(log *slog.Logger, main net.Listener, monitoring string) (*Site, error) {
	monitor, err := openMonitor(monitoring, log)
	if err != nil {
		CloseListeners(main)
		return nil, err
	}
	return &Site{Log: log, Listener: main, monitor: monitor}, nil
}

// Handler returns the API and the page of a node that is open.
func (n *Node) Handler() http.Handler { return n.server.Handler() }

// OpsHandler returns what the operations listener of an open node serves.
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
		TLSConfig:         s.tls(),
		ReadHeaderTimeout: 10 * time.Second,
		IdleTimeout:       130 * time.Second, // a proxy must close first, or a POST can meet the close; Caddy waits 2 minutes
		MaxHeaderBytes:    64 << 10,
		ErrorLog:          slog.NewLogLogger(s.Log.Handler(), slog.LevelDebug),
	}
	most := HandlerConnections(s.Log)
	shedConnections(server, most)

	var serving fastpath.Server = server
	listener := retrying(s.Listener, s.Log)
	if s.HTTPS == nil && len(hotPaths) > 0 { // the fast path is fastest on connections that no listener has wrapped
		server.WriteTimeout = time.Minute
		serving = fastpath.Wrap(server, hotPaths)
	} else {
		listener = netutil.LimitListener(listener, most)
	}

	// Serve, and keep the certificates up to date.
	var running sync.WaitGroup
	defer running.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	failed := make(chan error, 1)
	if s.HTTPS == nil {
		running.Go(func() { failed <- serving.Serve(listener) })
	} else {
		running.Go(func() { s.HTTPS.Run(ctx, func(string) {}) }) // Run also logs its warnings
		running.Go(func() { failed <- server.ServeTLS(listener, "", "") })
	}
	select {
	case err := <-failed:
		return err
	case <-ctx.Done():
	}

	// Give the requests in flight some time to finish, and then close their connections.
	draining, stopDraining := context.WithTimeout(context.Background(), transport.DefaultLimits().Drain)
	defer stopDraining()
	if serving.Shutdown(draining) != nil {
		return serving.Close()
	}
	return nil
}

// HandlerConnections returns how many connections ServeHandler accepts. boundConnections yields the number of sockets that the process
// can afford, after a reserve for the files of a node in this process. Half of those go to visitors, because each proxied request
// needs a second socket to the protected website.
func HandlerConnections(log *slog.Logger) int {
	return boundConnections(log, transport.Limits{}).OpenFiles / 2
}

// shedConnections closes the new connections of a server that has most. So that the idle connections of a crowd keep nobody out, it turns
// keep-alive off at a third of most, and on again at a sixth. The rest is for websockets and for requests in flight.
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
