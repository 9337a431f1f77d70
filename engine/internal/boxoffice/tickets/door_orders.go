package tickets

import (
	"context"
	"slices"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// orderRecordOf returns a booking's record in its first event if that is in this group, and otherwise the given record.
func orderRecordOf(v txn.View, booking uint32) boxoffice.OrderAt {
	if first := v.Seats().NightOf(v.No, booking); first.Booking != 0 {
		return boxoffice.OrderAt{Event: first.Event, Booking: first.Booking}
	}
	return boxoffice.OrderAt{Event: v.No, Booking: booking}
}

// recordOn returns a booking's record in the view's event, or 0.
func recordOn(v txn.View, first boxoffice.OrderAt) uint32 {
	if first.Event == v.No {
		return first.Booking
	}
	bundle, _ := v.Seats().Bundle(v.Seats().Event(first.Event).Booking(first.Booking).Bundle)
	for _, part := range bundle.Parts {
		if part.Group == 0 && part.Event == v.No {
			return part.Booking
		}
	}
	return 0
}

// eventsWithOrders returns the events that store the orders of the view's bookings, its own first.
func eventsWithOrders(v txn.View) []uint32 {
	events := []uint32{v.No}
	for n := range v.Inventory().Bookings() {
		if first := orderRecordOf(v, n+1).Event; !slices.Contains(events, first) {
			events = append(events, first)
		}
	}
	return events
}

// EventToList returns the target for a page of a door list. A season ticket's names are stored with its first event, which may be
// evicted, so the first page also loads those events.
func EventToList(eventID, cursor string) catalog.Target {
	return func(ctx context.Context, c *catalog.Catalog) (*catalog.Event, uint32, error) {
		ref, _, err := catalog.EventID(eventID)(ctx, c)
		if err == nil {
			err = ref.Settings.NeedTickets("event_id")
		}
		if err != nil || cursor != "" || ref.Settings.Series == "" {
			return ref, 0, err
		}
		events, err := txn.Get(ctx, ref, func(v txn.View) ([]uint32, error) { return eventsWithOrders(v), nil })
		for _, no := range events {
			c.Replicas.Reader(ref.Group).Preload(no)
		}
		return ref, 0, err
	}
}

const maxSearched = 2000

// Named yields the bookings with tickets whose buyer or an attendee matches name, without those of OrderedElsewhere.
func Named(v txn.View, name string, yield func(booking uint32) (more bool)) {
	for _, event := range eventsWithOrders(v) {
		scan := shard.BookingScan{Event: event, Look: maxSearched, Most: maxSearched}
		for _, found := range v.Office.FindOrders(&boxoffice.OrderQuery{Name: name}, &scan, nil) {
			n := recordOn(v, boxoffice.OrderAt{Event: event, Booking: found})
			if n != 0 && hasTickets(v, n) && !yield(n) {
				return
			}
		}
	}
}

// OrderedElsewhere returns the bookings with tickets whose orders are in other groups.
func OrderedElsewhere(v txn.View) (bookings []uint32) {
	for n := uint32(1); n <= v.Inventory().Bookings(); n++ {
		if v.Bundle(n).Home != 0 && hasTickets(v, n) {
			bookings = append(bookings, n)
		}
	}
	return bookings
}

func hasTickets(v txn.View, booking uint32) bool {
	ev := v.Inventory()
	return ev.Booking(booking).State == inventory.BookingBooked && len(ev.BookingSeats(booking)) > 0
}
