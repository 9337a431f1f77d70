package dispatch

import (
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/internal/serving"
	"github.com/usherhq/usher/transport/internal/problem"
)

// A write with If-Match (RFC 9110, 13.1.1) is applied only if the header is "*", or lists the ETag that a GET of the same path
// would return now.

func (r *Request) checkCondition() error {
	if !r.conditional || r.Header.Values("If-Match") == nil {
		return nil
	}
	check := func() error {
		err := r.checkIfMatch()
		r.mayRepeat = err != nil && r.mayBeRetry()
		return err
	}
	r.ctx = serving.WithPrecondition(r.Context(), check)
	return check()
}

func (r *Request) checkIfMatch() error {
	values := r.Header.Values("If-Match")
	if len(values) == 0 {
		return nil
	}
	isSeparator := func(c rune) bool { return c == ',' || c == ' ' || c == '\t' } // no ETag of Usher contains these
	tags := strings.FieldsFunc(strings.Join(values, ","), isSeparator)
	acceptsAny := slices.Equal(tags, []string{"*"})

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

// asLeaderRead returns a GET for the same path and caller. It reads from the leader, because a stale replica could have an old ETag.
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

func (res *Resource) taggedRoute() *Route {
	if get := res.route(http.MethodGet); get != nil && get.etag != nil {
		return get
	}
	return nil
}

// mayBeRetry reports whether a failed If-Match may be due to an earlier attempt that was applied and changed the ETag. If-Match
// is checked before the engine can recognize a retry.
func (r *Request) mayBeRetry() bool {
	if len(r.Header.Values("Idempotency-Key")) > 0 {
		return true
	}
	needsNoKey := r.Method == http.MethodPut || r.Method == http.MethodDelete // clients may retry these without an idempotency key
	return needsNoKey && r.Resource.taggedRoute() != nil
}

func (t Route) Tagged(etag func(*Request) (string, error)) Route {
	t.etag = etag
	return t
}

// Precondition hands the check of If-Match over to a route whose engine method can make it atomic with the write. The route must
// run it.
func (r *Request) Precondition() func() error {
	r.conditional = false
	return r.checkIfMatch
}
