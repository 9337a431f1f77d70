package engine

import (
	"context"

	"github.com/usherhq/usher/engine/internal/core/guests"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
)

// This file turns a request for seats into a command for the replicated log.
//
// A claim is a request to hold seats, whether it wins or loses. It may ask for seats of several events at once, and has one part
// for each of them, in c.parts. Most claims have a single part. The request uses names, such as seat "A-10", and the log uses
// numbers. So a claim takes these steps:
//
//  1. findEvents (claim_events.go) looks up the events, and creates the parts.
//  2. prepare checks the request, and converts its names to numbers.
//  3. Command builds the command.
//  4. The event's group, which is the set of events that share one Raft log, grants or refuses the seats.
//  5. respond (claim_result.go) converts the result to a Hold or an error.
//
// Engine.Hold takes one claim through these steps, and Engine.HoldMany a batch of claims. Nothing in this file checks whether a
// seat is free: only the group can decide that.

// prepare checks the request, and fills in the claim. One claim must not hold up its batch, so if a step of a batched claim would
// block, prepare returns errMustWait, and the claim is run again on its own.
func (c *claim) prepare(ctx context.Context, r *HoldRequest) error {
	// Settle what applies to the whole claim: who will hold the seats, for how long, and in which mode, such as whether substitutes
	// for taken seats are welcome.
	if err := c.prepareCommon(ctx, r); err != nil {
		return err
	}

	// The remaining checks read this node's copy of the events, which may be outdated. After an error in this stage, the caller lets
	// the node catch up, and tries again.
	c.stage = claimChecked

	// Check that the events can be sold together, and to this caller.
	paidTogether := len(c.parts) > 1 && !r.AnyOf // With AnyOf, the events are alternatives, and only one is granted.
	if paidTogether {
		if err := c.checkOneCurrency(); err != nil {
			return err
		}
	}
	if guests.IsHolder(c.holder) { // A guest is a buyer without an account, to whom not every event sells.
		if err := c.prepareGuest(ctx); err != nil {
			return err
		}
	}

	// A season package or a stay, which has the same seats on several nights, takes the remaining steps in another order.
	if c.pkg != nil {
		return c.prepareNights(ctx, r)
	}

	// Convert the names to numbers. An item is what the request asks of one event: items[i] becomes c.parts[i].
	items := r.items()
	if err := c.resolveItems(r, items); err != nil {
		return err
	}

	// If an event has a waiting room, the holder must have been admitted by it.
	if err := c.admitParts(ctx, r); err != nil {
		return err
	}

	// Finding the same seats in several events needs the same search in each of them.
	if r.SameSeats && !c.asksForSameBest() {
		return input.Invalid("same_seats", "needs the same best in every item, and events on the same chart")
	}

	// Hash the idempotency key and the request, so that the log can recognize a retry.
	if r.IdempotencyKey != "" {
		if err := c.makeKey(ctx, r, items); err != nil {
			return err
		}
	}

	// Apply each event's rules of sale, and give each part its terms: the ticket types and the voucher, which determine its price.
	if err := c.applySaleRules(ctx, r, items); err != nil {
		return err
	}
	if paidTogether {
		c.countOtherNights() // A voucher may have one limit for all events of a series.
	}

	// The simplest claims get their seats back in the order in which they named them.
	first := &c.parts[0]
	publicSaleAtListPrices := first.terms == nil && !first.byChannel // A channel keeps seats for a presale.
	if publicSaleAtListPrices && r.namesOnlySeats(c.mode) {
		c.rememberSeatOrder(r.SeatIDs)
	}
	return nil
}

// Command writes the log's command for a prepared claim to cmd. The method is exported only to implement claims.Claim.
//
// All the claim's events must be in one group. A claim that spans groups sends a command to each, and builds those with the same
// helpers, which is why they take a group's number.
func (c *claim) Command(cmd *command.Buffer) {
	// Attach what the group checks before it looks at the seats: the admission from a waiting room, and the terms.
	group := c.group()
	cmd.Admission = c.admission.forGroup(group)
	cmd.Terms = c.termsIn(group)

	// The hash of an idempotency key depends on the caller. If an earlier attempt may have been sent without an API key, the group
	// must also look for the hash that the key had then.
	cmd.FormerKey = c.formerKey

	// The group rejects a command whose API key has been revoked. The claims of a batch may come from different callers, so each
	// names its own key. A single claim gets its key when it is proposed.
	if c.isBatched() {
		caller := c.slab.call.caller(int(c.requestIndex))
		cmd.APIKey = caller.key
	}

	// The log has two commands for claims. Most claims fit the compact shard.Hold, which costs every replica less.
	if c.fitsCompactCommand() {
		item := &c.parts[0].item
		hold := cmd.SetHold()
		hold.Event = item.Event
		hold.Seats = item.Seats
		hold.TTL = c.ttl.Milliseconds()
		hold.Holder = c.holderBytes()
		hold.Key = c.key
		hold.Admitted = c.admission.covers(group)
		hold.Lease = c.mode == ModeLease
		hold.Buyer = c.buyer
		hold.Mark = c.mark
		return
	}

	// All other claims need the general shard.Claim.
	items := c.memory().command.Items[:0]
	for i := range c.parts {
		items = append(items, c.parts[i].item)
	}
	general := c.claimOf(group, items)
	general.Key = c.key
	cmd.Cmd = general
}

// fitsCompactCommand reports whether the claim simply names seats or places of one event.
func (c *claim) fitsCompactCommand() bool {
	item := &c.parts[0].item

	// The claim neither searches for the best seats, nor settles for others if its seats are gone.
	exactSeats := item.Best == nil && item.IfGone == inventory.GoneRefuse

	// It does not insist that the seats are unchanged since the buyer saw them, or that no single free seat is left beside them.
	unconditional := item.Versions == nil && !item.IfSince && item.Orphans == seating.OrphansAllow

	// It presents no presale's key, and staff do not override a waiting room's promises with it.
	publicSale := item.Channel == [16]byte{} && !c.override

	return len(c.parts) == 1 && exactSeats && unconditional && publicSale
}

// claimOf returns the general command for some of the claim's items, which must all be in the given group. The command has no
// idempotency key yet. It lives in the claim's memory, so the next call overwrites it.
func (c *claim) claimOf(group int, items []inventory.Item) *shard.Claim {
	extra := c.memory()
	extra.command = shard.Claim{
		Items:    items,
		Holder:   c.holderBytes(),
		TTL:      c.ttl.Milliseconds(),
		Any:      c.anyOf && len(items) > 1,
		Same:     c.sameSeats && len(items) > 1,
		Lease:    c.mode == ModeLease,
		Buyer:    c.buyer,
		Mark:     c.mark,
		Override: c.override,
		Admitted: c.admission.covers(group),
		ByLine:   c.admission.line() != "", // A presale channel's own queue has admitted the holder.
	}

	// The search for a stay also considers the nights next to it, even if the stay is a single night.
	if c.pkg != nil && len(extra.adjacent) > 0 {
		extra.command.Adjacent = extra.adjacent
		extra.command.Same = true
	}
	return &extra.command
}

// group returns the number of the group that decides the claim, which is the group of its first event.
func (c *claim) group() int { return c.parts[0].ref.Group }

// isBatched reports whether the claim is one of many in a call such as HoldMany. Preparing a batched claim must never block.
func (c *claim) isBatched() bool { return c.slab != nil }
