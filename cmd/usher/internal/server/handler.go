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
	listener := netutil.LimitListener(retrying(s.Listener, s.Log), most)
	shedIdle(server, most/3) // the other two thirds of the connections are for websockets and for requests in flight

	var serving fastpath.Server = server
	if s.HTTPS == nil && len(hotPaths) > 0 {
		server.WriteTimeout = time.Minute
		serving = fastpath.Wrap(server, hotPaths)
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

// shedIdle turns keep-alive off while a server has many connections, so that the idle connections of a crowd keep nobody out.
// Keep-alive goes off when the number of open connections reaches many, and on again when it falls below half of that.
func shedIdle(server *http.Server, many int) {
	var mu sync.Mutex
	open := 0
	shedding := false
	server.ConnState = func(_ net.Conn, state http.ConnState) {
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
		case !shedding && open >= many:
			shedding = true
			server.SetKeepAlivesEnabled(false)
		case shedding && open < many/2:
			shedding = false
			server.SetKeepAlivesEnabled(true)
		}
	}
}
