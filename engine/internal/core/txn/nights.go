package txn

import (
	"context"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/shard"
)

// A booking can cover several events, its nights, and then has one record in each. These records together are a bundle, and each record
// is one of its parts. This file lets a reader see all the nights of a booking at one moment, if they are in one group, a set of events
// with one Raft log.
//
// A View is an event together with its group's state, under the group's lock. An event counts as loaded if its state is in memory,
// and the view has its current settings and chart. Events are identified by their numbers in the group, such as View.No.

// WithNights calls fn with a view of this replica's state in which all events of a booking are loaded, provided that they are all
// in the given event's group. If also is not nil, that event is loaded too. fn reaches the other events through View.At.
func WithNights(ctx context.Context, event *catalog.Event, booking uint32, also *catalog.Event, fn func(View) error) error {
	if also == nil {
		return WithNightsAnd(ctx, event, booking, nil, fn)
	}
	return WithNightsAnd(ctx, event, booking, []*catalog.Event{also}, fn)
}

// WithNightsAnd calls fn with a view in which all events of a booking are loaded, and any number of further events of the group.
//
// Which events are needed is known only under the group's lock, but loading an event takes that lock itself. So the function
// alternates between looking and loading, until it finds nothing missing.
func WithNightsAnd(ctx context.Context, event *catalog.Event, booking uint32, also []*catalog.Event, fn func(View) error) error {
	loaded := make(map[uint32]*catalog.Event)

	// Each loaded event is pinned in memory until fn has returned.
	var unpins []func()
	defer func() {
		for _, unpin := range unpins {
			unpin()
		}
	}()

	for {
		// Look under the lock, and call fn if nothing is missing.
		var missing []uint32
		err := Local(ctx, event, func(v View) error {
			v.others = loaded
			loaded[v.No] = v.Event
			missing = v.missingNights(booking, also)
			if len(missing) > 0 {
				return nil
			}
			return fn(v)
		})
		if err != nil || len(missing) == 0 {
			return err
		}

		// Load the new events, and refresh the events whose settings have changed.
		for _, no := range missing {
			if outdated := loaded[no]; outdated != nil {
				loaded[no], err = event.Catalog.Local(ctx, outdated)
			} else {
				unpins = append(unpins, event.Replicas.Reader(event.Group).Pin(no))
				loaded[no], err = event.Catalog.ByNumber(ctx, event.Group, no)
			}
			if err != nil {
				return err
			}
		}
	}
}

// missingNights returns those events of a booking, and of also, that the view has not loaded with their current settings.
func (v View) missingNights(booking uint32, also []*catalog.Event) (missing []uint32) {
	need := func(event uint32) {
		known := v.others[event]
		if known == nil || known.Version != v.Office.SettingsVersion(event) {
			missing = append(missing, event)
		}
	}
	if bundle := v.Bundle(booking); bundle.InOneGroup() {
		for _, part := range bundle.Parts {
			need(part.Event)
		}
	}
	for _, event := range also {
		need(event.No)
	}
	return missing
}

// At returns the view of the group's event with the number no. Unless WithNights has loaded that event, the view has its state and
// its id, but no settings or chart. Loaded tells which is the case.
func (v View) At(no uint32) View {
	if other := v.others[no]; other != nil {
		v.Event = other
	} else if no != v.No {
		v.Event = &catalog.Event{Replicas: v.Replicas, Catalog: v.Catalog, ID: v.Seats().Facts(no).ID, Group: v.Group, No: no}
	}
	return v
}

// Loaded reports whether At(no) has the event's settings and chart.
func (v View) Loaded(no uint32) bool {
	if v.others[no] != nil {
		return true
	}
	return no == v.No && v.Chart != nil // the view's own event has no chart if At has made the view for an event that is not loaded
}

// Bundle returns the bundle of a booking record. It returns the zero value if the record has no bundle, or does not exist.
func (v View) Bundle(booking uint32) (b shard.BundleInfo) {
	if booking > 0 && booking <= v.Inventory().Bookings() {
		b = v.Seats().BundleOf(v.No, booking)
	}
	return b
}

// First returns the first record of the booking that a record belongs to, and the view of that record's event. The first record
// holds the payments of the whole booking.
func (v View) First(booking uint32) (View, uint32) {
	first := v.Seats().NightOf(v.No, booking)
	return v.At(first.Event), first.Booking
}
