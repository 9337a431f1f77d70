package records

import (
	"context"
	"errors"
	"slices"

	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// Order is a booking's order, as seen from one of its records. Only the first record stores it, and that may be in another group.
type Order struct {
	boxoffice.Order
	part int
}

// NameOn returns the attendee of the record's ticket with this key, or "".
func (o *Order) NameOn(key uint32) string { return o.Order.NameOn(o.part, key) }

// OrderOf returns the order of the whole booking that contains b. It is empty if the home has lost that booking, or does not know it yet.
func OrderOf(ctx context.Context, b Ref) (order Order, err error) {
	isOwn := func(v txn.View, p shard.Part) bool {
		inOwnGroup := int(p.Group) == b.Event.Group || p.Group == 0 && v.Group == b.Event.Group
		return inOwnGroup && p.Event == b.Event.No
	}
	err = viewOrder(ctx, b, func(v txn.View, first uint32) {
		order.Order = v.Office.Order(v.No, first).Order
		order.part = max(0, slices.IndexFunc(v.Bundle(first).Parts, func(p shard.Part) bool { return isOwn(v, p) }))
	})
	return order, err
}

// OrderMatches reports whether the order of the whole booking that contains b matches q.
func OrderMatches(ctx context.Context, b Ref, q *boxoffice.OrderQuery) (matches bool, err error) {
	err = viewOrder(ctx, b, func(v txn.View, first uint32) {
		matches = v.Office.OrderMatches(q, boxoffice.OrderAt{Event: v.No, Booking: first})
	})
	return matches, err
}

// viewOrder calls fn with the booking's first record, if there is one. Its group is as current as ctx asks, because a scanner that
// has been told of a corrected name would otherwise keep the old one.
func viewOrder(ctx context.Context, b Ref, fn func(v txn.View, first uint32)) error {
	whole, err := WholeBooking(ctx, b)
	if errors.Is(err, inventory.ErrUnknownBooking) {
		return nil
	} else if err != nil {
		return err
	}
	return txn.Read(ctx, whole.Event, func(v txn.View) error {
		fn(v, whole.Number)
		return nil
	})
}
