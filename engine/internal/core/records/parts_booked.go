package records

import (
	"context"
	"fmt"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/shard"
)

// A bundle is booked or cancelled in its home, and in its other groups a moment later. A node's replicas of these groups also lag
// by different times, so reads wait until they agree. In the functions below, home is the first event, and b is the home's
// record.

// errPartBehind is an ErrNoQuorum, so that callers retry.
var errPartBehind = fmt.Errorf("%w: the group of one of the reservation's events is behind the others", outcome.ErrNoQuorum)

// BookedParts reads the parts of a booking, which may be cancelled. It waits until this node has every part's booking, or
// returns a retryable error. A part then lacks its booking in only two cases: its group has lost data, or an earlier release
// cancelled the bundle before the part was booked.
//
// If another group shows that the bundle was cancelled after l was taken, BookedParts also waits until the home's replica shows
// that.
func BookedParts(ctx context.Context, l *Layout) ([]Part, error) {
	for _, p := range l.bundle.Parts {
		if p.Group == 0 {
			continue
		}
		if err := awaitGroup(ctx, l.own.Event, &l.bundle, p); err != nil {
			return nil, err
		}
	}
	return Parts(ctx, l, nil)
}

// awaitGroup waits until this node's replica of a part's group has the home's state of a bundle.
func awaitGroup(ctx context.Context, home *catalog.Event, b *shard.BundleInfo, p shard.Part) error {
	set := home.Replicas
	group := int(p.Group)
	state, err := stateIn(home, b, group)
	if err != nil || state == b.State {
		return err
	}
	if isUnknown := state == 0; isUnknown && isForgotten(home, b, p) {
		return nil
	}
	if !set.Alone() && replicas.LevelOf(ctx) == replicas.Local { // a read at this level must not wait for other nodes
		return errPartBehind
	}

	// Usually the group has been told by now, and only this replica lags.
	if err := set.CatchUp(ctx, group, replicas.Linearizable); err != nil {
		return err
	}
	state, err = stateIn(home, b, group)
	if err != nil {
		return err
	}

	// The node that was to tell the group may be slow or dead. Telling it twice does no harm.
	if isBehind(state, b.State) {
		home.Catalog.TellGroups(ctx, home.Group, b.Number, group)
		if err := set.CatchUp(ctx, group, replicas.Linearizable); err != nil {
			return err
		}
		state, err = stateIn(home, b, group)
		if err != nil {
			return err
		}
	}

	// If the group is now ahead of the home's replica, that replica must catch up instead.
	switch {
	case isBehind(state, b.State):
		return errPartBehind
	case isBehind(b.State, state):
		return set.CatchUp(ctx, home.Group, replicas.Linearizable)
	}
	return nil
}

// isForgotten reports whether this node's replica once had a part of a cancelled bundle, and has dropped its records. That happens
// to a part that was never booked, and no wait brings it back.
func isForgotten(home *catalog.Event, b *shard.BundleInfo, p shard.Part) (forgotten bool) {
	if b.State != shard.BundleCancelled || p.Group == 0 {
		return false
	}
	_ = txn.Group(home.Replicas, int(p.Group), func(s *shard.State) { // the caller's next read reports a halted replica
		_, known := s.JoinedBundle(shard.Txn{Home: uint16(home.Group), Bundle: b.Number})
		if known || int(p.Event) >= s.Events() {
			return
		}

		// Holds are numbered in order, so an event that has reached the part's number has once had the part.
		forgotten = s.Deleted(p.Event) || s.Head(p.Event).LastHold() >= p.Hold
	})
	return forgotten
}

// stateIn returns 0 if the replica of the group does not have the bundle.
func stateIn(home *catalog.Event, b *shard.BundleInfo, group int) (state shard.BundleState, err error) {
	err = txn.Group(home.Replicas, group, func(s *shard.State) {
		joined, _ := s.JoinedBundle(shard.Txn{Home: uint16(home.Group), Bundle: b.Number})
		state = joined.State
	})
	if state == shard.BundleEnded { // the bundle was cancelled before the group had booked its part
		state = shard.BundleCancelled
	}
	return state, err
}

// isBehind compares two groups' states of a bundle that was sold.
func isBehind(state, other shard.BundleState) bool {
	notBookedYet := state == shard.BundleOpen || state == shard.BundleHeld
	notCancelledYet := state == shard.BundleBooked && other == shard.BundleCancelled
	return notBookedYet || notCancelledYet
}
