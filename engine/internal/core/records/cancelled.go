package records

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// When a booking over several events is cancelled, the records in its events are updated one after the other. This file detects the
// cancellation from a record that has not been updated yet. Such a booking is a bundle, with one part in each event. The events may be in
// different groups, each with its own log, and the group of the first event, the home, lists all parts.

// CancelledElsewhere reports whether a record belongs to a multi-event booking that is cancelled. A booking also counts as cancelled if
// one of its events was cancelled with refunds, since a background job is about to cancel it. The groups of all parts are read at the
// consistency level of ctx. A booking of one event costs one local read.
func CancelledElsewhere(ctx context.Context, booking Ref) (cancelled bool, err error) {
	// Find the booking's bundle.
	event := booking.Event
	set := booking.Event.Replicas
	var info inventory.BookingInfo
	var bundle shard.BundleInfo // links the parts of a multi-event booking
	err = set.RetryAfterCatchUp(ctx, event.Group, func() error {
		found := false
		if err := txn.Event(set, event.Group, event.No, func(s *shard.State) {
			info, found = s.Event(event.No).BookingInfo(booking.Number)
			bundle, _ = s.Bundle(info.Bundle)
		}); err != nil || found {
			return err
		}
		return inventory.ErrUnknownBooking
	})
	if errors.Is(err, inventory.ErrUnknownBooking) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	if bundle.Number == 0 {
		return false, nil // the booking has only one event
	}
	if bundle.IsSplit() {
		return false, nil // each event's part is changed or cancelled by itself
	}

	// view reads a group at the consistency level of ctx. With OneRead, it waits only once for each group.
	ctx = replicas.OneRead(ctx)
	view := func(group int, fn func(*boxoffice.Office)) error {
		if err := set.AwaitFreshness(ctx, group); err != nil {
			return err
		}
		return set.Reader(group).ViewOffice(fn)
	}

	// Read the whole bundle from its home, where the bundle has a number of its own.
	home := homeOf(event.Group, &bundle)
	err = view(home.Group, func(o *boxoffice.Office) { bundle, _ = o.Seats().Bundle(home.bundle) })
	isPart := func(p shard.Part) bool {
		return cmp.Or(int(p.Group), home.Group) == event.Group && p.Event == event.No && p.Hold == info.Hold
	}
	if err != nil || !slices.ContainsFunc(bundle.Parts, isPart) { // if the home has lost data, another bundle may have got this number
		return false, err
	}

	// Ask each part's group whether its event is cancelled in a way that cancels the whole booking.
	cancelled = bundle.State == shard.BundleCancelled
	for _, p := range bundle.Parts {
		if err := view(cmp.Or(int(p.Group), home.Group), func(o *boxoffice.Office) { cancelled = cancelled || o.CancelsWhole(p.Event, &bundle) }); err != nil {
			return false, err
		}
	}
	return cancelled, nil
}
