package events

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/usherhq/usher/engine/internal/boxoffice/account"
	"github.com/usherhq/usher/engine/internal/boxoffice/billing"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/records"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/preview"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// previewedAtOnce is how many bookings are read under one lock of their group. Each needs its ledger.
const previewedAtOnce = 128

type cancellation struct {
	preview.Cancellation
	bundles map[records.Home]int // the bundles that would be cancelled whole, with their number of tickets for the event
	series  []uint32
}

// PreviewCancellation returns what cancelling an event with refunds would do. It selects bookings as shard.State.CancelAnyBooking
// does. Sales continue, so the result is not a consistent snapshot. Its refunds leave out events beyond the caller's scope. ctx
// and ref must be from txn.ForPreview.
func PreviewCancellation(ctx context.Context, ref *catalog.Event) (preview.Cancellation, error) {
	series, err := SeriesOf(ctx, ref)
	c := cancellation{Refunds: []preview.Refunds{}, bundles: make(map[records.Home]int), series: series}
	if err == nil {
		err = c.addRecords(ctx, ref)
	}
	if err == nil {
		err = c.addBundles(ctx, ref)
	}
	if err != nil {
		return preview.Cancellation{}, err
	}
	slices.SortFunc(c.Refunds, func(a, b preview.Refunds) int { return strings.Compare(a.Currency, b.Currency) })
	return c.Cancellation, nil
}

func (c *cancellation) addRecords(ctx context.Context, ref *catalog.Event) error {
	for next, last := uint32(1), uint32(1); next <= last; {
		err := txn.Local(ctx, ref, func(v txn.View) error {
			last = v.Inventory().Bookings()
			for end := min(last, next+previewedAtOnce-1); next <= end; next++ {
				if err := c.addRecord(v, next); err != nil {
					return err
				}
			}
			return nil
		})
		if err = cmp.Or(err, ctx.Err()); err != nil {
			return err
		}
	}
	return nil
}

func (c *cancellation) addRecord(v txn.View, n uint32) error {
	record := v.Inventory().Booking(n)
	if record.State != inventory.BookingBooked || v.Seats().PaidFor(v.No, n) != 0 {
		return nil // cancelled, or only the payment for a move
	}
	tickets := int(inventory.People(v.Inventory().BookingSeats(n)))
	if records.LosesOtherEvents(v, n, c.series) {
		c.bundles[records.HomeOf(v.Seats(), v.Group, v.No, n)] += tickets
		return nil
	}

	// The booking loses only this night, which may be its only one.
	b, err := billing.LoadMoney(v, n)
	if err != nil {
		return err
	}
	night := b.NightOf(v.No)
	if b.Nights[night].End != 0 {
		return nil
	}
	c.add(tickets, b.RefundsOfNight(night))
	if b.NightsLeft() > 1 {
		c.SeriesBookings++
	}
	return nil
}

// addBundles reads each bundle's money from its first part.
func (c *cancellation) addBundles(ctx context.Context, ref *catalog.Event) error {
	for home, tickets := range c.bundles {
		if err := ref.Replicas.AwaitFreshness(ctx, home.Group); err != nil {
			return err
		}
		bundle, err := home.Read(ref.Replicas)
		if err != nil {
			return err
		}
		if bundle.State != shard.BundleBooked {
			continue // it is cancelled, and this event's group has yet to learn that
		}
		first, err := ref.Catalog.ByNumber(ctx, home.Group, bundle.Parts[0].Event)
		if err != nil {
			return err
		}
		inScope, err := partsInScope(ctx, first, &bundle)
		if err != nil {
			return err
		}
		if err := txn.Local(ctx, first, func(v txn.View) error {
			b, err := billing.LoadMoney(v, bundle.Parts[0].Booking)
			if err == nil {
				c.add(tickets, b.RefundsOfAll(inScope))
			}
			return err
		}); err != nil {
			return err
		}
		c.MultiEventBookings++
	}
	return nil
}

// partsInScope says for each part of a bundle whether the caller may know its money.
func partsInScope(ctx context.Context, first *catalog.Event, bundle *shard.BundleInfo) ([]bool, error) {
	inScope := make([]bool, len(bundle.Parts))
	caller := first.Catalog.Identity(ctx)
	for i, p := range bundle.Parts {
		inScope[i] = !caller.Limited()
		if !inScope[i] {
			ref, err := first.Catalog.ByNumber(ctx, cmp.Or(int(p.Group), first.Group), p.Event)
			if err != nil {
				return nil, err
			}
			inScope[i] = caller.Reaches(ref.ID)
		}
	}
	return inScope, nil
}

func (c *cancellation) add(tickets int, left account.Refunds) {
	c.Bookings++
	c.Tickets += tickets
	if left.ByProvider+left.ByHand == 0 {
		return
	}
	i := slices.IndexFunc(c.Refunds, func(r preview.Refunds) bool { return r.Currency == left.Currency })
	if i < 0 {
		i = len(c.Refunds)
		c.Refunds = append(c.Refunds, preview.Refunds{Currency: left.Currency})
	}
	r := &c.Refunds[i]
	r.Bookings++
	r.ByProvider += left.ByProvider
	r.ByStaff += left.ByHand
	r.Amount = r.ByProvider + r.ByStaff
}
