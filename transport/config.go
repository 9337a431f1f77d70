package transport

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"go.opentelemetry.io/otel/trace"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/gateway/upstream"
	"github.com/usherhq/usher/transport/internal/request"
)

// Config configures a Server. Only Engine is required.
type Config struct {
	// Engine handles the requests. View creates one from an [engine.Engine].
	Engine Engine
	// Intercept, if it is not nil, runs around every operation that a client asks for, on any listener, in a batch, over a websocket or
	// through a gateway. It runs after authentication and the checks of permission and scope, on many goroutines at once.
	// [engine.CallerFrom] finds the caller in ctx.
	//
	// next carries the operation out. Call it at most once, with ctx or a context derived from it. It returns a pointer to the result,
	// such as an *engine.Hold, or nil if the result has no public type. Return that, another pointer of the same type, or an error,
	// which the client gets as it would the engine's. Any other result is an internal error, and so is a panic.
	//
	// To refuse an operation, return an error that wraps [engine.ErrForbidden]. Another rejection of a write with an idempotency key
	// must hold for all its attempts. So its outcome is unknown where only next could tell, as for a booking.
	//
	// With Intercept, the claims of a batch, a websocket or a gateway reach the engine one by one, which is slower.
	Intercept func(ctx context.Context, c Call, next func(context.Context) (any, error)) (any, error)
	// Page is served at /. Without it, there is only the documentation, at /docs. A custom page takes over that path too, and can
	// serve it with [apidocs.Handler].
	Page http.Handler
	// Console is served at /console/. If it is nil, that path belongs to Page. Package console has Usher's own.
	Console http.Handler
	// SignIn configures the sessions of the people who use the console.
	SignIn SignIn
	// Logger receives operational log messages. If it is nil, they are dropped.
	Logger *slog.Logger
	// AllowedOrigins lists the origins ("https://shop.example") whose pages may call the API and open the websocket.
	// Pages of this host always may. Clients that are not browsers send no origin and are always accepted.
	AllowedOrigins []string
	// Callers authenticates requests instead of Usher's own keys. An error rejects the request with a 401, or with a 403 if it is
	// an [engine.ErrForbidden]. The error's text goes to Logger, never to the client.
	//
	// Return [engine.BuyerCaller] for a buyer or an anonymous visitor: an [engine.Caller] with neither an Identity nor a Holder
	// is rejected.
	//
	// Each organizer gets its own share of the Limits. If an Identity names no Organizer, all identities with the same Venues
	// count as one organizer.
	Callers func(r *http.Request) (engine.Caller, error)
	// TrustCallers gives callers without a key full access wherever they are, and even when keys exist, so that a shop can migrate
	// gradually. Otherwise only local callers have it (see [IsLocal]), while there are no keys and ClosedWithoutKeys is not set.
	TrustCallers bool
	// ClosedWithoutKeys rejects all requests until a key exists, including local ones and reads of public data.
	ClosedWithoutKeys bool
	// ReadURL is the origin at which browsers reach the listener of ServeAPI, such as "https://reads.example.com". The page then reads
	// from there, so its own origin must be one of AllowedOrigins. If ReadURL is "", the page reads from that listener only if the
	// browser has reached the server without a proxy.
	ReadURL string
	// NoCalls rejects API calls that are wrapped in websocket frames or in batches, and also rejects gateways. Use it behind a proxy
	// that allows only some API paths, because a proxy cannot see these calls.
	NoCalls bool
	// DirectCalls lets the calls in websockets and batches skip the router and the middleware in front of [Server.Handler], and so reach
	// every route. Without it, claims behind a middleware are decided one by one, which is slower.
	DirectCalls bool
	// TLS makes Serve and ServeAPI speak HTTPS. It needs a certificate, or a function that returns one. The operations
	// listener still uses plain HTTP.
	TLS *tls.Config
	// TrustedProxies are the networks of the proxies in front of this server. Their X-Forwarded-For and Forwarded headers
	// determine a request's client address. These headers are ignored from other peers.
	TrustedProxies []netip.Prefix
	// People configures bot protection. It is off by default.
	People PeopleCheck
	// Checkup runs the go-live checks for GET /doctor on the operations listener, and for GET /v1/admin/doctor. If it is nil, both
	// respond with 404.
	Checkup func(context.Context) Checkup
	// Registerer gets the metrics. If it is nil, there are none. Gatherer is what /metrics shows. If it is nil, there
	// is no /metrics.
	Registerer prometheus.Registerer
	Gatherer   prometheus.Gatherer
	// SlowRequest is the duration from which a request is logged as slow. 0 means 1 s, and negative means never.
	SlowRequest time.Duration
	// TracerProvider gets an OpenTelemetry span for each request. If it is nil, there are none. Give [engine.Config] the same one.
	TracerProvider trace.TracerProvider
	// Limits bounds what clients may use. Zero fields have the values of DefaultLimits.
	Limits Limits
	// Upstream replaces Engine in a gateway, which is a Server that relays calls to other servers. Only package gateway sets it.
	Upstream *Upstream
}

// Limits bounds what clients may use. Zero means the default. Negative values are refused, except in Callers.
type Limits struct {
	// Connections is how many websockets may be open. Further ones get a 503. One organizer can have 95 % of them, and so can all
	// anonymous visitors together.
	Connections int
	// Subscriptions is how many subscriptions a websocket may have, and in how many events it may have a focus.
	Subscriptions int
	// QueueBytes is how many bytes may wait to be sent to one websocket. A full queue drops frames about heat first, and then
	// replaces frames about seats with a fresh snapshot. If the queue is full again within a minute, the websocket is closed.
	QueueBytes int
	// Tick is the minimum interval between two frames about the same event.
	Tick time.Duration
	// LiveFrames is how many updates of seat maps all websockets together get a second. Events share it fairly. Beyond it, clients
	// get fewer and larger deltas. A buyer's own changes are neither counted nor delayed.
	LiveFrames int
	// CacheBytes is how many bytes of rendered JSON are kept, for seat maps, charts and heat reports.
	CacheBytes int
	// RequestBytes is how much memory the calls in flight may take. The largest body needs 96 MiB. ResponseBytes is how much memory
	// the responses may take that clients have yet to read. Small requests and responses are not counted.
	//
	// No single organizer can use up these two limits, or ChartUploads, Exports and FeedWaits. Each gets only a share, and so do all
	// anonymous visitors together.
	RequestBytes, ResponseBytes int
	// ChartUploads is how many charts and lists of invitations, of up to 32 MiB each, may be parsed at the same time.
	ChartUploads int
	// Exports is how many lists may be streamed to callers with a key at the same time. Buyers and visitors have four times
	// as many slots of their own.
	Exports int
	// FeedWaits is how many callers may wait at the same time for the feed. Further ones get a 503.
	FeedWaits int
	// OpenFiles is how many files and sockets the process may have open when Serve or ServeAPI accepts a connection. At that
	// number, idle connections are closed and new callers wait. By default there is no limit.
	OpenFiles int
	// Drain is how long Serve waits for requests in flight when it stops.
	Drain time.Duration
	// VersionWait is how long a request with ?min_version= waits for that version.
	VersionWait time.Duration
	// Callers bounds what each caller may do.
	Callers CallerLimits
}

// DefaultLimits returns the limits that apply where Config.Limits has zero.
func DefaultLimits() Limits {
	return Limits{
		Connections:   50_000,
		Subscriptions: 64,
		QueueBytes:    1 << 20,
		Tick:          50 * time.Millisecond,
		LiveFrames:    5000,
		CacheBytes:    256 << 20,
		RequestBytes:  256 << 20,
		ResponseBytes: 256 << 20,
		ChartUploads:  2,
		Exports:       8,
		FeedWaits:     2000,
		Drain:         15 * time.Second,
		VersionWait:   8 * time.Second, // many clients give up after ten
	}
}

const (
	readHeaderTimeout = 3 * time.Second
	idleTimeout       = 920 * time.Second // a proxy must close first: Google's do so after a fixed 600 s, and Cloudflare after 900 s
	writeTimeout      = 60 * time.Second  // for a whole response, of which a checkout may take 10 s
	maxHeaderBytes    = 16 << 10
	maxIdleConns      = 20_000    // with more HTTP connections than this, idle ones are closed
	maxOpsConns       = 256       // of the operations listener
	maxStreams        = 100       // requests in flight on one HTTP/2 connection
	maxStreamBytes    = 256 << 10 // bytes of those requests' bodies that have arrived and are not read yet
)

func (c Config) withDefaults() Config {
	defaults := DefaultLimits()
	if files := c.Limits.OpenFiles; files > 0 { // websockets leave an eighth of the files to HTTP calls
		defaults.Connections = min(defaults.Connections, files-files/8)
	}
	c.Limits.Connections = cmp.Or(c.Limits.Connections, defaults.Connections)
	c.Limits.Subscriptions = cmp.Or(c.Limits.Subscriptions, defaults.Subscriptions)
	c.Limits.QueueBytes = cmp.Or(c.Limits.QueueBytes, defaults.QueueBytes)
	c.Limits.Tick = cmp.Or(c.Limits.Tick, defaults.Tick)
	c.Limits.LiveFrames = cmp.Or(c.Limits.LiveFrames, defaults.LiveFrames)
	c.Limits.CacheBytes = cmp.Or(c.Limits.CacheBytes, defaults.CacheBytes)
	c.Limits.RequestBytes = cmp.Or(c.Limits.RequestBytes, defaults.RequestBytes)
	c.Limits.ResponseBytes = cmp.Or(c.Limits.ResponseBytes, defaults.ResponseBytes)
	c.Limits.ChartUploads = cmp.Or(c.Limits.ChartUploads, defaults.ChartUploads)
	c.Limits.Exports = cmp.Or(c.Limits.Exports, defaults.Exports)
	c.Limits.FeedWaits = cmp.Or(c.Limits.FeedWaits, defaults.FeedWaits)
	c.Limits.Drain = cmp.Or(c.Limits.Drain, defaults.Drain)
	c.Limits.VersionWait = cmp.Or(c.Limits.VersionWait, defaults.VersionWait)
	c.SlowRequest = cmp.Or(c.SlowRequest, time.Second)
	if c.SlowRequest < 0 {
		c.SlowRequest = math.MaxInt64
	}
	if c.Logger == nil {
		c.Logger = slog.New(slog.DiscardHandler)
	}
	return c
}

func checkOrigin(field, origin string) error {
	u, err := url.Parse(origin)
	if err != nil || !isOrigin(u) {
		return fmt.Errorf("transport: Config.%s: %q is not an origin such as https://shop.example", field, origin)
	}
	if !request.Printable(u.Host) {
		return fmt.Errorf("transport: Config.%s: %q: browsers send non-ASCII host names in Punycode (https://xn--…): use that form", field, origin)
	}
	return nil
}

func isOrigin(u *url.URL) bool {
	complete := u.Scheme != "" && u.Host != ""
	return complete && u.Path == "" && u.RawQuery == ""
}

// Validate returns an error that names an invalid field and quotes its value, or nil if all are valid.
func (c Config) Validate() error {
	switch {
	case c.Upstream != nil && c.Intercept != nil:
		return errors.New("transport: Config.Intercept is set, but a gateway leaves that to the nodes")
	case c.Upstream != nil:
		return cmp.Or((*upstream.Config)(c.Upstream).Validate(), c.validateOptions())
	case c.Engine == Engine{}:
		return errors.New("transport: Config.Engine is missing")
	}
	return cmp.Or(c.People.validate(), c.validateOptions())
}

// validateOptions checks what applies to nodes and gateways alike.
func (c Config) validateOptions() error {
	for _, origin := range c.AllowedOrigins {
		if err := checkOrigin("AllowedOrigins", origin); err != nil {
			return err
		}
	}
	if c.ReadURL != "" {
		if err := checkOrigin("ReadURL", c.ReadURL); err != nil {
			return err
		}
	}
	if err := cmp.Or(checkTLS(c.TLS), c.SignIn.validate()); err != nil {
		return err
	}
	for _, proxies := range c.TrustedProxies {
		if !proxies.IsValid() {
			return errors.New("transport: Config.TrustedProxies has an invalid prefix")
		}
	}

	l := c.Limits
	for name, v := range map[string]int64{
		"Connections": int64(l.Connections), "Subscriptions": int64(l.Subscriptions), "QueueBytes": int64(l.QueueBytes),
		"Tick": int64(l.Tick), "CacheBytes": int64(l.CacheBytes), "ChartUploads": int64(l.ChartUploads),
		"Exports": int64(l.Exports), "FeedWaits": int64(l.FeedWaits), "LiveFrames": int64(l.LiveFrames),
		"RequestBytes": int64(l.RequestBytes), "ResponseBytes": int64(l.ResponseBytes), "OpenFiles": int64(l.OpenFiles),
		"Drain": int64(l.Drain), "VersionWait": int64(l.VersionWait),
	} {
		if v < 0 {
			return fmt.Errorf("transport: Config.Limits.%s is negative: %d", name, v)
		}
	}
	return nil
}

// Upstream says how a gateway reaches the cluster. Package gateway fills it from its own Config.
type Upstream struct {
	// URLs are those of nodes or other gateways.
	URLs []string
	// Key is an API key with the role gateway.
	Key string
	// TLS configures connections to https URLs; nil means the defaults.
	TLS *tls.Config
	// Dial opens the connections; nil means TCP.
	Dial func(ctx context.Context, network, addr string) (net.Conn, error)
}
