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

	"github.com/usherhq/usher/internal/timing"
	"github.com/usherhq/usher/transport/internal/observe"
	"github.com/usherhq/usher/transport/internal/problem"
)

func (r *Request) RequestID() string {
	if r.ID == "" {
		r.ID = observe.ID(r.Header)
	}
	return r.ID
}

// StartSpan starts the request's trace span, unless it has one. r.Resource must be set.
func (p *Pipeline) StartSpan(r *Request) (sampled bool) {
	// A websocket gets no span: it can last for hours, and each of its calls has its own trace.
	if r.Span == nil && p.Observer.Traces() && r.Header.Values("Upgrade") == nil {
		r.Span = p.Observer.Start(r.Conn.BaseContext(), r.Header, methodName(r.Method), r.Resource.Pattern)
	}
	return r.Span != nil && r.Span.IsRecording()
}

func (r *Request) addTracingToContext() {
	if r.Span != nil {
		r.ctx = trace.ContextWithSpan(r.ctx, r.Span)
	}
	r.Times = timing.Measure(r.ctx)
	r.ctx = r.Times
}

func (p *Pipeline) End(r *Request, took time.Duration) {
	status := cmp.Or(r.Sent, http.StatusOK)
	p.Measure(r.Resource, r.Method, status, took)
	if r.Span != nil && r.Span.IsRecording() {
		observe.End(r.Span, r.RequestID(), status, r.problem().Code)
	}
	p.LogRequest(r, took)
}

// Refuse sends and logs the error for a request that never reaches Serve.
func (p *Pipeline) Refuse(r *Request, err error) {
	p.Fail(r, err)
	p.LogRequest(r, 0)
}

func (p *Pipeline) LogRequest(r *Request, took time.Duration) {
	status := cmp.Or(r.Sent, http.StatusOK)
	if !p.worthLogging(r, status, took) {
		return
	}
	p.Observer.Log(&observe.Request{
		ID:        r.RequestID(),
		Method:    methodName(r.Method),
		Route:     cmp.Or(r.Resource, &p.unknown).Pattern,
		Status:    status,
		Took:      took,
		Expected:  r.timeChosenByClient(took),
		Cause:     r.cause,
		Times:     r.Times,
		Details:   r.logAttributes,
		Abandoned: r.abandoned(),
	})
}

func (p *Pipeline) worthLogging(r *Request, status int, took time.Duration) bool {
	if r.cause != nil { // an internal error, or a response that was cut off
		return true
	}
	isInformational := status < http.StatusOK // such as the opening of a websocket
	return !isInformational && p.Observer.MayLog(status, took)
}

// abandoned reports whether the request has ended because its client has gone.
func (r *Request) abandoned() bool {
	if r.cause != nil || r.Sent != http.StatusServiceUnavailable {
		return false
	}
	return r.Times != nil && errors.Is(r.Times.Err(), context.Canceled) // Times wraps the request's context
}

// timeChosenByClient returns how much of the duration does not count as slowness. It uses no decoded parameters, since a gateway
// does not decode requests.
func (r *Request) timeChosenByClient(took time.Duration) time.Duration {
	switch {
	case r.Response.Stream != nil:
		return took
	case r.upload:
		return r.Times.In(timing.Receive)
	case r.Resource != nil && r.Resource.Pattern == "/v1/feed":
		seconds, _ := strconv.ParseUint(r.URL.Query().Get("wait_seconds"), 10, 8) // 0 if the parameter is missing
		return time.Duration(seconds) * time.Second
	}
	return 0
}

// loggedParams are the wildcards whose values are logged. Others can be secrets, such as a queue ticket or a voucher's code.
var loggedParams = map[string]bool{"event_id": true, "hold_id": true, "booking_id": true}

func (r *Request) logAttributes() (attrs []slog.Attr) {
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
	if identity := r.Caller.Identity; identity != nil {
		add("key_id", identity.KeyID)
	}
	add("trace_id", observe.TraceID(r.Span, r.Header))
	return attrs
}

// problem parses an error response's body instead of using r.Failure, because a gateway has only the body.
func (r *Request) problem() (doc struct{ Code, Outcome string }) {
	if r.Response.Type == problem.Type {
		_ = json.Unmarshal(r.Response.Body, &doc)
	}
	return doc
}
