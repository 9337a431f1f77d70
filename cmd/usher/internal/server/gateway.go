package server

import (
	"context"
	"errors"
	"net/http"
	"time"

	"github.com/usherhq/usher/transport/gateway"
)

// Gateway is the server behind usher gateway.
type Gateway struct{ *Site }

// Open starts to connect to the upstreams, and does not wait for them. It replaces cfg.Server by the site's configuration.
func (g Gateway) Open(cfg gateway.Config) (err error) {
	g.openRegistry()
	cfg.Server = g.serverConfig()
	g.server, err = gateway.New(cfg)
	if err != nil {
		g.closeListeners()
		return errors.Join(err, g.monitor.close())
	}
	g.monitor.serveFrom(g.server)
	return nil
}

func (g Gateway) Serve(ctx context.Context) error {
	err := g.serve(ctx, func(string) {}) // warnings are logged too, and a gateway has no status that could show them
	return errors.Join(err, g.monitor.close())
}

const readyInterval = 10 * time.Millisecond

// WaitReady waits until an upstream has been reached. The only error is ctx's.
func (g Gateway) WaitReady(ctx context.Context) error {
	probe, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://localhost/readyz", http.NoBody)
	if err != nil {
		return err
	}
	handler := g.server.MonitorHandler()
	for tick := time.Tick(readyInterval); ; {
		status := statusWriter(http.StatusOK)
		handler.ServeHTTP(&status, probe)
		if status == http.StatusOK {
			return nil
		}
		select {
		case <-tick:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

type statusWriter int

func (*statusWriter) Header() http.Header         { return http.Header{} }
func (*statusWriter) Write(p []byte) (int, error) { return len(p), nil }
func (w *statusWriter) WriteHeader(status int)    { *w = statusWriter(status) }
