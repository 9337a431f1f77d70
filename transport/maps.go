package transport

import (
	"context"
	"net/http"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/api"
	"github.com/usherhq/usher/transport/internal/gateway/link"
	"github.com/usherhq/usher/transport/internal/proxy"
)

// MapHandler serves only what a public seat map needs, below /v1/: the reads of an event, its chart, its seats and its venue, a
// stock's levels, and the websocket with subscriptions to seats, counts and settings. Every caller is an anonymous visitor, whatever
// credentials it sends, so the handler needs neither keys nor Config.Callers. All other requests get 404.
func (s *Server) MapHandler() http.Handler { return http.HandlerFunc(s.serveMaps) }

var mapReads = map[string]bool{
	livePath:                     true,
	"/v1/caller":                 true,
	"/v1/charts/{chart_id}":      true,
	"/v1/events/{event_id}":      true,
	api.StockPath:                true,
	api.SeatsPath:                true,
	"/v1/events/{event_id}/heat": true,
	"/v1/events/{event_id}/series/availability":   true,
	"/v1/events/{event_id}/packages/{name}/seats": true,
	"/v1/venues/{venue_id}":                       true,
	"/v1/venues/{venue_id}/logo":                  true,
}

func (s *Server) serveMaps(w http.ResponseWriter, r *http.Request) {
	// A gateway would forward the credentials to its upstream.
	r = r.Clone(r.Context())
	for _, name := range []string{"Authorization", "Cookie", link.ClientHeader} {
		r.Header.Del(name)
	}

	c := newHTTPConn(w, r, s.callers.asVisitor)
	c.server = s
	c.mapsOnly = true
	s.pipeline.Match(&c.Request)
	if onlyReads := isRead(r.Method) || r.Method == http.MethodOptions; !onlyReads || !mapReads[c.Resource.Pattern] {
		s.pipeline.Unmatch(&c.Request)
	}
	s.serveMatched(c)
}

func (c *callers) asVisitor(r *http.Request) (context.Context, error) {
	caller, err := c.visitor()
	if addr, known := proxy.ClientAddr(r, c.proxies); known {
		caller.Address = addr
	}
	return engine.WithCaller(r.Context(), caller), err
}

// onlyVisitor is the identity of a caller who must stay a visitor, however much the server would trust it. A gateway tells its
// upstream so. It must not be modified.
var onlyVisitor = &access.Identity{Role: access.Nobody}

func (c *callers) visitor() (engine.Caller, error) {
	caller := engine.Caller{Identity: onlyVisitor}
	if c.isClosed() {
		return caller, c.refusalBeforeFirstKey(nil)
	}
	return caller, nil
}
