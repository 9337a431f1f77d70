package replicas

import (
	"context"

	"go.opentelemetry.io/otel/trace"

	"github.com/usherhq/usher/internal/timing"
	"github.com/usherhq/usher/raftfsm/telemetry"
)

// Wait measures how long a call waits for a group. It adds to the call's timing of a stage, and is a trace span if sampled.
type Wait struct {
	timed timing.Wait
	span  trace.Span // nil unless the call is sampled
}

// BeginWait starts the measurement. The returned context carries the span, if there is one.
func (s *Set) BeginWait(ctx context.Context, stage timing.Stage, group int) (context.Context, Wait) {
	w := Wait{timed: timing.Begin(ctx, stage)}
	if s.Tracer.Sampled(ctx) {
		ctx, w.span = s.Tracer.Start(ctx, stage.String(), trace.WithAttributes(telemetry.GroupAttribute(group)))
	}
	return ctx, w
}

// End ends the wait. err is nil or an error of consensus.
func (w Wait) End(err error) {
	w.timed.End()
	if w.span != nil {
		telemetry.EndSpan(w.span, err)
	}
}
