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

// CancelledElsewhere reports whether a record's bundle is cancelled, since its parts are updated one after the other. That
// includes a bundle with an event that was cancelled with refunds, which a job is about to cancel. All parts' groups are read at
// the consistency level of ctx. A booking of one event costs one local read.
func CancelledElsewhere(ctx context.Context, booking Ref) (cancelled bool, err error) {
	event := booking.Event
	set := booking.Event.Replicas
	var info inventory.BookingInfo
	var bundle shard.BundleInfo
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
		return false, nil
	}
	if bundle.IsSplit() {
		return false, nil // each event's part is changed or cancelled by itself
	}

	ctx = replicas.OneRead(ctx)
	view := func(group int, fn func(*boxoffice.Office)) error {
		if err := set.AwaitFreshness(ctx, group); err != nil {
			return err
		}
		return set.Reader(group).ViewOffice(fn)
	}

	// Read the whole bundle from its home.
	home := homeOf(event.Group, &bundle)
	err = view(home.Group, func(o *boxoffice.Office) { bundle, _ = o.Seats().Bundle(home.bundle) })
	isPart := func(p shard.Part) bool {
		return cmp.Or(int(p.Group), home.Group) == event.Group && p.Event == event.No && p.Hold == info.Hold
	}
	if err != nil || !slices.ContainsFunc(bundle.Parts, isPart) { // if the home has lost data, another bundle may have got this number
		return false, err
	}

	// Ask each part's group whether its event's cancellation cancels the whole booking.
	cancelled = bundle.State == shard.BundleCancelled
	for _, p := range bundle.Parts {
		if err := view(cmp.Or(int(p.Group), home.Group), func(o *boxoffice.Office) { cancelled = cancelled || o.CancelsWhole(p.Event, &bundle) }); err != nil {
			return false, err
		}
	}
	return cancelled, nil
}
