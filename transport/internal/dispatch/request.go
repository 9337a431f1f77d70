package dispatch

import (
	"context"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"go.opentelemetry.io/otel/trace"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/timing"
	"github.com/usherhq/usher/transport/internal/backend"
	"github.com/usherhq/usher/transport/internal/limits"
	"github.com/usherhq/usher/transport/internal/request"
)

// Conn is what differs between the transports. One goroutine calls it, for one request.
type Conn interface {
	// BaseContext returns the context of the connection, without authenticating anybody.
	BaseContext() context.Context
	// Authenticate returns that context with the caller. After an error, that caller has only its address.
	Authenticate() (context.Context, error)
	// OpenBody returns the body, unless the request has it as Text, and its declared length, -1 if it has none.
	// It reads nothing. The reader may end with an [http.MaxBytesError] after limit bytes.
	OpenBody(limit int64) (body io.Reader, length int64)
	// SetReadDeadline limits how long reading the body may take. The zero time means no limit.
	SetReadDeadline(time.Time)
	// Breaker returns a function with which any goroutine can break off the sending of the response.
	Breaker() func()
	// CanStream returns nil if the transport carries streams and long bodies, and otherwise the error for the client.
	CanStream() error
	// Send sends the request's Response and sets its Sent. If it fails without setting Sent, it is called again with a
	// problem document.
	Send() error
}

// Request is one API call. An adapter sets the first group of fields, and the pipeline sets the others.
type Request struct {
	Conn   Conn
	Method string
	URL    url.URL
	Header request.Header
	Text   string // the body, if the adapter has it as a string: that saves copying it
	Nested bool   // the call is in a batch or a websocket frame
	// Multiplexed says that the request is one of many on its connection. Send must then return only when all is written.
	Multiplexed bool
	// WritesFirst says that Send writes what it can at once, and calls CountUnread only before it waits for the client.
	WritesFirst bool
	// Counted says that the rate limit counts the request in another pass through the pipeline.
	Counted bool
	// SubjectFound says that what the path names is known to exist and to be in scope, so Config.Subject is not asked.
	SubjectFound bool
	// Backlog returns a channel while the client is behind with reading earlier responses. Reads wait until it is closed. Backlog
	// may be nil.
	Backlog func() <-chan struct{}
	// ID, Span and Times are set by the pipeline, unless the adapter has done so. Read ID with RequestID. The others may stay nil.
	ID    string
	Span  trace.Span
	Times *timing.Context

	Resource *Resource
	Caller   engine.Caller
	Backend  *backend.Backend // for scope checks
	Limiter  *limits.Limiter  // for scope checks, which credit booked holds
	Response Response
	Failure  error // that Response describes; nil after a success
	Sent     int   // the status that was sent; 0 until then

	pipeline *Pipeline
	ctx      context.Context
	acting   bool // Caller.Holder has changed, and ctx does not have it yet
	params   [maxParams]string
	redirect string // the canonical form of a path that has "//" or ".."
	header   http.Header
	held     held

	upload      bool // see Upload
	costlyWrite bool // an upload, or see Route.Costly

	query  request.Query
	parsed bool            // query is set
	body   *request.Fields // nil until Body or BodyOf is called
	key    string          // the idempotency key; set when the body is read
	err    error           // the first invalid input outside of the query and the JSON body
	cause  error           // of an internal error, or of a response that was cut off
	denied error           // why the body was not read; see Deny

	audited   bool
	reason    string
	privilege string
	fromBody  string // see AuditDetails

	conditional bool // Define has to check If-Match
	mayRepeat   bool // If-Match has failed, perhaps because an earlier attempt was applied
	applied     bool // the engine's method has succeeded, whatever fails afterwards
}

// SetTarget sets URL from a path and query. It returns false if they are malformed.
func (r *Request) SetTarget(target string) bool {
	if strings.HasPrefix(target, "/") && !strings.Contains(target, "%") && request.Printable(target) {
		r.URL.Path, r.URL.RawQuery, _ = strings.Cut(target, "?")
		return true
	}
	u, err := url.ParseRequestURI(target)
	if err == nil {
		r.URL = *u
	}
	return err == nil
}

// Context returns the context for engine calls. It has the caller and the consistency level.
func (r *Request) Context() context.Context {
	if r.acting {
		r.ctx = engine.WithCaller(r.ctx, r.Caller)
		r.acting = false
	}
	return r.ctx
}

// Path returns the path segment that the route's pattern calls name. It panics if there is none, so that a scope check
// cannot pass by examining nothing.
func (r *Request) Path(name string) string { return r.params[slices.Index(r.Resource.Params, name)] }

// ResponseHeader returns the headers that are sent whether the call succeeds or fails.
func (r *Request) ResponseHeader() http.Header {
	if r.header == nil {
		r.header = http.Header{}
	}
	return r.header
}
