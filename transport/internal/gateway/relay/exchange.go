package relay

import (
	"context"
	"io"
	"net/http"
	"sync"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/gateway/link"
	"github.com/usherhq/usher/transport/internal/limits"
	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/request"
)

const (
	// maxRead is the longest response to a read that goes over the link, in bytes. Claims wait behind it.
	maxRead = 128 << 10
	// congested is the number of unsent bytes above which the link counts as congested. The limit for the response to a read then drops
	// from maxRead to limits.SmallFrame. If a response is over the limit, the gateway repeats the read over HTTP.
	congested = 4 << 20
)

// exchange carries one call, a client's request that a gateway has forwarded over its link, through the node's request pipeline. It
// implements [dispatch.Conn], the pipeline's view of a connection. The body is already in memory, and Send queues the response on
// the link.
type exchange struct {
	dispatch.Request
	session *session // the gateway's link
	id      uint64   // the ID of the call's record, which the response repeats
	call    link.Call
	header  request.HeaderList // the memory of call.Header, which is reused

	ctx    context.Context
	caller context.Context // ctx with the caller, if that is known already
}

var exchanges = sync.Pool{New: func() any { return new(exchange) }}

// newExchange decodes the call in a record, and finds its route.
func (l *session) newExchange(r link.Record) (x *exchange, err error) {
	x = exchanges.Get().(*exchange)
	x.session = l
	x.id = r.ID
	x.ctx = l.ctx
	x.call, err = link.DecodeCall(r.Payload, &x.header)
	if err != nil {
		return nil, err
	}
	if !x.begin() {
		return nil, problem.BadField("query", "is malformed")
	}
	return x, nil
}

// free lets another call use the exchange.
func (x *exchange) free() {
	x.header.Reset()
	x.Request = dispatch.Request{}
	x.session = nil
	x.call = link.Call{}
	x.ctx = nil
	x.caller = nil
	exchanges.Put(x)
}

// begin prepares the request for a trip through the pipeline. It returns false if the target is malformed.
func (x *exchange) begin() bool {
	c := &x.call
	x.Request = dispatch.Request{Conn: x, Method: c.Method, Header: c.Header, Text: c.Body, Nested: c.Nested, Counted: c.Counted && c.IsRead()}
	if !x.SetTarget(c.Target) {
		return false
	}
	x.session.Pipeline.Match(&x.Request)
	return true
}

// serve takes the call through the whole pipeline. It always returns nil, because the pipeline sends errors as responses.
func (x *exchange) serve(ctx context.Context) error {
	x.ctx = ctx
	if x.caller != nil {
		x.caller = engine.WithCaller(ctx, engine.CallerFrom(x.caller))
	}
	x.session.Pipeline.Serve(&x.Request)
	return nil
}

func (x *exchange) BaseContext() context.Context { return x.ctx }

func (x *exchange) Authenticate() (context.Context, error) {
	if x.caller != nil {
		return x.caller, nil
	}
	caller, expired, err := x.session.Callers.OfCall(x.ctx, x.call.Client, &x.Request)
	ctx := engine.WithCaller(x.ctx, caller)
	if expired { // a websocket has outlived its credentials, and its caller goes on as a visitor
		return dispatch.Expired(ctx, err), nil
	}
	return ctx, err
}

func (*exchange) OpenBody(int64) (io.Reader, int64) { return http.NoBody, 0 }

func (*exchange) SetReadDeadline(time.Time) {}

// Breaker has nothing to break, because Send does not wait.
func (*exchange) Breaker() func() { return func() {} }

// errStream rejects an upload or a download on the link. A gateway normally sends these over HTTP, so a client sees this error only if its
// gateway does not know that the route streams.
var errStream = &problem.Problem{Kind: problem.OnlyHTTP, Detail: "an upload or a download does not fit into a gateway's batch"}

func (*exchange) CanStream() error { return errStream }

// Send queues the response. If the response to a read is too long for the link, or is a stream, it tells the gateway to repeat the
// call over HTTP instead.
func (x *exchange) Send() error {
	res := &x.Response
	conn := x.session.conn
	out := link.Response{Status: res.Status, Type: res.Type, Location: res.Location, Header: res.Header, Body: res.Body}
	x.Sent = res.Status
	if x.call.IsRead() && x.needsHTTP() {
		out = link.Response{Status: link.UseHTTP}
		x.Sent = http.StatusContinue // a status below 200 is not measured; the repeated call will be
	}
	var buffer [1 << 10]byte
	moreHeaders := x.Headers()[0] // those of ResponseHeader, which are sent after a failure too
	conn.Send(link.KindResult, x.id, out.Append(buffer[:0], moreHeaders))
	return nil
}

// needsHTTP reports whether the response is unfit for the link.
func (x *exchange) needsHTTP() bool {
	res := &x.Response
	switch {
	case res.Stream != nil || x.Failure == errStream: // the link carries no streams
		return true
	case len(res.Body) > maxRead:
		return true
	}
	return len(res.Body) > limits.SmallFrame && x.session.conn.Backlog() > congested
}
