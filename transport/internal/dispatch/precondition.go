package dispatch

import (
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/problem"
)

// A client can make a write conditional with an If-Match header (RFC 9110, 13.1.1). The write is then applied only if the header is "*", or
// lists the ETag that a GET of the same path would return now. A route's handler, which Define builds, checks this just before it calls the
// engine.

// checkIfMatch returns an error if the request has an If-Match header that the resource does not satisfy.
func (r *Request) checkIfMatch() error {
	values := r.Header.Values("If-Match")
	if len(values) == 0 {
		return nil
	}
	isSeparator := func(c rune) bool { return c == ',' || c == ' ' || c == '\t' } // no ETag of Usher contains these
	tags := strings.FieldsFunc(strings.Join(values, ","), isSeparator)
	acceptsAny := slices.Equal(tags, []string{"*"})

	// A resource without ETags satisfies only "*". A resource with ETags must exist, even for "*".
	satisfied := acceptsAny
	if get := r.Resource.taggedRoute(); get != nil {
		current, err := get.etag(r.asLeaderRead())
		if err != nil && problem.Of(err).Status != http.StatusNotFound {
			return err
		}
		exists := err == nil
		matches := acceptsAny || slices.Contains(tags, current)
		satisfied = exists && matches
	}
	if !satisfied {
		return &problem.Problem{Kind: problem.PreconditionFailed, Detail: "If-Match does not have the current ETag of " + r.URL.Path}
	}
	return nil
}

// asLeaderRead returns a GET request for the same path and caller. It reads from the leader, because a stale replica could still have
// an old ETag.
func (r *Request) asLeaderRead() *Request {
	return &Request{
		Conn:     r.Conn,
		Method:   http.MethodGet,
		URL:      url.URL{Path: r.URL.Path},
		Header:   r.Header,
		Resource: r.Resource,
		params:   r.params,
		Caller:   r.Caller,
		Backend:  r.Backend,
		pipeline: r.pipeline,
		ctx:      engine.WithConsistency(r.Context(), engine.Leader),
	}
}

// taggedRoute returns the resource's GET route if that route has ETags, and otherwise nil.
func (res *Resource) taggedRoute() *Route {
	if get := res.route(http.MethodGet); get != nil && get.etag != nil {
		return get
	}
	return nil
}

// mayBeRetry reports whether a write whose If-Match has failed may be the retry of a write that was applied. The first attempt would
// have changed the ETag, and If-Match is checked before the engine can recognize a retry.
func (r *Request) mayBeRetry() bool {
	if len(r.Header.Values("Idempotency-Key")) > 0 {
		return true
	}
	needsNoKey := r.Method == http.MethodPut || r.Method == http.MethodDelete // clients may retry these without an idempotency key
	return needsNoKey && r.Resource.taggedRoute() != nil
}

// Tagged gives a GET route the function that returns its current ETag.
func (t Route) Tagged(etag func(*Request) (string, error)) Route {
	t.etag = etag
	return t
}

// Precondition returns the check of If-Match, which the route must then run itself. It is for a route whose engine method can make
// the check atomic with the write.
func (r *Request) Precondition() func() error {
	r.conditional = false // the pipeline then does not check If-Match
	return r.checkIfMatch
}
