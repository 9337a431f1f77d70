// Package records finds holds and bookings in the state: those of a page of a list, and the parts of those over several
// events. In the log, such a hold or booking is a bundle. Package claims creates and ends bundles over several groups.
//
// Callers need not know whether a record has a bundle: [Parts] returns one part for a hold or booking of one event.
package records

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// The first part of a bundle stands for the whole. Each of a bundle's groups stores a record of it: the home's lists all parts,
// and another group's only its own. In these records, a shard.Part.Group or a BundleInfo.Home of 0 means the group that stores
// the record, and BundleInfo.At is the bundle's number in its home.

type Part struct {
	Event          *catalog.Event // has no settings and no chart if it was deleted; Booking is then 0
	Hold           uint32
	Booking        uint32   // 0 if the part has no booking
	Seats          []uint32 // empty if the part's records are gone
	Token, Version uint64   // the hold's fencing token, and the event's version
}

// Parts returns the parts of a hold or a booking, in order. A single part is appended to buf without a read. A caller that needs
// the parts' bookings uses BookedParts, which waits for them.
func Parts(ctx context.Context, l *Layout, buf []Part) ([]Part, error) {
	if l.HasOnePart() {
		return append(buf, l.own), nil
	}
	return readParts(ctx, l.own.Event, &l.bundle)
}

// HoldParts returns a hold, as this replica has it now, and its Parts. The error is ErrUnknownHold if callers must not see the
// hold: see OfHold.
func HoldParts(ctx context.Context, hold Ref, buf []Part) (info inventory.HoldInfo, parts []Part, err error) {
	var l Layout
	shown := false
	err = txn.Local(ctx, hold.Event, func(v txn.View) error {
		info, l, shown = OfHold(v, hold.Number)
		return nil
	})
	if err != nil || !shown {
		return info, nil, cmp.Or(err, inventory.ErrUnknownHold)
	}
	parts, err = Parts(ctx, &l, buf)
	return info, parts, err
}

// readParts needs b to be the home's record.
func readParts(ctx context.Context, home *catalog.Event, b *shard.BundleInfo) ([]Part, error) {
	ctx = replicas.OneRead(ctx)
	parts := make([]Part, len(b.Parts))
	for i, p := range b.Parts {
		event, err := home.Catalog.ByNumber(ctx, cmp.Or(int(p.Group), home.Group), p.Event)
		if errors.Is(err, shard.ErrUnknownEvent) && b.State == shard.BundleCancelled {
			parts[i], err = deletedPart(ctx, home, p)
			if err == nil {
				continue
			}
		}
		if errors.Is(err, shard.ErrUnknownEvent) {
			err = inventory.ErrUnknownHold // an ended hold counts as unknown as soon as any of its events is deleted
		}
		if err != nil {
			return nil, err
		}

		// A part whose records are missing is returned without seats. If this replica may only be lagging, the call fails with a
		// retryable error.
		err = txn.Read(ctx, event, func(v txn.View) error {
			parts[i] = Part{Event: v.Event, Hold: p.Hold, Token: v.Inventory().Token(p.Hold), Version: v.Inventory().Version()}
			parts[i].Seats, parts[i].Booking = partSeats(v.Seats(), shard.Txn{Home: uint16(home.Group), Bundle: b.Number}, p)
			if len(parts[i].Seats) == 0 && parts[i].Booking == 0 {
				return inventory.ErrUnknownHold // this replica may be behind
			}
			return nil
		})
		if err != nil && !errors.Is(err, inventory.ErrUnknownHold) {
			return nil, err
		}
		if err != nil && mayStillArrive(ctx, home, b, p) {
			return nil, errPartBehind
		}
	}
	return parts, nil
}

func mayStillArrive(ctx context.Context, home *catalog.Event, b *shard.BundleInfo, p shard.Part) bool {
	switch {
	case b.State == shard.BundleEnded:
		return false // the records of an ended hold may be gone
	case home.Replicas.Alone():
		return false
	case replicas.LevelOf(ctx) != replicas.Local:
		return false // at the other consistency levels, txn.Read has caught up with the leader
	}
	return !isForgotten(home, b, p) // a forgotten part has arrived, and was dropped since
}

// deletedPart returns the part of a cancelled booking in an event that was deleted, which is possible if the part was never booked.
func deletedPart(ctx context.Context, home *catalog.Event, p shard.Part) (Part, error) {
	id, _, err := home.Catalog.IDOf(ctx, int(p.Group), p.Event)
	return Part{Event: &catalog.Event{Replicas: home.Replicas, Catalog: home.Catalog, ID: id, Group: int(p.Group), No: p.Event}}, err
}

// partSeats returns the seats of a part's hold or, once the hold's record is gone, of its booking. booking is 0 if there is none.
func partSeats(s *shard.State, bundle shard.Txn, p shard.Part) (seats []uint32, booking uint32) {
	ev := s.Event(p.Event)
	if info, ok := ev.HoldInfo(p.Hold); ok {
		return info.Seats, info.Booking
	}

	// For a part in another group, only that group's own record of the bundle has the booking's number.
	if p.Group != 0 {
		joined, _ := s.JoinedBundle(bundle)
		for _, own := range joined.Parts {
			if own.Event == p.Event && own.Hold == p.Hold {
				p = own
			}
		}
	}
	info, _ := ev.BookingInfo(p.Booking)
	return info.Seats, info.Number
}

type Ref struct {
	Event  *catalog.Event
	Number uint32
}

// WholeBooking returns the first part of a booking's bundle, or else b itself. The error is ErrUnknownBooking if the home does
// not know the bundle, or not yet.
func WholeBooking(ctx context.Context, b Ref) (Ref, error) {
	event := b.Event
	set := b.Event.Replicas
	var hold uint32
	var bundle shard.BundleInfo
	if err := txn.Event(set, event.Group, event.No, func(s *shard.State) {
		if ev := s.Event(event.No); b.Number > 0 && b.Number <= ev.Bookings() {
			record := ev.Booking(b.Number)
			hold = record.Hold
			bundle, _ = s.Bundle(record.Bundle)
		}
	}); err != nil || bundle.Number == 0 {
		return b, err
	}

	home := homeOf(event.Group, &bundle)
	if home.Group != event.Group {
		if err := set.RetryAfterCatchUp(ctx, home.Group, func() (err error) {
			bundle, err = home.Read(set)
			if err != nil {
				return err
			}
			// If the home has lost data, another bundle may have got this number.
			isPart := func(p shard.Part) bool {
				return int(p.Group) == event.Group && p.Event == event.No && p.Hold == hold
			}
			if !slices.ContainsFunc(bundle.Parts, isPart) || bundle.Parts[0].Booking == 0 {
				return inventory.ErrUnknownBooking
			}
			return nil
		}); err != nil {
			return Ref{}, err
		}
	}
	first, err := event.Catalog.ByNumber(ctx, home.Group, bundle.Parts[0].Event)
	return Ref{first, bundle.Parts[0].Booking}, err
}

// WholeHold is WholeBooking for a hold. The error is ErrUnknownHold if the home does not know the bundle.
func WholeHold(ctx context.Context, h Ref) (Ref, error) {
	whole, ok, err := wholeHold(h.Event.Replicas, position{h.Event.Group, h.Event.No, h.Number})
	if !ok || err != nil {
		return Ref{}, cmp.Or(err, inventory.ErrUnknownHold)
	}
	first, err := h.Event.Catalog.ByNumber(ctx, whole.group, whole.event)
	return Ref{first, whole.number}, err
}

func wholeHold(set *replicas.Set, at position) (whole position, ok bool, err error) {
	var bundle shard.BundleInfo
	if err := txn.Event(set, at.group, at.event, func(s *shard.State) {
		info, _ := s.Event(at.event).HoldInfo(at.number)
		bundle, _ = s.Bundle(info.Bundle)
	}); err != nil || bundle.Number == 0 {
		return at, true, err
	}
	home := homeOf(at.group, &bundle)
	if home.Group != at.group {
		bundle, err = home.Read(set)
	}
	if err != nil || len(bundle.Parts) == 0 {
		return at, false, err
	}
	return position{home.Group, bundle.Parts[0].Event, bundle.Parts[0].Hold}, true, nil
}

func Reissues(ctx context.Context, whole Ref) (count uint32, err error) {
	err = EachPart(ctx, whole, func(v txn.View, booking uint32) error {
		count += v.Office.Reissues(v.No, booking)
		return nil
	})
	return count, err
}

// EachPart calls fn with each event of a whole booking, and the booking's number there. The caller must have awaited freshness.
func EachPart(ctx context.Context, whole Ref, fn func(v txn.View, booking uint32) error) error {
	var bundle shard.BundleInfo
	if err := txn.Local(ctx, whole.Event, func(v txn.View) error {
		bundle = v.Bundle(whole.Number)
		if bundle.Number != 0 {
			return nil
		}
		return fn(v, whole.Number)
	}); err != nil || bundle.Number == 0 {
		return err
	}

	parts, err := BookedParts(ctx, new(OfBundle(whole.Event, &bundle)))
	for i := 0; err == nil && i < len(parts); i++ {
		if p := parts[i]; p.Booking != 0 {
			err = txn.Local(ctx, p.Event, func(v txn.View) error { return fn(v, p.Booking) })
		}
	}
	return err
}
