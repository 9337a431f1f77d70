package transport

import (
	"net/http"
	"strings"

	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/response"
)

// guardCaching adds the headers that keep a CDN from giving a read's response to another caller, or to a page of another origin.
// CDNs follow only some of RFC 9111. cacheControl is the route's choice, or "" for none. set replaces all values of a header.
func (s *Server) guardCaching(r *dispatch.Request, cacheControl string, set func(name, value string)) {
	if !isRead(r.Method) {
		return
	}

	if s.isFile(r) && r.Sent < http.StatusBadRequest {
		return
	}

	// "Vary: *" matches no later request, so it works even in a cache that overrides Cache-Control.
	switch {
	case cacheControl == "" || strings.Contains(cacheControl, "no-store"):
		set("Cache-Control", neverStored)
		set("Vary", "*")
	case cacheControl == response.Unshared:
		set("Vary", "*")
	case !strings.HasPrefix(cacheControl, "private") && s.sharedAcrossOrigins(r, cacheControl):
		// Let pages of every origin read the cached copy.
		set("Access-Control-Allow-Origin", "*")
		set("Access-Control-Expose-Headers", corsResponse)
	}
}

// sharedAcrossOrigins reports whether a cache that ignores Vary could give a public response to a page of another allowed origin.
func (s *Server) sharedAcrossOrigins(r *dispatch.Request, cacheControl string) bool {
	// Without a proxy there is no such cache. So a server on loopback stays closed to other sites.
	if r.Header.Values("X-Forwarded-For") == nil {
		return false
	}
	// judge's first result does not depend on the origin asked about. An immutable response is cached for so long that an origin
	// may be allowed in the meantime.
	someOriginAllowed, _ := s.origins.judge(noOrigin, noOrigin)
	return someOriginAllowed || strings.HasSuffix(cacheControl, "immutable")
}

// neverStored is the Cache-Control of a read that no cache may keep. Fastly ignores no-store but not private, and without
// stale-if-error CloudFront may serve the last response to anybody while the origin is down.
const neverStored = response.Private + ", stale-if-error=0"

func isRead(method string) bool { return method == http.MethodGet || method == http.MethodHead }

func (s *Server) isFile(r *dispatch.Request) bool {
	if r.Resource == nil {
		return false
	}
	return r.Resource == s.page || r.Resource == s.console
}
