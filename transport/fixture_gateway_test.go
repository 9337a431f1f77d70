package transport

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/gateway/link"
	"github.com/usherhq/usher/transport/internal/gateway/upstream"
)

// With USHER_TEST_GATEWAY=1, newServer puts a gateway in front of each node.
var throughGateway = os.Getenv("USHER_TEST_GATEWAY") != ""

// isServed reports whether the server that newServer returns has a call of the description. A gateway has none about sessions or staff.
func isServed(call string) bool {
	return !throughGateway || !strings.Contains(call, " /v1/sign-in") && !strings.Contains(call, " /v1/sessions") && !strings.Contains(call, " /v1/staff")
}

// servedCalls returns the calls of the description for which isServed holds.
func servedCalls() []string {
	return slices.DeleteFunc(slices.Clone(described().Calls()), func(call string) bool { return !isServed(call) })
}

func init() { rights = slices.DeleteFunc(rights, func(r right) bool { return !isServed(r.call) }) }

// newGateway does what package gateway does, which these tests cannot import.
func newGateway(c Config, to upstream.Config) *Server {
	c.Engine = Engine{}
	c.Intercept = nil
	c.Upstream = (*Upstream)(&to)
	return must(New(c))
}

// startBehindGateway divides a configuration between a node and a gateway, as an operator would.
func (h *testServer) startBehindGateway(c Config) {
	inner := c
	inner.Page = nil
	inner.AllowedOrigins = nil
	inner.TLS = nil
	inner.TrustedProxies = nil
	inner.Registerer = nil
	if own := c.Callers; own != nil {
		inner.Callers = func(r *http.Request) (engine.Caller, error) {
			if r.URL.Path == link.Path {
				return engine.Caller{Identity: &access.Identity{Role: access.Gateway}}, nil
			}
			return own(r)
		}
	}
	h.node = must(New(inner))
	h.node.callers.gateway = func(context.Context) error { return nil } // a key for the gateway would close the API
	node := h.serve(h.node.Handler())
	h.Cleanup(h.node.Close)

	c.Callers = nil
	c.TrustCallers = false
	c.ClosedWithoutKeys = false
	c.People = PeopleCheck{}
	c.Checkup = nil
	h.server = newGateway(c, upstream.Config{URLs: []string{node.url}, Dial: node.carrier.DialContext})
	h.settles = true
	h.server.mirrors.Upstream.Presume(h.Context(), "", engine.LocalCaller) // waits for the link
}

// settle makes the gateway of newServer show what the test has changed directly in the engine. By itself, it would within a second.
func (h *testServer) settle() {
	if h.settles {
		_ = h.server.mirrors.Upstream.RefreshPolicy(h.Context()) // fails if the test has stopped a server
		h.server.mirrors.Upstream.Writes.Invalidate()
	}
}

// network connects gateways to their upstreams by host name, and can fail.
type network struct {
	mu    sync.Mutex
	hosts map[string]*testServer
	conns map[string][]*cable
}

// cable is a gateway's connection. While it is mute, what the upstream sends is lost.
type cable struct {
	net.Conn
	mute atomic.Bool
}

func (w *cable) Read(to []byte) (int, error) {
	for {
		if n, err := w.Conn.Read(to); err != nil || !w.mute.Load() {
			return n, err
		}
	}
}

func newNetwork() *network {
	return &network{hosts: map[string]*testServer{}, conns: map[string][]*cable{}}
}

// plug makes a server reachable. With nil, new connections to the host fail.
func (n *network) plug(host string, h *testServer) *network {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.hosts[host] = nil
	if h != nil {
		n.hosts[host] = h.serve(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { // the description is for clients
			r.Host = "localhost" // which is what the network's names stand for
			h.server.Handler().ServeHTTP(w, r)
		}))
	}
	return n
}

func (n *network) each(host string, f func(*cable)) {
	n.plug(host, nil).mu.Lock()
	defer n.mu.Unlock()
	for _, w := range n.conns[host] {
		f(w)
	}
}

func (n *network) kill(host string) { n.each(host, func(w *cable) { w.Close() }) }
func (n *network) mute(host string) { n.each(host, func(w *cable) { w.mute.Store(true) }) }

func (n *network) dial(ctx context.Context, _, addr string) (net.Conn, error) {
	host := strings.TrimSuffix(addr, ":80")
	n.mu.Lock()
	h := n.hosts[host]
	n.mu.Unlock()
	if h == nil {
		return nil, syscall.ECONNREFUSED
	}
	c, err := h.carrier.DialContext(ctx, "tcp", h.addr())
	if err != nil {
		return nil, err
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	w := &cable{Conn: c}
	n.conns[host] = append(n.conns[host], w)
	return w, nil
}

// gateway starts a gateway for some hosts of a network, and returns a client for it once it has connected or failed to. key is an
// Authorization header, or "". Clients can give their address in X-Forwarded-For.
func (h *testServer) gateway(n *network, key string, hosts ...string) *testServer {
	to := upstream.Config{Key: strings.TrimPrefix(key, "Authorization: Bearer "), Dial: n.dial}
	for _, host := range hosts {
		to.URLs = append(to.URLs, "http://"+host)
	}
	g := *h
	metrics := prometheus.NewRegistry()
	g.server = newGateway(Config{DirectCalls: true, Registerer: metrics, Gatherer: metrics, TrustedProxies: []netip.Prefix{netip.MustParsePrefix("127.0.0.1/32")}}, to)
	g.node = g.server // for ops
	defer h.Cleanup(g.server.Close)
	g.server.mirrors.Upstream.Presume(h.Context(), "", engine.LocalCaller)
	return g.serve(asDescribed(h.T, g.server.Handler()))
}

// callsUpstream returns how many calls of a gateway its upstream has answered.
func (h *testServer) callsUpstream() int {
	return h.counter(`usher_gateway_calls_total{result="answered"}`)
}

func (h *testServer) counter(series string) (n int) {
	_, rest, _ := strings.Cut(string(h.ops().get("/metrics").body), "\n"+series+" ")
	must(fmt.Sscan(rest, &n))
	return n
}
