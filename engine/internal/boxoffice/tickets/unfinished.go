package tickets

import (
	"slices"

	"github.com/usherhq/usher/engine/internal/core/publicid"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
)

// Sale is a purchase or a paid move. It has either a HoldID or a BookingID.
type Sale struct{ EventID, HoldID, BookingID, HolderID, Email, OrderReference string }

// Unfinished returns a group's sales that were in flight when a backup was taken. The old cluster may have finished them and sent
// out tickets. The restored cluster completes them too, but with other ticket ids, and does not accept the old ones.
func Unfinished(group int, office *boxoffice.Office) (all []Sale) {
	// The sale is the booking unless that is 0, and otherwise the hold, whose order may be nil.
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

	for checkout := range office.Seats().OpenCheckouts(0) {
		if checkout.State == shard.CheckoutPaying || checkout.State == shard.CheckoutLapsed {
			move, _ := office.MovePaidBy(checkout.Number)
			add(checkout.Event, move.Booking, checkout.Hold, office.UnpaidOrder(checkout.Number))
		}
	}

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
