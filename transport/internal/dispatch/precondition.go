package dispatch

import (
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/problem"
)

// A write with an If-Match header is applied only if the header has the ETag that GET returns for the same path, or is "*"
// (RFC 9110, 13.1.1). Define checks that just before it calls the engine.

// Tagged gives a GET route the function that returns its current ETag. Writes to a path without one match only "*".
func (t Route) Tagged(etag func(*Request) (string, error)) Route {
	t.etag = etag
	return t
}

// Precondition returns the check of If-Match, and leaves it to the route. That is for a route whose engine method can make the
// check atomic with the write.
func (r *Request) Precondition() func() error {
	r.conditional = false
	return r.checkIfMatch
}

// mayBeRetry reports whether a write may repeat one that was applied. Define checks If-Match before the engine can tell. A
// PUT or DELETE may be repeated without an idempotency key, and changes the ETag that its retry is checked against.
func (r *Request) mayBeRetry() bool {
	get := r.Resource.route(http.MethodGet)
	return len(r.Header.Values("Idempotency-Key")) > 0 || get != nil && get.etag != nil && (r.Method == http.MethodPut || r.Method == http.MethodDelete)
}

func (r *Request) checkIfMatch() error {
	lines := r.Header.Values("If-Match")
	if len(lines) == 0 {
		return nil
	}
	tags := strings.FieldsFunc(strings.Join(lines, ","), func(c rune) bool { return c == ',' || c == ' ' || c == '\t' }) // no ETag of ours has these
	matches := slices.Equal(tags, []string{"*"})
	if get := r.Resource.route(http.MethodGet); get != nil && get.etag != nil {
		current, err := get.etag(&Request{
			Conn: r.Conn, Method: http.MethodGet, URL: url.URL{Path: r.URL.Path}, Header: r.Header, Resource: r.Resource, params: r.params,
			Caller: r.Caller, Backend: r.Backend, pipeline: r.pipeline, ctx: engine.WithConsistency(r.Context(), engine.Leader),
		})
		if err != nil && problem.Of(err).Status != http.StatusNotFound {
			return err
		}
		matches = err == nil && (matches || slices.Contains(tags, current))
	}
	if !matches {
		return &problem.Problem{Kind: problem.PreconditionFailed, Detail: "If-Match does not have the current ETag of " + r.URL.Path}
	}
	return nil
}
