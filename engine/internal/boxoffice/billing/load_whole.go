package billing

import (
	"context"
	"slices"

	"github.com/usherhq/usher/engine/internal/boxoffice/account"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/records"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// Whole is a booking with all its nights loaded.
type Whole struct {
	*account.Booking
	// Items lists the nights if the API shows the booking as a list of events, and is otherwise nil. ItemsAsSold lists only the nights
	// of the original sale.
	Items, ItemsAsSold []records.Part
}

// Visitor reads more of a night of b, under the lock in which the night was loaded. The nights come in their order. If the
// booking changes during the read, the visits begin again with night 0.
type Visitor func(v txn.View, b *account.Booking, night int) error

// Read loads a booking with all its nights, in whichever groups they are. Nights of one group are read at one moment. A night that
// was never booked, because its group has failed, has no Detail and is not visited. visit may be nil. n may be any record of the
// booking in the group of its first event.
//
// The error is inventory.ErrUnknownBooking, that of visit, or that of a read.
func Read(ctx context.Context, event *catalog.Event, n uint32, reader txn.Reader, visit Visitor) (Whole, error) {
	if visit == nil {
		visit = func(txn.View, *account.Booking, int) error { return nil }
	}

	// One read is enough for an ordinary booking. For a bundle, read loads nothing unless v is its first event and has its other
	// events in this group.
	var whole Whole
	var bundle shard.BundleInfo
	var isLaterNight bool
	var withNights bool
	read := func(v txn.View) (err error) {
		bundle, err = bundleToRead(v, n)
		if err != nil {
			return err
		}
		isLaterNight = bundle.Number != 0 && bundle.Parts[0].Event != v.No
		needsMoreEvents := bundle.InOneGroup() && !withNights
		if isLaterNight || needsMoreEvents {
			return nil
		}
		whole, err = readGroup(v, n, &bundle, visit)
		return err
	}

	err := reader.View(ctx, event, read)
	switch {
	case err != nil || bundle.Number == 0:
	case isLaterNight:
		first, err := event.Catalog.ByNumber(ctx, event.Group, bundle.Parts[0].Event)
		if err != nil {
			return Whole{}, err
		}
		return Read(ctx, first, bundle.Parts[0].Booking, reader, visit)
	case bundle.InOneGroup():
		withNights = true
		err = txn.WithNights(ctx, event, n, nil, read)
	default:
		err = whole.readOtherGroups(ctx, event, &bundle, visit)
		// The groups were read at different moments. If the booking was cancelled meanwhile, only some nights may show that, so start
		// again.
		if err == nil && wasCancelledSince(event, &bundle) {
			return Read(ctx, event, n, txn.AsIs, visit)
		}
	}
	if err != nil {
		return Whole{}, err
	}

	// A booking that was sold with a single night had no list of events at its sale, even if exchanges have added nights since.
	if bundle.Split.Sold != 1 {
		whole.ItemsAsSold = whole.Items[:len(bundle.AsSold().Parts)]
	}
	return whole, nil
}

// HolderOf returns only the holder of the booking that Read would load. The error is inventory.ErrUnknownBooking.
func HolderOf(v txn.View, n uint32) (holderID string, isBundle bool, _ error) {
	bundle, err := bundleToRead(v, n)
	if err != nil {
		return "", false, err
	}
	info, _ := v.Inventory().BookingInfo(n)
	return info.Holder, bundle.Number != 0, nil
}

// bundleToRead returns a zero bundle for a booking with one event.
func bundleToRead(v txn.View, n uint32) (bundle shard.BundleInfo, _ error) {
	if n == 0 || n > v.Inventory().Bookings() {
		return bundle, inventory.ErrUnknownBooking
	}
	if v.Seats().PaidFor(v.No, n) != 0 { // the record is a surcharge
		return bundle, inventory.ErrUnknownBooking
	}
	bundle = v.Bundle(n)
	isStoredElsewhere := bundle.Home != 0 || len(bundle.Parts) == 0
	if v.Inventory().Booking(n).Bundle != 0 && isStoredElsewhere { // the record is outside the first event's group
		return bundle, inventory.ErrUnknownBooking
	}
	return bundle, nil
}

func readGroup(v txn.View, n uint32, bundle *shard.BundleInfo, visit Visitor) (Whole, error) {
	b, err := Load(v, n)
	if err != nil {
		return Whole{}, err
	}
	whole := Whole{Booking: b}
	for i, night := range b.Nights {
		if night.Detail == nil {
			continue
		}
		nightView := v.At(night.Event)
		if bundle.InOneGroup() {
			ev := nightView.Inventory()
			seats := slices.Clone(ev.BookingSeats(night.Record))
			token := ev.Token(ev.Booking(night.Record).Hold)
			whole.Items = append(whole.Items, records.Part{Event: nightView.Event, Booking: night.Record, Seats: seats, Token: token, Version: ev.Version()})
		}
		if err := visit(nightView, b, i); err != nil {
			return Whole{}, err
		}
	}
	return whole, nil
}

func (w *Whole) readOtherGroups(ctx context.Context, home *catalog.Event, bundle *shard.BundleInfo, visit Visitor) (err error) {
	w.Items, err = records.BookedParts(ctx, new(records.OfBundle(home, bundle)))
	if err != nil {
		return err
	}
	for i, part := range w.Items {
		night := &w.Nights[i]
		night.EventID = part.Event.ID
		night.Record = part.Booking
		if night.Detail != nil || part.Booking == 0 {
			continue
		}
		err := txn.Local(ctx, part.Event, func(v txn.View) (err error) {
			night.Detail, err = loadDetail(v, part.Booking)
			if err != nil {
				return err
			}
			return visit(v, w.Booking, i)
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// wasCancelledSince reports whether this replica has cancelled a booked bundle since it was read.
func wasCancelledSince(home *catalog.Event, read *shard.BundleInfo) (cancelled bool) {
	_ = txn.Group(home.Replicas, home.Group, func(s *shard.State) { // a replica that has stopped cancels nothing
		current, _ := s.Bundle(read.Number)
		cancelled = current.State != read.State
	})
	return cancelled
}
