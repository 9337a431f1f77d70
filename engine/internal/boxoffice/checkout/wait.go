package checkout

import (
	"context"
	"encoding/json"
	"time"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/saga"
	"github.com/usherhq/usher/engine/timing"
	"github.com/usherhq/usher/engine/turns"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// This file lets an API call wait for a payment or a refund. The calls to the payment provider are made in the background, by the
// leader of the event's group. The waiting call may be on any node: the group's worker sends it an Update when the checkout changes.

const (
	// waitTimeout is how long a call waits for the provider. The checkout continues after that.
	waitTimeout = 10 * time.Second
	// firstPoll is when a call on a node that does not execute the checkout first asks what the provider wants the buyer
	// to do. It asks again each time it has waited twice as long.
	firstPoll = time.Second
)

// Pending says why a wait has ended before its checkout did. The zero value means that it timed out.
type Pending struct {
	Next  json.RawMessage // what the provider wants the buyer to do
	Cause error           // the call or the engine has ended
}

// Await waits for the outcome of a checkout, and returns its state. If done is not nil, the outcome is when done returns
// true, and the state may be zero.
func (s *Service) Await(ctx context.Context, ref *catalog.Event, number uint32, done func() bool) (u Update, p *Pending) {
	ctx, wait := s.Replicas.BeginWait(ctx, timing.Payment, ref.Group)
	defer wait.End(nil)
	w := s.workers[ref.Group].wait(number)
	defer w.leave()
	began := time.Now()
	poll := w.after(firstPoll)
	for done == nil || !done() {
		select {
		case u = <-w.updates:
			if len(u.Buyer) > 0 {
				return u, &Pending{Next: u.Buyer}
			}
			if done == nil {
				return u, nil
			}
		case <-poll:
			if time.Since(began) >= waitTimeout {
				return u, &Pending{}
			}
			if next := s.buyerAction(ctx, ref, number); next != nil {
				return u, &Pending{Next: next}
			}
			waited := time.Since(began)
			poll = w.after(min(waited, waitTimeout-waited))
		case <-ctx.Done():
			return u, &Pending{Cause: ctx.Err()}
		case <-s.Engine.Done():
			return u, &Pending{Cause: s.Engine.Err()}
		}
	}
	return u, nil
}

// buyerAction returns what the provider wants the buyer to do, if another node executes the checkout. It asks
// that node or, if that is unreachable, the provider.
func (s *Service) buyerAction(ctx context.Context, ref *catalog.Event, number uint32) json.RawMessage {
	// Leader is not nil only if this process leads the group.
	if s.Replicas.Leader(ref.Group) != nil {
		return nil
	}
	var c shard.CheckoutInfo
	if err := s.Replicas.Reader(ref.Group).View(func(st *shard.State) {
		c, _ = st.Checkout(number)
	}); err != nil || c.State != shard.CheckoutPaying {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, firstPoll)
	defer cancel()

	// Ask the leader, and fall back on the provider.
	if reply, err := s.askLeader(ctx, ref.Group, leaderRequest{Checkout: number}); err == nil && reply.Driven {
		return reply.Buyer
	}
	lookup := saga.Look(ref.HoldID(c.Hold), &c)
	turn, err := s.turns[c.Method].Take(ctx, s.callName(c.Method, &lookup), turns.Buyer)
	if err != nil {
		return nil
	}
	defer turn.End()
	p, err := s.callProvider(ctx, c.Method, s.Providers[c.Method], lookup)
	if err != nil || p.Status != payment.Pending || len(p.Next) == 0 {
		return nil
	}
	return p.Next
}

// AwaitRefund waits until the provider has refunded a booking, with the payments for its moves. A slow provider is not an error.
func (s *Service) AwaitRefund(ctx context.Context, ref *catalog.Event, n uint32) error {
	var extra []uint32
	if err := s.Replicas.Reader(ref.Group).View(func(st *shard.State) { extra = st.ExtraPayments(ref.No, n) }); err != nil {
		return err
	}
	for _, record := range append(extra, n) {
		if err := s.awaitRefundOf(ctx, ref, record); err != nil {
			return err
		}
	}
	return nil
}

// awaitRefundOf waits until the provider has refunded one booking record, at most for waitTimeout. A slow
// provider is not an error.
func (s *Service) awaitRefundOf(ctx context.Context, ref *catalog.Event, n uint32) error {
	var info inventory.BookingInfo
	var c shard.CheckoutInfo
	if err := s.Replicas.Reader(ref.Group).View(func(st *shard.State) {
		info, _ = st.Event(ref.No).BookingInfo(n)
		c, _ = st.Checkout(info.Checkout)
	}); err != nil {
		return err
	}
	awaitsProvider := info.Money == inventory.MoneyReturning || info.Money == inventory.MoneyReserved
	if info.Checkout == 0 || c.Disputes.Open || !awaitsProvider {
		return nil
	}
	_, wait := s.Replicas.BeginWait(ctx, timing.Payment, ref.Group)
	defer wait.End(nil)
	w := s.workers[ref.Group].wait(info.Checkout)
	defer w.leave()
	timeout := w.after(waitTimeout)
	for {
		select {
		case u := <-w.updates:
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
