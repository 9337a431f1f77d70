package dispatch

import (
	"context"
	"net/http"

	"github.com/usherhq/usher/engine/access"
)

// Route is one call that clients can make. Only Define, Public and Relayed make routes.
type Route struct {
	Method  string
	Pattern string       // a path, in which {name} stands for one segment
	Needs   access.Right // "" if FromServers
	// FromServers marks a webhook. Its signature authenticates the sender, and pages of other origins may not call it.
	FromServers bool

	long    bool
	costly  bool
	audited bool
	always  bool // see EvenIfClosed
	links   links
	etag    func(*Request) (string, error)   // see Tagged
	handle  func(*Request) (Response, error) // nil if the engine lacks the operation
}

// Signed is the permission of a route that verifies the sender's signature itself. In a batch or over a websocket, only
// callers who are trusted with everything may use it.
const Signed access.Right = "signed"

// Define makes a route.
//
//   - permission says which roles may call it, and scope which events, holds or bookings; see package scope.
//   - read decodes everything that a request may contain. It gets no body if the path's subject is unknown or out of scope.
//   - call is the engine's method, and knows nothing of HTTP. If it is nil, the route is not served.
//   - reply makes the response.
//
// A write that needs an operator's permission is recorded in the audit log. Define panics if permission or scope is missing.
//
//go:noinline
func Define[In, Out any](method, pattern string, permission access.Right, scope func(*Request, In) error,
	read func(*Request) In, call func(context.Context, In) (Out, error), reply func(Out) Response) Route {
	// This function is compiled again for each route, so it has only the steps that need In or Out. Inlining would add a copy.
	return newRoute(method, pattern, permission, scope != nil, call != nil, func(r *Request) (Response, error) {
		r.conditional = method != http.MethodGet
		in := read(r)
		entry, err := r.afterRead()
		if err == nil {
			err = scope(r, in)
		}
		if err == nil {
			err = r.beforeCall()
		}
		var out Out
		if err == nil {
			out, err = call(r.Context(), in)
		}
		if err != nil {
			r.failAudit(entry, err)
			return Response{}, err
		}
		r.applied = true
		res := reply(out)
		r.Backend.Keys.End(entry, res.Status, res.Location)
		return res, nil
	})
}

func newRoute(method, pattern string, permission access.Right, hasScope, served bool, handle func(*Request) (Response, error)) Route {
	if !hasScope || permission != Signed && len(access.RolesWith(permission)) == 0 {
		panic("dispatch: " + method + " " + pattern + " needs a permission and a scope")
	}
	t := Route{Method: method, Pattern: pattern, Needs: permission, handle: handle}
	t.audited = method != http.MethodGet && needsOperator(permission)
	if permission == Signed {
		t.Needs = ""
		t.FromServers = true
	}
	return t.If(served)
}

// afterRead rejects a request that is invalid or denied, and returns its entry in the audit log, or 0. The entry is written before
// the scope check, so that the log has rejected attempts too.
func (r *Request) afterRead() (entry uint32, err error) {
	if err := r.Decoded(); err != nil && r.denied == nil {
		return 0, err
	}
	r.endParsing()
	entry, err = r.beginAudit()
	if err != nil {
		return 0, err
	}
	return entry, r.denied
}

// beforeCall checks the request's If-Match header, and waits for its turn.
func (r *Request) beforeCall() error {
	if r.conditional {
		err := r.checkIfMatch()
		r.mayRepeat = err != nil && r.mayBeRetry()
		if err != nil {
			return err
		}
	}
	return r.turnForCall()
}

// Public makes a GET route that is open to everybody, and so has no scope. It panics for a permission that needs a key.
func Public(pattern string, permission access.Right, handle func(*Request) (Response, error)) Route {
	if !access.Nobody.May(permission) {
		panic("dispatch: GET " + pattern + " is not public: use Define")
	}
	return Route{Method: http.MethodGet, Pattern: pattern, Needs: permission, handle: handle}
}

// If returns a route that is served only if the engine has all the methods that it calls.
func (t Route) If(supported bool) Route {
	if !supported {
		t.handle = nil
	}
	return t
}

// Then returns a route that passes each successful response through f.
func (t Route) Then(f func(*Request, Response) (Response, error)) Route {
	handle := t.handle
	t.handle = func(r *Request) (Response, error) {
		res, err := handle(r)
		if err != nil {
			return res, err
		}
		return f(r, res)
	}
	return t
}

// Relayed returns the route that a gateway has for t. It is open to everybody, because handle leaves all checks to a node.
func (t Route) Relayed(handle func(*Request) (Response, error)) Route {
	return Route{Method: t.Method, Pattern: t.Pattern, Needs: access.See, FromServers: t.FromServers, long: t.long, handle: handle}
}

// Handle serves a request that has been admitted.
func (t Route) Handle(r *Request) (Response, error) { return t.handle(r) }

// IsLong reports whether the route was marked by Long.
func (t Route) IsLong() bool { return t.long }

// Served reports whether the engine supports the route.
func (t Route) Served() bool { return t.handle != nil }

// Long marks a route whose request or response can be a long stream. Only the main listener serves it.
func (t Route) Long() Route {
	t.long = true
	return t
}

// EvenIfClosed marks a public route that is served even while the server waits for its first key.
func (t Route) EvenIfClosed() Route {
	t.always = true
	return t
}

// ForOrderLinks marks a route that the token of an order link may call for its own {booking_id}, though it lacks the permission.
// So may that of a renewal link.
func (t Route) ForOrderLinks() Route {
	t.links = links{order: true, renewal: true}
	return t
}

// ForRenewalLinks marks a route that the token of a renewal link may call, though it lacks the permission. The engine hides the
// holder's other holds and bookings from that token.
func (t Route) ForRenewalLinks() Route {
	t.links.renewal = true
	return t
}

// links says which link tokens may call a route.
type links struct{ order, renewal bool }

// Costly marks a call that can take milliseconds of CPU, at most in proportion to its organizer's data. Such calls take turns, so
// that nobody can take all CPUs. Any other call must have a small, constant cost.
func (t Route) Costly() Route {
	t.costly = true
	return t
}

// Unaudited leaves an operators' route out of the audit log, such as a POST that only checks something or writes its own entry.
func (t Route) Unaudited() Route {
	t.audited = false
	return t
}
