package txn

import (
	"context"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/shard"
)

// WithNights calls fn with a view in which all events of a booking are loaded, provided that they are all in event's group. If
// also is not nil, that event is loaded too. fn reaches the other events through View.At.
func WithNights(ctx context.Context, event *catalog.Event, booking uint32, also *catalog.Event, fn func(View) error) error {
	if also == nil {
		return WithNightsAnd(ctx, event, booking, nil, fn)
	}
	return WithNightsAnd(ctx, event, booking, []*catalog.Event{also}, fn)
}

// WithNightsAnd is WithNights with any number of further events of the group. Which events are needed is known only under the
// group's lock, but loading one takes that lock, so it alternates between checking and loading.
func WithNightsAnd(ctx context.Context, event *catalog.Event, booking uint32, also []*catalog.Event, fn func(View) error) error {
	loaded := make(map[uint32]*catalog.Event)

	var unpins []func()
	defer func() {
		for _, unpin := range unpins {
			unpin()
		}
	}()

	for {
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

// At returns the view of another event of the group. Unless WithNights has loaded that event, the view has its state and id, but
// no settings or chart.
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
	return no == v.No && v.Chart != nil // no chart if At has made v for an event that is not loaded
}

// Bundle returns the zero value if the record has no bundle, or does not exist.
func (v View) Bundle(booking uint32) (b shard.BundleInfo) {
	if booking > 0 && booking <= v.Inventory().Bookings() {
		b = v.Seats().BundleOf(v.No, booking)
	}
	return b
}

// First returns a booking's first record, which holds all its payments, and the view of that record's event.
func (v View) First(booking uint32) (View, uint32) {
	first := v.Seats().NightOf(v.No, booking)
	return v.At(first.Event), first.Booking
}
