package transport

import (
	"context"
	"fmt"
	"net/http"
	"slices"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/api"
	"github.com/usherhq/usher/transport/internal/backend"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/gateway/link"
	"github.com/usherhq/usher/transport/internal/gateway/relay"
	"github.com/usherhq/usher/transport/internal/gateway/upstream"
	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/request"
)

// A gateway is a server without an engine. It forwards calls to its upstream, a node or another gateway, mostly over a long-lived
// connection called a link. It cannot verify keys or tokens, so it describes each call's sender as a [link.Client], which the
// upstream authenticates (relayedCallers).

func (s *Server) forwarder() *upstream.Forwarder {
	routes := s.api.Routes()
	seatsRoute := slices.IndexFunc(routes, func(route dispatch.Route) bool { return route.Pattern == api.SeatsPath })

	return &upstream.Forwarder{
		Mirrors: s.mirrors,
		Budget:  s.pipeline.Budget,
		Seats:   routes[seatsRoute],
		Client: func(r *dispatch.Request) link.Client {
			host := r.Conn.(interface{ Host() string }).Host()
			return s.callers.clientOf(r.Header, host, r.Caller)
		},
	}
}

// clientOf describes the sender of a request to this gateway. It includes all headers if an application authenticates callers
// itself, because it may need any of them.
func (c *callers) clientOf(h request.Header, host string, sender engine.Caller) link.Client {
	client := link.Client{
		Authorization: request.First(h.Values("Authorization")), Origin: request.First(h.Values("Origin")),
		Address: sender.Address, Local: sender.Locality == engine.LocalCaller, Foreign: !c.origins.trusts(h, host),
		Visitor: sender.Identity == onlyVisitor,
	}
	switch {
	case c.ownAuth():
		client.Host = host
		client.Header = request.HTTPHeader(h)
	case sender.Holder != "": // a middleware has restricted the caller
		client.Header = http.Header{dispatch.HolderHeader: {dispatch.HolderText(sender.Holder)}}
	}
	return client
}

// identified gives a websocket's handler a verified caller. On a gateway the pipeline has only presumed one, so the upstream is asked.
func (s *Server) identified(h handler) handler {
	if s.mirrors == nil {
		return h
	}
	return func(w http.ResponseWriter, r *http.Request) (err error) {
		source := s.mirrors.Upstream
		caller := engine.CallerFrom(r.Context())
		client := s.callers.clientOf(r.Header, r.Host, caller)

		// The websocket's subscriptions have no headers, so the client carries the holder of the opening request.
		named := r.Header[dispatch.HolderHeader]
		if named != nil && client.Header == nil {
			client.Header = http.Header{dispatch.HolderHeader: named}
		}

		if client.Authorization != "" || named != nil || source.Policy().OwnAuth {
			caller, err = source.Identify(r.Context(), client)
			if err != nil {
				return err
			}
		}

		// The calls that are later forwarded from this websocket find the client in the caller's Name.
		client.Socket = true
		caller.Locality = localIf(client.Local)
		caller.Name = client.Encode()
		return h(w, r.WithContext(engine.WithCaller(r.Context(), caller)))
	}
}

// newRelay returns the component that serves the gateways in front of this server.
func (s *Server) newRelay(cfg *Config, b *backend.Backend) *relay.Server {
	callers := relayedCallers{callers: s.callers}
	callers.gateway = callers.checkGateway
	if cfg.NoCalls {
		callers.gateway = func(context.Context) error { return errNoGateway }
	}

	// Gateways can be chained. CatchUp must wait until this server's reads show all acknowledged writes, so a gateway has its own
	// upstream catch up, and then calls Invalidate.
	config := relay.Config{Pipeline: s.pipeline, Live: s.live, Backend: b, Tick: s.limits.Tick, Drain: s.limits.Drain, Log: s.log}
	if mirrors := s.mirrors; mirrors != nil {
		config.Lines = mirrors.Lines
		config.CatchUp = func(ctx context.Context) error {
			defer mirrors.Upstream.Writes.Invalidate()
			_, err := upstream.Ask(ctx, mirrors.Upstream, link.CatchUp, struct{}{})
			return err
		}
	} else if cfg.Callers == nil && cfg.Intercept == nil {
		config.Batches = s.api
	}
	return relay.New(config)
}

var errNoGateway = &problem.Problem{Kind: problem.Forbidden, Detail: "only a gateway may relay calls: give it a key from usher key create --role gateway"}

// errUnknownGatewayKey refuses a gateway that expects a server that checks keys. This one may have been started on the wrong directory.
var errUnknownGatewayKey = &problem.Problem{Kind: problem.Unauthenticated, Detail: "the gateway has a key, but this server does not know it and needs none: is it the right cluster?"}

// openLink serves a gateway's request for a link. The permission check gets a context that outlives the request, because it is
// repeated while the link is open.
func (s *Server) openLink(w http.ResponseWriter, r *http.Request) error {
	ctx := engine.WithCaller(context.Background(), engine.CallerFrom(r.Context()))
	identity := engine.CallerFrom(ctx).Identity
	switch err := s.callers.gateway(ctx); {
	case r.Header["Authorization"] != nil && identity == dispatch.Stranger:
		return errUnknownGatewayKey
	case err != nil:
		return err
	case r.Header["Origin"] != nil || r.Header[dispatch.HolderHeader] != nil: // a page, or a buyer whom a proxy has authenticated
		return errNoGateway
	case r.Header["Authorization"] != nil && identity == nil:
		return errUnknownGatewayKey
	case s.mirrors != nil && !s.mirrors.Upstream.Connected():
		return fmt.Errorf("%w: this gateway has no upstream itself", engine.ErrNoQuorum)
	}
	clients := relayedCallers{callers: s.callers, gatewayIsLocal: engine.CallerFrom(ctx).Locality == engine.LocalCaller}
	return s.relay.Open(w, r, clients, func() error { return s.callers.gateway(ctx) })
}
