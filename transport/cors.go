package transport

import (
	"net/http"
	"strings"

	"github.com/usherhq/usher/transport/internal/botcheck"
	"github.com/usherhq/usher/transport/internal/calls"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/request"
)

// A browser lets a page call the API from another origin only if the response's CORS headers allow that. Before most such calls it
// asks with a preflight, an OPTIONS request. This file writes those headers. origin.go knows which origins are allowed.

// cors adds the CORS headers to a response, with add. It returns true if the request is an allowed preflight, to which the caller must
// respond with 204. pageOrigin is the origin of the server's own page if that differs from the request's host, and otherwise "".
func (s *Server) cors(r *dispatch.Request, pageOrigin string, add func(name, value string)) (isPreflight bool) {
	origin := request.First(r.Header.Values("Origin"))

	// originMatters is false if no other origin is allowed at all, so that the response is the same for every origin.
	originMatters, allowed := s.origins.judge(origin, pageOrigin)
	if r.Resource.IsProviderWebhook { // no page may call a provider's webhook
		return false
	}

	// Tell caches to keep the responses for different origins apart, whether or not this origin is allowed. A read of the API, unlike
	// a static file, gets this header even while originMatters is false, because the response may still be cached when an origin is
	// allowed later.
	isAPIRead := isRead(r.Method) && !s.isFile(r)
	if !originMatters && !isAPIRead {
		return false
	}
	add("Vary", "Origin")

	if !allowed {
		return false
	}
	add("Access-Control-Allow-Origin", origin)
	add("Access-Control-Expose-Headers", corsResponse)

	// A preflight also learns what the page may send, and for how long the browser may remember that.
	isPreflight = r.Method == http.MethodOptions && request.First(r.Header.Values("Access-Control-Request-Method")) != ""
	if !isPreflight {
		return false
	}
	add("Access-Control-Allow-Methods", corsMethods)
	add("Access-Control-Allow-Headers", corsRequest)
	if origin == pageOrigin || s.origins.listed[canonicalOrigin(origin)] {
		add("Access-Control-Max-Age", corsMaxAge)
	} else {
		add("Access-Control-Max-Age", corsVenueMaxAge)
	}
	s.pipeline.Measure(r.Resource, r.Method, http.StatusNoContent, 0) // a preflight never reaches the pipeline's own metrics
	return true
}

// These are the methods and headers that pages of allowed origins may send. A resource that lacks one of the methods responds with
// 405 itself.
const (
	corsMethods = "GET, HEAD, POST, PUT, PATCH, DELETE"
	corsRequest = "Authorization, Content-Type, Idempotency-Key, If-Match, If-None-Match, Admission-Token, Usher-Holder, X-Request-Id, Traceparent, Tracestate, " + botcheck.Header
	corsMaxAge  = "600" // seconds a browser may remember a preflight
	// corsVenueMaxAge is for an origin that is allowed only by a venue's settings, and not by Config.AllowedOrigins. While the venue
	// lists the origin, the server limits its calls to that venue. If the venue removes the origin, the server no longer does so, and
	// relies on the browser to block the calls after a failed preflight. So the browser must not remember the earlier, successful
	// preflight for long.
	corsVenueMaxAge = "5"
)

// corsResponse lists the response headers that those pages may read.
var corsResponse = strings.Join(calls.ResponseHeaders, ", ")
