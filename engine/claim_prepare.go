package engine

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/guests"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/engine/pricing"
)

// prepare checks r, and converts it to the log's form in c. If a step of a batched claim would block, prepare returns
// errMustWait, and the claim is run again on its own.
func (c *claim) prepare(ctx context.Context, r *HoldRequest) error {
	// Set what applies to the whole claim: its holder, TTL and mode.
	if err := c.prepareCommon(ctx, r); err != nil {
		return err
	}

	// The request itself is valid. The later checks read this node's copy of the events, so if one fails, Engine.Hold catches up
	// with the leader and prepares the claim again.
	c.stage = claimChecked

	// Check that the events can be sold together, and to this caller.
	paidTogether := len(c.parts) > 1 && !r.AnyOf
	if paidTogether {
		if err := cmp.Or(c.checkOneCurrency(), c.checkStocksFollow()); err != nil {
			return err
		}
	}
	if guests.IsHolder(c.holder) {
		if err := c.prepareGuest(ctx); err != nil {
			return err
		}
	}

	// A package or a span has its own version of the remaining steps, because this node may have to search for its seats before
	// it can convert any names.
	isPackageOrStay := c.pkg != nil
	if isPackageOrStay {
		return c.prepareNights(ctx, r)
	}

	// Convert the names to numbers.
	items := r.items()
	if err := c.resolveItems(r, items); err != nil {
		return err
	}

	// If an event has a waiting room, verify the holder's admission token.
	if err := c.admitParts(ctx, r); err != nil {
		return err
	}

	// Finding the same seats in several events needs the same search in each of them.
	if r.SameSeats && !c.asksForSameBest() {
		return input.Invalid("same_seats", "needs the same best in every item, and events on the same chart")
	}

	// Hash the idempotency key and the request, by which the log recognizes a retry.
	if r.IdempotencyKey != "" {
		if err := c.makeKey(ctx, r, items); err != nil {
			return err
		}
	}

	// Check each event's rules of sale, and store the terms in its part.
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

// checkStocksFollow rejects a claim for tickets that begins with a stock, because a booking's first event has its order and mails
// its tickets.
func (c *claim) checkStocksFollow() error {
	event := slices.IndexFunc(c.parts, func(p claimPart) bool { return !p.ref.Settings.IsStock() })
	if event > 0 {
		return input.Invalid("items[0]", "is a stock, and a claim with tickets must begin with an event: put items[%d] first", event)
	}
	return nil
}

// findEvents gives the claim one part for each event of the request. For a single event, it also looks up the seats' numbers.
func (c *claim) findEvents(ctx context.Context, r *HoldRequest) error {
	if r.hasNights() {
		return c.findNights(ctx, r)
	}

	if len(r.Items) == 0 {
		ref, err := c.findEvent(ctx, r.EventID)
		if err != nil {
			return err
		}
		seats := c.setEvent(ref, r)
		ref.Chart.FindAll(r.seatsToFind(), seats)
		return nil
	}

	// Each item must name a different event.
	if err := r.checkItems(); err != nil {
		return err
	}
	for i := range r.Items {
		ref, err := c.findEvent(ctx, r.Items[i].EventID)
		if err != nil {
			return err
		}
		earlier := slices.IndexFunc(c.parts, func(p claimPart) bool { return p.ref.ID == ref.ID })
		if earlier >= 0 {
			return input.Invalid(fmt.Sprintf("items[%d].event_id", i), "duplicates that of items[%d]", earlier)
		}
		c.parts = append(c.parts, claimPart{ref: ref})
	}
	return nil
}

// findEvent returns an event, and preloads it here and on the leader if it was evicted. Otherwise other sales would wait while
// the log loads it just to reject the claim.
func (c *claim) findEvent(ctx context.Context, id string) (*catalog.Event, error) {
	ref, err := c.e.catalog.Event(ctx, id)
	if err == nil && ref.Evicted {
		c.e.replicas.Preload(ctx, ref.Group, ref.No)
	}
	return ref, err
}

// setEvent gives the claim a single part. The caller must fill the returned slice with the numbers of r.seatsToFind.
func (c *claim) setEvent(ref *catalog.Event, r *HoldRequest) []uint32 {
	part := &c.firstPart[0]
	n := len(r.seatsToFind())
	c.parts = c.firstPart[:]
	part.ref = ref
	part.item.Seats = slices.Grow(c.fewSeats[:0], n)[:n]
	return part.item.Seats
}

func (c *claim) prepareCommon(ctx context.Context, r *HoldRequest) error {
	c.anyOf = r.AnyOf
	c.sameSeats = r.SameSeats
	c.holder = input.NFC(r.HolderID)

	// These requests may have to wait: a long TTL's permission is checked only on the unbatched path, and channels must be read
	// from an up-to-date replica.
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
	if r.Orphans != "" {
		if err := settings.CheckOrphans(r.Orphans); err != nil {
			return err
		}
	}

	return c.chooseTTL(r)
}

func (c *claim) prepareGuest(ctx context.Context) error {
	for i := range c.parts {
		if err := c.parts[i].ref.CheckGuest(identityFrom(ctx)); err != nil {
			return err
		}
	}
	c.mark = markOf(ctx, c.e.replicas)
	return nil
}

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

func (c *claim) applySaleRules(ctx context.Context, r *HoldRequest, items []ItemRequest) error {
	var (
		noOldBill  *pricing.Bill
		noOldSeats []uint32
	)
	for i := range items {
		part := &c.parts[i]
		if err := c.makeTerms(ctx, i, &items[i], r, noOldBill); err != nil {
			return err
		}
		if err := c.pairCompanions(ctx, part.ref, &part.item, noOldSeats, r.AtCounter); err != nil {
			return err
		}
		if err := c.upgradeLimits(ctx, part.ref); err != nil {
			return err
		}
	}
	return nil
}

func (c *claim) isSimple(r *HoldRequest) bool {
	first := &c.parts[0]
	return !first.ownPrices && !first.byChannel && r.namesOnlySeats(c.mode)
}

// resolveOne gives the claim a single, resolved part. It serves quotes and changes of holds, which use a claim's checks but are
// not sent as one.
func (c *claim) resolveOne(ref *catalog.Event, r *HoldRequest) (*claimPart, error) {
	c.firstPart[0] = claimPart{ref: ref, byChannel: len(r.Channels) > 0 && r.ChannelKey == ""}
	c.parts = c.firstPart[:]
	p := &c.parts[0]
	b := itemBuilder{ref: ref, in: r.items()[0], orphans: r.Orphans}
	people, err := b.build(&p.item)
	p.people = int32(people)
	return p, err
}
