package dispatch

import (
	"context"
	"net/http"

	"github.com/usherhq/usher/engine/access"
)

// Define makes a route from four functions, so that all routes decode, audit and check requests in the same order. They run after
// the caller has been authorized.
//
//   - read decodes the request. It gets no body if what the path names is unknown or out of scope.
//   - scope checks that the caller may touch these events, holds or bookings; see package scope.
//   - call is the engine's method. Config.Intercept runs around it.
//   - reply turns the result into the response.
//
// A write that needs an operator's permission is audited. Define panics if permission or scope is missing.
//
//go:noinline
func Define[In, Out any](method, pattern string, permission access.Right, scope func(*Request, In) error,
	read func(*Request) In, call func(context.Context, In) (Out, error), reply func(Out) Response) Route {
	// This function is compiled again for each route, so it contains only the steps that need In or Out. Inlining would add a copy.
	return newRoute(method, pattern, permission, scope != nil, func(r *Request) (Response, error) {
		// read may take over the check of If-Match.
		r.conditional = method != http.MethodGet
		r.beginPeek()
		in := read(r)

		err := r.afterRead()
		if err == nil {
			err = scope(r, in)
		}
		var out Out
		if err == nil && r.pipeline.Intercept != nil {
			out, err = intercepted(r, in, call)
		} else if err == nil {
			if err = r.beforeCall(); err == nil {
				out, err = call(r.Context(), in)
				err = r.endAttempt(err)
			}
		}
		if suspended, ok := err.(*suspension[Out]); ok {
			r.until = suspended.until
			r.rest = func(r *Request) (Response, error) {
				out, err := suspended.rest()
				return conclude(r, out, err, reply)
			}
			return Response{}, nil
		}
		return conclude(r, out, err, reply)
	})
}

func conclude[Out any](r *Request, out Out, err error, reply func(Out) Response) (Response, error) {
	if err != nil {
		r.failAudit(err)
		return Response{}, err
	}
	r.applied = true
	res := reply(out)
	r.endAudit(&res)
	return res, nil
}

func newRoute(method, pattern string, permission access.Right, hasScope bool, handle func(*Request) (Response, error)) Route {
	isKnownPermission := permission == Signed || len(access.RolesWith(permission)) > 0
	if !hasScope || !isKnownPermission {
		panic("dispatch: " + method + " " + pattern + " needs a permission and a scope")
	}
	route := Route{Method: method, Pattern: pattern, Needs: permission, handle: handle}
	route.audited = method != http.MethodGet && needsOperator(permission)
	if permission == Signed {
		route.Needs = ""
		route.IsProviderWebhook = true
	}
	return route
}

// afterRead returns an error if the request is invalid or denied. It begins the audit entry before the scope check, so that the
// log shows rejected attempts too.
func (r *Request) afterRead() error {
	// Invalid input is not audited. A denied request is, although its unread body makes it invalid as well.
	if err := r.Decoded(); err != nil && r.input.denied == nil {
		return err
	}
	r.endParsingTurn()
	if err := r.beginAudit(); err != nil {
		return err
	}
	return r.input.denied
}

func (r *Request) beforeCall() error {
	if err := r.checkCondition(); err != nil {
		return err
	}
	if err := r.takeTurnIfCostlyWrite(); err != nil {
		return err
	}
	return r.beginAttempt()
}

// Route is one call that clients can make. Only Define, Public, Files and Relayed make routes.
type Route struct {
	Method  string
	Pattern string       // a path, in which {name} stands for one segment
	Needs   access.Right // the permission that a caller needs; "" if IsProviderWebhook
	// IsProviderWebhook marks a provider's webhook. Its signature authenticates the sender, and pages of other origins may not call it.
	IsProviderWebhook bool

	streams      bool
	costly       bool
	audited      bool
	carriesAudit bool
	remembered   bool
	replaces     bool
	expires      bool
	exemptions   exemptions
	etag         func(*Request) (string, error) // returns the current ETag of a GET route; may be nil
	handle       func(*Request) (Response, error)
}

// Signed is the permission of a route that verifies the sender's signature itself. In a batch or over a websocket, only
// callers who are trusted with everything may use such a route.
const Signed access.Right = "signed"

// Public makes a GET route that is open to everybody, and so has no scope. It panics for a permission that needs a key.
// Config.Intercept runs around all of handle, so that no cached response passes it.
func Public(pattern string, permission access.Right, handle func(*Request) (Response, error)) Route {
	return Files(pattern, permission, func(r *Request) (Response, error) {
		if r.pipeline.Intercept == nil {
			return handle(r)
		}
		return intercepted(r, None{}, func(context.Context, None) (Response, error) { return handle(r) })
	})
}

// Files is like Public, but for static files, which are no operation of the engine and so are not intercepted.
func Files(pattern string, permission access.Right, handle func(*Request) (Response, error)) Route {
	if !access.Nobody.May(permission) {
		panic("dispatch: GET " + pattern + " is not public: use Define")
	}
	return Route{Method: http.MethodGet, Pattern: pattern, Needs: permission, handle: handle}
}

// Handle runs the route's handler. The request's caller must have been checked, as by [Pipeline.Admit].
func (t Route) Handle(r *Request) (Response, error) { return t.handle(r) }

func (t Route) IsLong() bool { return t.streams }

// Then lets amend change each successful response of the route.
func (t Route) Then(amend func(*Request, Response) (Response, error)) Route {
	handle := t.handle
	t.handle = func(r *Request) (Response, error) {
		res, err := handle(r)
		if err != nil {
			return res, err
		}
		return amend(r, res)
	}
	return t
}

// Relayed returns a gateway's version of the route. It is open to everybody, because handle leaves all checks to a node.
func (t Route) Relayed(handle func(*Request) (Response, error)) Route {
	return Route{Method: t.Method, Pattern: t.Pattern, Needs: access.See, IsProviderWebhook: t.IsProviderWebhook, streams: t.streams, handle: handle}
}

// Long marks a route whose request or response can be a long stream. Only the main listener serves it.
func (t Route) Long() Route {
	t.streams = true
	return t
}

// EvenIfClosed marks a public route that is served even before the server has its first API key.
func (t Route) EvenIfClosed() Route {
	t.exemptions.evenIfClosed = true
	return t
}

// ForOrderLinks opens the route to renewal links, and to an order link whose booking is the path's {booking_id}, although their
// tokens lack the permission.
func (t Route) ForOrderLinks() Route {
	t.exemptions.orderLinks = true
	t.exemptions.renewalLinks = true
	return t
}

// ForRenewalLinks opens the route to the token of a renewal link, although it lacks the permission. The engine hides the holder's
// other holds and bookings from the token.
func (t Route) ForRenewalLinks() Route {
	t.exemptions.renewalLinks = true
	return t
}

// Costly marks a call that can take milliseconds of CPU, and so needs a turn. Its cost may grow with the organizer's data, but no
// faster. A call without this mark must have a small, constant cost.
func (t Route) Costly() Route {
	t.costly = true
	return t
}

// CarriesAudit lets a frequent call's own command carry its entry in the audit log, which saves two commands in the directory. The
// engine's method must make its first change with a single command in a group of events, proposed with the request's context.
func (t Route) CarriesAudit() Route {
	t.carriesAudit = true
	return t
}

// Unaudited leaves an operators' route out of the audit log, such as a POST that only checks something or writes its own entry.
func (t Route) Unaudited() Route {
	t.audited = false
	return t
}
