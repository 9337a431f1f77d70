package engine

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/usherhq/usher/engine/internal/boxoffice/billing"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// The claim for a package is an ordinary claim with one part for each night. Each part's terms name the version of its night's
// settings, so the log rejects the claim if the package has changed on any of them.

// withSeason calls fn with the series of an event, and again while fn may have failed because that was out of date.
func (e *instance) withSeason(ctx context.Context, eventID string, fn func(*catalog.Season) error) error {
	for try := 1; ; try++ {
		s, err := e.catalog.Season(ctx, eventID)
		if err != nil {
			return err
		}
		switch err = fn(s); {
		case err == nil || try == txn.MaxTries || OutcomeOf(err) != OutcomeNotApplied:
			return err
		case err == catalog.ErrPackageIncomplete: // PutPackage needs a few milliseconds for each night
			time.Sleep(time.Duration(try) * 2 * time.Millisecond)
			continue // the rest arrives without asking the leader, whom an interrupted one would otherwise burden
		case errors.Is(err, ErrSettingsChanged), errors.Is(err, ErrSaleOver), errors.Is(err, ErrUnknownEvent): // a night has just changed or ended
		case try > 1 || isLost(err) || !e.replicas.MayBeBehind(ctx, err):
			return err
		}
		if err := cmp.Or(ctx.Err(), e.replicas.CatchUpToReject(ctx, s.Group)); err != nil {
			return err
		}
	}
}

// isLost reports whether the log has found a seat held or booked, and not just in a channel. A fresher replica cannot change that.
func isLost(err error) bool {
	taken, ok := err.(*SeatsUnavailableError)
	return ok && slices.ContainsFunc(taken.Conflicts, func(k SeatConflict) bool { return k.Status != SeatBlocked })
}

// holdPackage is Hold for a request with a Package.
func (e *instance) holdPackage(ctx context.Context, r HoldRequest) (h Hold, _ error) {
	switch r.Accept = AcceptExact; {
	case len(r.Items) > 0 || r.hasVersions():
		return h, input.Invalid("package", "cannot be combined with items, expected or if_version")
	case r.Best != nil && r.SeatIDs != nil:
		return h, input.Invalid("best", "cannot be combined with seat_ids")
	}
	c := new(claim)
	err := e.withSeason(ctx, r.EventID, func(s *catalog.Season) error {
		key, err := packageKey(ctx, e, &r)
		if err != nil {
			return err
		}
		p, notSold := s.ToSell(ctx, r.Package)
		if found, err := e.replayPackage(ctx, s, &key, &h); found || err != nil {
			return err
		} else if notSold != nil {
			return notSold
		}
		approved := c.approved
		c = e.packageClaim(p)
		c.key, c.approved, c.buyer = key, approved, limitsCaller(ctx, e.replicas)
		c.mark = markOf(ctx, e.replicas)
		if err := c.admitPackage(ctx, &r); err != nil {
			return err
		}
		h, err = retrySearch(r.Best, func() (Hold, error) { return c.runPackage(ctx, p, r) })
		if errors.Is(err, ErrSeatsUnavailable) && r.Best != nil { // another attempt may just have got the last seats
			return c.replayOr(ctx, err, &h)
		}
		return err
	})
	if c.stage == claimAdmitted {
		err = c.count(err)
	}
	if err != nil {
		return Hold{Routing: c.routing}, err
	}
	if c.override {
		e.warnOfOverride(ctx, &h)
	}
	return h, nil
}

// packageKey returns the idempotency key of a package's claim. It does not depend on which night stores it.
func packageKey(ctx context.Context, e *instance, r *HoldRequest) (inventory.Key, error) {
	text, err := appendRequest(nil, r, r.items(), input.NFC(r.HolderID))
	if err != nil {
		return inventory.Key{}, input.Invalid("best.near", "is not a finite point")
	}
	k := idempotencyKey(ctx, "hold", r.IdempotencyKey)
	key, _, err := k.For(ctx, &catalog.Event{ID: r.EventID, Replicas: e.replicas}, append([]string{"package", r.Package, string(text)}, r.WaiveFees...)...)
	return key, err
}

// replayPackage writes to h the hold that a key was granted before. The night that was first then has the key, and the log would
// only ask the one that is first now.
func (e *instance) replayPackage(ctx context.Context, s *catalog.Season, key *inventory.Key, h *Hold) (found bool, _ error) {
	if key.IsZero() {
		return false, nil
	}
	if !e.replicas.Alone() {
		if err := e.replicas.CatchUpToReject(ctx, s.Group); err != nil {
			return false, err
		}
	}
	var res shard.Result
	home, now := uint32(0), e.replicas.Reader(s.Group).Now()
	if err := txn.Group(e.replicas, s.Group, func(state *shard.State) {
		found = slices.ContainsFunc(s.Listings, func(l *catalog.Listing) (there bool) {
			home, there = state.Find(l.ID)
			return there && !state.Archived(home) && state.Replay(now, home, key, &res) // an evicted event has no keys
		})
	}); err != nil || !found {
		return false, err
	}
	ref, err := e.catalog.ByNumber(ctx, s.Group, home)
	if err = cmp.Or(res.Err, err); err != nil {
		return true, err
	}
	return true, (&claim{e: e, parts: []claimPart{{ref: ref}}}).replay(ctx, &res, h)
}

// packageClaim returns a claim with an empty part for each night of a package.
func (e *instance) packageClaim(p *catalog.Package) *claim {
	return &claim{e: e, parts: convert(p.Nights, func(ref *catalog.Event) claimPart { return claimPart{ref: ref} })}
}

// admitPackage takes the steps of prepare that do not depend on the seats.
func (c *claim) admitPackage(ctx context.Context, r *HoldRequest) error {
	if err := c.prepareCommon(ctx, r); err != nil {
		return err
	}
	for _, p := range c.parts {
		err := checkGuestCaller(ctx, p.ref)
		if err == nil {
			err = c.admit(ctx, p.ref, r)
		}
		if err == nil && c.buyer && p.ref.Settings.HoldLimits().BuyerSeats != 0 {
			err = c.upgradeLimits(ctx, p.ref)
		}
		if err != nil {
			return err
		}
	}
	c.stage = claimAdmitted
	c.approved = c.admission.ok
	return c.checkOneRoom()
}

// runPackage claims the seats. The log searches for the best ones if it can, since nobody can then take them first.
func (c *claim) runPackage(ctx context.Context, p *catalog.Package, r HoldRequest) (h Hold, err error) {
	if c.sameSeats = r.Best != nil && p.IsUniform(r.Best.Category) && c.haveOnePlan(); r.Best != nil && !c.sameSeats {
		select {
		case p.Searching <- struct{}{}:
			defer func() { <-p.Searching }()
		case <-ctx.Done():
			return h, ctx.Err()
		}
		if err = c.e.replicas.AwaitWrites(ctx, c.group()); err == nil {
			err = c.addPackageBest(ctx, p, &r, nil)
		}
	}
	if err == nil {
		err = c.planPackage(ctx, p, &r, nil)
	}
	if err == nil {
		err = c.openChannels(ctx, r.Channels)
	}
	if err == nil {
		err = c.runInGroup(ctx, &h)
	}
	h.Package = p.Name
	return h, err
}

// planPackage gives each part of a packageClaim the request's seats, and its terms. old has the nights of the hold that is being
// changed; nil: there is none.
func (c *claim) planPackage(ctx context.Context, p *catalog.Package, r *HoldRequest, old []heldNight) error {
	in := r.items()[0]
	if r.Package = p.Name; old == nil {
		old = make([]heldNight, len(p.Nights))
	}
	for i, ref := range p.Nights {
		part := &c.parts[i]
		*part = claimPart{ref: ref, byChannel: len(r.Channels) > 0 && r.ChannelKey == ""}
		people, err := (&itemBuilder{ref: ref, in: in, orphans: r.Orphans}).build(&part.item)
		if part.people = int32(people); err == nil && i == 0 {
			err = checkInPackage(p, r, people)
		}
		if err == nil {
			err = cmp.Or(c.makeTerms(ctx, i, &in, r, old[i].bill), c.pairCompanions(ctx, ref, &part.item, old[i].Seats, r.AtCounter))
		}
		if err != nil {
			return err
		}
		if part.terms.Package = p.Share(i); part.discount() != c.parts[0].discount() {
			return fmt.Errorf("%w: it is not the same on all nights of the package", ErrUnknownVoucher)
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

// checkInPackage rejects places that a package does not sell, and more than one hold can have on all its nights.
func checkInPackage(p *catalog.Package, r *HoldRequest, people int) error {
	if most := MaxSeatsPerHold / len(p.Nights); people > most {
		return &ClaimSizeError{EventID: p.Nights[0].ID, Quantity: people, Min: 1, Max: most}
	}
	for _, t := range untypedTickets(r.SeatIDs, r.Areas) {
		if !p.Sells(t.seatID, t.areaID) {
			return fmt.Errorf("%w: %s", ErrNotInPackage, t.seatID+t.areaID)
		}
	}
	return nil
}

// quotePackage is Quote for a request with a Package.
func (e *instance) quotePackage(ctx context.Context, holder string, r *QuoteRequest) (q Quote, _ error) {
	if err := e.withSeason(ctx, r.EventID, func(s *catalog.Season) error {
		p, err := s.ToSell(ctx, r.Package)
		if err != nil {
			return err
		}
		c := e.packageClaim(p)
		c.holder, q = holder, Quote{EventID: p.Nights[0].ID, SeatIDs: []string{}, Package: p.Name}
		for _, ref := range p.Nights {
			if err = c.admitQuote(ctx, ref, r); err == nil && r.onlyChecksVoucher() {
				err = checkVoucher(ctx, ref, r.Voucher)
			}
			if q.EventIDs = append(q.EventIDs, ref.ID); err != nil {
				return err
			}
		}
		if r.onlyChecksVoucher() {
			return nil
		}
		return c.pricePackage(ctx, p, r.claim(), &q)
	}); err != nil {
		return Quote{}, err
	}
	return q, nil
}

// pricePackage adds the seats and the price to a quote.
func (c *claim) pricePackage(ctx context.Context, p *catalog.Package, r HoldRequest, q *Quote) (err error) {
	if r.Best != nil && r.SeatIDs == nil { // planPackage rejects both together
		err = c.addPackageBest(ctx, p, &r, nil)
	}
	if err == nil {
		err = c.planPackage(ctx, p, &r, nil)
	}
	for i := 0; err == nil && i < len(c.parts); i++ {
		err = checkTerms(ctx, p.Nights[i], c.parts[i].terms, c.parts[i].item.Channel)
	}
	if err != nil {
		return err
	}
	q.SeatIDs, q.Areas = placesOf(p.Nights[0], c.parts[0].item.Seats)
	q.Amount, q.Price, err = c.packagePrice(ctx, p)
	return err
}

// packagePrice returns what the planned parts cost.
func (c *claim) packagePrice(ctx context.Context, p *catalog.Package) (amount Money, price *Price, _ error) {
	err := eachPackageNight(ctx, p, func(i int, v txn.View) error {
		sale, err := billing.Quote(v, c.parts[i].item.Seats, c.parts[i].terms.HoldTerms, "", 0)
		if err == nil {
			amount, price = billing.Add(amount, price, v.ID, sale)
		}
		return err
	})
	return amount, price, err
}
