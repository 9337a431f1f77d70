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
	// congested is the number of unsent bytes above which limits.SmallFrame replaces maxRead.
	congested = 4 << 20
)

// exchange is the [dispatch.Conn] of one call.
type exchange struct {
	dispatch.Request
	session *session
	id      uint64
	call    link.Call
	header  request.HeaderList // the memory of call.Header, which is reused

	ctx    context.Context
	caller context.Context // ctx with the caller, if that is known already
}

var exchanges = sync.Pool{New: func() any { return new(exchange) }}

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

func (x *exchange) free() {
	x.header.Reset()
	x.Request = dispatch.Request{}
	x.session = nil
	x.call = link.Call{}
	x.ctx = nil
	x.caller = nil
	exchanges.Put(x)
}

// begin resets the request, and finds its route. It returns false if the target is malformed.
func (x *exchange) begin() bool {
	c := &x.call
	x.Request = dispatch.Request{Conn: x, Method: c.Method, Header: c.Header, Text: c.Body, Nested: c.Nested, Counted: c.Counted && c.IsRead()}
	if !x.SetTarget(c.Target) {
		return false
	}
	x.session.Pipeline.Match(&x.Request)
	return true
}

// serve always returns nil, because the pipeline sends errors as responses.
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
	if expired {
		return dispatch.Expired(ctx, err), nil
	}
	return ctx, err
}

func (*exchange) OpenBody(int64) (io.Reader, int64) { return http.NoBody, 0 }

func (*exchange) SetReadDeadline(time.Time) {}

// Breaker has nothing to break, because Send does not wait.
func (*exchange) Breaker() func() { return func() {} }

// errStream reaches a client only if its gateway does not know that the route streams, and so has not used HTTP.
var errStream = &problem.Problem{Kind: problem.OnlyHTTP, Detail: "an upload or a download does not fit into a gateway's batch"}

func (*exchange) CanStream() error { return errStream }

// Send queues the response, or tells the gateway to retry a read over HTTP.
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

func (x *exchange) needsHTTP() bool {
	res := &x.Response
	switch {
	case res.Stream != nil || x.Failure == errStream:
		return true
	case len(res.Body) > maxRead:
		return true
	}
	return len(res.Body) > limits.SmallFrame && x.session.conn.Backlog() > congested
}
