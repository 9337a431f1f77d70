package engine

import (
	"context"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// This file recognizes the retry of a claim for several nights: for a package, such as a season ticket, or for a span, such as a
// hotel stay. The log stores the claim's idempotency key with its first night. A package loses its nights as they pass, so a retry
// may begin with another night than the first attempt did.

// findKeyedNight returns the night that remembers the claim's idempotency key, or nil if no night does.
func (c *claim) findKeyedNight(ctx context.Context, r *HoldRequest) (*catalog.Event, error) {
	group, ids, err := c.possibleFirstNights(ctx, r)
	if err != nil {
		return nil, err
	}

	// The earlier attempt may have gone through another node.
	if !c.e.replicas.Alone() {
		if err := c.e.replicas.CatchUpToReject(ctx, group); err != nil {
			return nil, err
		}
	}

	// Ask each night for a stored result. Replay reports whether the night has one for the key.
	var keyed uint32 // the night's number in its group
	found := false
	now := c.e.replicas.Reader(group).Now()
	err = txn.Group(c.e.replicas, group, func(state *shard.State) {
		var res shard.Result
		for _, id := range ids {
			night, exists := state.Find(id)
			if !exists || state.Archived(night) { // An event that was evicted from memory has no keys.
				continue
			}
			if state.Replay(now, night, &c.key, &res) {
				keyed = night
				found = true
				return
			}
		}
	})
	if err != nil || !found {
		return nil, err
	}
	return c.e.catalog.ByNumber(ctx, group, keyed)
}

// possibleFirstNights returns the ids of the events that may have been the first night at an earlier attempt of a claim, and their
// Raft group. For a span, which has Through, that is only the event that the request names. For a package, it is the whole series.
func (c *claim) possibleFirstNights(ctx context.Context, r *HoldRequest) (group int, ids []string, _ error) {
	if r.Through != "" {
		first, err := c.e.catalog.Visible(ctx, r.EventID)
		if err != nil {
			return 0, nil, err
		}
		return first.Group, []string{first.ID}, nil
	}
	s, err := c.e.catalog.Season(ctx, r.EventID)
	if err != nil {
		return 0, nil, err
	}
	return s.Group, convert(s.Listings, func(l *catalog.Listing) string { return l.ID }), nil
}

// nightsKey returns the idempotency key of the claim for a package or a span. It does not depend on which night stores it.
func nightsKey(ctx context.Context, e *instance, r *HoldRequest) (inventory.Key, error) {
	if r.IdempotencyKey == "" {
		return inventory.Key{}, nil
	}

	// Encode the request for the fingerprint, which tells a retry from another request with the same key. Encoding can fail only
	// for a coordinate that is not finite.
	exact := *r
	exact.Accept = AcceptExact // these claims ignore the field
	text, err := appendRequest(make([]byte, 0, 512), &exact, r.items(), input.NFC(r.HolderID))
	if err != nil {
		return inventory.Key{}, input.Invalid("best.near", "is not a finite point")
	}
	fields := []string{"package", r.Package, string(text)}
	if r.Through != "" {
		fields = []string{"through", r.Through, string(text)}
	}

	// Hash the key for the event id in the request. The id is the same in every attempt, so a stand-in for the event is enough.
	k := idempotencyKey(ctx, "hold", r.IdempotencyKey)
	key, _, err := k.For(&catalog.Event{ID: r.EventID, Replicas: e.replicas}, append(fields, r.WaiveFees...)...)
	return key, err
}
