package checkout

import (
	"context"
	"sync"
	"time"

	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/codes"
	"go.opentelemetry.io/otel/trace"

	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/internal/saga"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
)

// This file links the calls to payment providers to the traces of the API calls that caused them. A checkout's driver finds its work
// in the log, which holds no trace ids. So the leader remembers which holds and bookings the commands of sampled API calls were about,
// and the provider calls for those holds and bookings join their traces. All other provider calls, such as those after a failover,
// start traces of their own.

const (
	// causeLife is how long after a command a provider call counts as caused by it.
	causeLife = time.Minute
	// maxCauses is the size at which causes.newer replaces causes.older, which bounds their memory.
	maxCauses = 1 << 14
)

// subject is a hold or a booking.
type subject struct {
	group                int
	event, hold, booking uint32
}

// cause is the span of a sampled API call that has proposed a command about a subject.
type cause struct {
	span trace.SpanContext
	at   time.Time
}

// causes maps each subject to the last sampled call about it. It keeps two generations, so that old entries are dropped in bulk.
type causes struct {
	mu           sync.Mutex
	newer, older map[subject]cause
}

// NoteCause remembers the span of a sampled call that proposes cmd. It is used as [telemetry.Tracer.OnPropose].
func (s *Service) NoteCause(group int, cmd command.Command, span trace.SpanContext) {
	about := subject{group: group}
	switch c := cmd.(type) {
	case *shard.Pay:
		about.event, about.hold = c.Event, c.Hold
	case *boxoffice.PayOrder:
		about.event, about.hold = c.Pay.Event, c.Pay.Hold
	case *boxoffice.PayPrepaid: // it leaves some checkouts to their drivers
		about.event, about.hold = c.Pay.Event, c.Pay.Hold
	case *shard.Cancel:
		about.event, about.booking = c.Event, c.Booking
	case *shard.CancelSeats:
		about.event, about.booking = c.Event, c.Booking
	case *boxoffice.ChangeTickets:
		about.event, about.booking = c.Event, c.Booking
	case *boxoffice.ChangeNights:
		about.event, about.booking = c.Event, c.Booking
	case *boxoffice.WriteOff:
		about.event, about.booking, _ = c.Subject()
	default:
		return
	}
	s.causes.put(about, cause{span, time.Now()})
}

func (c *causes) put(about subject, why cause) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.newer == nil || len(c.newer) == maxCauses {
		c.older = c.newer
		c.newer = map[subject]cause{}
	}
	c.newer[about] = why
}

// latest returns the span of the last call about any of the subjects. It is invalid if there was none within causeLife.
func (c *causes) latest(subjects ...subject) trace.SpanContext {
	c.mu.Lock()
	defer c.mu.Unlock()
	best := cause{at: time.Now().Add(-causeLife)}
	for _, about := range subjects {
		for _, why := range [...]cause{c.older[about], c.newer[about]} {
			if why.at.After(best.at) {
				best = why
			}
		}
	}
	return best.span
}

// withCause returns ctx with the span of the call that has caused the driver's next provider call, if there is one.
func (d *driver) withCause(ctx context.Context, info *shard.CheckoutInfo) context.Context {
	s, group := d.w.s, d.w.group
	if s.Replicas.Tracer == nil {
		return ctx
	}
	var move boxoffice.MoveInfo // a move is paid with a hold of its own, which its command does not name
	_ = s.Replicas.Reader(group).ViewOffice(func(o *boxoffice.Office) { move, _ = o.MovePaidBy(info.Number) })
	return trace.ContextWithSpanContext(ctx, s.causes.latest(
		subject{group: group, event: info.Event, hold: info.Hold},
		subject{group: group, event: info.Event, booking: info.Booking},
		subject{group: group, event: move.Event, booking: move.Booking}))
}

// startCall starts the span of a provider call.
func (s *Service) startCall(ctx context.Context, method string, ask saga.Ask) (context.Context, trace.Span) {
	return s.Replicas.Tracer.Start(ctx, "provider "+ask.String(), trace.WithSpanKind(trace.SpanKindClient), trace.WithAttributes(attribute.String("usher.payment.method", method)))
}

// endCall ends the span of a provider call. It omits the error's text, in which a provider may name the buyer.
func endCall(span trace.Span, p *payment.Payment, err *error) {
	outcome := outcomeOf(p, *err)
	span.SetAttributes(attribute.String("usher.payment.outcome", outcome))
	if outcome == "failed" {
		span.SetStatus(codes.Error, "")
	}
	span.End()
}
