package engine

import (
	"context"

	"github.com/usherhq/usher/engine/internal/boxoffice/bookings"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// CancelRequest cancels a booking or some of its tickets. Their seats become available again, and their price is refunded. If no
// ticket and no event is named, the whole booking is cancelled.
type CancelRequest struct {
	BookingID      string
	SeatIDs        []string      // seats still booked
	Areas          []AreaRequest // how many places in each area. Unused tickets go first, from the last one
	Counts         Counts        // the short form of Areas; nil, or not empty
	IdempotencyKey string        // required with Areas, Counts or Tickets; for an event, IfRevision will do too
	TicketIDs      []string
	Tickets        []TicketRequest // more places of areas, by ticket type; the empty type means tickets without one

	// EventIDs names nights of a booking whose events are in one series. If no ticket is named, these nights are cancelled. Otherwise
	// the named seats and places are cancelled on each of them. It is not needed with TicketIDs, or for seats that only one night has.
	EventIDs []string
	// Override allows splitting a table that is sold whole. Booking.Warnings then says so.
	Override bool
	// Keep is an amount to withhold from the refund, such as a cancellation fee. KeepAll withholds the whole refund. A later
	// cancellation does not refund the withheld money; boxoffice.Office.RefundKept does.
	Keep    *Money
	KeepAll bool
	// WriteOff takes the cancelled units out of the stock in the same step, so that nobody gets them. The history of adjustments lists
	// that. The booking must have no numbered seats, and be of one stock, event or series.
	WriteOff bool
	// IfRevision is the Booking.Revision that the caller has seen. If the booking has another one, nothing is changed, and the error
	// is ErrBookingChanged. Empty: any.
	IfRevision string
}

// CancelBooking cancels a booking or some of its tickets: the seats become available again, and their price is refunded.
// It waits up to 10 s for the provider; PaymentStatus says whether the refund is done. Cancelling a booking or a night again
// is not an error, but it is too late for WriteOff, Keep or KeepAll if the first cancellation did less: the error is then
// ErrBookingChanged. If the remaining tickets break a ticket rule, Booking.Warnings says so.
//
// Errors: *InvalidError (also for a part of a booking over events of different series, or of a table that is sold as a whole),
// ErrUnknownBooking, ErrNotOfBooking, ErrTicketEnded, *invalid.UnknownSeatError, ErrUnknownArea, ErrUnknownItem. If the error comes
// after the seats were freed, its outcome is OutcomeApplied.
func (eng *Engine) CancelBooking(ctx context.Context, r CancelRequest) (Booking, error) {
	e := instanceOf(eng)
	ref, change, err := e.findCancellation(ctx, &r)
	if err != nil {
		return Booking{}, err
	}
	booking := change.Booking

	op := txn.Op[Booking]{Event: ref, Key: idempotencyKey(ctx, "cancel", r.IdempotencyKey)}
	op.Fields, op.NumberedFields = keyFields(r.BookingID, change)
	op.ReadBack = func(ref *catalog.Event, res *shard.Result) (Booking, error) {
		e.bundles.TellOfBooking(ctx, ref.Group, ref.No, booking)
		return e.afterChange(ctx, ref, change, res.Version)
	}

	if !change.Selection.IsAll() || len(r.EventIDs) > 0 {
		return changeTickets(ctx, e, change, nil, op)
	}

	// Cancelling a whole booking is idempotent, but its revision fits only once. If money is kept, this node computes the refund, so
	// the command must be rebuilt if the booking changes first. A write-off is too, which explains its rejection.
	op.Idempotent = r.IfRevision == ""
	op.Optimistic = r.Keep != nil || r.KeepAll || r.WriteOff
	op.Command = func(ref *catalog.Event, key inventory.Key) (command.Command, error) {
		return cancelWhole(ctx, ref, change, key)
	}
	return commit(ctx, ifRevision(ctx, op, booking, r.IfRevision))
}

func cancelWhole(ctx context.Context, ref *catalog.Event, change *bookings.Change, key inventory.Key) (_ command.Command, err error) {
	cmd := &shard.CancelSeats{Event: ref.No, Booking: change.Booking, Key: key}

	// Otherwise the log refunds all that is left, so the booking need not be read.
	keepsMoney := change.Keep != nil || change.KeepAll
	if keepsMoney || change.IfRevision != "" {
		cmd.IfStamp, err = stampOf(ctx, ref, change.Booking)
		if err != nil {
			return nil, err
		}
	}
	if keepsMoney {
		if _, err := bookings.PlanCancellation(ctx, ref, txn.AsIs, change, cmd); err != nil {
			return nil, err
		}
	}
	return withWriteOff(ctx, ref, change, cmd)
}

func (e *instance) findCancellation(ctx context.Context, r *CancelRequest) (ref *catalog.Event, change *bookings.Change, err error) {
	change = &bookings.Change{
		Action: boxoffice.ActionCancel, Selection: selectTickets(r.TicketIDs, r.SeatIDs, append(r.Counts.Areas(), r.Areas...), r.Tickets),
		IfRevision: r.IfRevision, Override: r.Override, Keep: r.Keep, KeepAll: r.KeepAll, EventIDs: r.EventIDs, WriteOff: r.WriteOff,
	}
	change.Resolve = resolver(&change.Selection)
	ref, change.Booking, err = e.find(ctx, catalog.BookingID(r.BookingID), r.checkCounts(), change.Selection.Check())
	return ref, change, err
}

// PreviewCancel returns what CancelBooking would refund and keep, and changes nothing. Errors: as CancelBooking, and read errors.
func (eng *Engine) PreviewCancel(ctx context.Context, r CancelRequest) (ledger.Preview, error) {
	e := instanceOf(eng)
	ref, change, err := e.findCancellation(ctx, &r)
	if err == nil {
		ctx, ref, err = txn.ForPreview(ctx, ref)
	}
	if err != nil {
		return ledger.Preview{}, err
	}

	if change.WriteOff {
		if err := txn.Confirm(ctx, ref, func(ref *catalog.Event) error { return checkWriteOff(ctx, ref, change) }); err != nil {
			return ledger.Preview{}, err
		}
	}

	if !change.Selection.IsAll() || len(r.EventIDs) > 0 {
		if p, err := previewChange(ctx, ref, change); err != bookings.ErrWholeBooking {
			return p, err
		}
	}

	plan, err := bookings.PlanCancellation(ctx, ref, txn.Fresh, change, new(shard.CancelSeats))
	if err == nil {
		err = txn.Confirm(ctx, ref, func(ref *catalog.Event) error { return checkRevision(ctx, ref, change.Booking, r.IfRevision) })
	}
	if err != nil {
		return ledger.Preview{}, err
	}
	return plan.Preview(), nil
}
