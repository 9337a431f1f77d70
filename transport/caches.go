package transport

import (
	"net/http"
	"strings"

	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/response"
)

// A CDN may stand in front of the server, and CDNs follow only some of HTTP's rules for caches (RFC 9111). This file adds the headers
// that keep such a cache from giving one caller's response to another, or a response for one origin to a page of another.

// guardCaching completes the headers of a read's response. cacheControl is the value that the route has chosen, or "" for none. set
// replaces all values of a header.
func (s *Server) guardCaching(r *dispatch.Request, cacheControl string, set func(name, value string)) {
	if !isRead(r.Method) {
		return
	}

	// r.Sent is the response's status.
	if s.isFile(r) && r.Sent < http.StatusBadRequest { // pages and their files need no further headers
		return
	}

	// "Vary: *" matches no later request, so it works even in a cache that overrides Cache-Control. A response for which the route has
	// chosen nothing is never stored.
	switch {
	case cacheControl == "" || strings.Contains(cacheControl, "no-store"):
		set("Cache-Control", neverStored)
		set("Vary", "*")
	case cacheControl == response.Unshared: // only the client itself may keep the response
		set("Vary", "*")
	case !strings.HasPrefix(cacheControl, "private") && s.sharedAcrossOrigins(r, cacheControl):
		// The response is public, so let pages of every origin read the cached copy.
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
	// The risk exists if pages of some other origin may call the API. judge reports that in its first result, whichever origin it is
	// asked about. An immutable response is always at risk: it is cached for so long that an origin may be allowed in the meantime.
	someOriginAllowed, _ := s.origins.judge(noOrigin, noOrigin)
	return someOriginAllowed || strings.HasSuffix(cacheControl, "immutable")
}

// neverStored is the Cache-Control of a read that no cache may keep. Fastly ignores no-store but not private, and without
// stale-if-error CloudFront may serve the last response to anybody while the origin is down.
const neverStored = response.Private + ", stale-if-error=0"

func isRead(method string) bool { return method == http.MethodGet || method == http.MethodHead }

// isFile reports whether a request is for a page, the console or one of their files.
func (s *Server) isFile(r *dispatch.Request) bool {
	if r.Resource == nil {
		return false
	}
	return r.Resource == s.page || r.Resource == s.console
}
