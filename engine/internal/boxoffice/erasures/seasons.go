package erasures

import (
	"context"
	"maps"
	"slices"

	"github.com/usherhq/usher/engine/internal/core/records"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/group"
	"github.com/usherhq/usher/shard/inventory"
)

// inRunningSeason reports whether the erasure of an event must spare a season ticket, because another of its nights is still on sale.
// Its buyer is erased with its last night.
func (f *findings) inRunningSeason(o *boxoffice.Office, bundle uint32) bool {
	isOtherOnSale := func(event uint32) bool { return event != f.at.event && f.isOnSale(o, eventRef{f.at.group, event}) }
	return f.Kind == directory.OfEvent && records.SeasonHasNight(o, bundle, isOtherOnSale)
}

// eraseRenewals erases the renewals of the bookings found, in any group. The ordinary search can miss a renewal, which may have
// no address, or may have copied the buyer's details after the erasure began.
//
// A renewal may be paid meanwhile, so the order matters. Once the holds are erased, no new order copies the details (see
// boxoffice.PayOrder.CopiedFrom). An order that has copied them is unpaid or has become a booking, so the unpaid orders go
// second, and the new bookings third.
func (f *findings) eraseRenewals(ctx context.Context) error {
	if f.Kind == directory.OfEvent || len(f.linkedBookings) == 0 {
		return nil
	}
	for g := 1; g < len(f.Until); g++ {
		found, err := f.eraseRenewalsIn(ctx, g)
		if err != nil {
			return err
		}
		if !found {
			continue
		}
		if err := f.eraseOrdersOfRenewals(ctx, g); err != nil {
			return err
		}
		if _, err := f.eraseRenewalsIn(ctx, g); err != nil {
			return err
		}
	}
	return nil
}

func (f *findings) eraseRenewalsIn(ctx context.Context, g int) (found bool, _ error) {
	var toErase []*findings
	_ = f.viewOffice(g, func(o *boxoffice.Office) { // a halted group fails its own search, so the erasure is retried
		for campaign := range o.Campaigns() {
			for _, n := range slices.Sorted(maps.Keys(f.linkedBookings)) {
				toErase = f.appendRenewal(toErase, o, g, o.RenewalFor(campaign, f.subscription(n)))
			}
		}
	})
	for _, h := range toErase {
		if err := h.commitAll(ctx); err != nil {
			return true, err
		}
	}
	return len(toErase) > 0, nil
}

func (f *findings) eraseOrdersOfRenewals(ctx context.Context, g int) error {
	var items []group.EraseItem
	if err := f.viewOffice(g, func(o *boxoffice.Office) {
		everyEvent := func(uint32) bool { return true }
		for _, n := range slices.Sorted(slices.Values(o.UnpaidCheckoutsOf(everyEvent))) {
			c, known := o.Seats().Checkout(n)
			if !known || f.events[eventRef{g, c.Event}] == "" || !f.ownsRenewed(o.UnpaidOrder(n).Email) {
				continue
			}
			if f.renewsOwnBooking(o.RenewalOfHold(c.Event, c.Hold)) {
				items = append(items, group.EraseItem{Kind: group.EraseUnpaidDetails, Number: n})
			}
		}
	}); err != nil {
		return err
	}
	return f.erase(ctx, eventRef{group: g}, items)
}

func (f *findings) renewsOwnBooking(renewal *boxoffice.Renewal) bool {
	if renewal == nil {
		return false
	}
	isFromThisEvent := renewal.From == f.subscription(renewal.From.Booking)
	return isFromThisEvent && f.linkedBookings[renewal.From.Booking]
}

func (f *findings) subscription(booking uint32) boxoffice.Subscription {
	return boxoffice.Subscription{Group: uint32(f.at.group), Event: f.at.event, Booking: booking}
}

// ownsRenewed reports whether the order of a renewal is the subscriber's. With another address, it may be an heir's.
func (r *run) ownsRenewed(email string) bool {
	return r.Kind == directory.OfHolder || email == "" || r.is([]byte(email))
}

func (r *run) appendRenewal(toErase []*findings, o *boxoffice.Office, g int, renewal *boxoffice.Renewal) []*findings {
	if renewal == nil {
		return toErase
	}
	ownsBooking := renewal.Booking != 0 && r.ownsRenewed(o.Order(renewal.Event, renewal.Booking).Email)
	if at := (eventRef{g, renewal.Event}); ownsBooking && r.events[at] != "" {
		f := r.newFindings(at)
		f.addPart(o, shard.Part{Event: renewal.Event, Booking: renewal.Booking})
		f.wholes.AddBooking(o.Seats().Event(renewal.Event).Booking(renewal.Booking))
		toErase = append(toErase, f)
	}
	for event, n := range o.HoldsOfRenewal(renewal) {
		at := eventRef{g, event}
		h, ok := o.Seats().Event(event).Hold(n)
		if !ok || r.events[at] == "" {
			continue
		}
		if h.State() == inventory.HoldBooked && !ownsBooking {
			continue // somebody else has bought the seats
		}
		f := r.newFindings(at)
		f.addHold(h, n)
		f.wholes.AddHold(h)
		toErase = append(toErase, f)
	}
	return toErase
}
