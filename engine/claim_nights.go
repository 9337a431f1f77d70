package engine

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/usherhq/usher/engine/internal/boxoffice/billing"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/shard"
)

// A claim for a package or a span (claim.pkg) has one part for each night, and all nights are in one group. Each part's terms name the
// version of its night's settings, so the log rejects the claim if any night has changed. The steps are findNights, prepareNights and
// runNights. With Best, c.sameSeats means that the log can do the search.

// findNights gives the claim an empty part for each night of the package or span, and sets the idempotency key. If it returns an
// error and leaves a part, that part is the night that remembers an earlier attempt of the request.
func (c *claim) findNights(ctx context.Context, r *HoldRequest) (err error) {
	if err := r.checkNights(); err != nil {
		return err
	}
	c.key, err = nightsKey(ctx, c.e, r)
	if err != nil {
		return err
	}
	nights, err := c.e.nightsToSell(ctx, r.EventID, r.Package, r.Through)

	// The request may be a retry. The log looks for the idempotency key only at the claim's first night. This node must search for the
	// key itself in two cases. A package drops the nights that have passed, so the earlier attempt may have had another first night.
	// And after an error, the claim does not reach the log at all.
	logMayMissKey := r.Package != "" || err != nil
	if !c.key.IsZero() && logMayMissKey {
		keyed, keyedErr := c.findKeyedNight(ctx, r)
		if keyedErr != nil {
			return keyedErr
		}
		if keyed != nil {
			// Return an error on purpose. The caller, claim.hold, then looks the key up at this night and returns the earlier hold.
			// If the key has just expired, ErrSettingsChanged makes it start over.
			c.parts = []claimPart{{ref: keyed}}
			c.stage = claimChecked
			c.caughtUp = true
			return cmp.Or(err, ErrSettingsChanged)
		}
	}

	if err != nil {
		return err
	}
	c.setNights(nights)
	return nil
}

// checkNights rejects fields that cannot be combined with a package or a span.
func (r *HoldRequest) checkNights() error {
	field := "package"
	if r.Through != "" {
		field = "through"
	}
	switch {
	case r.Package != "" && r.Through != "":
		return input.Invalid(field, "cannot be combined with package")
	case len(r.Items) > 0 || r.hasVersions():
		return input.Invalid(field, "cannot be combined with items, expected or if_version")
	case r.Best != nil && r.SeatIDs != nil:
		return input.Invalid("best", "cannot be combined with seat_ids")
	}
	return nil
}

// setNights gives the claim an empty part for each night.
func (c *claim) setNights(p *catalog.Package) {
	c.pkg = p
	c.parts = slices.Grow(c.memory().nights[:0], len(p.Nights))
	for _, ref := range p.Nights {
		c.parts = append(c.parts, claimPart{ref: ref})
	}
	c.extra.nights = c.parts // Keep the slice's memory for the claim's next use.
}

// prepareNights completes claim.prepare for a package or a span. The admission comes first, because this node may have to search
// for the seats before it can resolve the request.
func (c *claim) prepareNights(ctx context.Context, r *HoldRequest) error {
	if err := checkSpanIsOpen(c.pkg); err != nil {
		return err
	}
	if err := c.admitParts(ctx, r); err != nil {
		return err
	}
	for _, ref := range c.pkg.Nights {
		if err := c.upgradeLimits(ctx, ref); err != nil {
			return err
		}
	}

	// The log can search for the best seats if all nights number their seats alike, the package sells the whole category (IsUniform),
	// and the nights share one search index (haveOnePlan). Otherwise runNights searches on this node, and plans the parts once it has
	// the seats.
	c.sameSeats = r.Best != nil && c.pkg.IsUniform(r.Best.Category) && c.haveOnePlan()
	if r.Best != nil && !c.sameSeats {
		_, err := c.askForBest(r) // This validates the search, and gives each part its channel.
		return err
	}
	return c.planNights(ctx, r, nil)
}

// planNights gives each part the request's seats, and its terms. If a hold is being changed, old lists what it has on each night;
// otherwise old is nil. For a span, shareSpanPrice must follow once the parts have their channels.
func (c *claim) planNights(ctx context.Context, r *HoldRequest, old []heldNight) error {
	in := r.items()[0]

	// Channels and vouchers are stored with each night, and the old hold may differ from night to night.
	hasChannel := r.ChannelKey != "" || len(r.Channels) > 0
	mayRepeat := c.pkg.IsSpan() && !hasChannel && in.Voucher == "" && old == nil
	for i, ref := range c.pkg.Nights {
		if mayRepeat && i > 0 && ref.SellsLike(c.pkg.Nights[i-1]) {
			c.repeatNight(i)
			continue
		}
		var held heldNight
		if old != nil {
			held = old[i]
		}

		// Convert the names to this night's numbers. All nights have the same places, so the package's limits are checked once.
		part := &c.parts[i]
		*part = claimPart{ref: ref, byChannel: len(r.Channels) > 0 && r.ChannelKey == ""}
		builder := itemBuilder{ref: ref, in: in, orphans: r.Orphans}
		people, err := builder.build(&part.item)
		if err != nil {
			return err
		}
		part.people = int32(people)
		if i == 0 {
			if err := checkInPackage(c.pkg, r, people); err != nil {
				return err
			}
		}

		// Apply the night's rules of sale, and note in its terms which share of the package it is.
		if err := c.makeTerms(ctx, i, &in, r, held.bill); err != nil {
			return err
		}
		if err := c.pairCompanions(ctx, ref, &part.item, held.Seats, r.AtCounter); err != nil {
			return err
		}
		part.terms.Package = c.pkg.Share(i)
		if in.Voucher != "" && part.discount() != c.parts[0].discount() {
			return fmt.Errorf("%w: it is not the same on all nights", ErrUnknownVoucher)
		}
	}
	c.countOtherNights()
	return nil
}

// repeatNight gives part i the places and terms of the part before it.
func (c *claim) repeatNight(i int) {
	part := &c.parts[i]
	before := &c.parts[i-1]
	*part = *before
	part.ref = c.pkg.Nights[i]
	part.item.Event = part.ref.No
	part.repeats = true
	part.terms = c.termsMemory(i)
	*part.terms = *before.terms
	part.terms.Event = part.ref.No
	part.terms.Settings = part.ref.Version
	part.terms.Package = c.pkg.Share(i)
}

// isPlainSpan reports whether the claim's command can do without terms: see shard.Claim.Settings.
func (c *claim) isPlainSpan() bool {
	if c.pkg == nil || !c.e.replicas.Supports(shard.PlainSpanVersion) {
		return false
	}
	for i := range c.parts {
		if !c.parts[i].isPlainNight() {
			return false
		}
	}
	return true
}

// isPlainNight reports whether a part of a package or a span is a night of a span at its usual prices.
func (p *claimPart) isPlainNight() bool {
	return p.terms.IsPlainNight() && p.item.Channel == [16]byte{}
}

// voucherDiscount is what must be equal about a voucher on all nights of a claim.
type voucherDiscount struct {
	percent int64
	amount  int64 // in minor units
	series  int64 // identifies the series if the voucher's limits apply to all its events; otherwise 0
}

// discount returns the discount of the voucher in a part's terms.
func (p *claimPart) discount() voucherDiscount {
	voucher := billing.VoucherOf(p.ref.Prices.Settings, &p.terms.HoldTerms)
	discount := voucherDiscount{percent: int64(voucher.Percent), series: int64(p.terms.Limits.Series)}
	if voucher.Amount != nil {
		discount.amount = voucher.Amount.Amount
	}
	return discount
}

// checkInPackage rejects more places than one hold can have on all its nights, and places that a named package does not sell.
func checkInPackage(p *catalog.Package, r *HoldRequest, people int) error {
	if most := MaxSeatsPerHold / len(p.Nights); people > most {
		return &ClaimSizeError{EventID: p.Nights[0].ID, Quantity: people, Min: 1, Max: most}
	}
	if p.IsSpan() {
		return nil
	}
	for _, t := range untypedTickets(r.SeatIDs, r.Areas) {
		if !p.Sells(t.seatID, t.areaID) {
			return fmt.Errorf("%w: %s", ErrNotInPackage, t.seatID+t.areaID)
		}
	}
	return nil
}

// runNights sends a prepared claim for a package or a span to the log, and writes the granted hold to h. The log searches for the best
// seats if it can, since nobody can then take them first. That also requires terms that can be completed before the seats are known
// (canPriceBest). Otherwise this node searches, and does so again if another claim takes the seats first.
func (c *claim) runNights(ctx context.Context, r *HoldRequest, h *Hold) error {
	if r.Best == nil { // The request names its seats.
		return c.claimNights(ctx, h)
	}
	logCanSearch := c.sameSeats && c.canPriceBest(r.Best)
	if logCanSearch {
		return c.claimNights(ctx, h)
	}
	_, err := retrySearch(r.Best, func() (struct{}, error) {
		return struct{}{}, c.searchAndClaimNights(ctx, *r, h)
	})
	return err
}

// claimNights sends the planned parts to the log, and writes the granted hold to h. It first divides the amounts that apply to a whole
// span, such as a voucher of a fixed amount, among the nights.
func (c *claim) claimNights(ctx context.Context, h *Hold) error {
	if err := c.shareSpanPrice(ctx, nil); err != nil {
		return err
	}
	var adjacent []*catalog.Event
	if c.sameSeats {
		var err error
		adjacent, err = c.pkg.Adjacent(ctx)
		if err != nil {
			return err
		}
	}
	c.setAdjacent(adjacent)
	return c.runInGroup(ctx, h)
}

// setAdjacent notes the events just before and after a span, which the log's search for the best seats takes into account.
func (c *claim) setAdjacent(events []*catalog.Event) {
	m := c.memory()
	m.adjacent = m.adjacent[:0]
	for _, ref := range events {
		m.adjacent = append(m.adjacent, ref.No)
	}
}

// searchAndClaimNights finds the best seats on this replica, and claims exactly these. It holds the series' search lock until the
// claim is decided, because the concurrent searches of this node would otherwise all find the same seats.
func (c *claim) searchAndClaimNights(ctx context.Context, r HoldRequest, h *Hold) error {
	unlock, err := c.pkg.LockSearch(ctx)
	if err != nil {
		return err
	}
	c.sameSeats = false
	if err := c.planBestByName(ctx, &r); err != nil {
		unlock()
		return c.reject(ctx, err, h) // another attempt of the request may just have got the last seats
	}
	defer unlock()
	return c.claimNights(ctx, h)
}

// planBestByName replaces the request's Best by the seats that this replica finds, and plans the parts for them.
func (c *claim) planBestByName(ctx context.Context, r *HoldRequest) error {
	if err := c.e.replicas.AwaitWrites(ctx, c.group()); err != nil {
		return err
	}
	if err := c.addBestOfNights(ctx, r, nil); err != nil {
		return err
	}
	if err := c.planNights(ctx, r, nil); err != nil {
		return err
	}
	return c.openChannels(ctx, r.Channels)
}

// prepareBatchedSpan finds the nights of a span, and prepares the claim, without blocking its batch. It returns errMustWait for
// everything but a claim that is ready for the log. Engine.Hold then deals with all errors, and with the searches and prices that
// need this replica's seats.
func (c *claim) prepareBatchedSpan(ctx context.Context, r *HoldRequest) (err error) {
	// Find the nights, which must be cached.
	if r.checkNights() != nil {
		return errMustWait
	}
	span := c.slab.call.spans.Find(c.parts[0].ref, r.Through)
	if span == nil || span.CheckScope(ctx) != nil {
		return errMustWait
	}
	c.setNights(span)
	c.key, err = nightsKey(ctx, c.e, r)
	if err != nil {
		return errMustWait
	}

	if c.prepare(ctx, r) != nil {
		return errMustWait
	}
	searchHere := r.Best != nil && !c.sameSeats
	if searchHere || c.needsSpanTotal() {
		return errMustWait
	}

	// A search in the log needs the adjacent nights, which must be cached too.
	var adjacent []*catalog.Event
	if c.sameSeats {
		var cached bool
		adjacent, cached = span.CachedAdjacent()
		if !cached {
			return errMustWait
		}
	}
	c.setAdjacent(adjacent)
	return nil
}
