package engine

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/usherhq/usher/engine/internal/core/claims"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
)

// This file has what only claims with several items need. If their events are in several groups, no single entry can decide them.

// checkItems rejects fields that belong in the items.
func (r *HoldRequest) checkItems() error {
	for _, f := range []struct {
		name  string
		given bool
	}{
		{"event_id", r.EventID != ""}, {"seat_ids", r.SeatIDs != nil}, {"areas", r.Areas != nil}, {"best", r.Best != nil},
		{"expected", r.Expected != nil}, {"if_version", r.IfVersion != nil}, {"channel_key", r.ChannelKey != ""},
		{"ticket_types", r.Tickets != nil}, {"voucher", r.Voucher != ""},
	} {
		if f.given {
			return input.Invalid(f.name, "cannot be combined with items: set it in each item")
		}
	}
	switch {
	case len(r.Items) > MaxItems:
		return input.Invalid("items", "%d events, at most %d are allowed", len(r.Items), MaxItems)
	case r.AnyOf && r.SameSeats:
		return input.Invalid("same_seats", "cannot be combined with any_of")
	}
	return nil
}

// oneCurrency rejects items in different currencies that would be paid together.
func (c *claim) oneCurrency() error {
	currency := ""
	for i := range c.parts {
		ref := c.parts[i].ref
		own := ref.Prices.Currency
		if own == "" {
			continue
		}
		if currency != "" && own != currency && c.pkg != nil {
			return input.Invalid("through", "%s costs %s, an earlier night %s", ref.ID, own, currency)
		}
		if currency != "" && own != currency {
			return input.Invalid(fmt.Sprintf("items[%d].event_id", i), "%s costs %s, another item %s", ref.ID, own, currency)
		}
		currency = own
	}
	return nil
}

func (c *claim) sameBest() bool {
	first := &c.parts[0]
	return first.item.Best != nil && !slices.ContainsFunc(c.parts, func(p claimPart) bool {
		return p.item.Best == nil || *p.item.Best != *first.item.Best || !p.ref.NumbersSeatsLike(first.ref)
	})
}

// runItems is run for a claim with items. It chooses how the claim is decided.
func (c *claim) runItems(ctx context.Context, h *Hold) error {
	c.shared = true // copies of the claim, and claims.Coordinator, use its memory
	searchHere := c.sameSeats && !c.haveOnePlan()
	if c.oneGroup() && !searchHere {
		return c.runInGroup(ctx, h)
	}
	// The claim may be rejected before the waiting room's group has seen it.
	if err := c.beginSession(ctx); err != nil {
		return err
	}
	if c.anyOf {
		return c.claimFirstPossible(ctx, h)
	}
	if err := c.checkChannelKeys(ctx); err != nil {
		return c.reject(ctx, err, h)
	}
	if searchHere {
		return c.claimSameSeats(ctx, h)
	}
	return c.claimInGroups(ctx, h)
}

// checkChannelKeys rejects a wrong key before any seat is looked at. Otherwise an error about seats could tell a wrong key from a
// right one, and bypass the rate limit on wrong keys.
func (c *claim) checkChannelKeys(ctx context.Context) error {
	for i := range c.parts {
		ref := c.parts[i].ref
		key := c.parts[i].item.Channel
		if key == [16]byte{} || c.parts[i].byChannel {
			continue
		}
		if err := txn.Local(ctx, ref, func(v txn.View) error {
			if v.Inventory().ChannelWithKey(key) == "" {
				return ErrUnknownChannel
			}
			return nil
		}); err != nil {
			return err
		}
	}
	return nil
}

func (c *claim) oneGroup() bool {
	return !slices.ContainsFunc(c.parts, func(p claimPart) bool { return p.ref.Group != c.group() })
}

// claimInGroups claims seats of events in several groups, all or none.
func (c *claim) claimInGroups(ctx context.Context, h *Hold) error {
	r := c.reservation()
	if c.buyer && r.Key.IsZero() { // even a refused claim leaves a record, so a key counts it against the buyer's quota of keys
		key := idempotencyKey(ctx, "hold", "")
		r.Key = key.Random(c.parts[0].ref)
	}
	res, replayed, err := c.e.bundles.Reserve(ctx, r)
	switch {
	case err != nil:
		return err
	case replayed:
		return c.replay(ctx, &res, h)
	}
	return c.grant(ctx, &res, r.Granted, h)
}

// reservation converts the claim to a bundle: holds in several groups that are committed or aborted together.
func (c *claim) reservation() *claims.Bundle {
	r := &claims.Bundle{
		TTL: c.ttl, Key: c.key, FormerKey: c.former, Command: c.claimOf, Terms: c.termsIn, Pass: c.admission.passFor,
		OnAnswer: func(group int, res *shard.Result) error {
			c.countAttempts(group, res, res.Granted)
			if c.searched && c.replaysOtherSeats(group, res) {
				return &SeatsUnavailableError{EventID: c.partOf(group, res.Event).ref.ID} // claimSameSeats begins again
			}
			return c.rejection(group, res)
		},
	}
	for i := range c.parts {
		r.Items = append(r.Items, claims.BundleItem{Group: c.parts[i].ref.Group, Item: c.parts[i].item})
	}
	if lifeOf(c.parts...).Others != 0 {
		r.Life = lifeOf(slices.DeleteFunc(slices.Clone(c.parts), func(p claimPart) bool { return p.ref.Group == c.group() })...)
	}
	return r
}

// replaysOtherSeats reports whether a group has replayed other seats than the claim names. Attempts with one idempotency key share a
// bundle, but each has searched for seats by itself.
func (c *claim) replaysOtherSeats(group int, res *shard.Result) bool {
	return res.Replayed && slices.ContainsFunc(res.Granted, func(g inventory.Granted) bool {
		return len(seatsWithout(c.partOf(group, g.Event).item.Seats, g.Seats)) > 0
	})
}

// sameTries is how often claimSameSeats searches again after other claims have taken the seats that it found.
const sameTries = 3

// haveOnePlan reports whether all events are in one group and share one seating plan there. The group
// itself can then find seats that are free at all events. Events of one chart can have two plans if an
// earlier release created some of them.
func (c *claim) haveOnePlan() bool {
	if !c.oneGroup() {
		return false
	}
	one := true
	// If this replica does not know an event yet, the group decides.
	_ = txn.Group(c.e.replicas, c.group(), func(s *shard.State) {
		var plan *seating.Plan
		for i := range c.parts {
			if ev := s.Event(c.parts[i].ref.No); ev != nil {
				one = one && (plan == nil || ev.Plan() == plan)
				plan = ev.Plan()
			}
		}
	})
	return one
}

// claimSameSeats reads the free seats from each group, finds the best ones that are free at all events, and
// claims exactly these.
func (c *claim) claimSameSeats(ctx context.Context, h *Hold) (err error) {
	for range sameTries {
		var seats []uint32
		seats, err = c.findSameSeats(ctx)
		if err != nil {
			return c.reject(ctx, err, h)
		}
		named := *c
		named.sameSeats = false
		named.searched = true
		named.parts = slices.Clone(c.parts)
		for i := range named.parts {
			it := &named.parts[i].item
			it.Best = nil
			it.Seats = slices.Concat(seats, it.Seats)
		}
		if err = named.run(ctx, h); !errors.Is(err, ErrSeatsUnavailable) {
			return err
		}
	}
	return err
}

func (c *claim) findSameSeats(ctx context.Context) ([]uint32, error) {
	var all []uint64
	var plan *seating.Plan
	policy := seating.OrphansAllow
	for i := range c.parts {
		ref := c.parts[i].ref
		it := &c.parts[i].item
		if err := c.e.replicas.AwaitFreshness(ctx, ref.Group); err != nil {
			return nil, err
		}
		if err := txn.Local(ctx, ref, func(v txn.View) error {
			ev := v.Inventory()
			free := ev.FreeIn(nil, c.reach(v, it))
			policy = max(policy, ev.Rules().Orphans, it.Orphans)
			plan = ev.Plan()
			if i == 0 {
				all = free
			}
			for w := range all {
				all[w] &= free[w]
			}
			return nil
		}); err != nil {
			return nil, err
		}
	}
	if plan == nil {
		return nil, ErrNoPlan
	}
	seats, ok := plan.FindBest(c.parts[0].item.Best, all, policy, nil)
	if !ok {
		return nil, &SeatsUnavailableError{EventID: c.parts[0].ref.ID}
	}
	return seats, nil
}
