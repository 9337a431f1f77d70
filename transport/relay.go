package transport

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strings"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/api"
	"github.com/usherhq/usher/transport/internal/backend"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/gateway/link"
	"github.com/usherhq/usher/transport/internal/gateway/relay"
	"github.com/usherhq/usher/transport/internal/gateway/upstream"
	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/request"
)

// This file has both ends of authentication through a gateway: the gateway describes a caller as a [link.Client], and its upstream
// authenticates that.

// forwarder returns what serves a gateway's routes.
func (s *Server) forwarder() *upstream.Forwarder {
	own := s.api.Routes()
	return &upstream.Forwarder{
		Mirrors: s.mirrors, Budget: s.pipeline.Budget,
		Seats: own[slices.IndexFunc(own, func(t dispatch.Route) bool { return t.Pattern == api.SeatsPath })],
		Client: func(r *dispatch.Request) link.Client {
			return s.callers.clientOf(r.Header, r.Conn.(interface{ Host() string }).Host(), r.Caller.Address)
		},
	}
}

// clientOf describes the sender of a request to a gateway.
func (c *callers) clientOf(h request.Header, host string, address netip.Addr) link.Client {
	client := link.Client{
		Authorization: request.First(h.Values("Authorization")), Origin: request.First(h.Values("Origin")),
		Address: address, Foreign: !c.origins.trusts(h, host),
	}
	if c.ownAuth() {
		client.Host = host
		client.Header = request.HTTPHeader(h)
	}
	return client
}

// identified gives the handler of a websocket its real caller. On a gateway, the pipeline has only presumed one.
func (s *Server) identified(h handler) handler {
	if s.mirrors == nil {
		return h
	}
	return func(w http.ResponseWriter, r *http.Request) (err error) {
		u := s.mirrors.Upstream
		caller := engine.CallerFrom(r.Context())
		client := s.callers.clientOf(r.Header, r.Host, caller.Address)
		if client.Authorization != "" || u.Policy().OwnAuth {
			caller, err = u.Identify(r.Context(), client)
			if err != nil {
				return err
			}
		}
		client.Socket = true
		caller.Name = client.Encode()
		return h(w, r.WithContext(engine.WithCaller(r.Context(), caller)))
	}
}

// newRelay returns what serves the gateways in front of this server.
func (s *Server) newRelay(cfg *Config, b *backend.Backend) *relay.Server {
	callers := relayedCallers{s.callers}
	callers.gateway = callers.checkGateway
	if cfg.NoCalls {
		callers.gateway = func(context.Context) error { return errNoGateway }
	}
	c := relay.Config{Pipeline: s.pipeline, Live: s.live, Callers: callers, Backend: b, Tick: s.limits.Tick, Drain: s.limits.Drain, Log: s.log}
	if m := s.mirrors; m != nil {
		c.Lines = m.Lines
		c.CatchUp = func(ctx context.Context) error {
			defer m.Upstream.Writes.Invalidate()
			_, err := upstream.Ask(ctx, m.Upstream, link.CatchUp, struct{}{})
			return err
		}
	} else if cfg.Callers == nil && cfg.Engine == View(b.Core) {
		c.Batches = s.api
	}
	return relay.New(c)
}

var errNoGateway = &problem.Problem{Kind: problem.Forbidden, Detail: "only a gateway may relay calls: give it a key from usher key create --role gateway"}

// openLink serves a gateway's request for a link.
func (s *Server) openLink(w http.ResponseWriter, r *http.Request) error {
	ctx := engine.WithCaller(context.Background(), engine.CallerFrom(r.Context()))
	switch err := s.callers.gateway(ctx); {
	case err != nil:
		return err
	case r.Header["Origin"] != nil || r.Header[dispatch.HolderHeader] != nil: // a page, or a buyer whom a proxy has authenticated
		return errNoGateway
	case r.Header["Authorization"] != nil && engine.CallerFrom(ctx).Identity == nil: // its clients would all be trusted
		return &problem.Problem{Kind: problem.Unauthenticated, Detail: "the gateway has a key, but this server does not know it and trusts every caller: is it the right cluster?"}
	case s.mirrors != nil && !s.mirrors.Upstream.Connected():
		return fmt.Errorf("%w: this gateway has no upstream itself", engine.ErrNoQuorum)
	}
	return s.relay.Open(w, r, func() error { return s.callers.gateway(ctx) })
}

// relayedCallers is the [relay.Callers] of a Server.
type relayedCallers struct{ *callers }

// checkGateway is callers.gateway. An application must name the role, because a gateway writes all the headers that its Callers
// may rely on.
func (c relayedCallers) checkGateway(ctx context.Context) error {
	i := engine.CallerFrom(ctx).Identity
	if i == nil && c.ownAuth() {
		return errNoGateway
	}
	if !i.May(access.Relay) {
		if i.Role == access.Nobody {
			return fmt.Errorf("%w: %s", access.ErrUnauthenticated, errNoGateway.Detail)
		}
		return errNoGateway
	}
	return socketCallers{callers: c.callers}.still(ctx)
}

// ofRequest is callers.authenticate for a call that a gateway has sent as an HTTP request.
func (c relayedCallers) ofRequest(r *http.Request) (context.Context, error) {
	own := r.Clone(r.Context())
	own.Method = http.MethodGet
	own.URL = &url.URL{Path: link.Path}
	own.Pattern = link.Path
	own.Body = http.NoBody
	own.ContentLength = 0
	own.Header.Set("Authorization", "Bearer "+r.Header.Get(link.KeyHeader))
	caller, err := c.of(own)
	if c.upstream != nil && c.ownAuth() { // nothing can be presumed of an application's keys
		caller, err = c.upstream.Identify(r.Context(), link.Client{Authorization: own.Header.Get("Authorization"), Address: caller.Address})
	}
	if err == nil {
		err = c.gateway(engine.WithCaller(r.Context(), caller))
	}
	encoded, malformed := base64.StdEncoding.DecodeString(r.Header.Get(link.ClientHeader))
	client, invalid := link.DecodeClient(string(encoded))
	if err == nil && (malformed != nil || invalid != nil) {
		err = problem.BadField(link.ClientHeader, "is malformed")
	}
	if err != nil {
		return engine.WithCaller(r.Context(), engine.Caller{Address: caller.Address}), err
	}
	asSent := c.requestOf(r.Context(), &client, func() *http.Request { return r })
	caller, err = c.ofClient(r.Context(), &client, asSent)
	if asSent != nil {
		adoptHeader(r.Header, &client, asSent)
		if !client.Socket {
			r.Body = asSent.Body
		}
	}
	return engine.WithCaller(r.Context(), caller), err
}

func (c relayedCallers) OfCall(ctx context.Context, encoded string, r *dispatch.Request) (_ engine.Caller, expired bool, _ error) {
	client, err := link.DecodeClient(encoded)
	if err != nil {
		return engine.Caller{}, false, err
	}
	asSent := c.requestOf(ctx, &client, func() *http.Request {
		call := &http.Request{Method: r.Method, URL: new(r.URL), ContentLength: int64(len(r.Text)), Body: io.NopCloser(strings.NewReader(r.Text))}
		c.describe(call, r)
		return call
	})
	caller, err := c.ofClient(ctx, &client, asSent)
	if asSent != nil {
		r.Header = adoptHeader(request.HTTPHeader(r.Header), &client, asSent)
	}
	return caller, client.Socket && errors.Is(err, access.ErrUnauthenticated), err
}

func (c relayedCallers) OfSocket(ctx context.Context, encoded string) (engine.Caller, error) {
	switch client, err := link.DecodeClient(encoded); {
	case err != nil:
		return engine.Caller{}, err
	case c.upstream != nil:
		return c.upstream.Identify(ctx, client)
	default:
		asSent := c.requestOf(ctx, &client, socketRequest)
		caller, err := c.ofClient(ctx, &client, asSent)
		if asSent != nil && caller.Holder == "" {
			caller.Holder = holderIn(asSent.Header)
		}
		return caller, err
	}
}

// holderIn returns the holder to whom Config.Callers has confined a websocket, since a tunnel has no headers. If the header is
// malformed, that is one whom no subscription can name.
func holderIn(h http.Header) string {
	holder, err := dispatch.SocketHolder("", h[dispatch.HolderHeader], "")
	if err != nil {
		return "\x00"
	}
	return holder
}

func socketRequest() *http.Request {
	return &http.Request{Method: http.MethodGet, URL: &url.URL{Path: livePath}, Pattern: livePath, Body: http.NoBody}
}

// requestOf returns the request that Config.Callers gets for a client, nil if there is no such function. call returns that request
// without its headers.
func (c relayedCallers) requestOf(ctx context.Context, client *link.Client, call func() *http.Request) *http.Request {
	if c.check == nil {
		return nil
	}
	if client.Socket {
		call = socketRequest
	}
	return client.Complete(ctx, call())
}

// adoptHeader gives a call's header what Config.Callers has changed, as it would have on a direct connection. The calls on a
// websocket inherit only the holder; one that names another then has two, and is rejected.
func adoptHeader(h http.Header, client *link.Client, checked *http.Request) http.Header {
	if holder := checked.Header[dispatch.HolderHeader]; client.Socket && !slices.Equal(holder, h[dispatch.HolderHeader]) {
		h[dispatch.HolderHeader] = append(h[dispatch.HolderHeader], holder...)
	} else if !client.Socket {
		if client.Header != nil { // the gateway's own reads have none
			maps.DeleteFunc(h, func(name string, _ []string) bool { return link.Travels(name) })
		}
		maps.Copy(h, checked.Header)
	}
	return h
}

// ofClient authenticates a client. asSent is the result of requestOf.
func (c relayedCallers) ofClient(ctx context.Context, client *link.Client, asSent *http.Request) (caller engine.Caller, err error) {
	if asSent != nil {
		caller, err = c.of(asSent)
	} else {
		caller, err = c.with(ctx, client.Authorization, client.Origin)
	}
	caller.Address = client.Address
	if c.upstream != nil {
		caller.Name = client.Encode()
	} else if err == nil && client.Foreign {
		if venues, _ := c.origins.venuesOf(client.Origin); len(venues) > 0 || client.Socket { // a websocket stays confined
			return c.origins.confine(caller, client.Origin)
		}
	}
	return caller, err
}

func (c relayedCallers) Policy(ctx context.Context, r link.PolicyRequest) (link.Policy, error) {
	if c.upstream != nil {
		return c.upstream.PolicyFor(ctx, r)
	}
	var lineage engine.Lineage
	if c.backend.Core != nil {
		lineage = c.backend.Core.Meet(r.Restored[:min(len(r.Restored), link.MaxRestored)]...)
		if why, ok := errors.AsType[*engine.OtherClusterError](c.backend.Core.Ready()); ok && !why.ReplacedAt.IsZero() {
			return link.Policy{Lineage: &lineage, Replaced: true, NotReady: problem.Trimmed(why)}, nil
		}
	}
	if err := c.knowsKeys(); err != nil {
		return link.Policy{}, err
	}
	p := link.Policy{Lineage: &lineage, OwnAuth: c.ownAuth(), Trusting: !c.ownAuth(), NotReady: relay.NotReady(c.backend), InvalidKeys: map[string]string{}}
	if venues := c.backend.Integrations; venues != nil {
		p.Origins = venues.AllOrigins()
	}
	if c.access == nil || p.OwnAuth {
		return p, nil
	}
	for _, id := range r.KeyIDs[:min(len(r.KeyIDs), link.MaxKeyIDs)] {
		if err := c.access.CheckKey(id); errors.Is(err, access.ErrUnauthenticated) {
			p.InvalidKeys[id] = problem.Trimmed(err)
		}
	}
	has, err := c.access.HasKeys()
	p.Trusting = !has || c.trust
	return p, err
}
