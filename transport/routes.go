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

func (s *Server) addRoutes(page, console http.Handler) {
	isGateway := s.mirrors != nil

	routes := s.api.Routes()
	if isGateway {
		routes = api.Table()
	}

	if s.calls != nil && isGateway {
		s.pipeline.Add(s.gatewayBatchRoute())
	} else if s.calls != nil {
		s.pipeline.Add(s.calls.BatchRoute())
	}
	if s.calls != nil {
		s.pipeline.Add(dispatch.Public(link.Path, access.Ask, takeover(s.identified(s.openLink))).Long())
	}

	// The routes for the console's sessions must not be reachable through a gateway. A gateway forwards batches unread, so the
	// node has to refuse these routes in a relayed batch.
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

	// The page and the console have no patterns. serveConn chooses them for paths that match no route.
	s.onlyDocs = page == nil
	if s.onlyDocs {
		page = apidocs.Handler()
	}
	s.page = dispatch.NewResource(dispatch.Files("page", access.See, takeover(s.servePage(page))).Long())
	if console != nil { // served even while closed, since the first key can be made there
		s.console = dispatch.NewResource(dispatch.Files("page", access.See, takeover(func(w http.ResponseWriter, r *http.Request) error {
			console.ServeHTTP(w, r)
			return nil
		})).Long().EvenIfClosed())
	}

	// Create the claim route's metrics now, so that dashboards have them before the first claim.
	claim := dispatch.Request{URL: url.URL{Path: api.ClaimPath}}
	s.pipeline.Match(&claim)
	for status := http.StatusOK; status < 600; status += 100 {
		s.pipeline.Series(claim.Resource, http.MethodPost, status)
	}
}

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

const livePath = "/v1/live"

// handler serves a request itself. If it returns an error, it has written nothing, and that error becomes the response.
type handler func(w http.ResponseWriter, r *http.Request) error

// takeover lets h write the response of a Long route itself, or hijack the connection.
func takeover(h handler) func(*dispatch.Request) (dispatch.Response, error) {
	return func(*dispatch.Request) (dispatch.Response, error) { return dispatch.Response{Stream: h}, nil }
}

func outsideAPI(r *dispatch.Request) bool {
	return !strings.HasPrefix(r.URL.Path+"/", "/v1/")
}

func (s *Server) isPage(r *dispatch.Request) bool {
	if !outsideAPI(r) {
		return false
	}
	if s.onlyDocs {
		return slices.Contains(documentation, r.URL.Path) || strings.HasPrefix(r.URL.Path, "/docs/")
	}
	return true
}

func inConsole(path string) bool { return path == "/console" || strings.HasPrefix(path, "/console/") }

// withDocumentation adds the documentation to the operators' routes. here.js tells its examples to call those routes.
func withDocumentation(routes http.Handler) http.Handler {
	mux := besideDocumentation(routes)
	mux.Handle("/docs/here.js", content.NewFile("here.js", []byte("export const operators = true;\n")))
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
