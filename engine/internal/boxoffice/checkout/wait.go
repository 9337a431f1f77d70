package checkout

import (
	"context"
	"encoding/json"
	"time"

	"github.com/usherhq/usher/engine/internal/boxoffice/turns"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/internal/saga"
	"github.com/usherhq/usher/internal/timing"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

const (
	// waitTimeout is how long a call waits for the provider. The checkout continues after that.
	waitTimeout = 10 * time.Second
	// firstPoll is when a call on a follower first asks what the provider wants the buyer to do, which only the leader learns.
	// The wait doubles each time.
	firstPoll = time.Second
)

// Pending says why a wait has ended before its checkout did. The zero value means that it timed out.
type Pending struct {
	Next  json.RawMessage // what the provider wants the buyer to do
	Cause error           // the call or the engine has ended
}

// Await waits, on any node, for the outcome of a checkout, and returns its last update. pending is nil if the outcome is known.
// If done is not nil, it alone decides that, and is called at the start and after each update or poll. latest is zero if no
// update has arrived.
func (s *Service) Await(ctx context.Context, ref *catalog.Event, number uint32, done func() bool) (latest Update, pending *Pending) {
	ctx, wait := s.Replicas.BeginWait(ctx, timing.Payment, ref.Group)
	defer wait.End(nil)
	waiting := s.workers[ref.Group].wait(number)
	defer waiting.leave()
	began := time.Now()
	poll := waiting.after(firstPoll)
	for done == nil || !done() {
		select {
		case latest = <-waiting.updates:
			if len(latest.Buyer) > 0 {
				return latest, &Pending{Next: latest.Buyer}
			}
			if done == nil {
				return latest, nil
			}
		case <-poll:
			if time.Since(began) >= waitTimeout {
				return latest, &Pending{}
			}
			if next := s.buyerAction(ctx, ref, number); next != nil {
				return latest, &Pending{Next: next}
			}
			waited := time.Since(began)
			poll = waiting.after(min(waited, waitTimeout-waited))
		case <-ctx.Done():
			return latest, &Pending{Cause: ctx.Err()}
		case <-s.Engine.Done():
			return latest, &Pending{Cause: s.Engine.Err()}
		}
	}
	return latest, nil
}

// buyerAction returns what the provider wants the buyer to do, if another node executes the checkout. It asks
// that node or, if that is unreachable, the provider.
func (s *Service) buyerAction(ctx context.Context, ref *catalog.Event, number uint32) json.RawMessage {
	// On the leader, the worker sends the buyer's action as an update.
	if s.Replicas.Leader(ref.Group) != nil {
		return nil
	}
	var checkout shard.CheckoutInfo
	if err := s.Replicas.Reader(ref.Group).View(func(st *shard.State) {
		checkout, _ = st.Checkout(number)
	}); err != nil || checkout.State != shard.CheckoutPaying {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, firstPoll)
	defer cancel()

	if reply, err := s.askLeader(ctx, ref.Group, leaderRequest{Checkout: number}); err == nil && reply.Driven {
		return reply.Buyer
	}
	lookup := saga.Look(ref.HoldID(checkout.Hold), &checkout)
	turn, err := s.turns[checkout.Method].Take(ctx, s.callName(checkout.Method, &lookup), turns.Buyer)
	if err != nil {
		return nil
	}
	defer turn.End()
	p, err := s.callProvider(ctx, checkout.Method, s.Providers[checkout.Method], lookup)
	if err != nil || p.Status != payment.Pending || len(p.Next) == 0 {
		return nil
	}
	return p.Next
}

// AwaitRefund waits until the provider has refunded a booking, with the payments for its moves. A slow provider is not an error.
func (s *Service) AwaitRefund(ctx context.Context, ref *catalog.Event, booking uint32) error {
	var extra []uint32
	if err := s.Replicas.Reader(ref.Group).View(func(st *shard.State) { extra = st.ExtraPayments(ref.No, booking) }); err != nil {
		return err
	}
	for _, record := range append(extra, booking) {
		if err := s.awaitRefundOf(ctx, ref, record); err != nil {
			return err
		}
	}
	return nil
}

func (s *Service) awaitRefundOf(ctx context.Context, ref *catalog.Event, booking uint32) error {
	var info inventory.BookingInfo
	var checkout shard.CheckoutInfo
	if err := s.Replicas.Reader(ref.Group).View(func(st *shard.State) {
		info, _ = st.Event(ref.No).BookingInfo(booking)
		checkout, _ = st.Checkout(info.Checkout)
	}); err != nil {
		return err
	}
	awaitsProvider := info.Money == inventory.MoneyReturning || info.Money == inventory.MoneyReserved
	if info.Checkout == 0 || checkout.Disputes.Open || !awaitsProvider {
		return nil
	}

	_, wait := s.Replicas.BeginWait(ctx, timing.Payment, ref.Group)
	defer wait.End(nil)
	waiting := s.workers[ref.Group].wait(info.Checkout)
	defer waiting.leave()
	timeout := waiting.after(waitTimeout)
	for {
		select {
		case u := <-waiting.updates:
			if u.Gone || !u.Info.Busy() || u.Info.Disputes.Open {
				return nil
			}
		case <-timeout:
			return nil
		case <-ctx.Done():
			return ctx.Err()
		case <-s.Engine.Done():
			return s.Engine.Err()
		}
	}
}
