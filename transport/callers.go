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
	"github.com/usherhq/usher/transport/internal/sockuser"
)

// callers authenticates requests. Nothing else in this package does.
//
// The role Nobody is an anonymous visitor. A caller without an Identity is trusted with everything, as local callers are until
// the first key exists.
type callers struct {
	backend *backend.Backend
	access  *access.Access // nil on a gateway
	check   func(*http.Request) (engine.Caller, error)
	origins *origins
	trust   bool // Config.TrustCallers
	closed  bool // Config.ClosedWithoutKeys
	proxies []netip.Prefix
	keyless prometheus.Counter

	localSandbox bool                                      // engine.Config.LocalSandbox; not set on a gateway
	checkUser    func(client, server netip.AddrPort) error // sockuser.Check, except in tests without real sockets

	upstream *upstream.Upstream // nil on a node
	// gateway returns an error unless the context's caller may relay calls. Tests of servers that get their keys later replace it.
	gateway func(context.Context) error
}

// ReasonHeader is a header in which operators can say why they change something. It is recorded in the audit log.
const ReasonHeader = dispatch.ReasonHeader // "Usher-Reason"

func newCallers(cfg *Config, b *backend.Backend, o *origins) *callers {
	return &callers{
		backend: b,
		access:  b.Keys,
		check:   ownCheck(cfg.Callers, cfg.Logger),
		origins: o,
		trust:   cfg.TrustCallers,
		closed:  cfg.ClosedWithoutKeys,
		proxies: cfg.TrustedProxies,

		checkUser: sockuser.Check,
		keyless: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "usher_keyless_calls_total",
			Help: "Calls without a key that were trusted although there are keys.",
		}),
	}
}

func (c *callers) authenticate(r *http.Request) (context.Context, error) {
	if fromGateway := r.Header[link.ClientHeader] != nil; fromGateway {
		return relayedCallers{callers: c}.ofRequest(r)
	}
	const sameOrigin = ""
	return c.authenticateDirect(r, localityOf(r), sameOrigin)
}

// authenticateDirect authenticates a request that no gateway has relayed. pageOrigin is the origin of the server's own page, or
// "" if that is the request's host.
func (c *callers) authenticateDirect(r *http.Request, from engine.Locality, pageOrigin string) (context.Context, error) {
	if id := sessions.Named(r, r.Pattern == livePath); id != "" && c.hasSessions() {
		caller, err := c.inSession(r.Context(), r.Header, id)
		caller.Locality = from
		if addr, known := proxy.ClientAddr(r, c.proxies); known {
			caller.Address = addr
		}
		return engine.WithCaller(r.Context(), caller), err
	}

	caller, err := c.of(r, from)
	if err == nil && c.origins.confines(r.Header, r.Host, pageOrigin) {
		caller, err = c.origins.confine(caller, r.Header.Get("Origin"))
	}
	return engine.WithCaller(r.Context(), caller), err
}

// describe sets r's pattern and path values as an http.ServeMux would, for middleware and Config.Callers.
func (c *callers) describe(r *http.Request, matched *dispatch.Request) {
	r.Pattern = matched.Resource.Pattern
	if c.check != nil {
		for _, name := range matched.Resource.Params {
			r.SetPathValue(name, matched.Path(name))
		}
	}
}

// of returns the caller of a request. After an error, only its address and locality are set.
func (c *callers) of(r *http.Request, from engine.Locality) (engine.Caller, error) {
	if c.check != nil {
		caller, err := c.check(r)
		caller.Locality = from
		if addr, known := proxy.ClientAddr(r, c.proxies); known && !caller.Address.IsValid() {
			caller.Address = addr
		}
		return caller, err
	}
	caller, err := c.with(r.Context(), r.Header.Get("Authorization"), r.Header.Get("Origin"), from)
	if err == nil {
		// An application's middleware may have put a more restricted caller into the context.
		caller, err = c.narrowed(caller, engine.CallerFrom(r.Context()))
	}
	if addr, known := proxy.ClientAddr(r, c.proxies); known {
		caller.Address = addr
	}
	return caller, err
}

func (c *callers) with(ctx context.Context, authorization, origin string, from engine.Locality) (engine.Caller, error) {
	caller, err := c.identify(ctx, authorization, origin, from)
	caller.Locality = from
	return caller, err
}

func (c *callers) identify(ctx context.Context, authorization, origin string, from engine.Locality) (engine.Caller, error) {
	// A gateway cannot verify a token. It uses this guess only for its own limits, and the upstream server does the real check.
	if c.upstream != nil {
		return engine.Caller{Identity: c.upstream.Presume(ctx, request.BearerToken(authorization), from)}, nil
	}

	// An engine that was never opened has no keys.
	if c.access == nil {
		return c.beforeFirstKey(from), nil
	}

	keysUnknownErr := c.access.KnowsKeys() // asked first, since keys may be read meanwhile
	hasKeys, err := c.access.HasKeys()
	if err != nil {
		return engine.Caller{}, err
	}

	// Until the first key exists, only guests' tokens are verified, so that a guest owns the same holds before and after that key.
	token := request.BearerToken(authorization)
	if !hasKeys {
		verifiesGuest := !c.closed && access.IsGuestToken(token)
		if !verifiesGuest {
			if err := c.refusalBeforeFirstKey(keysUnknownErr); err != nil {
				return engine.Caller{}, err
			}
			return c.beforeFirstKey(from), nil
		}
	}

	if token == "" {
		return c.withoutKey(), nil
	}
	if c.trust && !access.IsOurs(token) {
		return c.withoutKey(), nil
	}

	identity, err := c.access.Recognise(ctx, token)
	if err != nil {
		return engine.Caller{}, err
	}
	if identity.Origin != "" && origin != "" && canonicalOrigin(origin) != canonicalOrigin(identity.Origin) {
		return engine.Caller{}, fmt.Errorf("%w: the token is for pages of %s, not of %q", access.ErrUnauthenticated, identity.Origin, origin)
	}

	// Idempotency keys are stored under the caller's name, and a request without an API key has none. A shop that starts to use
	// API keys may retry such a request with a key, and MayRepeatKeyless lets the retry find the original response.
	followsKeyless, err := c.access.FollowsKeyless()
	return engine.Caller{
		Name:             identity.Scope(),
		Holder:           identity.Holder,
		Identity:         identity,
		MayRepeatKeyless: followsKeyless || c.trust,
	}, err
}

func (c *callers) beforeFirstKey(from engine.Locality) engine.Caller {
	if from == engine.LocalCaller || c.trust {
		return engine.Caller{}
	}
	return engine.Caller{Identity: dispatch.Stranger}
}

// refusalBeforeFirstKey returns nil if a server without a key accepts callers. keysUnknownErr is set while the engine is
// starting, and may still find keys in its log.
func (c *callers) refusalBeforeFirstKey(keysUnknownErr error) error {
	switch {
	case c.trust && !c.closed: // the caller would be trusted even if there were keys
		return nil
	case keysUnknownErr != nil:
		return keysUnknownErr
	case c.closed:
		return fmt.Errorf("%w: this server has no keys yet: create the first one on its own machine, with usher key create", access.ErrUnauthenticated)
	}
	return nil
}

func (c *callers) withoutKey() engine.Caller {
	if !c.trust {
		return engine.Caller{Identity: &access.Identity{Role: access.Nobody}}
	}
	c.keyless.Inc()
	c.access.NoteKeyless()
	return engine.Caller{}
}

func (c *callers) isClosed() bool {
	if !c.closed || c.access == nil {
		return false
	}
	hasKeys, err := c.access.HasKeys()
	return err == nil && !hasKeys
}

// ownAuth reports whether Config.Callers is set, here or behind this gateway.
func (c *callers) ownAuth() bool {
	if c.check != nil {
		return true
	}
	return c.upstream != nil && c.upstream.Policy().OwnAuth
}
