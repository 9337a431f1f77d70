package replicas

import (
	"context"

	"go.opentelemetry.io/otel/trace"

	"github.com/usherhq/usher/internal/timing"
	"github.com/usherhq/usher/raftfsm/telemetry"
)

// Wait adds a wait for a group to the call's timing of a stage, and to its trace.
type Wait struct {
	timed timing.Wait
	span  any // a trace.Span, or nil unless sampled; see TracerOf
}

func (s *Set) BeginWait(ctx context.Context, stage timing.Stage, group int) (context.Context, Wait) {
	w := Wait{timed: timing.Begin(ctx, stage)}
	if tracer := TracerOf(s); tracer.Sampled(ctx) {
		ctx, w.span = tracer.Start(ctx, stage.String(), trace.WithAttributes(telemetry.GroupAttribute(group)))
	}
	return ctx, w
}

func (w Wait) End(err error) {
	w.timed.End()
	if w.span != nil {
		telemetry.EndSpan(w.span.(trace.Span), err)
	}
}
