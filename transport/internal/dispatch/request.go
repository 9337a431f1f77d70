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
	"github.com/usherhq/usher/internal/serving"
	"github.com/usherhq/usher/internal/timing"
	"github.com/usherhq/usher/transport/internal/backend"
	"github.com/usherhq/usher/transport/internal/limits"
	"github.com/usherhq/usher/transport/internal/request"
)

// Request is one API call, from its arrival until its response has been sent.
type Request struct {
	// The adapter sets these fields.

	Conn   Conn
	Method string
	URL    url.URL
	Header request.Header
	Text   string // the body, if the adapter already has it as a string: that saves copying it
	Nested bool   // the call is in a batch or a websocket frame
	// WellFormed says that Text was read from an enclosing JSON text, whose syntax has been checked.
	WellFormed bool
	// Multiplexed says that the request is one of many on its connection, as with HTTP/2. Conn.Send must then return only when
	// everything is written.
	Multiplexed bool
	// WritesFirst says that Conn.Send writes what it can at once, and itself calls CountUnread before it waits for the client.
	WritesFirst bool
	// Counted exempts the request from the rate limit. It is set if the request was counted elsewhere, or if a gateway reads for
	// its cache, which serves many callers.
	Counted bool
	// SubjectFound skips Config.Subject, because what the path names is known to exist and to be in the caller's scope.
	SubjectFound bool
	// Backlog returns a channel while the client is behind with reading earlier responses, and otherwise nil. Reads wait until the
	// channel is closed. Backlog itself may be nil.
	Backlog func() <-chan struct{}
	// Bookings, if not nil, decides a booking together with the others of its batch. The adapter must then call [Pipeline.Resume].
	Bookings serving.Bookings[engine.BookRequest, engine.ConfirmRequest, engine.Booking]

	// The pipeline sets these fields, unless the adapter has done so.

	ID    string          // read it with RequestID, which chooses an ID when one is first needed
	Span  trace.Span      // nil without tracing
	Times *timing.Context // measures where the request waits; may stay nil

	// The pipeline sets all other fields.

	Resource *Resource
	Caller   engine.Caller
	Backend  *backend.Backend
	Limiter  *limits.Limiter // for scope checks, which refund the rate limit of a hold that is booked
	Response Response
	Failure  error // the error that Response describes; nil after a success
	Sent     int   // the status that was sent; 0 until then

	pipeline      *Pipeline
	began         time.Time
	rest          func(*Request) (Response, error) // set while the request is suspended
	until         <-chan struct{}
	ctx           context.Context
	callerChanged bool              // Caller has changed, and ctx still carries the old caller
	params        [maxParams]string // the values of the path's wildcards, in the order of Resource.Params
	redirect      string            // the clean form of a path that contains "//" or ".."
	header        http.Header       // the response headers that are sent after a failure too; may be nil
	held          grants

	upload      bool
	costlyWrite bool // the write must wait for a turn

	input   input
	cause   error // for the log: the cause of an internal error, or of a response that was cut off
	audit   auditNote
	attempt attemptNote

	peek *serving.Peek // lasts until the interceptor is called; nil without one

	conditional bool
	mayRepeat   bool // see mayBeRetry
	applied     bool // the engine's method has succeeded, whatever fails afterwards
}

// Conn is what an adapter implements. One goroutine calls it, for one request.
type Conn interface {
	BaseContext() context.Context
	// Authenticate returns the connection's context with the caller added. After an error, only the caller's address is set.
	Authenticate() (context.Context, error)
	// OpenBody returns a reader for the body, and its declared length or -1. The reader is not used if Request.Text is set. It
	// may end with an [http.MaxBytesError] after limit bytes.
	OpenBody(limit int64) (body io.Reader, length int64)
	// SetReadDeadline limits how long reading the body may take. The zero time means no limit.
	SetReadDeadline(time.Time)
	// Breaker returns a function with which any goroutine can break off the sending of the response.
	Breaker() func()
	// CanStream returns nil if the transport carries streams and long bodies, and otherwise the error for the client.
	CanStream() error
	// Send sends Request.Response and sets Request.Sent. If it fails without setting Sent, it is called again with a response that
	// describes the error.
	Send() error
}

// SetTarget sets URL from a path and query. It returns false if they are malformed.
func (r *Request) SetTarget(target string) bool {
	isPlain := strings.HasPrefix(target, "/") && !strings.Contains(target, "%") && request.Printable(target)
	if isPlain {
		r.URL.Path, r.URL.RawQuery, _ = strings.Cut(target, "?")
		return true
	}
	parsed, err := url.ParseRequestURI(target)
	if err != nil {
		return false
	}
	r.URL = *parsed
	return true
}

// Context returns the context for engine calls. It carries the caller and the consistency level.
func (r *Request) Context() context.Context {
	if r.callerChanged {
		r.ctx = engine.WithCaller(r.ctx, r.Caller)
		r.callerChanged = false
	}
	return r.ctx
}

// Path returns the value of the wildcard {name}. It panics if the pattern has none, so that a scope check cannot succeed by
// examining nothing.
func (r *Request) Path(name string) string { return r.params[slices.Index(r.Resource.Params, name)] }

// ResponseHeader returns the headers that are sent whether the call succeeds or fails.
func (r *Request) ResponseHeader() http.Header {
	if r.header == nil {
		r.header = http.Header{}
	}
	return r.header
}
