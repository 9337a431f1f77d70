package engine

import (
	"context"
	"errors"

	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/engine/pricing"
)

// This file has the steps of claim.prepare that copy a request into the claim. A request asks for seats of one or more events. What
// it asks of one event is an item, and the claim has one part for each item.
//
// A part's ref is this node's copy of its event. The mode says how the claim competes for seats, and the TTL how long its hold
// will last. A batched claim is one of many in a call such as HoldMany.

// errMustWait means that a batched claim cannot be prepared without blocking its batch. It is then run again on its own.
var errMustWait = errors.New("usher: the claim must wait")

// prepareCommon sets what all parts have in common: the holder, the mode and the TTL.
func (c *claim) prepareCommon(ctx context.Context, r *HoldRequest) error {
	c.anyOf = r.AnyOf
	c.sameSeats = r.SameSeats
	c.holder = input.NFC(r.HolderID)

	// A few requests may have to wait. A long TTL needs a permission, which is checked only on the unbatched path. The caller's channels
	// must be read from an up-to-date replica.
	if r.TTL > longestHold || len(r.Channels) > 0 {
		if c.isBatched() {
			return errMustWait
		}
		if err := checkLongHold(ctx, r.TTL); err != nil {
			return err
		}
	}

	if err := c.chooseMode(r); err != nil {
		return err
	}

	// Reject the fields that are invalid for every event.
	needsItems := r.AnyOf || r.SameSeats
	if needsItems && len(r.Items) == 0 {
		return input.Invalid("items", "are required with any_of and same_seats")
	}
	if err := input.CheckClaimant(c.holder); err != nil {
		return err
	}
	if r.Orphans != "" { // This policy says whether the claim may leave a single free seat isolated.
		if err := settings.CheckOrphans(r.Orphans); err != nil {
			return err
		}
	}

	return c.chooseTTL(r)
}

// prepareGuest checks that a guest, who is a buyer without an account, may claim in each event. It also notes the guest's network,
// because all guests of one network share a limit.
func (c *claim) prepareGuest(ctx context.Context) error {
	for i := range c.parts {
		if err := c.parts[i].ref.CheckGuest(identityFrom(ctx)); err != nil {
			return err
		}
	}
	c.mark = markOf(ctx, c.e.replicas)
	return nil
}

// resolveItems converts each item of the request to the log's numbers, and stores the result in the item's part. It rejects a
// claim that is too large for one hold.
func (c *claim) resolveItems(r *HoldRequest, items []ItemRequest) error {
	total := 0
	for i := range items {
		part := &c.parts[i]

		// The fields are set one by one, because a literal of this size would be copied twice.
		var builder itemBuilder
		builder.ref = part.ref
		builder.in = items[i]
		builder.found = part.item.Seats
		builder.path = r.pathOf(i)
		builder.mode = c.mode
		builder.routed = c.routing != nil
		builder.accept = r.Accept
		builder.orphans = r.Orphans
		people, err := builder.build(&part.item)
		if err != nil {
			return err
		}
		part.people = int32(people)

		// Alternatives do not add up, since only one of them is granted.
		total += people
		if !r.AnyOf && total > MaxSeatsPerHold {
			return builder.invalid("seat_ids", "%d seats and places in all, at most %d are allowed", total, MaxSeatsPerHold)
		}
		part.byChannel = len(r.Channels) > 0 && items[i].ChannelKey == ""
	}
	return nil
}

// applySaleRules checks each part against the settings of its event, and gives the part its terms: the ticket types, the voucher
// and the fees that determine its price.
func (c *claim) applySaleRules(ctx context.Context, r *HoldRequest, items []ItemRequest) error {
	// A new hold replaces nothing. Only a change of a hold has an old bill and old seats.
	var (
		noOldBill  *pricing.Bill
		noOldSeats []uint32
	)
	for i := range items {
		part := &c.parts[i]
		if err := c.makeTerms(ctx, i, &items[i], r, noOldBill); err != nil {
			return err
		}
		// An event may sell a companion's seat only together with a wheelchair space.
		if err := c.pairCompanions(ctx, part.ref, &part.item, noOldSeats, r.AtCounter); err != nil {
			return err
		}
		// The log may lack the limits of an event that an older release has created.
		if err := c.upgradeLimits(ctx, part.ref); err != nil {
			return err
		}
	}
	return nil
}

// isSimple reports whether a claim only names seats of the public sale, at list prices.
func (c *claim) isSimple(r *HoldRequest) bool {
	first := &c.parts[0]
	atListPrices := first.terms == nil
	return atListPrices && !first.byChannel && r.namesOnlySeats(c.mode)
}
