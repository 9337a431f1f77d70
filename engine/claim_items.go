package engine

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/claims"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
)

// If all parts of a claim are in one group, a single log entry decides it. Otherwise it needs a bundle. If no single group can
// search for SameSeats, this node searches its own replicas, and claims the seats by name.

func (c *claim) runItems(ctx context.Context, h *Hold) error {
	c.memoryShared = true // Copies of the claim, and claims.Coordinator, use its memory.

	// A group can search for the same seats in all events only if they share one seating plan. Otherwise this node must search.
	searchHere := c.sameSeats && !c.haveOnePlan()
	if c.inOneGroup() && !searchHere {
		return c.runInGroup(ctx, h)
	}

	// The claim may be rejected before the waiting room's group has seen it, but must still count as a use of its admission.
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

// checkOneCurrency rejects parts in different currencies. Events without prices fit any currency.
func (c *claim) checkOneCurrency() error {
	earlier := ""
	for i := range c.parts {
		ref := c.parts[i].ref
		currency := ref.Prices.Currency
		if currency == "" {
			continue
		}
		if earlier != "" && currency != earlier {
			if c.pkg != nil {
				return input.Invalid("through", "%s costs %s, an earlier night %s", ref.ID, currency, earlier)
			}
			return input.Invalid(fmt.Sprintf("items[%d].event_id", i), "%s costs %s, another item %s", ref.ID, currency, earlier)
		}
		earlier = currency
	}
	return nil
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

func (c *claim) inOneGroup() bool {
	return !slices.ContainsFunc(c.parts, func(p claimPart) bool { return p.ref.Group != c.group() })
}

func (c *claim) claimInGroups(ctx context.Context, h *Hold) error {
	bundle := c.reservation()

	// Even a refused bundle leaves a record in the log. A random idempotency key counts against the buyer's quota of keys, and so
	// limits these records.
	if c.buyer && bundle.Key.IsZero() {
		key := idempotencyKey(ctx, "hold", "")
		bundle.Key = key.Random(c.parts[0].ref)
	}

	res, replayed, err := c.e.bundles.Reserve(ctx, bundle)
	switch {
	case err != nil:
		return err
	case replayed:
		return c.replay(ctx, &res, h)
	}
	return c.grant(ctx, &res, bundle.Granted, h)
}

func (c *claim) reservation() *claims.Bundle {
	bundle := &claims.Bundle{
		TTL:       c.ttl,
		Key:       c.key,
		FormerKey: c.formerKey,
		Command:   c.claimOf,
		Terms:     c.termsIn,
		Admission: c.admission.forGroup,
		OnAnswer: func(group int, res *shard.Result) error {
			c.countAttempts(group, res, res.Granted)
			if c.seatsSearched && c.replaysOtherSeats(group, res) {
				// This error makes claimSameSeats search again.
				return &SeatsUnavailableError{EventID: c.partOf(group, res.Event).ref.ID}
			}
			return c.rejection(group, res)
		},
	}
	for i := range c.parts {
		bundle.Items = append(bundle.Items, claims.BundleItem{Group: c.parts[i].ref.Group, Item: c.parts[i].item})
	}

	// The first event's group decides the bundle, and must be told the other groups' limits on a hold's life. Others, the limit
	// for callers who are not buyers, is 0 if no event sets a limit.
	if lifeOf(c.parts...).Others != 0 {
		elsewhere := slices.DeleteFunc(slices.Clone(c.parts), func(p claimPart) bool { return p.ref.Group == c.group() })
		bundle.Life = lifeOf(elsewhere...)
	}
	return bundle
}

// replaysOtherSeats reports whether a group has replayed other seats than this claim names. Attempts with one idempotency key
// share a bundle, but each searches by itself.
func (c *claim) replaysOtherSeats(group int, res *shard.Result) bool {
	return res.Replayed && slices.ContainsFunc(res.Granted, func(g inventory.Granted) bool {
		return len(seatsWithout(c.partOf(group, g.Event).item.Seats, g.Seats)) > 0
	})
}

// claimSameSeats finds the best seats that are free in all events, and claims them by name. It searches again if another claim
// takes them first.
func (c *claim) claimSameSeats(ctx context.Context, h *Hold) (err error) {
	for range sameTries {
		var seats []uint32
		seats, err = c.findSameSeats(ctx)
		if err != nil {
			return c.reject(ctx, err, h)
		}

		// Run a copy of the claim that names the seats in place of the search.
		named := *c
		named.sameSeats = false
		named.seatsSearched = true
		named.parts = slices.Clone(c.parts)
		for i := range named.parts {
			item := &named.parts[i].item
			item.Best = nil
			item.Seats = slices.Concat(seats, item.Seats) // The item's own list can only name standing places, which come last.
		}
		err = named.run(ctx, h)
		if !errors.Is(err, ErrSeatsUnavailable) {
			return err
		}
	}
	return err
}

const sameTries = 3

// searchMemory is pooled, because allocating it would take longer than the search.
type searchMemory struct {
	nights    seating.Nights
	freeInOne seating.SeatSet
	buffers   seating.Buffers
}

var searchMemories = sync.Pool{New: func() any { return new(searchMemory) }}

func (c *claim) findSameSeats(ctx context.Context) ([]uint32, error) {
	m := searchMemories.Get().(*searchMemory)
	defer searchMemories.Put(m)

	// Intersect the free seats of the events, and note how each judges orphans.
	var plan *seating.Plan
	m.nights.Reset()
	for i := range c.parts {
		ref := c.parts[i].ref
		item := &c.parts[i].item
		if err := c.e.replicas.AwaitFreshness(ctx, ref.Group); err != nil {
			return nil, err
		}
		if err := txn.Local(ctx, ref, func(v txn.View) error {
			event := v.Inventory()
			reach := c.reach(v, item)
			plan = event.Plan()
			m.freeInOne = event.FreeIn(m.freeInOne, reach)
			m.nights.Add(m.freeInOne, max(event.Rules().Orphans, item.Orphans))
			return nil
		}); err != nil {
			return nil, err
		}
	}

	// All parts have the same search, so the first one stands for all.
	if plan == nil {
		return nil, ErrNoPlan
	}
	seats, ok := plan.FindSame(c.parts[0].item.Best, &m.nights, &m.buffers)
	if !ok {
		return nil, &SeatsUnavailableError{EventID: c.parts[0].ref.ID}
	}
	return seats, nil
}

func (c *claim) asksForSameBest() bool {
	first := &c.parts[0]
	return first.item.Best != nil && !slices.ContainsFunc(c.parts, func(p claimPart) bool {
		return p.item.Best == nil || *p.item.Best != *first.item.Best || !p.ref.NumbersSeatsLike(first.ref)
	})
}

// haveOnePlan reports whether all events share one seating plan in one group. Events of one chart can have two plans if an
// earlier release created some of them.
func (c *claim) haveOnePlan() bool {
	if !c.inOneGroup() {
		return false
	}
	if c.pkg != nil { // The log checks that each night has the settings, and so the plan, of this node's copy.
		return !slices.ContainsFunc(c.pkg.Nights, func(night *catalog.Event) bool { return night.PlanSum != c.pkg.Nights[0].PlanSum })
	}
	samePlan := true
	// Ignore unknown events and a failed read, since the group checks the plans itself.
	_ = txn.Group(c.e.replicas, c.group(), func(s *shard.State) {
		var plan *seating.Plan
		for i := range c.parts {
			ev := s.Event(c.parts[i].ref.No)
			if ev == nil {
				continue
			}
			if plan != nil && ev.Plan() != plan {
				samePlan = false
			}
			plan = ev.Plan()
		}
	})
	return samePlan
}
