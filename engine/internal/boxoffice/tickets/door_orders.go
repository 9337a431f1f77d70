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

// This file finds the orders of an event's bookings, which hold the names that a door list shows. A booking over several events, a
// "bundle", has one record in each event, but only the record in its first event stores the order.
//
// A txn.View is a read of one event, and v.No is that event's number in its Raft group. Booking records are numbered from 1 in each
// event.

// OrderOf returns the order for a booking record of the view's event. It cannot find the order if the booking's first event is in another
// Raft group.
func OrderOf(v txn.View, booking uint32) boxoffice.OrderInfo {
	at := orderRecordOf(v, booking)
	return v.Office.Order(at.Event, at.Booking)
}

// orderRecordOf returns the record that stores a booking's order. For a booking over several events, that is its record in the first
// event, if that event is in this group. Otherwise it is the given record.
func orderRecordOf(v txn.View, booking uint32) boxoffice.OrderAt {
	if first := v.Seats().NightOf(v.No, booking); first.Booking != 0 {
		return boxoffice.OrderAt{Event: first.Event, Booking: first.Booking}
	}
	return boxoffice.OrderAt{Event: v.No, Booking: booking}
}

// recordOn returns the number of a booking's record in the view's event, given the booking's first record. It returns 0 if there is
// none.
func recordOn(v txn.View, first boxoffice.OrderAt) uint32 {
	if first.Event == v.No {
		return first.Booking
	}
	bundle, _ := v.Seats().Bundle(v.Seats().Event(first.Event).Booking(first.Booking).Bundle)
	for _, part := range bundle.Parts {
		if part.Group == 0 && part.Event == v.No { // Group is 0 for a record in this group
			return part.Booking
		}
	}
	return 0
}

// eventsWithOrders returns the numbers of the events that store the orders of the view's bookings, beginning with the view's own event.
func eventsWithOrders(v txn.View) []uint32 {
	events := []uint32{v.No}
	for n := range v.Inventory().Bookings() {
		if first := orderRecordOf(v, n+1).Event; !slices.Contains(events, first) {
			events = append(events, first)
		}
	}
	return events
}

// EventToList returns the target that looks an event up for a page of its door list. The list shows names, and the order of a season
// ticket is stored with its first event, which may have been evicted from memory. So for the first page of an event in a series, the
// target also loads the events that store the orders.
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

// maxSearched is how many orders a search by name compares.
const maxSearched = 2000

// Named yields the bookings of the view's event that have tickets, and whose buyer or one of whose attendees matches name. It stops
// when yield returns false.
func Named(v txn.View, name string, yield func(booking uint32) (more bool)) {
	ev := v.Inventory()
	for _, event := range eventsWithOrders(v) {
		scan := shard.BookingScan{Event: event, Look: maxSearched, Most: maxSearched}
		for _, found := range v.Office.FindOrders(&boxoffice.OrderQuery{Name: name}, &scan, nil) {
			n := recordOn(v, boxoffice.OrderAt{Event: event, Booking: found})
			hasTickets := n != 0 && ev.Booking(n).State == inventory.BookingBooked && len(ev.BookingSeats(n)) > 0
			if hasTickets && !yield(n) {
				return
			}
		}
	}
}
