package checkout

import (
	"context"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/group"
	"github.com/usherhq/usher/shard/inventory"
)

// Cancel asks the driver on the group's leader to void a hold's undecided payment. Voiding it from here could hit an
// authorization that the driver has just booked. The request is not in the log, so a new leader does not know of it.
func (s *Service) Cancel(ctx context.Context, ref *catalog.Event, hold uint32) error {
	// The filler only authorizes the call: the log rejects a revoked API key, even if this node does not know of that yet.
	if _, err := s.Replicas.Commit(ctx, ref.Group, &group.Filler{}); err != nil {
		return err
	}

	// The payment is still undecided after the hold has expired without a response (CheckoutLapsed).
	if err := s.Replicas.CatchUp(ctx, ref.Group, replicas.Linearizable); err != nil {
		return err
	}
	var checkout shard.CheckoutInfo
	var found bool
	err := s.Replicas.Reader(ref.Group).View(func(st *shard.State) {
		_, found = st.Event(ref.No).HoldInfo(hold)
		checkout, _ = st.CheckoutOf(ref.No, hold)
	})
	switch {
	case err != nil:
		return err
	case !found:
		return inventory.ErrUnknownHold
	case checkout.State != shard.CheckoutPaying && checkout.State != shard.CheckoutLapsed:
		return nil
	}

	if reply, err := s.askLeader(ctx, ref.Group, leaderRequest{Checkout: checkout.Number, Cancel: true}); err != nil || !reply.Driven {
		return replicas.MaybeApplied(outcome.ErrNoQuorum) // a leader is taking over, or the payment has just ended, so the caller must retry
	}
	return nil
}
