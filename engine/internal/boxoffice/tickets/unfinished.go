package tickets

import (
	"slices"

	"github.com/usherhq/usher/engine/internal/core/publicid"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
)

// This file lists the sales that were in flight when a backup was taken. The old cluster may have finished them and sent out tickets,
// whose ids the restored cluster does not accept.

// Sale identifies a purchase or a paid move that was in flight in a restored backup. It has either a HoldID or a BookingID.
type Sale struct{ EventID, HoldID, BookingID, HolderID, Email, OrderReference string }

// Unfinished returns a Raft group's sales whose tickets do not all exist yet. There are two kinds: a purchase or a move whose payment has
// no result, and a multi-event booking that other groups have yet to confirm. The restored cluster completes these sales, but gives their
// tickets different ids than the old cluster did.
func Unfinished(group int, office *boxoffice.Office) (all []Sale) {
	// add appends a sale. If booking is not 0, the sale is that booking, with its stored order. Otherwise it is the hold, with the
	// given order, which may be nil. Public ids are made from numbers with the event's ciphers.
	add := func(event, booking, hold uint32, order *boxoffice.Order) {
		e := office.Seats().Event(event)
		ciphers, _ := publicid.NewCiphers(e.Secret(), e.Eras()) // the keys have a valid size
		sale := Sale{EventID: e.ID()}
		if booking != 0 {
			sale.BookingID = ciphers.ID(publicid.Booking, group, event, booking)
			sale.HolderID = string(e.BookingHolder(booking))
			order = new(office.Order(event, booking).Order)
		} else if h, ok := e.Hold(hold); ok {
			sale.HoldID = ciphers.ID(publicid.Hold, group, event, hold)
			sale.HolderID = string(h.Holder())
		} else {
			return // it can no longer be booked
		}
		if order != nil {
			sale.Email, sale.OrderReference = order.Email, order.Reference
		}
		all = append(all, sale)
	}

	// Add the checkouts whose payment has no result yet. move.Booking is 0 unless the checkout pays for moving a booking to other
	// seats.
	for checkout := range office.Seats().OpenCheckouts(0) {
		if checkout.State == shard.CheckoutPaying || checkout.State == shard.CheckoutLapsed {
			move, _ := office.MovePaidBy(checkout.Number)
			add(checkout.Event, move.Booking, checkout.Hold, office.UnpaidOrder(checkout.Number))
		}
	}

	// Add the bookings over several events ("bundles") that other groups have yet to confirm. A bundle's first part, its record in the
	// first event, identifies it.
	bundles := office.Seats().BusyBundles(nil)
	slices.SortFunc(bundles, func(a, b shard.BundleInfo) int { return int(a.Number) - int(b.Number) })
	for _, b := range bundles {
		if b.State == shard.BundleBooked && len(b.Pending) > 0 {
			const noHold = 0
			add(b.Parts[0].Event, b.Parts[0].Booking, noHold, nil)
		}
	}
	return all
}
