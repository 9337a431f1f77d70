package checkout

import (
	"context"
	"sync"
	"time"

	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/codes"
	"go.opentelemetry.io/otel/trace"

	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/internal/saga"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
)

// The log holds no trace ids, so the leader remembers which holds and bookings the commands of sampled API calls were about, and
// the provider calls for these join their traces. All other provider calls, such as those after a failover, start traces of their
// own.

const (
	// causeLife is how long after a command a provider call counts as caused by it.
	causeLife = time.Minute
	maxCauses = 1 << 14
)

type subject struct {
	group                int
	event, hold, booking uint32
}

type cause struct {
	span trace.SpanContext
	at   time.Time
}

// causes maps each subject to the last sampled call about it. It keeps two generations, so that old entries are dropped in bulk.
type causes struct {
	mu           sync.Mutex
	newer, older map[subject]cause
}

// NoteCause is used as [telemetry.Tracer.OnPropose].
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

// latest returns an invalid span if no subject had a call within causeLife.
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

func (d *driver) withCause(ctx context.Context, info *shard.CheckoutInfo) context.Context {
	s, group := d.w.s, d.w.group
	if replicas.TracerOf(s.Replicas) == nil {
		return ctx
	}
	var move boxoffice.MoveInfo // a move is paid with a hold of its own, which its command does not name
	_ = s.Replicas.Reader(group).ViewOffice(func(o *boxoffice.Office) { move, _ = o.MovePaidBy(info.Number) })
	return trace.ContextWithSpanContext(ctx, s.causes.latest(
		subject{group: group, event: info.Event, hold: info.Hold},
		subject{group: group, event: info.Event, booking: info.Booking},
		subject{group: group, event: move.Event, booking: move.Booking}))
}

func (s *Service) startCall(ctx context.Context, method string, ask saga.Ask) (context.Context, trace.Span) {
	return replicas.TracerOf(s.Replicas).Start(ctx, "provider "+ask.String(), trace.WithSpanKind(trace.SpanKindClient), trace.WithAttributes(attribute.String("usher.payment.method", method)))
}

// endCall omits the error's text, in which a provider may name the buyer.
func endCall(span trace.Span, p *payment.Payment, err *error) {
	outcome := outcomeOf(p, *err)
	span.SetAttributes(attribute.String("usher.payment.outcome", outcome))
	if outcome == "failed" {
		span.SetStatus(codes.Error, "")
	}
	span.End()
}
