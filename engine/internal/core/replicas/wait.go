package replicas

import (
	"context"

	"go.opentelemetry.io/otel/trace"

	"github.com/usherhq/usher/engine/timing"
	"github.com/usherhq/usher/raftfsm/telemetry"
)

// Wait is a call's wait for a group. It counts for the call's stage, and is a span if the call is sampled.
type Wait struct {
	timed timing.Wait
	span  trace.Span // nil unless the call is sampled
}

// BeginWait returns the context for what the call does while it waits.
func (s *Set) BeginWait(ctx context.Context, stage timing.Stage, group int) (context.Context, Wait) {
	w := Wait{timed: timing.Begin(ctx, stage)}
	if s.Tracer.Sampled(ctx) {
		ctx, w.span = s.Tracer.Start(ctx, stage.String(), trace.WithAttributes(telemetry.GroupAttribute(group)))
	}
	return ctx, w
}

// End ends the wait. err is nil or an error of consensus.
func (w Wait) End(err error) {
	if w.timed.End(); w.span != nil {
		telemetry.EndSpan(w.span, err)
	}
}
