package transport

import (
	"net/http"
	"strings"

	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/response"
)

// neverStored is the Cache-Control of a read that no cache may keep. Fastly ignores no-store but not private, and without
// stale-if-error CloudFront may serve the last response to anybody while the origin is down.
const neverStored = response.Private + ", stale-if-error=0"

func isRead(method string) bool { return method == http.MethodGet || method == http.MethodHead }

// isFile reports whether a request is for a page, the console or one of their files.
func (s *Server) isFile(r *dispatch.Request) bool {
	return r.Resource != nil && (r.Resource == s.page || r.Resource == s.console)
}

// guardCaching completes the headers of a read's response, for CDNs that follow only a part of RFC 9111. caching is the
// Cache-Control that the route has chosen, "" for none. set replaces all lines of a header.
func (s *Server) guardCaching(r *dispatch.Request, caching string, set func(name, value string)) {
	switch {
	case !isRead(r.Method), s.isFile(r) && r.Sent < http.StatusBadRequest: // these need no further headers
	case caching == "" || strings.Contains(caching, "no-store"):
		set("Cache-Control", neverStored)
		fallthrough
	case caching == response.Unshared:
		set("Vary", "*") // matches no later request, also in a cache that overrides Cache-Control
	case !strings.HasPrefix(caching, "private") && s.sharedAcrossOrigins(r, caching):
		set("Access-Control-Allow-Origin", "*")
		set("Access-Control-Expose-Headers", corsResponse)
	}
}

// sharedAcrossOrigins reports whether a cache that ignores Vary may give a public response to a page of another origin that is
// allowed, or will be while the response lasts. Without a proxy there is no such cache, so a server on loopback stays closed
// to other sites.
func (s *Server) sharedAcrossOrigins(r *dispatch.Request, caching string) bool {
	if r.Header.Values("X-Forwarded-For") == nil {
		return false
	}
	someAllowed, _ := s.origins.judge("", "")
	return someAllowed || strings.HasSuffix(caching, "immutable")
}
