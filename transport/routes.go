package transport

import (
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/apidocs"
	"github.com/usherhq/usher/transport/internal/api"
	"github.com/usherhq/usher/transport/internal/files"
	"github.com/usherhq/usher/transport/internal/problem"
)

// handler answers a request. If it returns an error, it has written nothing, and the caller answers with that error.
type handler func(w http.ResponseWriter, r *http.Request) error

// resources has handlers by pattern and method.
type resources map[string]map[string]handler

func (all resources) add(method, pattern string, h handler) {
	if all[pattern] == nil {
		all[pattern] = map[string]handler{}
	}
	all[pattern][method] = h
}

// documentation lists what [apidocs.Handler] serves. The errors of both listeners link there.
var documentation = []string{"/docs", "/docs/", "/openapi.json", "/asyncapi.json"}

// routes returns the handler of the public listener: the API, the websocket, and the page or else the documentation.
func (s *Server) routes(routes []api.Route, page http.Handler) http.Handler {
	mux := http.NewServeMux()
	ownHost := func(string) string { return "" } // the page is of the host that it calls
	all := resources{
		"/v1/live": {"GET": s.recognised(access.Ask, func(w http.ResponseWriter, r *http.Request) error {
			return s.live.Open(w, r, s.origins.allow)
		})},
	}
	if s.calls != nil {
		all.add("POST", "/v1/batch", s.recognised(access.Ask, s.calls.Batch)) // each call needs the rights of its own
	}
	for _, call := range routes {
		if call.FromServers {
			mux.Handle(call.Pattern, s.measured(call.Pattern, map[string]handler{call.Method: proven(call)}))
			continue
		}
		all.add(call.Method, call.Pattern, s.recognised(call.Needs, call.Serve))
	}
	for pattern, methods := range all {
		h := s.withCORS(pattern, methods, ownHost)
		if pattern == "/v1/events" {
			h = s.withReadURL(h)
		}
		mux.Handle(pattern, h)
	}
	mux.Handle("/v1/", s.withCORS("unknown", nil, ownHost))
	if page == nil {
		mux.Handle("/", s.withCORS("unknown", nil, ownHost))
		for _, path := range documentation {
			mux.Handle(path, s.withCORS("page", map[string]handler{"GET": s.recognised(access.See, s.servePage(apidocs.Handler()))}, ownHost))
		}
	} else {
		mux.Handle("/", s.withCORS("page", map[string]handler{"GET": s.recognised(access.See, s.servePage(page))}, ownHost))
	}
	return mux
}

// withDocumentation serves the documentation beside the operators' routes. Its examples then call these.
func withDocumentation(routes http.Handler) http.Handler {
	mux := besideDocumentation(routes)
	mux.Handle("/docs/here.js", files.New("here.js", []byte("export const operators = true;\n")))
	return mux
}

func besideDocumentation(routes http.Handler) *http.ServeMux {
	mux := http.NewServeMux()
	mux.Handle("/", routes)
	for _, path := range documentation {
		mux.Handle(path, apidocs.Handler())
	}
	return mux
}

// callRoutes returns the handler of calls that come over a websocket or in a batch.
func (s *Server) callRoutes(routes []api.Route) http.Handler {
	mux := http.NewServeMux()
	all := resources{
		"/v1/live":  {"GET": onlyHTTP("a websocket is opened over HTTP")},
		"/v1/batch": {"POST": onlyHTTP("a batch is sent over HTTP, and has no other batch in it: send its calls")},
	}
	for _, call := range routes {
		h := s.mayCallHere(call)
		if call.Long {
			h = onlyHTTP("what it sends or gets is too long for a frame: make this call over HTTP")
		}
		all.add(call.Method, call.Pattern, h)
	}
	for pattern, methods := range all {
		mux.Handle(pattern, s.measured(pattern, methods))
	}
	mux.Handle("/", s.measured("unknown", nil))
	return mux
}

func onlyHTTP(why string) handler {
	return func(http.ResponseWriter, *http.Request) error {
		return &problem.Problem{Kind: problem.OnlyHTTP, Detail: why}
	}
}

// proven answers with a route for providers, who prove by a signature who they are.
func proven(t api.Route) handler {
	return func(w http.ResponseWriter, r *http.Request) error {
		return t.Serve(w, r.WithContext(engine.WithCaller(r.Context(), engine.Caller{})))
	}
}

// handlerFor returns the handler of a method, or one that refuses the method. HEAD has the handler of GET; net/http
// leaves out the body.
func handlerFor(method string, methods map[string]handler) handler {
	if len(methods) == 0 {
		return func(_ http.ResponseWriter, r *http.Request) error {
			return &problem.Problem{Kind: problem.NotFound, Detail: fmt.Sprintf("no resource at %s", r.URL.Path)}
		}
	}
	if method == http.MethodHead {
		method = http.MethodGet
	}
	if h, ok := methods[method]; ok {
		return h
	}
	allowed := make([]string, 0, len(methods)+1)
	for m := range methods {
		allowed = append(allowed, m)
		if m == http.MethodGet {
			allowed = append(allowed, http.MethodHead)
		}
	}
	slices.Sort(allowed)
	return func(w http.ResponseWriter, r *http.Request) error {
		w.Header().Set("Allow", strings.Join(allowed, ", "))
		return &problem.Problem{Kind: problem.MethodNotAllowed, Detail: r.Method + " is not allowed here; use " + strings.Join(allowed, " or ")}
	}
}
