package boxoffice

import (
	"errors"
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// ErrOwnListing means that a change would give a booking a place that it has listed for resale. That would count as a sale, and refund
// the booking although nobody has bought anything. Outcome.Conflicts has the seat or the area.
var ErrOwnListing = errors.New("usher: the booking has listed this place for resale")

// refuseOwnListings rejects a change that would sell a listing of its own booking. The check is not repeated after a payment: the
// booking can list nothing meanwhile, and if others buy the rest of an area, its listing is rightly sold.
func (o *Office) refuseOwnListings(changes []placeChange, out *shard.Result) error {
	if o.seats.Version() < shard.GuardedChangesVersion {
		return nil
	}
	for _, c := range changes {
		if c.Action != ActionExchange || !o.Resells(c.Event, c.Booking) {
			continue
		}
		if i := slices.IndexFunc(c.take, func(code uint32) bool { return o.sellsOwnListing(c.Event, c.Booking, code) }); i >= 0 {
			out.Event = c.Event
			out.Conflicts = append(out.Conflicts, inventory.Conflict{Seat: c.take[i], Status: inventory.Available})
			return ErrOwnListing
		}
	}
	return nil
}

func (o *Office) sellsOwnListing(event, booking, code uint32) bool {
	area, quantity, inArea := inventory.SplitCode(code)
	if !inArea {
		return slices.Contains(o.listedSeats(event, booking), code)
	}
	e := o.seats.Event(event)
	listings := &o.read(event).resale
	isCancelled := func(n uint32) bool { return !o.isBooked(event, listings.get(n).Booking) }
	onSale := slices.DeleteFunc(slices.Clone(listings.open[TicketPlace(code)]), isCancelled)
	sold := soldInArea(e, onSale, quantity, e.UnsoldPlaces(area)-quantity)
	return slices.ContainsFunc(sold, func(n uint32) bool { return listings.get(n).Booking == booking })
}

// ListedSeatsIn returns the numbered seats that a booking has up for resale in the event night. The booking is named by any of its
// records. Read-only.
func (o *Office) ListedSeatsIn(night, event, booking uint32) []uint32 {
	if night == event {
		return o.listedSeats(event, booking)
	}
	for _, part := range o.seats.BundleOf(event, booking).Parts {
		if part.Group == 0 && part.Event == night {
			return o.listedSeats(night, part.Booking)
		}
	}
	return nil
}

func (o *Office) listedSeats(event, booking uint32) (seats []uint32) {
	listings := &o.read(event).resale
	for _, n := range listings.openOf(booking) {
		if seat := listings.get(n).Seat; !inArea(seat) {
			seats = append(seats, seat)
		}
	}
	return seats
}
