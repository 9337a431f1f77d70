package engine

import (
	"context"
	"errors"
	"slices"

	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/seating"
)

// This file runs a claim with SameSeats, which asks for the best seats that are free in all its events, when no single Raft group
// can do that search. This node then searches its own replicas, and claims the seats by name. A claim has one part for each event.
//
// The search uses a seating plan, which is the index of a chart's seats by which the best seats are found. A part's item is what
// it asks of its event, and item.Best describes the search.

// claimSameSeats finds the best seats that are free in all events, and claims exactly these. It searches again if another claim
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

// sameTries is the most searches that claimSameSeats makes.
const sameTries = 3

// findSameSeats returns the best seats that this node's replicas show as free in all events of the claim.
func (c *claim) findSameSeats(ctx context.Context) ([]uint32, error) {
	// Intersect the free seats of the events, and find their strictest policy on orphans, which are single seats left isolated.
	var freeInAll []uint64 // a bit for each seat
	var plan *seating.Plan
	policy := seating.OrphansAllow
	for i := range c.parts {
		ref := c.parts[i].ref
		item := &c.parts[i].item
		if err := c.e.replicas.AwaitFreshness(ctx, ref.Group); err != nil {
			return nil, err
		}
		if err := txn.Local(ctx, ref, func(v txn.View) error {
			event := v.Inventory()
			free := event.FreeIn(nil, c.reach(v, item)) // Seats that are reserved for others, as in a presale, do not count as free.
			policy = max(policy, event.Rules().Orphans, item.Orphans)
			plan = event.Plan()
			if i == 0 {
				freeInAll = free
			}
			for word := range freeInAll {
				freeInAll[word] &= free[word]
			}
			return nil
		}); err != nil {
			return nil, err
		}
	}

	// All parts have the same search, so the first one stands for all.
	if plan == nil {
		return nil, ErrNoPlan
	}
	seats, ok := plan.FindBest(c.parts[0].item.Best, freeInAll, policy, nil)
	if !ok {
		return nil, &SeatsUnavailableError{EventID: c.parts[0].ref.ID}
	}
	return seats, nil
}

// asksForSameBest reports whether all parts have the same search for the best seats, in events that number their seats alike.
func (c *claim) asksForSameBest() bool {
	first := &c.parts[0]
	return first.item.Best != nil && !slices.ContainsFunc(c.parts, func(p claimPart) bool {
		return p.item.Best == nil || *p.item.Best != *first.item.Best || !p.ref.NumbersSeatsLike(first.ref)
	})
}

// haveOnePlan reports whether all events are in one group and share one seating plan there. The group
// itself can then find seats that are free at all events. Events of one chart can have two plans if an
// earlier release created some of them.
func (c *claim) haveOnePlan() bool {
	if !c.inOneGroup() {
		return false
	}
	samePlan := true
	// Skip the events that this replica does not know yet, and ignore a failed read. The group then checks the plans itself.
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
