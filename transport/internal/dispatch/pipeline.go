package dispatch

import (
	"context"
	"fmt"
	"net/http"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/botcheck"
	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/request"
)

// Every API request goes through this file, whether it has arrived over HTTP, in a batch of calls or in a websocket frame. Before
// the request's body is parsed, the pipeline asks three questions about its sender, the caller:
//
//  1. Authentication: who is the caller? An API key or a buyer's token gives the caller an identity, which has a role.
//  2. Rate limit: has the caller made too many calls?
//  3. Authorization: does the caller's role have the permission that the route needs? A route is one method at one path.
//
// Two callers are special. The role access.Nobody is an anonymous visitor, who has only the public permissions. A nil identity is
// a trusted caller, who has full access. Unless the server is configured otherwise, local callers without credentials are trusted
// until the first API key is created.

// Serve serves one request and sends its response. [Pipeline.Match] must have looked up the request's path.
func (p *Pipeline) Serve(r *Request) {
	r.began = time.Now()
	p.StartSpan(r) // for tracing
	p.complete(r, p.respond)
}

// complete sends the result of respond to the client. It then reports the request to the server's hook, the metrics, the trace and the log.
func (p *Pipeline) complete(r *Request, respond func(*Request) (Response, error)) {
	p.Run(r, respond)
	if r.rest != nil {
		return
	}
	if p.Served != nil {
		p.Served(r)
	}
	p.End(r, time.Since(r.began))
}

// respond finds the request's route, checks that the caller may use the route, and returns the response of the route's handler.
func (p *Pipeline) respond(r *Request) (Response, error) {
	// Find the route. A path that contains "//" or ".." is redirected to its clean form instead.
	if r.redirect != "" {
		return Response{Status: http.StatusTemporaryRedirect, Location: r.redirect}, nil
	}
	route := r.Resource.route(r.Method)
	if route == nil {
		return Response{}, r.noRouteError()
	}

	// Some routes stream a large upload or download. Not every transport can carry that: a websocket frame cannot.
	if route.streams {
		if err := r.Conn.CanStream(); err != nil {
			return Response{}, err
		}
	}

	// Check the caller. The exception is a payment provider's webhook, which has no API key: its handler verifies the provider's
	// signature instead. A webhook that is nested in a batch or a websocket frame is checked like any other call.
	isDirectWebhook := route.IsProviderWebhook && !r.Nested
	if isDirectWebhook {
		r.ctx = engine.WithCaller(r.Conn.BaseContext(), engine.Caller{}) // a trusted caller
		r.Backend = p.Backend
	} else if err := p.checkCaller(r, route.Needs, route.exemptions); err != nil {
		return Response{}, err
	}

	// Give the handler what it needs besides the caller.
	r.addTracingToContext()
	r.addBotSolutionToContext()
	r.audit.enabled = route.audited
	r.audit.mayCarry = route.carriesAudit

	// A request that is expensive to serve waits here until the server has capacity for it.
	if err := r.waitForCapacity(route); err != nil {
		return Response{}, err
	}

	// The handler decodes the body and calls the engine.
	return route.handle(r)
}

// checkCaller authenticates, rate-limits and authorizes the caller of a route that needs the given permission. It returns the
// error for the client, or nil if the request may proceed. Either way, it stores the caller in r.Caller.
func (p *Pipeline) checkCaller(r *Request, needs access.Right, exempt exemptions) error {
	// Authenticate. The connection verifies the key or token, and returns a context that carries the caller.
	ctx, authErr := r.Conn.Authenticate()
	r.ctx = ctx
	r.Caller = engine.CallerFrom(ctx)
	if authErr != nil {
		// The error is not returned yet. The caller continues as an anonymous visitor, so that guessing tokens is rate-limited.
		r.Caller = engine.Caller{Identity: &access.Identity{Role: access.Nobody}, Address: r.Caller.Address, Locality: r.Caller.Locality}
		r.callerChanged = true // The caller in ctx is outdated now.
	}

	// The later steps reach the server through the request.
	r.pipeline = p
	r.Backend = p.Backend
	r.Limiter = p.Limiter

	// Apply the rate limit, unless the request has already been counted elsewhere, as by the gateway that has forwarded it.
	if !r.Counted {
		if err := p.Limiter.Call(r.Caller); err != nil {
			return err
		}
	}

	// Now reject a bad key or token, unless the route is so public that it does not matter.
	if authErr != nil && !p.toleratesBadCredentials(needs, exempt) {
		return authErr
	}

	if needs != access.See && r.isHiddenGuest() {
		return ErrHiddenAddress
	}

	// Authorize. The caller needs either a link that opens this route, or a role with the permission.
	if r.isOpenedByLink(exempt) {
		return nil
	}
	return Authorize(ctx, r.Caller.Identity, needs)
}

// exemptions lists the ways in which a route relaxes the checks of its caller. Most routes have none.
type exemptions struct {
	// evenIfClosed makes a public route available on a closed server, which is one that rejects all callers until its first API
	// key has been created.
	evenIfClosed bool
	// orderLinks allows the token in an order link, with which a buyer opens one booking without signing in.
	orderLinks bool
	// renewalLinks allows the token in a renewal link, with which a subscriber renews a season ticket.
	renewalLinks bool
}

// toleratesBadCredentials reports whether a route is served even though authentication has failed. That is so for the routes that
// only show public data (access.See), so that a page whose token has expired still shows the seat map.
func (p *Pipeline) toleratesBadCredentials(needs access.Right, exempt exemptions) bool {
	if needs != access.See {
		return false
	}
	return exempt.evenIfClosed || !p.Closed()
}

// isOpenedByLink reports whether the caller has the token of an order link or a renewal link, and the route accepts that token in
// place of a permission.
func (r *Request) isOpenedByLink(exempt exemptions) bool {
	identity := r.Caller.Identity
	isLink := identity != nil && identity.Booking != "" // only the token of a link names a booking
	if !isLink {
		return false
	}
	if exempt.renewalLinks && identity.IsRenewalLink() {
		return true
	}
	return exempt.orderLinks && identity.Booking == r.Path("booking_id")
}

// Authorize returns nil if identity has the permission. Otherwise it returns an error that tells the client what is missing.
func Authorize(ctx context.Context, identity *access.Identity, needs access.Right) error {
	if identity.May(needs) { // a nil identity, the trusted caller, may do everything
		return nil
	}

	// The caller is refused. Choose the most helpful explanation. A Problem is an error with an HTTP status and a text for the client.
	if reason, expired := ctx.Value(expiredKey{}).(error); expired {
		return reason
	}
	if identity.Booking != "" {
		return &problem.Problem{Kind: problem.Forbidden, Detail: "the token of a link reaches only its own booking or renewal"}
	}
	if identity == Stranger {
		return errStranger
	}
	if identity.Role == access.Nobody {
		return fmt.Errorf("%w: send a key or a buyer's token, as Authorization: Bearer …", access.ErrUnauthenticated)
	}
	allowedRoles := request.Joined(access.RolesWith(needs))
	detail := fmt.Sprintf("a caller with the role %s may not do this; it needs one of %s", identity.Role, allowedRoles)
	return &problem.Problem{Kind: problem.Forbidden, Detail: detail}
}

// Stranger is the identity of a caller who is not local, on a server without keys. It is an anonymous visitor, whose refusals say why
// it is not trusted. It must not be modified.
var Stranger = &access.Identity{Role: access.Nobody}

var errStranger = fmt.Errorf("%w: this server has no keys yet, and trusts only direct callers on its own machine, not those with a proxy or "+
	"another host name: run usher key create there, and send the key", access.ErrUnauthenticated)

// Expired returns a context in which the caller of ctx has become an anonymous visitor. It is for a websocket that stays open after
// its token has expired. Public calls still work, and Authorize rejects all others with reason.
func Expired(ctx context.Context, reason error) context.Context {
	former := engine.CallerFrom(ctx)
	visitor := engine.Caller{
		Name:     former.Name, // a gateway needs the name to forward the visitor's calls
		Identity: &access.Identity{Role: access.Nobody},
		Address:  former.Address,
		Locality: former.Locality,
	}
	return context.WithValue(engine.WithCaller(ctx, visitor), expiredKey{}, reason)
}

// expiredKey is the context key under which Expired stores its reason.
type expiredKey struct{}

// Admit authenticates, rate-limits and authorizes a request's caller, without any exemptions. It is for requests that bypass
// Serve, such as the claims of a batch, which are handed to the engine together.
func (p *Pipeline) Admit(r *Request, needs access.Right) error {
	return p.checkCaller(r, needs, exemptions{})
}

// addBotSolutionToContext puts the client's solution to a bot challenge, which arrives in a header, into the request's context.
// The routes that are protected against bots verify it there. If the context already has the solution of an enclosing request,
// this request's own replaces it, even if that is empty.
func (r *Request) addBotSolutionToContext() {
	solution := r.Header.Values(botcheck.Header)
	if len(solution) > 0 || botcheck.InContext(r.ctx) {
		r.ctx = botcheck.With(r.ctx, request.First(solution), r.ResponseHeader())
	}
}
