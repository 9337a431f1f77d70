package transport

import (
	"net/http"
	"strings"

	"github.com/usherhq/usher/transport/internal/botcheck"
	"github.com/usherhq/usher/transport/internal/calls"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/gateway/link"
	"github.com/usherhq/usher/transport/internal/request"
)

// cors adds the CORS headers. If it returns true, the request is an allowed preflight, to which the caller must respond with 204.
// pageOrigin is as in authenticateDirect.
func (s *Server) cors(r *dispatch.Request, pageOrigin string, add func(name, value string)) (isPreflight bool) {
	origin := request.First(r.Header.Values("Origin"))

	originMatters, allowed := s.origins.judge(origin, pageOrigin)
	if r.Resource.IsProviderWebhook { // no page may call a provider's webhook
		return false
	}

	// A read of the API varies by origin even while no other origin is allowed, because the response may still be cached when one
	// is allowed later.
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

// Pages of allowed origins may send these. A resource that lacks one of the methods responds with 405 itself.
const (
	corsMethods = "GET, HEAD, POST, PUT, PATCH, DELETE"
	corsRequest = "Authorization, Content-Type, Idempotency-Key, If-Match, If-None-Match, Admission-Token, Usher-Holder, X-Request-Id, Traceparent, Tracestate, " + botcheck.Header
	corsMaxAge  = "600" // seconds
	// corsVenueMaxAge is for an origin that only a venue's settings allow. It is short because once the venue removes the origin,
	// the server no longer confines its calls, and relies on the browser's next preflight to block them.
	corsVenueMaxAge = "5"
)

var corsResponse = strings.Join(calls.ResponseHeaders, ", ") + ", " + link.ClusterHeader
