package transport

import (
	"cmp"
	"context"
	"crypto/tls"
	"fmt"
	"log/slog"
	"net/http"
	"net/netip"
	"sync"
	"sync/atomic"

	"github.com/prometheus/client_golang/prometheus"
	"golang.org/x/time/rate"

	"github.com/usherhq/usher/internal/guard"
	"github.com/usherhq/usher/transport/internal/api"
	"github.com/usherhq/usher/transport/internal/backend"
	"github.com/usherhq/usher/transport/internal/calls"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/gateway/link"
	"github.com/usherhq/usher/transport/internal/gateway/relay"
	"github.com/usherhq/usher/transport/internal/gateway/upstream"
	"github.com/usherhq/usher/transport/internal/limits"
	"github.com/usherhq/usher/transport/internal/listener"
	"github.com/usherhq/usher/transport/internal/live"
	"github.com/usherhq/usher/transport/internal/observe"
	"github.com/usherhq/usher/transport/internal/ops"
	"github.com/usherhq/usher/transport/internal/scope"
	"github.com/usherhq/usher/transport/internal/sessions"
)

// Server serves one engine over the network. Call Serve. Or mount Handler and OpsHandler in a server of your own, and
// Close the Server afterwards.
type Server struct {
	reader   backend.Reader
	mirrors  *upstream.Mirrors // a gateway's copies of seats and waiting rooms; nil on a node
	relay    *relay.Server     // serves the gateways in front of this server
	limits   Limits
	log      *slog.Logger
	guard    *guard.Guard
	pipeline *dispatch.Pipeline
	live     *live.Server
	calls    *calls.Server // nil with Config.NoCalls
	origins  *origins
	callers  *callers
	sessions *sessions.Service
	api      *api.API
	cluster  atomic.Pointer[link.Policy] // see ownCluster

	addresses listenerAddresses
	conns     *listener.Tracker   // the connections of the public listeners
	files     *listener.FileLimit // nil without Limits.OpenFiles
	discards  *rate.Limiter

	givenReadURL string // Config.ReadURL
	directCalls  bool   // Config.DirectCalls
	tls          *tls.Config
	trusted      []netip.Prefix // Config.TrustedProxies
	unlisted     *unlistedProxy

	authenticate func(*http.Request) (context.Context, error) // callers.authenticate, bound once
	page         *dispatch.Resource                           // the buyers' page, or else the documentation
	onlyDocs     bool                                         // Config.Page is nil
	console      *dispatch.Resource                           // nil without Config.Console
	public, ops  http.Handler                                 // of the main listener and of the operations listener
	stopping     chan struct{}
	stop         func()
}

// New returns a Server for an engine, which starts no goroutine yet. The errors are those of Config.Validate and of the Registerer.
func New(cfg Config) (*Server, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}

	cfg = cfg.withDefaults()
	cfg.Logger = guard.Logger(cfg.Logger)

	panicGuard := guard.New(cfg.Logger, func() {})
	s := &Server{
		discards: rate.NewLimiter(discardRate, discardStep),
		limits:   cfg.Limits,
		log:      cfg.Logger,
		guard:    panicGuard,
		stopping: make(chan struct{}),

		givenReadURL: cfg.ReadURL,
		directCalls:  cfg.DirectCalls,
		tls:          cfg.TLS,
		trusted:      cfg.TrustedProxies,
		unlisted:     newUnlistedProxy(cfg.Logger),
	}
	s.stop = sync.OnceFunc(func() { close(s.stopping) })
	s.addresses.secure = cfg.TLS != nil
	s.conns = &listener.Tracker{Most: maxIdleConns, Proxies: cfg.TrustedProxies}
	if most := cfg.Limits.OpenFiles; most > 0 {
		s.files = &listener.FileLimit{Most: most, Count: listener.CountFiles, Full: s.conns.Shed}
	}

	// The components register their metrics, and an application's Registerer may panic.
	if err := panicGuard.Run("Config", "Registerer", func() error { return s.assemble(&cfg) }); err != nil {
		s.mirrors.Close()
		return nil, fmt.Errorf("transport: metrics: %w", err)
	}
	if s.mirrors != nil {
		s.mirrors.Upstream.Start()
	}
	return s, nil
}

// assemble creates the server's components. The only errors are the Registerer's.
func (s *Server) assemble(cfg *Config) error {
	b := cfg.Engine.backend

	// A gateway has no engine. Mirrors of its upstream's state stand in for one.
	if cfg.Upstream != nil {
		u, err := upstream.New(upstream.Config(*cfg.Upstream), s.log, cfg.Registerer)
		if err != nil {
			return err
		}
		s.mirrors = upstream.NewMirrors(u, s.limits.CacheBytes, s.log)
		b = s.mirrors.Backend()
	}
	s.reader = b.Reader

	// Create what guards the API.
	s.origins = newOrigins(cfg.AllowedOrigins, b.Integrations)
	s.callers = newCallers(cfg, b, s.origins)
	s.callers.localSandbox = cfg.Upstream == nil && b.Node.SandboxIsLocal()
	limiter, err := limits.NewLimiter(s.limits.Callers.values(), s.log, cfg.Registerer)
	if err != nil {
		return err
	}
	checker, err := newBotChecker(cfg, b, s.log)
	if err != nil {
		return err
	}
	budget, err := limits.NewBudget(limits.BudgetSizes{
		RequestBytes: s.limits.RequestBytes, ResponseBytes: s.limits.ResponseBytes,
		Uploads: s.limits.ChartUploads, Exports: s.limits.Exports, FeedWaits: s.limits.FeedWaits, Sockets: s.limits.Connections,
	}, s.log, cfg.Registerer)
	if err != nil {
		return err
	}
	s.sessions = newSessions(cfg, s.callers, limiter)
	s.authenticate = s.callers.authenticate
	onSockets := socketCallers{s.callers, limiter}

	// Create the pipeline, and the API whose routes it serves.
	s.pipeline = dispatch.New(dispatch.Config{
		Backend: b, Latency: dispatch.NewLatency(), Limiter: limiter, Budget: budget, Closed: s.callers.isClosed, Subject: scope.Subject,
		Observer: observe.New(s.log, cfg.SlowRequest, cfg.TracerProvider), Served: s.noteWrite, Intercept: cfg.interceptor(),
		CheckCluster: s.checkCluster,
	})
	s.api = api.New(api.Config{
		Backend: b, Log: s.log, Limiter: limiter, People: checker, Stopping: s.stopping, Reauthenticate: onSockets.still,
		Checkup: untyped(cfg.Checkup), TrustsCallers: cfg.TrustCallers, OwnAuth: cfg.Callers != nil, TrustsProxies: len(cfg.TrustedProxies) > 0,

		CacheBytes:  s.limits.CacheBytes,
		VersionWait: s.limits.VersionWait,
	})

	// Create the other ways into the pipeline: batches, websockets and links.
	if !cfg.NoCalls {
		s.calls = &calls.Server{Pipeline: s.pipeline, API: s.api, Resume: onSockets.resume, MountOf: mountOf}
	}

	s.live, err = live.New(b, s.calls, onSockets, live.Limits{
		Subscriptions: s.limits.Subscriptions,
		QueueBytes:    s.limits.QueueBytes,
		Tick:          s.limits.Tick,
		Frames:        s.limits.LiveFrames,
		Drain:         s.limits.Drain,
		Budget:        budget,
	}, s.log, cfg.Registerer)
	if err != nil {
		return err
	}
	s.live.Intercept = s.pipeline.Intercept
	s.relay = s.newRelay(cfg, b)
	s.addRoutes(cfg.Page, cfg.Console)

	// Create the handlers of the two listeners, and point a gateway at its upstream.
	operators := ops.New(b, s.pipeline.Intercept, s.log, s.stopping)
	s.public = http.HandlerFunc(s.serveHTTP)
	if s.mirrors != nil {
		u := s.mirrors.Upstream
		s.callers.upstream = u
		s.origins.venues = u.VenuesOf
		s.live.Tunnels = u
		s.ops = s.forOperators(withDocumentation(operators.OfProcess(cfg.Gatherer)))
	} else {
		s.ops = s.forOperators(withDocumentation(s.withKeyRoutes(operators.Handler(cfg.Gatherer, untyped(cfg.Checkup)))))
	}

	if r := cfg.Registerer; r != nil {
		return cmp.Or(r.Register(s.pipeline.Latency), r.Register(s.pipeline.Observer.Requests), r.Register(s.callers.keyless), r.Register(s.unlisted.found),
			r.Register(s.relay.Links), r.Register(s.readiness(operators.NotReady)))
	}
	return nil
}

// RequestIDHeader is a header that every response has. It identifies the request in the log and in traces. Its value is that of the
// request, or one that a middleware has set on the response, if that has 1 to 128 letters, digits or characters of "-_.:+/=".
const RequestIDHeader = observe.IDHeader // "X-Request-Id"

// OperatorHeader is a header that must be sent, with any value, with every request that changes something on the
// operations listener. A page in an operator's browser can send requests to this machine's ports, but a browser adds
// such a header only after a preflight, which is refused.
const OperatorHeader = ops.OperatorHeader // "Usher-Operator"

// OpsHandler serves /livez, /readyz, /backup, /metrics, /debug/pprof/, the documentation at /docs, and the routes by which
// operators manage nodes, payments, webhooks and keys. A local request (see [IsLocal]) by this process's user or by root counts as an
// admin's, if the server is on TCP. All others need an admin's key, except for /livez, /readyz and /metrics.
func (s *Server) OpsHandler() http.Handler { return s.ops }

// MonitorHandler serves only /livez, /readyz and /metrics. It is for a listener that probes and monitoring can reach,
// while OpsHandler is for operators only.
func (s *Server) MonitorHandler() http.Handler {
	mux := http.NewServeMux()
	mux.Handle("GET /livez", s.ops)
	mux.Handle("GET /metrics", s.ops)
	mux.HandleFunc("GET /readyz", func(w http.ResponseWriter, r *http.Request) { s.ops.ServeHTTP(w, withoutQuery(r)) })
	return mux
}

// Close closes the websockets, tells their clients to reconnect, and returns when their goroutines have ended. Calls in
// flight on them get up to Limits.Drain. From then on, /readyz returns 503. The engine stays open.
func (s *Server) Close() {
	s.stop()
	s.closeSockets()
	s.mirrors.Close()
	s.pipeline.Observer.Close()
}

func (s *Server) closeSockets() {
	var links sync.WaitGroup
	links.Go(s.relay.Close)
	s.live.Close()
	links.Wait()
}

func (s *Server) readiness(notReady func() error) prometheus.Collector {
	return prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: "usher_ready", Help: "1 while /readyz is 200."}, func() float64 {
		if notReady() != nil {
			return 0
		}
		return 1
	})
}
