package engine

import (
	"context"

	"github.com/usherhq/usher/engine/internal/core/guests"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/raftfsm/command"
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

	// Note that the request itself is valid. All later checks read this node's copy of the events, which may be outdated, so if one
	// of them fails, Engine.Hold lets the node catch up with the leader and prepares the claim again.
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
	isPackageOrStay := c.pkg != nil
	if isPackageOrStay {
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

	// A response lists its seats in the chart's order. But the simplest claims, which only name seats of the public sale at list
	// prices, get them back in the order of the request.
	first := &c.parts[0]
	atListPrices := first.terms == nil
	inPresale := first.byChannel
	if atListPrices && !inPresale && r.namesOnlySeats(c.mode) {
		c.rememberSeatOrder(r.SeatIDs)
	}
	return nil
}

// Command writes the log's command for a prepared claim to cmd. All the claim's events must be in one group; a claim that spans
// groups has a protocol of its own. The method is exported only to implement an interface, claims.Claim.
func (c *claim) Command(cmd *command.Buffer) {
	// Before the group looks at the seats, it checks who sends the claim, their admission, and the terms.
	group := c.group()
	c.attachCredentials(cmd, group)

	// The log has two commands for claims. A claim that simply names seats of one event fits the compact one, shard.Hold, which
	// costs every replica less.
	if c.fitsCompactCommand() {
		c.fillCompactCommand(cmd.SetHold(), group)
		return
	}

	// All other claims, such as a search for the best seats or a claim for several events, need the general shard.Claim.
	cmd.Cmd = c.generalCommand(group)
}

// group returns the number of the group that decides the claim, which is the group of its first event.
func (c *claim) group() int { return c.parts[0].ref.Group }

// isBatched reports whether the claim is one of many in a call such as HoldMany. Preparing a batched claim must never block.
func (c *claim) isBatched() bool { return c.slab != nil }
