package upstream

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/netip"
	"net/url"
	"strings"

	"go.opentelemetry.io/otel/trace"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/internal/timing"
	"github.com/usherhq/usher/transport/internal/api"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/gateway/link"
	"github.com/usherhq/usher/transport/internal/limits"
	"github.com/usherhq/usher/transport/internal/observe"
	"github.com/usherhq/usher/transport/internal/request"
)

// Forwarder serves a gateway's calls: seat maps from the mirror, other public reads from the cache, and the rest from the
// upstream. Its methods are safe for concurrent use.
type Forwarder struct {
	Mirrors *Mirrors
	// Seats is a node's route for seat maps, reading from Mirrors.
	Seats dispatch.Route
	// Client describes the sender of an HTTP request.
	Client func(*dispatch.Request) link.Client
	Budget limits.Budget

	throttle throttle
}

type handler = func(*dispatch.Request) (dispatch.Response, error)

func (f *Forwarder) Routes(ofNode []dispatch.Route) (routes []dispatch.Route) {
	for _, route := range ofNode {
		routes = append(routes, route.Relayed(keepingCaller(f.handlerOf(route))))
	}
	return routes
}

// keepingCaller rejects a call that another gateway has relayed over HTTP if that gateway's key could not be verified. Its
// link.ClientHeader is then not believed, and the call would be forwarded without its client.
func keepingCaller(h handler) handler {
	return func(r *dispatch.Request) (dispatch.Response, error) {
		if r.Caller.Name == "" && !r.Resource.IsProviderWebhook && r.Header.Values(link.ClientHeader) != nil {
			return dispatch.Response{}, fmt.Errorf("%w: the key of the gateway that has relayed this call could not be verified", engine.ErrNoQuorum)
		}
		return h(r)
	}
}

func (f *Forwarder) handlerOf(route dispatch.Route) handler {
	isAboutPolicy := strings.HasPrefix(route.Pattern, "/v1/keys") || strings.HasSuffix(route.Pattern, "/origins") ||
		route.Pattern == api.GuestRotationPath
	switch {
	case route.IsLong():
		return f.stream
	case route.Pattern == api.SeatsPath && route.Method == http.MethodGet:
		return f.seats
	case route.Pattern == api.DrawChunkPath:
		return f.drawChunk
	case route.Needs == access.See && route.Method == http.MethodGet:
		return f.shared
	case route.Method != http.MethodGet && isAboutPolicy:
		return f.changePolicy
	}
	return f.call
}

// seats serves a seat map from the mirror if it can. The mirror holds only single, published events, and does not know each seat's
// exact version.
func (f *Forwarder) seats(r *dispatch.Request) (dispatch.Response, error) {
	if asksForSpan(r) {
		return f.shared(r)
	}
	if !needsNode(r) {
		if res, err := f.Seats.Handle(r); !errors.Is(err, engine.ErrUnknownEvent) {
			return res, err
		}
	}
	return f.call(r)
}

func asksForSpan(r *dispatch.Request) bool {
	q := r.URL.RawQuery
	if !strings.Contains(q, "through") && !strings.Contains(q, "%") {
		return false // as for nearly all reads, without parsing
	}
	values, _ := url.ParseQuery(q)
	return values.Has("through")
}

func needsNode(r *dispatch.Request) bool {
	q := r.URL.RawQuery
	if !strings.Contains(q, "consistency") && !strings.Contains(q, "versions") && !strings.Contains(q, "%") {
		return false
	}
	values, _ := url.ParseQuery(q)
	wantsStronger := values.Has("consistency") && values.Get("consistency") != "stale"
	return wantsStronger || values.Has("versions")
}

func (f *Forwarder) shared(r *dispatch.Request) (dispatch.Response, error) {
	key, usual := keyOf(r)
	if !usual || needsNode(r) {
		return f.call(r)
	}
	entry, err := f.Mirrors.cache.get(r.Context(), key)
	if err != nil {
		return dispatch.Response{}, err
	}
	if !entry.shareable {
		return f.call(r)
	}

	// The cache holds what a caller without credentials gets. Unless that is marked public, other callers may be entitled to more.
	if !entry.public && f.maySeeMore(r) {
		return f.call(r)
	}
	return entry.responseTo(r), nil
}

// maySeeMore reports whether a caller may see more of an event than a visitor sees.
func (f *Forwarder) maySeeMore(r *dispatch.Request) bool {
	client, _ := f.clientOf(r)
	policy := f.Mirrors.Upstream.Policy()
	isTrustedAsLocal := policy.OnlyLocal && client.Local
	return policy.OwnAuth || isTrustedAsLocal || !access.SeesOnlyPublic(request.BearerToken(client.Authorization))
}

// changePolicy forwards a change of keys or origins, which takes effect here before its caller gets the response.
func (f *Forwarder) changePolicy(r *dispatch.Request) (dispatch.Response, error) {
	res, err := f.call(r)
	if err == nil && res.Status < http.StatusMultipleChoices {
		_ = f.Mirrors.Upstream.RefreshPolicy(r.Context()) // or else with the next poll
	}
	return res, err
}

// clientOf returns the client for whom a call is made, which is empty for a provider webhook.
func (f *Forwarder) clientOf(r *dispatch.Request) (c link.Client, encoded string) {
	switch {
	case r.Caller.Name != "":
		c, _ = link.DecodeClient(r.Caller.Name) // it was decoded or made when the caller was authenticated
		return c, r.Caller.Name
	case !r.Resource.IsProviderWebhook:
		c = f.Client(r)
	}
	return c, c.Encode()
}

func callOf(r *dispatch.Request, client string) *link.Call {
	return &link.Call{Client: client, Method: r.Method, Target: r.URL.RequestURI(), Header: r.Header, Body: r.Text, Nested: r.Nested, Counted: r.Counted, RequestID: r.RequestID()}
}

type upstreamWait struct {
	timed timing.Wait
	span  trace.Span // nil unless the request is sampled
}

// awaitUpstream begins a wait, whose span becomes the parent of c.
func awaitUpstream(r *dispatch.Request, c *link.Call) (w upstreamWait) {
	w.span, c.Traceparent = observe.StartUpstream(r.Span)
	w.timed = r.Times.Begin(timing.Upstream)
	return w
}

func (w upstreamWait) end() {
	w.timed.End()
	if w.span != nil {
		w.span.End()
	}
}

func (f *Forwarder) call(r *dispatch.Request) (dispatch.Response, error) {
	client, encoded := f.clientOf(r)
	c := callOf(r, encoded)
	class := Write
	switch {
	case c.IsRead():
		class = Read
	case r.Resource.Pattern == api.JoinPath:
		class = Join
	}

	if refusal, ok := f.throttle.find(&client, class); ok {
		return responseOf(refusal), nil
	}

	if !c.IsRead() && c.Body == "" {
		_, length := r.Conn.OpenBody(request.MaxList)
		if shouldStreamBody(r, length) {
			return f.stream(r)
		}
		if length != 0 {
			body, err := r.OpaqueBody(request.MaxList)
			if err != nil {
				return dispatch.Response{}, err
			}
			c.Body = string(body)
		}
	}

	// A read that is retried over HTTP must not be rate-limited twice.
	wait := awaitUpstream(r, c)
	res, err := f.Mirrors.Upstream.Call(r.Context(), class, client.Address, c)
	wait.end()
	if err == nil && res.Status == link.UseHTTP {
		r.Counted = true
		c.Counted = true
		return f.longRead(r, client.Address, c)
	}
	f.throttle.note(&client, class, res)
	return responseOf(res), err
}

// shouldStreamBody takes a length of -1 if none is declared.
func shouldStreamBody(r *dispatch.Request, length int64) bool {
	mayBeLong := length < 0 || length > limits.SmallBody
	awaitsPermission := r.Header.Values("Expect") != nil // the node must decide whether the client sends the body
	if !mayBeLong && !awaitsPermission {
		return false
	}
	return r.Conn.CanStream() == nil
}

// longRead retries over HTTP a read whose response is too long for the link.
func (f *Forwarder) longRead(r *dispatch.Request, from netip.Addr, c *link.Call) (dispatch.Response, error) {
	if r.Conn.CanStream() == nil {
		return f.stream(r)
	}
	ctx, cancel := context.WithTimeout(r.WithTurn(r.Context()), fetchTimeout)
	defer cancel()
	if err := r.TakeTurn(); err != nil { // bounds the bodies in memory
		return dispatch.Response{}, err
	}
	defer awaitUpstream(r, c).end()
	res, err := readWhole(ctx, f.Mirrors.Upstream, from, c)
	if err == errDownload { // a transport without streams rejects this Stream with its own error message
		return dispatch.Response{Type: res.Type, Stream: func(http.ResponseWriter, *http.Request) error { return err }}, nil
	}
	return responseOf(res), err
}

func responseOf(res link.Response) dispatch.Response {
	return dispatch.Response{Status: res.Status, Type: res.Type, Location: res.Location, Header: res.Header, Body: res.Body}
}
