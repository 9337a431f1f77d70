package engine

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/usherhq/usher/engine/internal/boxoffice/billing"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
)

// A claim for a package or a span (claim.pkg) has one part for each night, and all nights are in one group. Each part's terms name the
// version of its night's settings, so the log rejects the claim if any night has changed. The steps are findNights, prepareNights and
// runNights. With Best, c.sameSeats means that the log can do the search.

// findNights gives the claim an empty part for each night, and sets the idempotency key. A part that is left after an error is
// the night that remembers an earlier attempt.
func (c *claim) findNights(ctx context.Context, r *HoldRequest) (err error) {
	if err := r.checkNights(); err != nil {
		return err
	}
	c.key, err = nightsKey(ctx, c.e, r)
	if err != nil {
		return err
	}
	nights, err := c.e.nightsToSell(ctx, r.EventID, r.Package, r.Through)

	// The log looks for a retry's idempotency key only at the claim's first night. So this node must search for the key if a
	// package may have dropped that night, or if an error keeps the claim from the log.
	logMayMissKey := r.Package != "" || err != nil
	if !c.key.IsZero() && logMayMissKey {
		keyed, keyedErr := c.findKeyedNight(ctx, r)
		if keyedErr != nil {
			return keyedErr
		}
		if keyed != nil {
			// The error makes claim.hold look the key up at this night, and return the earlier hold. If the key has just expired,
			// ErrSettingsChanged makes it start over.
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

func (c *claim) setNights(p *catalog.Package) {
	c.pkg = p
	c.parts = slices.Grow(c.memory().nights[:0], len(p.Nights))
	for _, ref := range p.Nights {
		c.parts = append(c.parts, claimPart{ref: ref})
	}
	c.extra.nights = c.parts
}

// prepareNights completes prepare for a package or a span. The admission comes first, because this node may have to search for
// the seats before it can resolve the request.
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

	// The log can search for the best seats only if the package is uniform and its nights share one plan. Otherwise runNights
	// searches on this node, and plans the parts once it has the seats.
	c.sameSeats = r.Best != nil && c.pkg.IsUniform(r.Best.Category) && c.haveOnePlan()
	if r.Best != nil && !c.sameSeats {
		_, err := c.askForBest(r) // This validates the search, and gives each part its channel.
		return err
	}
	return c.planNights(ctx, r, nil)
}

// planNights gives each part its seats and terms. old is the hold being changed, or nil. For a span, shareSpanPrice must follow
// once the parts have their channels.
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
	if c.pkg == nil {
		return false
	}
	for i := range c.parts {
		if !c.parts[i].isPlainNight() {
			return false
		}
	}
	return true
}

func (p *claimPart) isPlainNight() bool {
	return p.terms.IsPlainNight() && p.item.Channel == [16]byte{}
}

type voucherDiscount struct {
	percent int64
	amount  int64 // in minor units
	series  int64 // 0 unless the voucher's limits apply to a whole series
}

func (p *claimPart) discount() voucherDiscount {
	voucher := billing.VoucherOf(p.ref.Prices.Settings, &p.terms.HoldTerms)
	discount := voucherDiscount{percent: int64(voucher.Percent), series: int64(p.terms.Limits.Series)}
	if voucher.Amount != nil {
		discount.amount = voucher.Amount.Amount
	}
	return discount
}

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

// runNights decides a prepared claim for a package or a span. The log searches for the best seats if it can, since nobody can
// then take them first, but that needs terms that do not depend on the seats. Otherwise this node searches, and retries if it
// loses the seats.
func (c *claim) runNights(ctx context.Context, r *HoldRequest, h *Hold) error {
	if r.Best == nil {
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

// claimNights divides the amounts of a whole span, such as a fixed voucher, among the nights, and sends the parts to the log.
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

func (c *claim) setAdjacent(events []*catalog.Event) {
	m := c.memory()
	m.adjacent = m.adjacent[:0]
	for _, ref := range events {
		m.adjacent = append(m.adjacent, ref.No)
	}
}

// searchAndClaimNights searches on this replica, and claims the seats by name. It holds the series' search lock until the claim
// is decided, because this node's concurrent searches would otherwise all find the same seats.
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

// prepareBatchedSpan prepares a span without blocking its batch. Unless the claim is ready for the log, it returns errMustWait,
// and leaves errors, searches and prices to Engine.Hold.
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
