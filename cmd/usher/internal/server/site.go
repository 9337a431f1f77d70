package server

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"net/http"
	"strings"
	"sync"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"golang.org/x/sync/errgroup"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/https"
	"github.com/usherhq/usher/transport"
	"github.com/usherhq/usher/transport/web"
)

type Site struct {
	Log       *slog.Logger
	Listener  net.Listener       // of the API and the page; closed by Open on an error, else by Serve
	API       net.Listener       // the API-only listener, or nil; closed with Listener
	Operators net.Listener       // the operations listener, or nil; closed with Listener
	HTTPS     https.Certificates // for Listener and API; nil if they serve plain HTTP
	// Config is completed by the Open method of [Node] or [Gateway]. If it has no Page, buyers get a page on which they pay in
	// the sandbox.
	Config transport.Config

	Registry *prometheus.Registry // set by Open
	monitor  *monitor
	server   servable
}

// servable is a [transport.Server]. As an interface, it spares the importers of this package the compilation of the server's generic
// types.
type servable interface {
	Serve(ctx context.Context, l, ops net.Listener) error
	ServeAPI(ctx context.Context, l net.Listener) error
	Handler() http.Handler
	OpsHandler() http.Handler
	MonitorHandler() http.Handler
	Close()
}

// Listen opens all listeners before the data directory is touched. So a port in use is reported first,
// and a caller who connects during a long start waits for a response instead of being refused. An
// empty address means no listener, except for main.
func Listen(log *slog.Logger, main, api, operators, monitoring string) (*Site, error) {
	s := &Site{Log: log}
	var err error
	s.Listener, err = listen("--listen", main, portTimeout)
	if err != nil {
		return nil, err
	}
	if api != "" {
		s.API, err = listen("--api-listen", api, portTimeout)
		if err != nil {
			CloseListeners(s.Listener)
			return nil, err
		}
	}
	s.Operators, err = ListenAdmin(operators, func(what string) { log.Warn("usher: " + what) })
	if err == nil {
		s.monitor, err = openMonitor(monitoring, log)
	}
	if err != nil {
		s.closeListeners()
		return nil, err
	}
	return s, nil
}

func (s *Site) closeListeners() { CloseListeners(s.Listener, s.API, s.Operators) }

func (s *Site) openRegistry() {
	s.Registry = prometheus.NewRegistry()
	s.Registry.MustRegister(cli.ThisBuild().Metric(), collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	if s.HTTPS != nil {
		s.Registry.MustRegister(certificateTimes(s.HTTPS)...)
	}
}

func (s *Site) serverConfig() transport.Config {
	cfg := s.Config
	if cfg.Page == nil {
		cfg.Page = web.Handler()
	}
	cfg.DirectCalls = true // the demo's load balancer would send a call on to another node
	cfg.TLS = s.tls()
	cfg.Logger = s.Log
	cfg.Registerer, cfg.Gatherer = s.Registry, s.Registry
	cfg.Limits = boundConnections(s.Log, cfg.Limits)
	return cfg
}

func (s *Site) serve(ctx context.Context, warn func(text string)) error {
	ctx, cancel := context.WithCancel(ctx)
	var watching sync.WaitGroup
	if s.HTTPS != nil {
		watching.Go(func() { s.HTTPS.Run(ctx, warn) })
	}
	defer func() {
		cancel()
		watching.Wait()
	}()
	var api errgroup.Group
	if s.API != nil {
		api.Go(func() error {
			defer cancel()
			return s.server.ServeAPI(ctx, s.API)
		})
	}
	err := s.server.Serve(ctx, s.Listener, s.Operators)
	cancel()
	err = errors.Join(err, api.Wait())
	s.Log.Info("usher: stopping")
	return err
}

// Addresses lists where the server listens, the API first. Scripts read it.
func (s *Site) Addresses() string {
	var also []string
	if s.API != nil {
		also = append(also, "API alone "+s.urlOf(s.API))
	}
	if s.Operators != nil {
		also = append(also, "operations "+URLOf(s.Operators))
	}
	if s.monitor != nil {
		also = append(also, "monitoring "+URLOf(s.monitor.ln))
	}
	if also == nil {
		return s.URL()
	}
	return s.URL() + " (" + strings.Join(also, ", ") + ")"
}
