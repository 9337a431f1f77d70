package engine

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/usherhq/usher/engine/internal/boxoffice/billing"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// This file has the steps of claim.hold that differ for a package or a span. Such a claim has one part for each night, all with the
// same seats. Each part's terms name the version of its night's settings, so the log rejects the claim if any night has changed.

// hasNights reports whether the request is for a package or a span.
func (r *HoldRequest) hasNights() bool { return r.Package != "" || r.Through != "" }

// findNights makes an empty part for each night of the package or span, and sets the idempotency key. With an error, the first part
// is the night that may remember an earlier attempt.
func (c *claim) findNights(ctx context.Context, r *HoldRequest) (err error) {
	if err := r.checkNights(); err != nil {
		return err
	}
	c.key, err = nightsKey(ctx, c.e, r)
	if err != nil {
		return err
	}
	p, err := c.e.nightsToSell(ctx, r.EventID, r.Package, r.Through)
	if !c.key.IsZero() && (r.Package != "" || err != nil) {
		home, homeErr := c.findKeyedNight(ctx, r)
		if homeErr != nil {
			return homeErr
		}
		if home != nil {
			c.parts = []claimPart{{ref: home}}
			c.stage = claimChecked
			c.confirmed = true
			return cmp.Or(err, ErrSettingsChanged) // the caller replays the key, or begins again if the key has just expired
		}
	}
	if err != nil {
		return err
	}
	c.setNights(p)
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

// nightsKey returns the idempotency key of the claim for a package or a span. It does not depend on which night stores it.
func nightsKey(ctx context.Context, e *instance, r *HoldRequest) (inventory.Key, error) {
	if r.IdempotencyKey == "" {
		return inventory.Key{}, nil
	}
	exact := *r
	exact.Accept = AcceptExact // these claims ignore the field
	text, err := appendRequest(make([]byte, 0, 512), &exact, r.items(), input.NFC(r.HolderID))
	if err != nil {
		return inventory.Key{}, input.Invalid("best.near", "is not a finite point")
	}
	fields := []string{"package", r.Package, string(text)}
	if r.Through != "" {
		fields = []string{"through", r.Through, string(text)}
	}
	k := idempotencyKey(ctx, "hold", r.IdempotencyKey)
	key, _, err := k.For(ctx, &catalog.Event{ID: r.EventID, Replicas: e.replicas}, append(fields, r.WaiveFees...)...)
	return key, err
}

// findKeyedNight returns the night that remembers the claim's idempotency key, or nil. That is the night which was first at the
// earlier attempt. The log would only ask the one that is first now, and a package loses its nights as they pass.
func (c *claim) findKeyedNight(ctx context.Context, r *HoldRequest) (*catalog.Event, error) {
	group, ids, err := c.possibleFirstNights(ctx, r)
	if err != nil {
		return nil, err
	}
	if !c.e.replicas.Alone() {
		if err := c.e.replicas.CatchUpToReject(ctx, group); err != nil {
			return nil, err
		}
	}
	var home uint32
	found := false
	now := c.e.replicas.Reader(group).Now()
	if err := txn.Group(c.e.replicas, group, func(state *shard.State) {
		var res shard.Result
		found = slices.ContainsFunc(ids, func(id string) (exists bool) {
			home, exists = state.Find(id)
			return exists && !state.Archived(home) && state.Replay(now, home, &c.key, &res) // an evicted event has no keys
		})
	}); err != nil || !found {
		return nil, err
	}
	return c.e.catalog.ByNumber(ctx, group, home)
}

// possibleFirstNights returns the events that may have been first at an earlier attempt of a claim, and their group. A span always
// begins with the event that its request names, so the length of its series costs nothing.
func (c *claim) possibleFirstNights(ctx context.Context, r *HoldRequest) (group int, ids []string, _ error) {
	if r.Through != "" {
		first, err := c.e.catalog.Visible(ctx, r.EventID)
		if err != nil {
			return 0, nil, err
		}
		return first.Group, []string{first.ID}, nil
	}
	s, err := c.e.catalog.Season(ctx, r.EventID)
	if err != nil {
		return 0, nil, err
	}
	return s.Group, convert(s.Listings, func(l *catalog.Listing) string { return l.ID }), nil
}

// setNights gives the claim an empty part for each night.
func (c *claim) setNights(p *catalog.Package) {
	c.pkg = p
	c.parts = slices.Grow(c.memory().nights[:0], len(p.Nights))
	for _, ref := range p.Nights {
		c.parts = append(c.parts, claimPart{ref: ref})
	}
	c.more.nights = c.parts
}

// prepareNights is the rest of prepare for a package or a span. The admission comes first, because this node may have to search the
// seats before it can resolve the request.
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
	c.sameSeats = r.Best != nil && c.pkg.IsUniform(r.Best.Category) && c.haveOnePlan()
	if r.Best != nil && !c.sameSeats {
		_, err := c.askForBest(r)
		return err
	}
	return c.planNights(ctx, r, nil)
}

// planNights gives each part the request's seats, and its terms. old has the nights of the hold that is being changed; nil: there is
// none. For a span, shareSpanPrice must follow once the parts have their channels.
func (c *claim) planNights(ctx context.Context, r *HoldRequest, old []heldNight) error {
	in := r.items()[0]
	for i, ref := range c.pkg.Nights {
		var held heldNight
		if old != nil {
			held = old[i]
		}
		part := &c.parts[i]
		*part = claimPart{ref: ref, byChannel: len(r.Channels) > 0 && r.ChannelKey == ""}
		people, err := (&itemBuilder{ref: ref, in: in, orphans: r.Orphans}).build(&part.item)
		if err != nil {
			return err
		}
		part.people = int32(people)
		if i == 0 {
			if err := checkInPackage(c.pkg, r, people); err != nil {
				return err
			}
		}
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

// discount returns the percentage, the amount and the series of the voucher in a part's terms.
func (p *claimPart) discount() [3]int64 {
	v := billing.VoucherOf(p.ref.Prices.Settings, &p.terms.HoldTerms)
	return [3]int64{int64(v.Percent), cmp.Or(v.Amount, new(Money)).Amount, int64(p.terms.Limits.Series)}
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

// runNights is run for a package or a span. The log searches for the best seats if it can, since nobody can then take them first.
func (c *claim) runNights(ctx context.Context, r *HoldRequest, h *Hold) (err error) {
	if r.Best == nil || c.sameSeats && c.canPriceBest(r.Best) {
		err = c.claimNights(ctx, h)
	} else {
		_, err = retrySearch(r.Best, func() (none struct{}, _ error) { return none, c.searchAndClaimNights(ctx, *r, h) })
	}
	return err
}

// claimNights proposes the planned parts.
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

// prepareBatchedSpan is findNights and prepare for a span in a batch. It returns errMustWait for everything but a claim that is
// ready for the log, so Hold then deals with all errors, and with searches and prices that need this replica's seats.
func (c *claim) prepareBatchedSpan(ctx context.Context, r *HoldRequest) (err error) {
	if r.checkNights() != nil || !c.e.replicas.Supports(shard.SpansVersion) {
		return errMustWait
	}
	span := c.e.catalog.CachedSpan(c.parts[0].ref, r.Through)
	if span == nil || span.CheckScope(ctx) != nil {
		return errMustWait
	}
	c.setNights(span)
	c.key, err = nightsKey(ctx, c.e, r)
	if err != nil {
		return errMustWait
	}
	if c.prepare(ctx, r) != nil || r.Best != nil && !c.sameSeats || c.needsSpanTotal() {
		return errMustWait
	}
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

// searchAndClaimNights finds the best seats on this replica, and claims exactly these.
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
