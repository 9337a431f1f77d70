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

// The caller is authenticated, rate-limited and authorized, in that order, before the body is parsed. The role access.Nobody is
// an anonymous visitor. A nil identity is a trusted caller with full access. By default, local callers without credentials are
// trusted until the first API key is created.

// Serve serves one request and sends its response. [Pipeline.Match] must have looked up the request's path.
func (p *Pipeline) Serve(r *Request) {
	r.began = time.Now()
	p.StartSpan(r)
	p.complete(r, p.respond)
}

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

func (p *Pipeline) respond(r *Request) (Response, error) {
	if r.redirect != "" {
		return Response{Status: http.StatusTemporaryRedirect, Location: r.redirect}, nil
	}
	if p.CheckCluster != nil { // first, since whatever else another cluster says is misleading
		if err := p.CheckCluster(r); err != nil {
			return Response{}, err
		}
	}
	route := r.Resource.route(r.Method)
	if route == nil {
		return Response{}, r.noRouteError()
	}

	if route.streams {
		if err := r.Conn.CanStream(); err != nil {
			return Response{}, err
		}
	}

	// A provider webhook has no API key: its handler verifies the signature instead. In a batch or a websocket, it is checked
	// like any other call.
	isDirectWebhook := route.IsProviderWebhook && !r.Nested
	if isDirectWebhook {
		r.ctx = engine.WithCaller(r.Conn.BaseContext(), engine.Caller{}) // a trusted caller
		r.Backend = p.Backend
	} else if err := p.checkCaller(r, route.Needs, route.exemptions); err != nil {
		return Response{}, err
	}

	r.addTracingToContext()
	r.addBotSolutionToContext()
	r.audit.enabled = route.audited
	r.audit.mayCarry = route.carriesAudit
	r.attempt.route = route

	if err := r.waitForCapacity(route); err != nil {
		return Response{}, err
	}

	return route.handle(r)
}

// checkCaller authenticates, rate-limits and authorizes the caller. It sets r.Caller even if it returns an error.
func (p *Pipeline) checkCaller(r *Request, needs access.Right, exempt exemptions) error {
	ctx, authErr := r.Conn.Authenticate()
	r.ctx = ctx
	r.Caller = engine.CallerFrom(ctx)
	if authErr != nil {
		// Continue as an anonymous visitor for now, so that guessing tokens is rate-limited.
		r.Caller = engine.Caller{Identity: &access.Identity{Role: access.Nobody}, Address: r.Caller.Address, Locality: r.Caller.Locality}
		r.callerChanged = true
	}

	r.pipeline = p
	r.Backend = p.Backend
	r.Limiter = p.Limiter

	if !r.Counted {
		if err := p.Limiter.Call(r.Caller); err != nil {
			return err
		}
	}

	if authErr != nil && !p.toleratesBadCredentials(needs, exempt) {
		return authErr
	}

	if needs != access.See && r.isHiddenGuest() {
		return ErrHiddenAddress
	}

	if r.isOpenedByLink(exempt) {
		return nil
	}
	return r.explainNamedBuyer(Authorize(ctx, r.Caller.Identity, needs))
}

type exemptions struct {
	evenIfClosed bool
	orderLinks   bool
	renewalLinks bool
}

// toleratesBadCredentials exempts public data, so that a page whose token has expired still shows the seat map.
func (p *Pipeline) toleratesBadCredentials(needs access.Right, exempt exemptions) bool {
	if needs != access.See {
		return false
	}
	return exempt.evenIfClosed || !p.Closed()
}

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

// Authorize returns nil if identity has the permission, and otherwise an error that says what is missing.
func Authorize(ctx context.Context, identity *access.Identity, needs access.Right) error {
	if identity.May(needs) {
		return nil
	}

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

// Stranger is the anonymous identity of a caller who is not local, on a server without keys. Its refusals say why it is not
// trusted. It must not be modified.
var Stranger = &access.Identity{Role: access.Nobody}

var errStranger = fmt.Errorf("%w: this server has no keys yet, and trusts only direct callers on its own machine, not those with a proxy or "+
	"another host name: run usher key create there, and send the key", access.ErrUnauthenticated)

// Expired makes the caller an anonymous visitor, for a websocket that outlasts its token. Authorize then rejects all but public
// calls with reason.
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

type expiredKey struct{}

// Admit checks the caller of a request that bypasses Serve, without any exemptions.
func (p *Pipeline) Admit(r *Request, needs access.Right) error {
	return p.checkCaller(r, needs, exemptions{})
}

// addBotSolutionToContext passes the solution to a bot challenge on to the route. It replaces the solution of an enclosing
// request, even if this request has none.
func (r *Request) addBotSolutionToContext() {
	solution := r.Header.Values(botcheck.Header)
	if len(solution) > 0 || botcheck.InContext(r.ctx) {
		r.ctx = botcheck.With(r.ctx, request.First(solution), r.ResponseHeader())
	}
}
