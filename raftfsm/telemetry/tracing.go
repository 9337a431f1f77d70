package telemetry

import (
	"context"
	"reflect"

	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/codes"
	"go.opentelemetry.io/otel/trace"

	"github.com/usherhq/usher/raftfsm/command"
)

const traceScope = "github.com/usherhq/usher/engine"

// Tracer starts spans, and is safe for concurrent use. A nil Tracer means that tracing is off. Spans leave the cluster, so they
// have numbers and opaque ids, and never the content of a command.
type Tracer struct {
	trace.Tracer
	// OnPropose, if not nil, is called on the leader before it proposes a sampled call's command. Work that the command causes
	// can then join the trace, although the log has no trace ids. It must not block or keep cmd.
	OnPropose func(group int, cmd command.Command, call trace.SpanContext)
}

// NewTracer returns nil if p is nil.
func NewTracer(p trace.TracerProvider) *Tracer {
	if p == nil {
		return nil
	}
	return &Tracer{Tracer: p.Tracer(traceScope)}
}

// Sampled reports whether ctx has a span that is being recorded. Background jobs have none, and so start no traces.
func (t *Tracer) Sampled(ctx context.Context) bool {
	return t != nil && trace.SpanFromContext(ctx).IsRecording()
}

// Propose starts the leader's span from a command's proposal until it is applied. The parent, in ctx, is remote if the command
// was forwarded.
func (t *Tracer) Propose(ctx context.Context, node string, group int, cmd command.Command) trace.Span {
	parent := trace.SpanContextFromContext(ctx)
	kind := trace.SpanKindInternal
	if parent.IsRemote() {
		kind = trace.SpanKindServer
	}
	if t.OnPropose != nil {
		t.OnPropose(group, cmd, parent)
	}
	_, span := t.Start(ctx, "propose", trace.WithSpanKind(kind), trace.WithAttributes(
		attribute.String("usher.node", node), GroupAttribute(group), attribute.String("usher.command", reflect.TypeOf(cmd).Elem().Name())))
	return span
}

// GroupAttribute returns the attribute for a group's number.
func GroupAttribute(no int) attribute.KeyValue { return attribute.Int("usher.group", no) }

// EndSpan ends a span, and records err in it. Pass only nil or an error of consensus: other errors may quote a request, whose
// content must not leave the cluster.
func EndSpan(span trace.Span, err error) {
	if err != nil {
		span.SetStatus(codes.Error, err.Error())
	}
	span.End()
}
