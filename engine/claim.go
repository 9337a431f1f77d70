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

// prepare checks the request r, and fills in the claim c, which is the request in the log's form. Each step sets its own fields.
//
// One claim must not hold up its batch. So if a step of a batched claim would block, prepare returns errMustWait, and the claim is
// run again on its own.
func (c *claim) prepare(ctx context.Context, r *HoldRequest) error {
	// Set what applies to the whole claim: c.holder, who will own the seats; c.ttl, for how long; and c.mode, which says what
	// happens if the seats are taken.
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

	// A season package or a hotel stay has the same seats in many events. This node may have to search for such seats before it
	// can convert any names, so these claims have their own version of the remaining steps.
	isPackageOrStay := c.pkg != nil
	if isPackageOrStay {
		return c.prepareNights(ctx, r)
	}

	// Convert the names to numbers. An item is what the request asks of one event, and items[i] becomes c.parts[i].item.
	items := r.items()
	if err := c.resolveItems(r, items); err != nil {
		return err
	}

	// If an event has a waiting room, verify the token with which the room has admitted the holder. This sets c.admission.
	if err := c.admitParts(ctx, r); err != nil {
		return err
	}

	// Finding the same seats in several events needs the same search in each of them.
	if r.SameSeats && !c.asksForSameBest() {
		return input.Invalid("same_seats", "needs the same best in every item, and events on the same chart")
	}

	// Set c.key to the hashes of the idempotency key and of the request, by which the log recognizes a retry.
	if r.IdempotencyKey != "" {
		if err := c.makeKey(ctx, r, items); err != nil {
			return err
		}
	}

	// Check each event's rules of sale, and store in its part what determines the price: the ticket types and the voucher.
	if err := c.applySaleRules(ctx, r, items); err != nil {
		return err
	}

	// A voucher may have one limit for several events. So each part also needs the number of tickets in the other parts.
	if paidTogether {
		c.countOtherNights()
	}

	// A response lists its seats in the chart's order, except that the simplest claims get them back in the order of the request.
	if c.isSimple(r) {
		c.rememberSeatOrder(r.SeatIDs)
	}
	return nil
}

// Command writes the log's command for a prepared claim to cmd. All the claim's events must be in one group; a claim that spans
// groups has a protocol of its own. The method is exported only to implement an interface, claims.Claim.
func (c *claim) Command(cmd *command.Buffer) {
	// Before the group looks at the seats, it checks who sends the claim, their admission, and their voucher and ticket types.
	group := c.group() // the number of the group of the claim's events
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
