package observe

import (
	"context"
	"net/http"
	"strings"

	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/codes"
	"go.opentelemetry.io/otel/propagation"
	"go.opentelemetry.io/otel/trace"

	"github.com/usherhq/usher/transport/internal/request"
)

// The headers of W3C Trace Context, in canonical form.
const (
	ParentHeader = "Traceparent"
	StateHeader  = "Tracestate"
)

const scope = "github.com/usherhq/usher/transport"

func (o *Observer) Traces() bool { return o != nil && o.tracer != nil }

// Start starts a request's span, or returns nil if tracing is off. A span in ctx, such as a batch's or a middleware's, takes
// precedence over the header as the parent. A span that is not sampled need not be ended.
func (o *Observer) Start(ctx context.Context, h request.Header, method, route string) trace.Span {
	if !o.Traces() {
		return nil
	}
	if !trace.SpanContextFromContext(ctx).IsValid() {
		ctx = extract(ctx, h)
	}
	_, span := o.tracer.Start(ctx, method+" "+route, server)
	if span.IsRecording() {
		span.SetAttributes(attribute.String("http.request.method", method), attribute.String("http.route", route))
	}
	return span
}

var server = trace.WithSpanKind(trace.SpanKindServer)

// End ends a request's span. code is that of its problem document, or "".
func End(span trace.Span, id string, status int, code string) {
	span.SetAttributes(attribute.String("usher.request_id", strings.Clone(id)), attribute.Int("http.response.status_code", status))
	if code != "" {
		span.SetAttributes(attribute.String("usher.code", code))
	}
	if status >= http.StatusInternalServerError {
		span.SetStatus(codes.Error, code)
	}
	span.End()
}

// TraceID returns the trace ID of span or, if span is nil, of the caller's headers. It returns "" if that trace is not sampled.
func TraceID(span trace.Span, h request.Header) string {
	if span == nil {
		span = trace.SpanFromContext(extract(context.Background(), h))
	}
	if c := span.SpanContext(); c.IsSampled() {
		return c.TraceID().String()
	}
	return ""
}

// StartUpstream starts the span of a gateway's call to its node. Through traceparent, the node follows the gateway's decision
// whether to sample. span is nil unless request is recording, and traceparent is empty if request is nil.
func StartUpstream(request trace.Span) (span trace.Span, traceparent string) {
	if request == nil {
		return nil, ""
	}
	ctx := trace.ContextWithSpan(context.Background(), request)
	if request.IsRecording() {
		ctx, span = request.TracerProvider().Tracer(scope).Start(ctx, "upstream", trace.WithSpanKind(trace.SpanKindClient))
	}
	var c carrier
	propagation.TraceContext{}.Inject(ctx, &c)
	return span, c.parent
}

func extract(ctx context.Context, h request.Header) context.Context {
	parent := h.Values(ParentHeader)
	if len(parent) != 1 {
		return ctx
	}
	return propagation.TraceContext{}.Extract(ctx, &carrier{parent[0], strings.Join(h.Values(StateHeader), ",")})
}

type carrier struct{ parent, state string }

func (c *carrier) field(key string) *string {
	if strings.EqualFold(key, ParentHeader) {
		return &c.parent
	}
	return &c.state
}

func (c *carrier) Get(key string) string { return *c.field(key) }
func (c *carrier) Set(key, value string) { *c.field(key) = value }
func (*carrier) Keys() []string          { return []string{ParentHeader, StateHeader} }
