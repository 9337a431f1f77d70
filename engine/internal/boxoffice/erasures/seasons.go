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

// This file handles season tickets in an erasure of personal data. A season ticket is a "bundle": one booking over several events
// ("nights"), usually sold as a package. A "renewal" holds the same seats for its subscriber in the next season, and may be in any
// Raft group. "findings" are the person's records in one event.
//
// f.linkedBookings holds the numbers of the person's bookings in that event, and f.events lists the events at the erasure's venues. A
// "campaign" is the stored request to renew one package.

// inRunningSeason reports whether the erasure of an event must spare a season ticket, because another of its nights is still on sale.
// Its buyer is erased with its last night.
func (f *findings) inRunningSeason(o *boxoffice.Office, bundle uint32) bool {
	isOtherOnSale := func(event uint32) bool { return event != f.at.event && f.isOnSale(o, eventRef{f.at.group, event}) }
	return f.Kind == directory.OfEvent && records.SeasonHasNight(o, bundle, isOtherOnSale)
}

// eraseRenewals erases the renewals of the bookings that a search has found. The ordinary search can miss a renewal for two reasons.
// The renewal may have no e-mail address to match. Or it may have copied the buyer's details from last season's booking after the
// erasure began.
//
// A renewal may be paid while this runs, so the order of the steps matters. First the holds are erased, after which no new order copies
// the buyer's details (see boxoffice.PayOrder.CopiedFrom). An order that has copied them already is either still unpaid, or has become
// a booking. The second step erases the unpaid orders, and the third the new bookings.
func (f *findings) eraseRenewals(ctx context.Context) error {
	if f.Kind == directory.OfEvent || len(f.linkedBookings) == 0 {
		return nil
	}
	for g := 1; g < len(f.Until); g++ { // Until has one element for each group, and group 0 has no events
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
		// An order may have become a booking meanwhile, so search once more.
		if _, err := f.eraseRenewalsIn(ctx, g); err != nil {
			return err
		}
	}
	return nil
}

// eraseRenewalsIn erases the holds and bookings of the renewals in one group, and reports whether it has any.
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

// eraseOrdersOfRenewals erases the orders that wait for the payment of a renewal in one group.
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

// renewsOwnBooking reports whether a renewal, which may be nil, was made from one of the person's bookings in this event.
func (f *findings) renewsOwnBooking(renewal *boxoffice.Renewal) bool {
	if renewal == nil {
		return false
	}
	isFromThisEvent := renewal.From == f.subscription(renewal.From.Booking)
	return isFromThisEvent && f.linkedBookings[renewal.From.Booking]
}

// subscription returns the reference by which a renewal names one of this event's bookings.
func (f *findings) subscription(booking uint32) boxoffice.Subscription {
	return boxoffice.Subscription{Group: uint32(f.at.group), Event: f.at.event, Booking: booking}
}

// ownsRenewed reports whether the order of a renewal is the subscriber's. With another address, it may be an heir's.
func (r *run) ownsRenewed(email string) bool {
	return r.Kind == directory.OfHolder || email == "" || r.is([]byte(email))
}

// appendRenewal appends the findings for a renewal in group g to toErase: its booking, if that is the subscriber's, and its holds.
// renewal may be nil.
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
			continue // the hold is forgotten, or is at another venue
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
