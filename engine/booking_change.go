package engine

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/usherhq/usher/engine/internal/billing"
	"github.com/usherhq/usher/engine/internal/catalog"
	"github.com/usherhq/usher/engine/internal/input"
	"github.com/usherhq/usher/engine/internal/orders"
	"github.com/usherhq/usher/engine/internal/txn"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// CancelRequest cancels a booking or some of its seats. The seats become available again, and their price
// is refunded.
type CancelRequest struct {
	BookingID string
	SeatIDs   []string      // seats still booked; without SeatIDs and Areas the whole booking is cancelled
	Areas     []AreaRequest // how many places in each area
	// Keep is how much of the refund is not made, such as a cancellation fee; KeepAll is all of it. No later cancellation
	// refunds what is kept.
	Keep           *Money
	KeepAll        bool
	IdempotencyKey string
}

func (r *CancelRequest) keeps() bool { return r.Keep != nil || r.KeepAll }

// keepFields returns what the request adds to its fingerprint if it keeps money.
func (r *CancelRequest) keepFields() []string {
	if !r.keeps() {
		return nil
	}
	return []string{fmt.Sprint("keep ", r.Keep, r.KeepAll)}
}

// CancelBooking cancels a booking or some of its seats: the seats become available again, and their price is refunded.
// It waits up to 10 s for the provider; PaymentStatus says whether the refund is done. Cancelling a whole booking again
// is not an error. Errors: *InvalidError (also for some of the seats of a multi-event booking, or of a table that is
// sold as a whole), ErrUnknownBooking, ErrNotOfBooking, *UnknownSeatError, ErrUnknownArea. If the error comes after the
// seats were freed, its outcome is OutcomeApplied.
func (e *Engine) CancelBooking(ctx context.Context, r CancelRequest) (Booking, error) {
	ref, n, err := e.find(ctx, catalog.BookingID(r.BookingID))
	if err != nil {
		return Booking{}, err
	}
	whole := len(r.SeatIDs)+len(r.Areas) == 0
	if !whole {
		if err := txn.Read(ctx, ref, func(v txn.View) error { return checkSingleEvent(v, n) }); err != nil {
			return Booking{}, err
		}
	}
	if r.keeps() { // the group must follow the rules that keep a journal
		if err := e.replicas.AwaitVersion(ctx, shard.TicketsVersion, "cancellations that keep money"); err != nil {
			return Booking{}, err
		}
		if err := e.replicas.Upgrade(ctx, ref.Group); err != nil {
			return Booking{}, err
		}
	}
	fields, numbered := placeFields(r.BookingID, r.SeatIDs, r.Areas, r.keepFields()...)
	return commit(ctx, txn.Op[Booking]{
		Event: ref, Key: idempotencyKey(ctx, "cancel", r.IdempotencyKey), Fields: fields, NumberedFields: numbered,
		Idempotent: whole, Optimistic: !whole || r.keeps(),
		MaxTries: MaxSeatsPerHold, // each place may be cancelled by a request of its own, all at once
		Command: func(ref *catalog.Event, key inventory.Key) (command.Command, error) {
			codes, err := resolvePlaces(ref, r.SeatIDs, r.Areas)
			cancel := &shard.CancelSeats{Event: ref.No, Booking: n, Seats: codes, Key: key}
			if err != nil {
				return nil, err
			}
			if whole {
				return cancel, txn.Local(ctx, ref, func(v txn.View) (err error) {
					cancel.Keep, err = billing.ToKeep(v, n, billing.WholeBooking, r.Keep, r.KeepAll)
					return err
				})
			}
			return txn.Get(ctx, ref, func(v txn.View) (command.Command, error) { return partialCancellation(v, cancel, &r) })
		},
		ReadBack: func(ref *catalog.Event, res *shard.Result) (Booking, error) {
			e.bundles.TellOfBooking(ctx, ref.Group, ref.No, n)
			return e.afterRefund(ctx, ref, n, res.Version)
		},
	})
}

// checkSingleEvent rejects the partial cancellation of a booking over several events.
func checkSingleEvent(v txn.View, booking uint32) error {
	switch {
	case !v.Seats().BookingIsShown(v.No, booking):
		return ErrUnknownBooking
	case v.Inventory().Booking(booking).Bundle != 0:
		return input.Invalid("seat_ids", "cannot be used: a booking over several events can only be cancelled as a whole")
	}
	return nil
}

// partialCancellation checks the cancellation of some places, and adds their refund.
func partialCancellation(v txn.View, cancel *shard.CancelSeats, r *CancelRequest) (command.Command, error) {
	ev, n := v.Inventory(), cancel.Booking
	if err := v.CheckWholeTables("seat_ids", ev, cancel.Seats, func(seat uint32) bool { return slices.Contains(ev.BookingSeats(n), seat) }); err != nil {
		return nil, err
	}
	paid, err := billing.PaidPlaces(v, n)
	if cancel.Refund = billing.Refund(paid, cancel.Seats); err == nil && r.keeps() {
		refund := cancel.Refund
		if slices.Equal(cancel.Seats, ev.BookingSeats(n)) && !v.Office.Resells(v.No, n) {
			refund = billing.WholeBooking
		}
		cancel.Keep, err = billing.ToKeep(v, n, refund, r.Keep, r.KeepAll)
		cancel.Refund = max(cancel.Refund-cancel.Keep, 0)
	} else if len(r.Areas) > 0 && billing.DifferInArea(paid) {
		return &boxoffice.CancelPlaces{Cancel: *cancel, Has: boxoffice.SeatsOf(paid)}, err // the refund depends on which places are left
	}
	return cancel, err
}

// afterRefund returns a booking once the provider has completed a change's refunds, or has timed out.
func (e *Engine) afterRefund(ctx context.Context, ref *catalog.Event, n uint32, version uint64) (Booking, error) {
	if err := e.payments.AwaitRefund(ctx, ref, n); err != nil {
		return Booking{}, err
	}
	b, err := readBooking(ctx, ref, n, txn.Fresh, false)
	b.Version = version
	return b, err
}

// BookingChange updates a booking's order details. Nil and absent fields are unchanged.
type BookingChange struct {
	BookingID      string
	OrderReference *string           // empty: remove it
	Email          *string           // likewise
	Names          map[string]string // by seat_id; an empty name is removed
	NoNames        bool              // remove all existing names first
	Metadata       map[string]any    // a field with the value nil is removed
	NoMetadata     bool              // remove all existing metadata first
	IdempotencyKey string
}

// ChangeBooking updates a booking's order details. The feed then shows the booking as changed. Errors:
// ErrUnknownBooking, *InvalidError, idempotency errors, and consensus errors.
func (e *Engine) ChangeBooking(ctx context.Context, r BookingChange) (Booking, error) {
	ref, n, err := e.find(ctx, catalog.BookingID(r.BookingID))
	if err != nil {
		return Booking{}, err
	}
	cmd := &boxoffice.ChangeOrder{Event: ref.No, Booking: n}
	c, d := &cmd.Change, orders.Details{Names: r.Names, Metadata: r.Metadata}
	if c.SetReference = r.OrderReference != nil; c.SetReference {
		d.OrderReference = *r.OrderReference
	}
	if c.SetEmail = r.Email != nil; c.SetEmail {
		d.Email = *r.Email
	}
	c.NoNames, c.NoFree = r.NoNames, r.NoMetadata
	request, err := json.Marshal(r)
	if err != nil {
		return Booking{}, err
	}
	return commit(ctx, txn.Op[Booking]{
		Event: ref, Key: idempotencyKey(ctx, "change order", r.IdempotencyKey), Fields: []string{string(request)},
		Command: func(ref *catalog.Event, key inventory.Key) (command.Command, error) {
			b, err := readBooking(ctx, ref, n, txn.Fresh, false)
			if cmd.Key = key; err == nil {
				c.Order, err = orders.Convert(ctx, e.catalog, &d, seatsToName(b.EventID, b.SeatIDs, b.Items))
			}
			return cmd, err
		},
		Rejected: func(_ *catalog.Event, res *shard.Result) error {
			if errors.Is(res.Err, inventory.ErrBadRequest) {
				return orders.ErrTooLarge
			}
			return nil
		},
		ReadBack: func(ref *catalog.Event, res *shard.Result) (Booking, error) {
			b, err := readBooking(ctx, ref, n, txn.AsIs, false)
			b.Version = res.Version
			return b, err
		},
	})
}
