package engine

import (
	"context"
	"errors"
	"time"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/guests"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/network"
	"github.com/usherhq/usher/shard/seating"
)

// This file turns a request for seats into a command for the replicated log.
//
// A claim is a request to hold seats, whether it wins or loses. The request uses names, such as seat "A-10", and the log uses
// numbers. So a claim takes these steps:
//
//  1. findEvents (claim_events.go) gives the claim one part for each event that it asks for. Most claims have a single part.
//  2. prepare checks the request, and converts its names to numbers.
//  3. Command builds the command.
//  4. The event's group, which is the set of events that share one Raft log, grants or refuses the seats.
//  5. respond (claim_result.go) converts the result to a Hold or an error.
//
// Engine.Hold takes one claim through these steps, and Engine.HoldMany a batch of claims. Nothing in this file checks whether a
// seat is free: only the group can decide that.

// prepare checks the request, and fills in the claim, whose parts so far only identify their events and seats.
//
// It records its progress in c.stage, from which the caller can tell whether an error may be due to an outdated replica. For a
// batched claim, it returns errMustWait if a step would block.
func (c *claim) prepare(ctx context.Context, r *HoldRequest) error {
	// Settle what applies to the whole claim: its holder, its mode and its time to live (TTL).
	if err := c.prepareCommon(ctx, r); err != nil {
		return err
	}
	c.stage = claimChecked

	// Check that the events can be sold together, and to this caller.
	paidTogether := len(c.parts) > 1 && !r.AnyOf
	if paidTogether {
		if err := c.checkOneCurrency(); err != nil {
			return err
		}
	}
	if guests.IsHolder(c.holder) { // Testing the holder's id spares all other claims the lookup of their caller.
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

	// Apply each event's rules of sale, and note what determines the price.
	if err := c.applySaleRules(ctx, r, items); err != nil {
		return err
	}
	if paidTogether {
		c.countOtherNights() // A voucher may have one limit for all events of a series.
	}

	// The simplest claims get their seats back in the order in which they named them.
	first := &c.parts[0]
	publicSaleAtListPrices := first.terms == nil && !first.byChannel
	if publicSaleAtListPrices && r.namesOnlySeats(c.mode) {
		c.rememberSeatOrder(r.SeatIDs)
	}
	return nil
}

// claim is the state of one request for seats, from the request to the response.
//
// Thousands of claims are in flight at once, and each has left the CPU cache by the time its result arrives. So the struct is
// kept small, and contains all the memory that a simple claim needs.
type claim struct {
	e    *instance  // the engine that runs the claim
	slab *claimSlab // the memory that a batched claim shares with its neighbors; nil if the claim is not batched

	// These fields describe what is claimed.
	holder       string           // who will own the hold, in Unicode normal form C
	mode         Mode             // how the claim competes for seats, such as whether it takes substitutes
	routing      *Routing         // why the engine chose the mode; nil if the request or the event named it
	pkg          *catalog.Package // the nights of a season package or a stay, which are then the parts; otherwise nil
	ttl          time.Duration    // how long the hold will last
	parts        []claimPart      // one for each event; the group of the first event decides the claim
	seatsAsAsked []string         // the seat ids in the request's order; nil if the response lists them in the chart's order

	// These fields identify the request and its sender.
	admission    claimAdmission // the holder's permission from a waiting room
	key          inventory.Key  // the hashed idempotency key; zero if the request has none
	formerKey    *[16]byte      // the key's other hash, if the request may first have been sent without an API key
	mark         network.Mark   // the network from which a guest claims; zero for all other callers
	requestIndex int32          // the index of a batched claim among the requests of its call

	claimOptions
	claimProgress
	claimBuffers // inline memory, which saves allocations (claim_memory.go)
}

// claimPart is what a claim asks of one event.
type claimPart struct {
	ref       *catalog.Event        // this node's copy of the event's settings and chart
	item      inventory.Item        // the seats or the search, in the log's numbers
	terms     *boxoffice.EventTerms // the ticket types and the voucher; nil if the list prices apply
	people    int32                 // the number of seats and standing places
	byChannel bool                  // the key to a presale channel comes from the caller's channels, and not from the request
}

// claimOptions are the switches that change how a claim is decided. The simplest claim has none of them.
type claimOptions struct {
	anyOf         bool // the parts are alternatives, and the first that is available is granted
	sameSeats     bool // the claim searches for seats that are free in all its events
	seatsSearched bool // this node has done that search, and the parts name the seats that it found
	buyer         bool // the caller has a buyer's token, so the limits for buyers apply
	override      bool // staff may take places that a waiting room has promised to others
	renewal       bool // the claim changes the hold that keeps a subscriber's seats for the next season
}

// claimProgress records how far a claim has come. A claim starts over if it was checked against outdated settings, and only
// approved and caughtUp survive that.
type claimProgress struct {
	stage        claimStage
	approved     bool // an earlier attempt was admitted, so Config.Admission, which may accept a token only once, is not asked again
	caughtUp     bool // this node has caught up with the leader since the request arrived
	memoryShared bool // other code may still read the claim's memory, so the claim must not be reused
}

// claimStage is the last milestone that prepare has reached.
type claimStage uint8

const (
	claimUnchecked   claimStage = iota // The holder, the mode and the TTL have not been accepted yet.
	claimChecked                       // They are valid. The next checks depend on this node's copy of the events.
	claimNotAdmitted                   // The check of the admission has failed.
	claimAdmitted                      // The holder is admitted to all events, or needs no admission.
)

// errMustWait means that a batched claim cannot be prepared without blocking its batch. It is then run again on its own.
var errMustWait = errors.New("usher: the claim must wait")

// prepareCommon sets what all parts have in common: the holder, the mode and the TTL.
func (c *claim) prepareCommon(ctx context.Context, r *HoldRequest) error {
	c.anyOf = r.AnyOf
	c.sameSeats = r.SameSeats
	c.holder = input.NFC(r.HolderID)

	// A few requests may have to wait. Nodes of older releases do not accept a long holder id or TTL. The caller's channels, which
	// are sets of seats that only some buyers may get, as in a presale, must be read from an up-to-date replica.
	needsNewerNodes := len(c.holder) > maxShortHolder || r.TTL > longestHold
	if needsNewerNodes || len(r.Channels) > 0 {
		if c.isBatched() {
			return errMustWait
		}
		if err := c.awaitVersions(ctx, r); err != nil {
			return err
		}
	}

	if err := c.chooseMode(r); err != nil {
		return err
	}

	// Reject the fields that are invalid for every event.
	if len(r.Items) == 0 && (r.AnyOf || r.SameSeats) {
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
		if err := checkGuestCaller(ctx, c.parts[i].ref); err != nil {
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

// Command writes the log's command to cmd. The claim must be prepared, and all its events must be in one group. The method is
// exported only to implement claims.Claim.
func (c *claim) Command(cmd *command.Buffer) {
	// Attach what the group checks before it looks at the seats.
	group := c.group()
	cmd.Admission = c.admission.forGroup(group)
	cmd.Terms = c.termsIn(group)
	cmd.FormerKey = c.formerKey
	if c.isBatched() { // An unbatched claim gets its API key when it is proposed.
		cmd.APIKey = c.slab.call.caller(int(c.requestIndex)).key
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

// fitsCompactCommand reports whether the claim simply names seats or places of one event, with no search and no conditions.
func (c *claim) fitsCompactCommand() bool {
	item := &c.parts[0].item
	exactSeats := item.Best == nil && item.IfGone == inventory.GoneRefuse
	unconditional := item.Versions == nil && !item.IfSince && item.Orphans == seating.OrphansAllow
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
