package engine

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/usherhq/usher/engine/internal/boxoffice/billing"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// A change of a package or a span that only gives seats back is planned by shrink. Any other is planned like a new claim, by plan.

// packageChange is the change of a hold on several nights. old and nights are parallel to pkg.Nights, the nights that the hold keeps.
type packageChange struct {
	*claim
	r      *HoldChange
	old    []heldNight
	wanted HoldRequest // on every night, after the change
	nights []boxoffice.ChangeHold
}

// preparePackageChange builds its command from base, the command that a hold on one event would get.
func (c *claim) preparePackageChange(ctx context.Context, r *HoldChange, first *heldNight, base *boxoffice.ChangeHold) (*boxoffice.ChangePackageHold, error) {
	cmd := &boxoffice.ChangePackageHold{Event: first.ref.No, Hold: base.Hold, Token: base.Token, Key: base.Key}
	held, err := txn.Get(ctx, first.ref, func(v txn.View) ([]shard.Part, error) { return v.Seats().HoldParts(v.No, base.Hold), nil })
	if err != nil {
		return nil, err
	}

	c.renewal = first.Renewal
	find := func() (*catalog.Package, error) { return c.nightsOfHold(ctx, first, held) }
	return cmd, c.e.readNights(ctx, find, func(p *catalog.Package) error {
		c.setNights(p)
		change := packageChange{claim: c, r: r}
		if err := change.read(ctx, first, held, base); err != nil {
			return err
		}
		cmd.Nights = change.nights // shrink and plan fill in the elements of this slice
		if r.Best == nil && len(change.wanted.SeatIDs)+len(change.wanted.Areas) == 0 {
			return errNoSeatsLeft
		}

		keepsAllNights := len(change.nights) == len(held)
		if keepsAllNights && r.Best == nil && !change.sharesPrice() {
			if done, err := change.shrink(ctx); done {
				return err
			}
		}
		return change.plan(ctx)
	})
}

// nightsOfHold returns the nights that a hold keeps in a change: all of a span, and those of a package that are still to come.
func (c *claim) nightsOfHold(ctx context.Context, first *heldNight, held []shard.Part) (*catalog.Package, error) {
	if first.terms.Package.IsSpan() {
		return spanOfParts(ctx, first.ref, held)
	}
	p, err := c.e.nightsToSell(ctx, first.ref.ID, first.terms.Package.Name, "")
	if err != nil {
		return nil, err
	}
	if !first.Renewal {
		if err := checkSameNights(p, first); err != nil {
			return nil, err
		}
	}
	p = p.Only(eventsOfParts(held))
	return p, p.CheckOnSale()
}

func spanOfParts(ctx context.Context, first *catalog.Event, parts []shard.Part) (*catalog.Package, error) {
	nights, err := first.Catalog.InGroup(ctx, first.Group, eventsOfParts(parts))
	if err != nil {
		return nil, err
	}
	span := catalog.SpanOf(nights)
	return span, span.CheckScope(ctx)
}

// sharesPrice reports whether the nights' terms depend on the seats of all nights, and so must be recomputed even if the change
// only gives seats back.
func (c *packageChange) sharesPrice() bool {
	return slices.ContainsFunc(c.old, func(night heldNight) bool { return night.terms.Package.Off != 0 || night.terms.Package.Total != 0 })
}

// checkSameNights rejects a change if the package has gained or lost nights, since the hold would buy only some of it.
func checkSameNights(pkg *catalog.Package, first *heldNight) error {
	pricesWhenHeld, err := first.ref.PricesAt(first.Number)
	if err != nil || len(pkg.Nights) == 0 {
		return err
	}
	nightsIn := func(list *catalog.PriceList) []string {
		return slices.Sorted(slices.Values(list.Packages[pkg.Name].EventIDs))
	}
	if !slices.Equal(nightsIn(pricesWhenHeld), nightsIn(pkg.Nights[0].Prices)) {
		return fmt.Errorf("%w: its package has other nights now", boxoffice.ErrNotChangeable)
	}
	return nil
}

func (c *packageChange) read(ctx context.Context, first *heldNight, held []shard.Part, base *boxoffice.ChangeHold) error {
	var waived []string
	if err := eachPackageNight(ctx, c.pkg, func(_ int, v txn.View) error {
		index := slices.IndexFunc(held, func(part shard.Part) bool { return part.Event == v.No })
		hold := held[index].Hold
		old, err := readHeldNight(v, hold, c.r)
		c.old = append(c.old, old)
		waived = append(waived, old.waived...)
		c.nights = append(c.nights, boxoffice.ChangeHold{Hold: hold, Buyer: base.Buyer, Long: base.Long, Override: base.Override})
		return err
	}); err != nil {
		return err
	}

	// A fee that was waived on any night stays waived on all.
	waived = slices.Compact(slices.Sorted(slices.Values(waived)))
	for i := range c.old {
		c.old[i].waived = waived
		c.old[i].channels = first.channels
	}
	c.holder = first.Holder
	var err error
	c.wanted, err = c.old[0].after(c.r)
	return err
}

// shrink completes the commands if the change only gives seats back. Otherwise done is false, and the commands are unchanged.
func (c *packageChange) shrink(ctx context.Context) (done bool, _ error) {
	nights := slices.Clone(c.nights)
	for i, old := range c.old {
		seats, err := resolvePlaces(old.ref, c.wanted.SeatIDs, c.wanted.Areas)
		if err != nil {
			return false, nil // plan will report the error
		}
		reduction, onlyGivesBack := old.shrinkFor(c.r, &c.wanted, seats)
		nights[i].Seats = seats
		if !onlyGivesBack {
			return false, nil
		}

		companionErr := c.pairCompanions(ctx, old.ref, &inventory.Item{Seats: seats}, old.Seats, c.r.AtCounter)
		prepareErr := reduction.prepare(ctx, &nights[i], c.r.AtCounter)
		if err := cmp.Or(companionErr, prepareErr); err != nil {
			return true, err
		}
	}
	copy(c.nights, nights)
	return true, nil
}

func (c *packageChange) plan(ctx context.Context) error {
	// Adding seats needs an admission on every night, except in a renewal.
	seats, err := resolvePlaces(c.old[0].ref, c.wanted.SeatIDs, c.wanted.Areas)
	_, added := inventory.Difference(c.old[0].Seats, seats)
	addsSeats := len(added) > 0 || c.r.Best != nil
	needsAdmission := addsSeats && !c.old[0].Renewal
	if err == nil && needsAdmission {
		err = c.admitOnAllNights(ctx)
	}

	c.wanted.Best = c.r.Best
	if err == nil && c.r.Best != nil {
		err = c.addBestOfNights(ctx, &c.wanted, c.old)
	}
	if err == nil {
		err = cmp.Or(c.planNights(ctx, &c.wanted, c.old), c.checkChannelKeys(ctx))
	}
	if err == nil {
		err = c.openChannelsOfNewSeats(ctx)
	}
	if err == nil {
		err = c.shareSpanPrice(ctx, c.old)
	}
	if err == nil && !c.r.Reprice {
		err = c.refuseRise(ctx)
	}
	if err != nil {
		return err
	}

	for i := range c.parts {
		p := &c.parts[i]
		c.nights[i].Terms = p.termsOrUsual()
		c.nights[i].Channel = p.item.Channel
	}
	return nil
}

func (c *packageChange) admitOnAllNights(ctx context.Context) error {
	approvedBefore := c.approved
	for i := range c.nights {
		c.approved = approvedBefore // An approval by Config.Admission for one night must not count for the next.
		if err := c.admitChange(ctx, c.old[i].ref, &c.wanted, &c.nights[i]); err != nil {
			return err
		}
	}
	return nil
}

// openChannelsOfNewSeats puts the planned seats into the commands. Only the seats that a night gains need a channel's key.
func (c *packageChange) openChannelsOfNewSeats(ctx context.Context) error {
	// Hide the old seats from openChannels.
	for i := range c.parts {
		item := &c.parts[i].item
		c.nights[i].Seats = item.Seats
		_, item.Seats = inventory.Difference(c.old[i].Seats, item.Seats)
	}
	err := c.openChannels(ctx, c.wanted.Channels)
	for i := range c.parts {
		c.parts[i].item.Seats = c.nights[i].Seats
	}
	return err
}

func (c *packageChange) refuseRise(ctx context.Context) error {
	risen := false
	if err := eachPackageNight(ctx, c.pkg, func(i int, v txn.View) error {
		risenHere, err := billing.HasRisen(v, &c.old[i].HoldInfo, &c.parts[i].terms.HoldTerms, c.r.AtCounter)
		risen = risen || risenHere
		return err
	}); err != nil || !risen {
		return err
	}
	amount, _, err := c.priceOfParts(ctx, c.old)
	return cmp.Or[error](err, &PricesChangedError{EventID: c.pkg.Nights[0].ID, Amount: amount})
}

func (c *claim) nightOr(ref *catalog.Event, no uint32) *catalog.Event {
	if i := slices.IndexFunc(c.parts, func(p claimPart) bool { return p.ref.No == no }); i >= 0 {
		return c.parts[i].ref
	}
	return ref
}

func readChangedHold(ctx context.Context, ref *catalog.Event, old uint32, res *shard.Result) (h Hold, _ error) {
	newHold := res.Number
	firstEvent, err := txn.Get(ctx, ref, func(v txn.View) (uint32, error) {
		event, _ := v.Office.ReplacementOf(v.No, old)
		return event, nil
	})

	// If the change has dropped the first night, the new hold belongs to another event.
	if err == nil && firstEvent != ref.No {
		ref, err = ref.Catalog.ByNumber(ctx, ref.Group, firstEvent)
		res = nil // the result's version is that of the night that was dropped
	}
	if err == nil {
		h, _, err = readHoldAfter(ctx, ref, newHold, res)
	}
	return h, err
}
