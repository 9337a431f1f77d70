package transport

import (
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/apidocs"
	"github.com/usherhq/usher/transport/internal/api"
	"github.com/usherhq/usher/transport/internal/content"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/gateway/link"
	"github.com/usherhq/usher/transport/internal/live"
)

// This file puts together what the server serves: the API's routes from package api, batches, websockets, the buyers' page, the console
// and the documentation.
//
// A node is a server with an engine. A gateway has none, and forwards calls to an upstream server over a connection called a link.
//
// Each route names the permission that it needs. Everybody has access.See. Callers without a key also have access.Ask, but callers
// with an invalid key do not.

// addRoutes gives the pipeline the routes of the API, and those for websockets, batches and gateways.
func (s *Server) addRoutes(page, console http.Handler) {
	isGateway := s.mirrors != nil

	// A gateway has no engine, and starts from the table of all routes.
	routes := s.api.Routes()
	if isGateway {
		routes = api.Table()
	}

	// Unless Config.NoCalls forbids it, calls can also arrive in batches, and over the link that a gateway opens. On a gateway,
	// s.identified has the upstream verify the caller before a link or a websocket is opened.
	if s.calls != nil && isGateway {
		s.pipeline.Add(s.gatewayBatchRoute())
	} else if s.calls != nil {
		s.pipeline.Add(s.calls.BatchRoute())
	}
	if s.calls != nil {
		s.pipeline.Add(dispatch.Public(link.Path, access.Ask, takeover(s.identified(s.openLink))).Long())
	}

	// A gateway forwards all routes collected so far to its upstream. A node serves them itself, and adds the routes for the console's
	// sessions. Those must not be reachable through a gateway. But a gateway forwards a batch without reading it, so the node has to
	// refuse them in a relayed batch. NodeOnly lists them for that purpose.
	if isGateway {
		routes = s.forwarder().Routes(routes)
	} else {
		nodeOnly := slices.Concat(s.sessions.BrowserRoutes(), s.sessions.AdminRoutes(s.sessions.URLOf))
		routes = slices.Concat(routes, nodeOnly)
		if s.calls != nil {
			s.calls.NodeOnly = nodeOnly
		}
	}
	s.pipeline.Add(routes...)
	s.pipeline.Add(s.liveRoute())

	// The page and the console have no patterns in the pipeline. serveHTTP chooses them for paths that match no route.
	s.onlyDocs = page == nil
	if s.onlyDocs {
		page = apidocs.Handler()
	}
	s.page = dispatch.NewResource(dispatch.Files("page", access.See, takeover(s.servePage(page))).Long())
	if console != nil { // a server that rejects all calls until it has a key serves it too, since that key can be made there
		s.console = dispatch.NewResource(dispatch.Files("page", access.See, takeover(func(w http.ResponseWriter, r *http.Request) error {
			console.ServeHTTP(w, r)
			return nil
		})).Long().EvenIfClosed())
	}

	// Create the metrics of the route for claims now, for each class of status, so that dashboards have them before the first claim.
	claim := dispatch.Request{URL: url.URL{Path: api.ClaimPath}}
	s.pipeline.Match(&claim)
	for status := http.StatusOK; status < 600; status += 100 {
		s.pipeline.Series(claim.Resource, http.MethodPost, status)
	}
}

// liveRoute returns the route that opens a websocket.
func (s *Server) liveRoute() dispatch.Route {
	return dispatch.Public(livePath, access.Ask, func(c *dispatch.Request) (dispatch.Response, error) {
		var reach live.Reach
		if conn, ok := c.Conn.(*httpConn); ok {
			reach = live.Reach{MapsOnly: conn.mapsOnly, Mount: conn.mount}
		}
		open := func(w http.ResponseWriter, r *http.Request) error { return s.live.Open(w, r, s.origins.allow, reach) }
		return dispatch.Response{Stream: s.identified(open)}, nil
	}).Long()
}

// documentation lists what [apidocs.Handler] serves. The errors of both listeners link there.
var documentation = []string{"/docs", "/docs/", "/openapi.json", "/asyncapi.json"}

// livePath is where clients open a websocket.
const livePath = "/v1/live"

// handler serves a request itself. If it returns an error, it has written nothing, and that error becomes the response.
type handler func(w http.ResponseWriter, r *http.Request) error

// takeover lets h write the response of a Long route itself, or take the connection over for a websocket. The request's context has
// the caller.
func takeover(h handler) func(*dispatch.Request) (dispatch.Response, error) {
	return func(*dispatch.Request) (dispatch.Response, error) { return dispatch.Response{Stream: h}, nil }
}

// outsideAPI reports whether a request without a route is for a path that is not under /v1.
func outsideAPI(r *dispatch.Request) bool {
	return !strings.HasPrefix(r.URL.Path+"/", "/v1/")
}

// isPage reports whether a request without a route is for the page or the documentation.
func (s *Server) isPage(r *dispatch.Request) bool {
	if !outsideAPI(r) {
		return false
	}
	if s.onlyDocs { // there is no page
		return slices.Contains(documentation, r.URL.Path) || strings.HasPrefix(r.URL.Path, "/docs/")
	}
	return true
}

// inConsole reports whether a path belongs to the console.
func inConsole(path string) bool { return path == "/console" || strings.HasPrefix(path, "/console/") }

// withDocumentation serves the documentation beside the operators' routes. The file here.js tells the documentation's examples to call
// those routes.
func withDocumentation(routes http.Handler) http.Handler {
	mux := besideDocumentation(routes)
	mux.Handle("/docs/here.js", content.NewFile("here.js", []byte("export const operators = true;\n")))
	return mux
}

// besideDocumentation serves the documentation at its paths, and routes at all others.
func besideDocumentation(routes http.Handler) *http.ServeMux {
	mux := http.NewServeMux()
	mux.Handle("/", routes)
	for _, path := range documentation {
		mux.Handle(path, apidocs.Handler())
	}
	return mux
}
