package dispatch

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"net/http"
	"strconv"
	"time"

	"go.opentelemetry.io/otel/trace"

	"github.com/usherhq/usher/engine/timing"
	"github.com/usherhq/usher/transport/internal/observe"
	"github.com/usherhq/usher/transport/internal/problem"
)

// RequestID returns the request's ID, which it chooses if the adapter has not.
func (r *Request) RequestID() string {
	if r.ID == "" {
		r.ID = observe.ID(r.Header)
	}
	return r.ID
}

// StartSpan gives a request that has its Resource a span, unless tracing is off or it has one. It reports whether that is sampled.
func (p *Pipeline) StartSpan(r *Request) (sampled bool) {
	// A websocket can last for hours, and each of its calls has its own trace.
	if r.Span == nil && p.Observer.Traces() && r.Header.Values("Upgrade") == nil {
		r.Span = p.Observer.Start(r.Conn.BaseContext(), r.Header, methodName(r.Method), r.Resource.Pattern)
	}
	return r.Span != nil && r.Span.IsRecording()
}

// observeContext gives the context of an admitted request its span, and measures its waits.
func (r *Request) observeContext() {
	if r.Span != nil {
		r.ctx = trace.ContextWithSpan(r.ctx, r.Span)
	}
	r.Times = timing.Measure(r.ctx)
	r.ctx = r.Times
}

// End records a request whose response has been sent: in the metrics, in its span and, if it was slow or has failed, in the log.
func (p *Pipeline) End(r *Request, took time.Duration) {
	status := cmp.Or(r.Sent, http.StatusOK)
	p.Measure(r.Resource, r.Method, status, took)
	if r.Span != nil && r.Span.IsRecording() {
		observe.End(r.Span, r.RequestID(), status, r.problem().Code)
	}
	p.LogRequest(r, took)
}

// Refuse sends an error to a request that is not served.
func (p *Pipeline) Refuse(r *Request, err error) {
	p.Fail(r, err)
	p.LogRequest(r, 0)
}

// LogRequest is the part of End that logs.
func (p *Pipeline) LogRequest(r *Request, took time.Duration) {
	status := cmp.Or(r.Sent, http.StatusOK)
	if r.cause == nil && (status < http.StatusOK || !p.Observer.MayLog(status, took)) {
		return
	}
	p.Observer.Log(&observe.Request{
		ID: r.RequestID(), Method: methodName(r.Method), Route: cmp.Or(r.Resource, &p.unknown).Pattern, Status: status,
		Took: took, Expected: r.expected(took), Cause: r.cause, Times: r.Times, Details: r.details,
		Abandoned: r.abandoned(),
	})
}

// abandoned reports whether the request has ended because its client has gone.
func (r *Request) abandoned() bool {
	return r.cause == nil && r.Sent == http.StatusServiceUnavailable && r.Times != nil && errors.Is(r.Times.Err(), context.Canceled)
}

// expected returns how much of a request's time is its client's choice. It goes by the request alone, since a gateway does not decode it.
func (r *Request) expected(took time.Duration) time.Duration {
	switch {
	case r.Response.Stream != nil:
		return took
	case r.upload:
		return r.Times.In(timing.Receive)
	case r.Resource != nil && r.Resource.Pattern == "/v1/feed":
		seconds, _ := strconv.ParseUint(r.URL.Query().Get("wait_seconds"), 10, 8) // 0 without it
		return time.Duration(seconds) * time.Second
	}
	return 0
}

// loggedParams are the wildcards whose values are logged. Others can be secrets, such as a queue ticket or a voucher's code.
var loggedParams = map[string]bool{"event_id": true, "hold_id": true, "booking_id": true}

func (r *Request) details() (attrs []slog.Attr) {
	add := func(name, value string) {
		if value != "" {
			attrs = append(attrs, slog.String(name, value))
		}
	}
	doc := r.problem()
	add("code", doc.Code)
	add("outcome", doc.Outcome)
	if r.Resource != nil && r.Sent != http.StatusNotFound { // an id that was not found may be arbitrary text
		for i, name := range r.Resource.Params {
			if loggedParams[name] && observe.IsID(r.params[i]) {
				add(name, r.params[i])
			}
		}
	}
	if i := r.Caller.Identity; i != nil {
		add("key_id", i.KeyID)
	}
	add("trace_id", observe.TraceID(r.Span, r.Header))
	return attrs
}

// problem reads the response's problem document, which on a gateway is the node's. The fields are empty if there is none.
func (r *Request) problem() (doc struct{ Code, Outcome string }) {
	if r.Response.Type == problem.Type {
		_ = json.Unmarshal(r.Response.Body, &doc)
	}
	return doc
}
