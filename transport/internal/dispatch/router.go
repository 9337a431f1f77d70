package dispatch

import (
	"fmt"
	"net/http"
	"net/url"
	"path"
	"slices"
	"strings"

	"github.com/usherhq/usher/transport/internal/problem"
)

// Resource has the routes of one pattern.
type Resource struct {
	Pattern     string
	Params      []string // the names of the pattern's wildcards
	FromServers bool

	routes  []Route
	latency latencies
}

// NewResource returns a resource that no path matches. An adapter can give it to a request for which Match has found none.
func NewResource(t Route) *Resource { return &Resource{Pattern: t.Pattern, routes: []Route{t}} }

// maxParams is how many wildcards a pattern may have.
const maxParams = 3

// node is one segment in the tree of all patterns. [http.ServeMux] is not used, because it routes only an http.Request, which
// three of the four transports would have to build for every call.
type node struct {
	literals map[string]*node
	wildcard *node
	resource *Resource
}

// Add adds the routes that the engine supports. It panics if one is defined twice.
func (p *Pipeline) Add(routes ...Route) {
	for _, t := range routes {
		if !t.Served() {
			continue
		}
		n := &p.root
		params := []string(nil)
		for segment := range strings.SplitSeq(t.Pattern[1:], "/") {
			if strings.HasPrefix(segment, "{") {
				params = append(params, strings.Trim(segment, "{}"))
			}
			n = n.child(segment)
		}
		if n.resource == nil {
			n.resource = &Resource{Pattern: t.Pattern, Params: params, FromServers: t.FromServers}
		}
		if n.resource.Pattern != t.Pattern || n.resource.route(t.Method) != nil || len(params) > maxParams {
			panic("dispatch: " + t.Method + " " + t.Pattern + " conflicts with another route, or has too many wildcards")
		}
		n.resource.routes = append(n.resource.routes, t)
	}
}

// child returns the node for a pattern's next segment, and adds it if necessary.
func (n *node) child(segment string) *node {
	if strings.HasPrefix(segment, "{") {
		if n.wildcard == nil {
			n.wildcard = &node{}
		}
		return n.wildcard
	}
	if n.literals == nil {
		n.literals = map[string]*node{}
	}
	if n.literals[segment] == nil {
		n.literals[segment] = &node{}
	}
	return n.literals[segment]
}

// Match sets the request's Resource. It returns false if there is none at that path: the response is then a 404, or a
// redirect to the canonical path.
func (p *Pipeline) Match(r *Request) bool {
	target := r.URL.Path
	escaped := r.URL.RawPath != ""
	if escaped {
		target = r.URL.EscapedPath() // %2F does not end a segment
	}
	if cleanPath(target) != target {
		r.redirect = cleanPath(r.URL.EscapedPath())
		if r.URL.RawQuery != "" {
			r.redirect += "?" + r.URL.RawQuery
		}
	} else if r.Resource = p.root.match(target, escaped, r.params[:]); r.Resource != nil {
		return true
	}
	r.Resource = &p.unknown
	return false
}

// cleanPath resolves "//", "." and "..". It keeps a final slash.
func cleanPath(target string) string {
	if !strings.HasPrefix(target, "/") {
		target = "/" + target
	}
	if !strings.Contains(target, "//") && !strings.Contains(target, "/.") {
		return target // as nearly all paths, and much faster than path.Clean
	}
	clean := path.Clean(target)
	if clean != "/" && strings.HasSuffix(target, "/") {
		return clean + "/"
	}
	return clean
}

// match finds the resource for the rest of a path, and stores the wildcards' values in params. A literal beats a wildcard.
func (n *node) match(rest string, escaped bool, params []string) *Resource {
	if rest == "" {
		return n.resource
	}
	segment, _, _ := strings.Cut(rest[1:], "/")
	rest = rest[1+len(segment):]
	if escaped {
		segment, _ = url.PathUnescape(segment) // cannot fail: the URL has been parsed
	}
	if next := n.literals[segment]; next != nil {
		if found := next.match(rest, escaped, params); found != nil {
			return found
		}
	}
	if n.wildcard == nil || segment == "" {
		return nil
	}
	params[0] = segment
	return n.wildcard.match(rest, escaped, params[1:])
}

// route returns the route for a method, nil if there is none. HEAD has the route of GET, and the transport omits the body.
func (res *Resource) route(method string) *Route {
	if method == http.MethodHead {
		method = http.MethodGet
	}
	for i := range res.routes {
		if res.routes[i].Method == method {
			return &res.routes[i]
		}
	}
	return nil
}

// IsLong reports whether the route for a method was marked by [Route.Long].
func (res *Resource) IsLong(method string) bool {
	t := res.route(method)
	return t != nil && t.long
}

// noRoute returns the 404 or 405 for a request without a route.
func (r *Request) noRoute() error {
	var allowed []string
	for _, t := range r.Resource.routes {
		allowed = append(allowed, t.Method)
		if t.Method == http.MethodGet {
			allowed = append(allowed, http.MethodHead)
		}
	}
	if allowed == nil {
		return &problem.Problem{Kind: problem.NotFound, Detail: fmt.Sprintf("no resource at %s", r.URL.Path)}
	}
	slices.Sort(allowed)
	r.ResponseHeader().Set("Allow", strings.Join(allowed, ", "))
	return &problem.Problem{Kind: problem.MethodNotAllowed, Detail: r.Method + " is not allowed here; use " + strings.Join(allowed, " or ")}
}
