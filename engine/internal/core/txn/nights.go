package txn

import (
	"context"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/shard"
)

// WithNights is Local with a view that also has the other events of a booking, if they are all in its group, and the event also,
// which may be nil. So fn sees all of them at one moment: see View.At.
func WithNights(ctx context.Context, ref *catalog.Event, booking uint32, also *catalog.Event, fn func(View) error) error {
	if also == nil {
		return WithNightsAnd(ctx, ref, booking, nil, fn)
	}
	return WithNightsAnd(ctx, ref, booking, []*catalog.Event{also}, fn)
}

// WithNightsAnd is WithNights with any number of further events of the group.
func WithNightsAnd(ctx context.Context, ref *catalog.Event, booking uint32, also []*catalog.Event, fn func(View) error) error {
	others := make(map[uint32]*catalog.Event)
	var pins []func()
	defer func() {
		for _, release := range pins {
			release()
		}
	}()
	for {
		var missing []uint32
		err := Local(ctx, ref, func(v View) error {
			need := func(no uint32) {
				if known := others[no]; known == nil || known.Version != v.Office.SettingsVersion(no) {
					missing = append(missing, no)
				}
			}
			v.others = others
			others[v.No] = v.Event
			if b := v.Bundle(booking); b.InOneGroup() {
				for _, p := range b.Parts {
					need(p.Event)
				}
			}
			for _, event := range also {
				need(event.No)
			}
			if len(missing) > 0 {
				return nil
			}
			return fn(v)
		})
		for i := 0; err == nil && i < len(missing); i++ { // loading takes the group's lock
			if no := missing[i]; others[no] == nil {
				pins = append(pins, ref.Replicas.Reader(ref.Group).Pin(no))
				others[no], err = ref.Catalog.ByNumber(ctx, ref.Group, no)
			} else {
				others[no], err = ref.Catalog.Local(ctx, others[no])
			}
		}
		if err != nil || len(missing) == 0 {
			return err
		}
	}
}

// At returns the view of another event of the group. Unless WithNights has loaded that event, the view has its state and its id, but
// no settings or chart: see Loaded.
func (v View) At(no uint32) View {
	if other := v.others[no]; other != nil {
		v.Event = other
	} else if no != v.No {
		v.Event = &catalog.Event{Replicas: v.Replicas, Catalog: v.Catalog, ID: v.Seats().Facts(no).ID, Group: v.Group, No: no}
	}
	return v
}

// Loaded reports whether At(no) has the event's settings and chart.
func (v View) Loaded(no uint32) bool { return v.others[no] != nil || no == v.No && v.Chart != nil }

// Bundle returns the bundle of a booking record; zero if it has none, or does not exist.
func (v View) Bundle(booking uint32) (b shard.BundleInfo) {
	if booking > 0 && booking <= v.Inventory().Bookings() {
		b = v.Seats().BundleOf(v.No, booking)
	}
	return b
}

// First returns the record that has the payments of a booking record, as shard.State.NightOf does, and the view At its event.
func (v View) First(booking uint32) (View, uint32) {
	at := v.Seats().NightOf(v.No, booking)
	return v.At(at.Event), at.Booking
}
