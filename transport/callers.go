package transport

import (
	"context"
	"fmt"
	"net/http"
	"net/netip"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/backend"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/gateway/link"
	"github.com/usherhq/usher/transport/internal/gateway/upstream"
	"github.com/usherhq/usher/transport/internal/proxy"
	"github.com/usherhq/usher/transport/internal/request"
	"github.com/usherhq/usher/transport/internal/sessions"
)

// ReasonHeader is a header in which operators can say why they change something. It is recorded in the audit log.
const ReasonHeader = dispatch.ReasonHeader // "Usher-Reason"

// callers authenticates requests. Nothing else in this package does. A caller without an Identity is trusted with everything.
type callers struct {
	backend *backend.Backend
	access  *access.Access                             // nil if the engine has no keys
	check   func(*http.Request) (engine.Caller, error) // Config.Callers; may be nil
	origins *origins
	trust   bool           // Config.TrustCallers
	closed  bool           // Config.ClosedWithoutKeys
	proxies []netip.Prefix // whose forwarded addresses count
	keyless prometheus.Counter

	upstream *upstream.Upstream // nil on a node
	// gateway returns an error unless the context's caller may relay calls. Tests of servers that get their keys later replace it.
	gateway func(context.Context) error
}

func newCallers(cfg *Config, b *backend.Backend, o *origins) *callers {
	return &callers{backend: b, access: b.Keys, check: ownCheck(cfg.Callers, cfg.Logger), origins: o, trust: cfg.TrustCallers, closed: cfg.ClosedWithoutKeys, proxies: cfg.TrustedProxies, keyless: prometheus.NewCounter(prometheus.CounterOpts{
		Name: "usher_keyless_calls_total",
		Help: "Calls without a key that were trusted although there are keys.",
	})}
}

// authenticate returns the request's context with its caller.
func (c *callers) authenticate(r *http.Request) (context.Context, error) {
	if r.Header[link.ClientHeader] != nil {
		return relayedCallers{c}.ofRequest(r)
	}
	return c.authenticateDirect(r, "")
}

// authenticateDirect is authenticate for a request that no gateway has relayed. page is as for [origins.judge].
func (c *callers) authenticateDirect(r *http.Request, page string) (context.Context, error) {
	if id := sessions.Named(r, r.Pattern == livePath); id != "" && c.hasSessions() {
		caller, err := c.inSession(r.Context(), r.Header, id)
		if addr, known := proxy.ClientAddr(r, c.proxies); known {
			caller.Address = addr
		}
		return engine.WithCaller(r.Context(), caller), err
	}
	caller, err := c.of(r)
	if err == nil && c.origins.confines(r.Header, r.Host, page) {
		caller, err = c.origins.confine(caller, r.Header.Get("Origin"))
	}
	return engine.WithCaller(r.Context(), caller), err
}

// describe gives r the pattern and path values of its route, as an http.ServeMux would, for middleware and Config.Callers.
func (c *callers) describe(r *http.Request, matched *dispatch.Request) {
	r.Pattern = matched.Resource.Pattern
	if c.check != nil {
		for _, name := range matched.Resource.Params {
			r.SetPathValue(name, matched.Path(name))
		}
	}
}

// of returns who makes a request. With an error, the caller has only its address.
func (c *callers) of(r *http.Request) (engine.Caller, error) {
	if c.check != nil {
		caller, err := c.check(r)
		if addr, known := proxy.ClientAddr(r, c.proxies); known && !caller.Address.IsValid() {
			caller.Address = addr
		}
		return caller, err
	}
	caller, err := c.with(r.Context(), r.Header.Get("Authorization"), r.Header.Get("Origin"))
	if err == nil {
		caller, err = c.narrowed(caller, engine.CallerFrom(r.Context()))
	}
	if addr, known := proxy.ClientAddr(r, c.proxies); known {
		caller.Address = addr
	}
	return caller, err
}

// with returns who sends this Authorization header from this origin. Either may be "". A gateway cannot verify it, and uses the
// result only for its own limits.
func (c *callers) with(ctx context.Context, authorization, origin string) (engine.Caller, error) {
	if c.upstream != nil {
		return engine.Caller{Identity: c.upstream.Presume(ctx, request.BearerToken(authorization))}, nil
	}
	if c.access == nil {
		if err := c.backend.CheckKeys(); err != nil {
			return engine.Caller{}, fmt.Errorf("%w: %w", access.ErrUnauthenticated, err)
		}
		return engine.Caller{}, nil
	}
	keysUnknownErr := c.access.KnowsKeys() // asked first, since keys may be read meanwhile
	hasKeys, err := c.access.HasKeys()
	switch {
	case err != nil:
		return engine.Caller{}, err
	case !hasKeys && !c.closed && access.IsGuestToken(request.BearerToken(authorization)):
		// Verified below, so that a guest is the same holder before and after the first key.
	case !hasKeys && c.trust && !c.closed:
		return engine.Caller{}, nil
	case !hasKeys && keysUnknownErr != nil:
		return engine.Caller{}, keysUnknownErr
	case !hasKeys && c.closed:
		return engine.Caller{}, fmt.Errorf("%w: this server has no keys yet: create the first one on its own machine, with usher key create", access.ErrUnauthenticated)
	case !hasKeys:
		return engine.Caller{}, nil
	}
	token := request.BearerToken(authorization)
	if token == "" || c.trust && !access.IsOurs(token) {
		return c.withoutKey(), nil
	}
	i, err := c.access.Recognise(ctx, token)
	if err != nil {
		return engine.Caller{}, err
	}
	if i.Origin != "" && origin != "" && canonicalOrigin(origin) != canonicalOrigin(i.Origin) {
		return engine.Caller{}, fmt.Errorf("%w: the token is for pages of %s, not of %q", access.ErrUnauthenticated, i.Origin, origin)
	}
	follows, err := c.access.FollowsKeyless()
	return engine.Caller{Name: i.Scope(), Holder: i.Holder, Identity: i, MayRepeatKeyless: follows || c.trust}, err
}

// withoutKey returns the caller of a request without a key, although there are keys.
func (c *callers) withoutKey() engine.Caller {
	if !c.trust {
		return engine.Caller{Identity: &access.Identity{Role: access.Nobody}}
	}
	c.keyless.Inc()
	c.access.NoteKeyless()
	return engine.Caller{}
}

// shut reports whether the server rejects all requests because it has no keys yet.
func (c *callers) shut() bool {
	if !c.closed || c.access == nil {
		return false
	}
	hasKeys, err := c.access.HasKeys()
	return err == nil && !hasKeys
}

// ownAuth reports whether an application authenticates the callers, here or upstream.
func (c *callers) ownAuth() bool {
	return c.check != nil || c.upstream != nil && c.upstream.Policy().OwnAuth
}
