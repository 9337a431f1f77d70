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

// Cancel gives up a hold's undecided payment. It asks the checkout's driver, which runs on the group's leader and makes all calls to
// the payment provider, to void the payment. Voiding it from here could hit an authorization that the driver has just booked. The
// request is not in the log, so a new leader does not know of it.
func (s *Service) Cancel(ctx context.Context, ref *catalog.Event, hold uint32) error {
	// The log rejects this entry if the caller's key was revoked, even if this node does not know that yet.
	if _, err := s.Replicas.Commit(ctx, ref.Group, &group.Filler{}); err != nil {
		return err
	}

	// Read the checkout's current state. There is nothing to do if the payment is already decided.
	if err := s.Replicas.CatchUp(ctx, ref.Group, replicas.Linearizable); err != nil {
		return err
	}
	var c shard.CheckoutInfo
	var found bool
	switch err := s.Replicas.Reader(ref.Group).View(func(st *shard.State) {
		_, found = st.Event(ref.No).HoldInfo(hold)
		c, _ = st.CheckoutOf(ref.No, hold)
	}); {
	case err != nil:
		return err
	case !found:
		return inventory.ErrUnknownHold
	case c.State != shard.CheckoutPaying && c.State != shard.CheckoutLapsed:
		return nil
	}

	// Tell the driver.
	if reply, err := s.askLeader(ctx, ref.Group, leaderRequest{Checkout: c.Number, Cancel: true}); err != nil || !reply.Driven {
		return replicas.MaybeApplied(outcome.ErrNoQuorum) // a leader is taking over, or the payment has just ended: a retry tells
	}
	return nil
}
