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

// The router is a tree with a level for each path segment. [http.ServeMux] routes only an http.Request, which three of the four
// transports would have to build for every call.

// Match sets r.Resource, and returns false if no pattern matches. Serve then responds with 404, or redirects an unclean path.
func (p *Pipeline) Match(r *Request) bool {
	// If unescaping has made the path ambiguous, match it as it was sent: %2F does not end a segment.
	target := r.URL.Path
	escaped := r.URL.RawPath != ""
	if escaped {
		target = r.URL.EscapedPath()
	}

	if cleanPath(target) != target {
		r.redirect = cleanPath(r.URL.EscapedPath())
		if r.URL.RawQuery != "" {
			r.redirect += "?" + r.URL.RawQuery
		}
		r.Resource = &p.unknown
		return false
	}

	r.Resource = p.root.match(target, escaped, r.params[:])
	if r.Resource == nil {
		r.Resource = &p.unknown
		return false
	}
	return true
}

// Unmatch undoes Match, so that Serve responds as if no pattern had matched.
func (p *Pipeline) Unmatch(r *Request) { r.Resource = &p.unknown }

type node struct {
	literals map[string]*node
	wildcard *node
	resource *Resource
}

// Resource holds the routes of one pattern, one for each method.
type Resource struct {
	Pattern           string
	Params            []string // the names of the pattern's wildcards
	IsProviderWebhook bool     // the routes are a provider's webhooks

	routes  []Route
	latency latencies
}

// NewResource returns a resource that no path matches. An adapter can give it to a request for which Match has found none.
func NewResource(route Route) *Resource {
	return &Resource{Pattern: route.Pattern, routes: []Route{route}}
}

const maxParams = 3

// Add adds routes. It panics if two routes conflict.
func (p *Pipeline) Add(routes ...Route) {
	for _, route := range routes {
		p.add(route)
	}
}

func (p *Pipeline) add(route Route) {
	leaf := &p.root
	var params []string
	for segment := range strings.SplitSeq(route.Pattern[1:], "/") {
		if strings.HasPrefix(segment, "{") {
			params = append(params, strings.Trim(segment, "{}"))
		}
		leaf = leaf.child(segment)
	}
	if leaf.resource == nil {
		leaf.resource = &Resource{Pattern: route.Pattern, Params: params, IsProviderWebhook: route.IsProviderWebhook}
	}

	resource := leaf.resource
	renamesWildcard := resource.Pattern != route.Pattern
	isDuplicate := resource.route(route.Method) != nil
	if renamesWildcard || isDuplicate || len(params) > maxParams {
		panic("dispatch: " + route.Method + " " + route.Pattern + " conflicts with another route, or has too many wildcards")
	}
	resource.routes = append(resource.routes, route)
}

// Routes returns the routes that have been added, ordered by their patterns.
func (p *Pipeline) Routes() []Route {
	routes := p.root.appendRoutes(nil)
	slices.SortStableFunc(routes, func(a, b Route) int { return strings.Compare(a.Pattern, b.Pattern) })
	return routes
}

func (n *node) appendRoutes(routes []Route) []Route {
	if n == nil {
		return routes
	}
	if n.resource != nil {
		routes = append(routes, n.resource.routes...)
	}
	for _, child := range n.literals {
		routes = child.appendRoutes(routes)
	}
	return n.wildcard.appendRoutes(routes)
}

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

func cleanPath(target string) string {
	if !strings.HasPrefix(target, "/") {
		target = "/" + target
	}
	if !strings.Contains(target, "//") && !strings.Contains(target, "/.") {
		return target // nearly all paths are clean, and this test is much faster than path.Clean
	}
	clean := path.Clean(target)
	if clean != "/" && strings.HasSuffix(target, "/") {
		return clean + "/"
	}
	return clean
}

// match finds the resource for the rest of a path, which is empty or begins with a slash. It stores the wildcards' values in params.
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

// route returns nil if the method has no route. HEAD uses that of GET, and the transport omits the body.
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

func (res *Resource) IsLong(method string) bool {
	route := res.route(method)
	return route != nil && route.streams
}

func (r *Request) noRouteError() error {
	var allowed []string
	for _, route := range r.Resource.routes {
		allowed = append(allowed, route.Method)
		if route.Method == http.MethodGet {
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
