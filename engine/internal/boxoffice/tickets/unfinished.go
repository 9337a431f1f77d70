package tickets

import (
	"slices"

	"github.com/usherhq/usher/engine/internal/core/publicid"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
)

// Sale identifies a purchase or a paid move that was in flight in a restored backup. It has either a HoldID or a BookingID.
type Sale struct{ EventID, HoldID, BookingID, HolderID, Email, OrderReference string }

// Unfinished returns the sales of a group's state whose tickets do not all exist yet: payments without a result, also for moves, and
// multi-event bookings that other groups have yet to confirm. A restored cluster completes them under other ids than the old one did.
func Unfinished(group int, o *boxoffice.Office) (all []Sale) {
	// add takes either a booking, or a hold and its order, which may be nil.
	add := func(event, booking, hold uint32, order *boxoffice.Order) {
		e := o.Seats().Event(event)
		ciphers, _ := publicid.NewCiphers(e.Secret(), e.Eras()) // the keys have a valid size
		s := Sale{EventID: e.ID()}
		if booking != 0 {
			s.BookingID = ciphers.ID(publicid.Booking, group, event, booking)
			s.HolderID = string(e.BookingHolder(booking))
			order = new(o.Order(event, booking).Order)
		} else if h, ok := e.Hold(hold); ok {
			s.HoldID = ciphers.ID(publicid.Hold, group, event, hold)
			s.HolderID = string(h.Holder())
		} else {
			return // it can no longer be booked
		}
		if order != nil {
			s.Email, s.OrderReference = order.Email, order.Reference
		}
		all = append(all, s)
	}
	for c := range o.Seats().OpenCheckouts(0) {
		if c.State == shard.CheckoutPaying || c.State == shard.CheckoutLapsed {
			move, _ := o.MovePaidBy(c.Number)
			add(c.Event, move.Booking, c.Hold, o.UnpaidOrder(c.Number))
		}
	}
	bundles := o.Seats().BusyBundles(nil)
	slices.SortFunc(bundles, func(a, b shard.BundleInfo) int { return int(a.Number) - int(b.Number) })
	for _, b := range bundles {
		if b.State == shard.BundleBooked && len(b.Pending) > 0 {
			add(b.Parts[0].Event, b.Parts[0].Booking, 0, nil)
		}
	}
	return all
}
