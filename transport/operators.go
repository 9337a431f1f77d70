package transport

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/limits"
	"github.com/usherhq/usher/transport/internal/ops"
	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/proxy"
	"github.com/usherhq/usher/transport/internal/request"
)

// forOperators lets operators use all of h. Everybody else gets only the probes and the metrics, without the names of nodes.
func (s *Server) forOperators(h http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		start := time.Now()
		pattern := ""
		serve := func(w http.ResponseWriter, r *http.Request) (err error) {
			pattern, err = s.serveOperation(h, w, r)
			return err
		}

		// The pipeline runs the request only so that errors and panics get the API's JSON responses.
		c := newHTTPConn(w, r, nil)
		s.pipeline.Run(&c.Request, func(*dispatch.Request) (dispatch.Response, error) {
			return dispatch.Response{Stream: serve}, nil
		})
		s.logOperation(&c.Request, pattern, time.Since(start))
	})
}

func (s *Server) serveOperation(h http.Handler, w http.ResponseWriter, r *http.Request) (pattern string, _ error) {
	isProbe := r.URL.Path == "/livez" || r.URL.Path == "/readyz" || r.URL.Path == "/metrics"
	if isProbe && r.URL.RawQuery == "" { // saves the costly search for the caller's user
		h.ServeHTTP(w, r)
		return r.Pattern, nil
	}

	caller, err := s.callers.operator(r)
	ctx := engine.WithCaller(r.Context(), caller)
	if err == nil {
		err = dispatch.Authorize(ctx, caller.Identity, access.Govern)
	}
	switch {
	case err == nil:
		r = r.WithContext(ctx)
	case isProbe:
		r = withoutQuery(r)
	default:
		return "", err
	}
	h.ServeHTTP(w, r)
	return r.Pattern, nil
}

func (s *Server) logOperation(r *dispatch.Request, pattern string, took time.Duration) {
	// The routes for keys, which are behind "/", log themselves. And a probe's 503 is a result, not a failure.
	_, route, hasMethod := strings.Cut(pattern, " ")
	if pattern == "/" || route == "/livez" || route == "/readyz" {
		return
	}

	// LogRequest never reports a stream as slow, and forOperators has made every response one. That suits only backups and
	// profiles. The patterns of profiles have no method.
	if hasMethod && route != "/backup" {
		r.Response.Stream = nil
	}
	r.Resource = &dispatch.Resource{Pattern: cmp.Or(route, pattern, "operations")}
	s.pipeline.LogRequest(r, took)
}

// withoutQuery removes ?verbose from a request for /readyz, because that response names the nodes.
func withoutQuery(r *http.Request) *http.Request {
	plain := r.Clone(r.Context())
	plain.URL.RawQuery = ""
	return plain
}

// operator authenticates a request on the operations listener. A local request by this process's user or by root counts as an
// admin's, since both could read the data directory anyway. Config.TrustCallers applies only to the API.
func (c *callers) operator(r *http.Request) (engine.Caller, error) {
	distrust := c.checkOwner(r)
	if distrust == nil {
		return c.admin(r), nil
	}
	if c.upstream != nil { // an admin's key must never be sent to a gateway
		detail := fmt.Sprintf("%v: to all but its own user and root, a gateway serves only /livez, /readyz and /metrics here", distrust)
		return engine.Caller{}, &problem.Problem{Kind: problem.Forbidden, Detail: detail}
	}
	if err := c.knowsKeys(); err != nil {
		return engine.Caller{}, err
	}

	strict := *c
	strict.trust = false
	caller, err := strict.of(r, engine.RemoteCaller)
	if err == nil && caller.Identity != nil && caller.Identity.Role == access.Nobody {
		err = fmt.Errorf("%w: %v, so it needs an admin key (--key-file). The node's user or root can make one on its machine, with usher key create",
			access.ErrUnauthenticated, distrust)
	}
	if err == nil && isRead(r.Method) && !servedWhenCutOff(r.URL.Path) {
		err = c.checkCurrent(caller)
	}
	return caller, err
}

var errNotLocal = errors.New("the request does not come directly from this machine")

func (c *callers) checkOwner(r *http.Request) error {
	if !proxy.IsLocal(r) {
		return errNotLocal
	}
	arrival := proxy.ArrivalOf(r)
	return c.checkUser(arrival.Peer, arrival.Own)
}

func (c *callers) admin(r *http.Request) engine.Caller {
	addr, _ := proxy.ClientAddr(r, nil)
	caller := engine.Caller{Address: addr, Locality: engine.LocalCaller}
	if token := request.BearerToken(r.Header.Get("Authorization")); token != "" && c.access != nil {
		if key, err := c.access.Recognise(r.Context(), token); err == nil {
			caller.Identity = &access.Identity{Role: access.Admin, KeyID: key.KeyID, Name: key.Name}
		}
	}
	return caller
}

// knowsKeys returns an error while the engine is starting and has read no key yet: there may be some in its log.
func (c *callers) knowsKeys() error {
	if c.access == nil {
		return nil
	}
	keysUnknownErr := c.access.KnowsKeys() // asked first, since keys may be read meanwhile
	if hasKeys, err := c.access.HasKeys(); hasKeys || err != nil {
		return err
	}
	return keysUnknownErr
}

// withKeyRoutes serves the routes for keys, sessions, staff and the audit log beside h, since a new server's first key is made here. They have
// no rate limit or budget, so that a stolen key cannot keep its owner from revoking it.
func (s *Server) withKeyRoutes(h http.Handler) http.Handler {
	unlimited := s.pipeline.Config
	unlimited.Limiter = nil
	unlimited.Budget = limits.Budget{}
	keyPipeline := dispatch.New(unlimited)
	keyPipeline.Add(s.api.KeyRoutes()...)
	keyPipeline.Add(s.sessions.AdminRoutes(s.consoleBeside)...)

	// forOperators has authenticated the caller. A write also needs OperatorHeader, which other sites cannot make a browser send.
	checkOperator := func(r *http.Request) (context.Context, error) {
		if r.Method == http.MethodGet || r.Method == http.MethodHead {
			return r.Context(), nil
		}
		return r.Context(), ops.CheckHeader(r)
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if c := newHTTPConn(w, r, checkOperator); keyPipeline.Match(&c.Request) {
			c.serve(keyPipeline)
		} else {
			h.ServeHTTP(w, r)
		}
	})
}
