package engine

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/usherhq/usher/engine/internal/boxoffice/billing"
	"github.com/usherhq/usher/engine/internal/boxoffice/bookings"
	"github.com/usherhq/usher/engine/internal/boxoffice/checkout"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
)

// Return takes back some units of one of the stock's bookings, and puts them on sale again. key is the idempotency key, which is required.
// It is [Engine.CancelBooking] with CancelRequest.Counts, which can also write the units off, and lists the errors.
// The error for more units than the booking has left is ErrNotOfBooking.
func (s *Stock) Return(ctx context.Context, key, bookingID string, counts Counts) (Booking, error) {
	if err := input.Required("counts", len(counts) > 0); err != nil {
		return Booking{}, err
	}
	return s.eng.CancelBooking(ctx, CancelRequest{BookingID: bookingID, Counts: counts, EventIDs: []string{s.id}, IdempotencyKey: key})
}

// checkCounts rejects empty Counts, which would mean the whole booking.
func (r *CancelRequest) checkCounts() error {
	if r.Counts != nil && len(r.Counts) == 0 {
		return input.Invalid("counts", "must not be empty; omit it to cancel the whole booking")
	}
	return checkCounts("counts", r.Counts, 1)
}

func withWriteOff(ctx context.Context, ref *catalog.Event, change *bookings.Change, cmd command.Command) (command.Command, error) {
	if !change.WriteOff {
		return cmd, nil
	}
	by, err := checkout.Seller(identityFrom(ctx), "by", "")
	writeOff := &boxoffice.WriteOff{Reason: "written off from " + ref.BookingID(change.Booking), By: by}
	writeOff.Whole, _ = cmd.(*shard.CancelSeats)
	writeOff.Tickets, _ = cmd.(*boxoffice.ChangeTickets)
	writeOff.Nights, _ = cmd.(*boxoffice.ChangeNights)
	return writeOff, cmp.Or(err, checkWriteOff(ctx, ref, change))
}

func checkWriteOff(ctx context.Context, ref *catalog.Event, change *bookings.Change) error {
	if !change.WriteOff {
		return nil
	}
	return txn.WithNights(ctx, ref, change.Booking, nil, func(v txn.View) error {
		switch {
		case !v.Seats().BookingIsShown(v.No, change.Booking):
			return ErrUnknownBooking
		case billing.ExtentOf(v, change.Booking) == billing.UnrelatedEvents: // whether they share a group is chance
			return input.Invalid("restock", "cannot be false for a booking over several stocks, or over events that are not in one series")
		case !v.Office.MayWriteOff(v.No, change.Booking):
			return input.Invalid("restock", "cannot be false for a booking with numbered seats: cancel it, and block the seats")
		case v.Office.IsRestocked(v.No, change.Booking):
			return errRestocked(v.ID)
		case !change.Selection.IsAll(): // planning rejects places that the booking no longer has
			return nil
		}
		for _, night := range bookings.NightsOf(v, change.Booking) {
			isRestocked := night.End != 0 && !v.Office.IsWrittenOff(night.No, night.Booking)
			if isRestocked && slices.Contains(change.EventIDs, night.ID) {
				return errRestocked(night.ID)
			}
		}
		return nil
	})
}

// errRestocked refers to the history, because older releases did not note a write-off with its booking.
func errRestocked(id string) error {
	return fmt.Errorf("%w in %s, so restock cannot be false any more. Unless the history of adjustments has the write-off, take the units off sale with a negative adjustment",
		boxoffice.ErrBookingCancelled, id)
}
