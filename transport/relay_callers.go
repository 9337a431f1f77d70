package transport

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/gateway/link"
	"github.com/usherhq/usher/transport/internal/gateway/relay"
	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/proxy"
	"github.com/usherhq/usher/transport/internal/request"
)

// relayedCallers authenticates a gateway by its own key, and its clients by the [link.Client] that comes with each call. If this
// server is a gateway too, it asks its own upstream.
type relayedCallers struct {
	*callers
	gatewayIsLocal bool
}

// decodeClient counts a client as local only if every hop from it to this server is.
func (c relayedCallers) decodeClient(encoded string) (link.Client, error) {
	client, err := link.DecodeClient(encoded)
	client.Local = client.Local && c.gatewayIsLocal
	return client, err
}

func (c relayedCallers) checkGateway(ctx context.Context) error {
	// With Config.Callers, a gateway needs its role explicitly, and full access is not enough. It supplies all headers of relayed
	// calls, so it could pose as anybody to the application's check.
	identity := engine.CallerFrom(ctx).Identity
	if identity == nil && c.ownAuth() {
		return errNoGateway
	}
	if !identity.May(access.Relay) {
		if identity.Role == access.Nobody {
			return fmt.Errorf("%w: %s", access.ErrUnauthenticated, errNoGateway.Detail)
		}
		return errNoGateway
	}

	// The gateway's key may have been revoked since the link was opened.
	return socketCallers{callers: c.callers}.still(ctx)
}

// ofRequest authenticates the client of a call that a gateway has sent as an HTTP request, and not over its link.
func (c relayedCallers) ofRequest(r *http.Request) (context.Context, error) {
	// A request that is refused before its client is known counts as coming from the gateway's address.
	gateway, err := c.gatewayOf(r)
	refuse := func(err error) (context.Context, error) {
		return engine.WithCaller(r.Context(), engine.Caller{Address: gateway.Address}), err
	}
	if err != nil {
		return refuse(err)
	}

	c.gatewayIsLocal = proxy.IsLocal(r)
	encoded, base64Err := base64.StdEncoding.DecodeString(r.Header.Get(link.ClientHeader))
	client, clientErr := c.decodeClient(string(encoded))
	if base64Err != nil || clientErr != nil {
		return refuse(problem.BadField(link.ClientHeader, "is malformed"))
	}

	// Config.Callers may change the headers or replace the body of asSent, and the route must see these changes.
	asSent := c.requestOf(r.Context(), &client, func() *http.Request { return r })
	caller, err := c.ofClient(r.Context(), &client, asSent)
	if asSent != nil {
		adoptHeader(r.Header, &client, asSent)
		if !client.Socket {
			r.Body = asSent.Body
		}
	}
	return engine.WithCaller(r.Context(), caller), err
}

// gatewayOf authenticates a request's gateway as if it had asked to open a link.
func (c relayedCallers) gatewayOf(r *http.Request) (engine.Caller, error) {
	asGateway := r.Clone(r.Context())
	asGateway.Method = http.MethodGet
	asGateway.URL = &url.URL{Path: link.Path}
	asGateway.Pattern = link.Path
	asGateway.Body = http.NoBody
	asGateway.ContentLength = 0
	asGateway.Header.Set("Authorization", "Bearer "+r.Header.Get(link.KeyHeader))
	caller, err := c.of(asGateway, localityOf(r))

	// On a gateway, c.of has only guessed the caller from the form of the key, which does not work for an application's own keys.
	if c.upstream != nil && c.ownAuth() {
		caller, err = c.upstream.Identify(r.Context(), link.Client{Authorization: asGateway.Header.Get("Authorization"), Address: caller.Address})
	}
	if err == nil {
		err = c.gateway(engine.WithCaller(r.Context(), caller))
	}
	return caller, err
}

// OfCall authenticates the client of a call that has come over a link. expired reports that the call is from a websocket whose
// credentials are no longer valid.
func (c relayedCallers) OfCall(ctx context.Context, encoded string, r *dispatch.Request) (_ engine.Caller, expired bool, _ error) {
	client, err := c.decodeClient(encoded)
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
	if err == nil {
		caller, err = c.vetted(caller, r)
	}
	return caller, client.Socket && errors.Is(err, access.ErrUnauthenticated), err
}

func (c relayedCallers) OfSocket(ctx context.Context, encoded string) (engine.Caller, error) {
	client, err := c.decodeClient(encoded)
	if err != nil {
		return engine.Caller{}, err
	}
	if c.upstream != nil {
		return c.upstream.Identify(ctx, client)
	}
	asSent := c.requestOf(ctx, &client, socketRequest)
	caller, err := c.ofClient(ctx, &client, asSent)

	// Config.Callers can limit a websocket to one holder by setting a header. Relayed subscriptions have no headers, so the
	// caller has to carry that holder.
	if asSent != nil && caller.Holder == "" {
		caller.Holder = holderIn(asSent.Header)
	}
	return caller, err
}

// impossibleHolder is a holder that no subscription can name.
const impossibleHolder = "\x00"

func holderIn(h http.Header) string {
	holder, err := dispatch.SocketHolder("", h[dispatch.HolderHeader], "")
	if err != nil {
		return impossibleHolder
	}
	return holder
}

func socketRequest() *http.Request {
	return &http.Request{Method: http.MethodGet, URL: &url.URL{Path: livePath}, Pattern: livePath, Body: http.NoBody}
}

// requestOf rebuilds a client's request for Config.Callers, or returns nil if that is not set. call builds the request without
// its headers.
func (c relayedCallers) requestOf(ctx context.Context, client *link.Client, call func() *http.Request) *http.Request {
	if c.check == nil {
		return nil
	}
	if client.Socket {
		call = socketRequest
	}
	return client.Complete(ctx, call())
}

// adoptHeader copies into h what Config.Callers has changed in checked, so that the route sees the same headers as on a direct
// connection.
func adoptHeader(h http.Header, client *link.Client, checked *http.Request) http.Header {
	// For a call on a websocket, checked is the opening request. A call that names a different holder ends up with two values,
	// and is rejected.
	if client.Socket {
		if holder := checked.Header[dispatch.HolderHeader]; !slices.Equal(holder, h[dispatch.HolderHeader]) {
			h[dispatch.HolderHeader] = append(h[dispatch.HolderHeader], holder...)
		}
		return h
	}

	// The check may have deleted some of the client's headers. client.Header is nil if the gateway makes the call on its own behalf.
	if client.Header != nil {
		maps.DeleteFunc(h, func(name string, _ []string) bool { return link.Travels(name) })
	}
	maps.Copy(h, checked.Header)
	return h
}

func (c relayedCallers) ofClient(ctx context.Context, client *link.Client, asSent *http.Request) (caller engine.Caller, err error) {
	from := localIf(client.Local)
	switch {
	case client.Visitor && client.Authorization == "":
		caller, err = c.visitor()
		caller.Locality = from
	case asSent != nil:
		caller, err = c.of(asSent, from)
	default:
		caller, err = c.with(ctx, client.Authorization, client.Origin, from)
	}
	caller.Address = client.Address

	// A gateway keeps the client in the caller's Name, to forward it later.
	if c.upstream != nil {
		caller.Name = client.Encode()
		return caller, err
	}

	// The gateway may have restricted a caller whom this server would trust.
	if err == nil && caller.Identity == nil {
		if client.Visitor {
			caller.Identity = onlyVisitor
		} else {
			caller, err = dispatch.NamedBuyer(caller, client.Header[dispatch.HolderHeader])
		}
	}

	// A websocket stays confined even if no venue allows its origin any longer.
	if err == nil && client.Foreign {
		if venues, _ := c.origins.venuesOf(client.Origin); len(venues) > 0 || client.Socket {
			return c.origins.confine(caller, client.Origin)
		}
	}
	return caller, err
}

// Policy tells a gateway what it needs to know to serve clients itself.
func (c relayedCallers) Policy(ctx context.Context, r link.PolicyRequest) (link.Policy, error) {
	if c.upstream != nil {
		return c.upstream.PolicyFor(ctx, r)
	}

	// If a lineage that the gateway knows shows that a restored cluster has replaced this one, Meet makes the engine stop selling.
	lineage := c.backend.Node.Meet(r.Restored[:min(len(r.Restored), link.MaxRestored)]...)
	if why, ok := errors.AsType[*engine.OtherClusterError](c.backend.Engine.Ready()); ok && !why.ReplacedAt.IsZero() {
		return link.Policy{Lineage: &lineage, Replaced: true, NotReady: problem.Trimmed(why)}, nil
	}

	if err := c.knowsKeys(); err != nil {
		return link.Policy{}, err
	}
	policy := link.Policy{Lineage: &lineage, OwnAuth: c.ownAuth(), Trusting: !c.ownAuth(), NotReady: relay.NotReady(c.backend), InvalidKeys: map[string]string{}}
	policy.Name = link.ClusterName(lineage)
	policy.Isolated = c.backend.Engine.Admin().Isolated()
	policy.OnlyLocal = policy.Trusting && !c.trust
	policy.LocalSandbox = c.localSandbox
	if venues := c.backend.Integrations; venues != nil {
		policy.Origins = venues.AllOrigins()
	}
	if c.access == nil || policy.OwnAuth {
		return policy, nil
	}

	for _, id := range r.KeyIDs[:min(len(r.KeyIDs), link.MaxKeyIDs)] {
		if err := c.access.CheckKey(id); errors.Is(err, access.ErrUnauthenticated) {
			policy.InvalidKeys[id] = problem.Trimmed(err)
		}
	}
	hasKeys, err := c.access.HasKeys()
	policy.Trusting = !hasKeys || c.trust
	policy.OnlyLocal = !hasKeys && !c.trust
	return policy, err
}
