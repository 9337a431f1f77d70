package records

import (
	"context"

	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard"
)

// EachPart calls fn with each event of a whole booking, and the booking's number there. It is a later step of a read.
func EachPart(ctx context.Context, whole Ref, fn func(v txn.View, booking uint32) error) error {
	var bundle shard.BundleInfo
	if err := txn.Local(ctx, whole.Event, func(v txn.View) error {
		info, _ := v.Inventory().BookingInfo(whole.Number)
		if bundle, _ = v.Seats().Bundle(info.Bundle); info.Bundle != 0 {
			return nil
		}
		return fn(v, whole.Number)
	}); err != nil {
		return err
	}
	parts, err := Parts(ctx, whole.Event, &bundle)
	for i := 0; err == nil && i < len(parts); i++ {
		if p := parts[i]; p.Booking != 0 {
			err = txn.Local(ctx, p.Event, func(v txn.View) error { return fn(v, p.Booking) })
		}
	}
	return err
}
