package engine

import (
	"cmp"
	"context"
	"errors"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard"
)

// nameLateSale replaces the rejection of a prepaid request if its payment has bought a later hold. A late payment does that, and
// once the first hold is forgotten, only the reference connects it to the booking. The shop may have used that reference twice, so
// the booking is named, and not returned.
func (e *instance) nameLateSale(ctx context.Context, r *BookRequest, reference string, rejection error) error {
	if e.payments.Stateless[r.PaymentMethod] { // one command pays and books, so no payment is late
		return rejection
	}
	ref, hold, err := e.find(ctx, catalog.HoldID(r.HoldID))
	if replicas.IsRejection(err) {
		return rejection
	}
	if err != nil {
		return err
	}
	number, err := findLateSale(ctx, ref, hold, r.PaymentMethod+":"+reference)
	if err != nil || number == 0 {
		return cmp.Or(err, rejection)
	}

	const asSold = true
	sold, err := readBooking(ctx, ref, number, txn.AsIs, asSold)
	if err != nil || !InScope(identityFrom(ctx), sold.HolderID, sold.EventID, sold.Items) {
		return cmp.Or(err, rejection)
	}
	return &AlreadyBookedError{BookingID: sold.BookingID, remembered: errors.Is(rejection, ErrRemembered)}
}

// findLateSale returns the first booking that payment has bought with a newer hold. It returns 0 if there is none, or if the hold
// is not forgotten.
func findLateSale(ctx context.Context, ref *catalog.Event, hold uint32, payment string) (found uint32, err error) {
	next := uint32(1)
	done := false
	step := func(s *shard.State) {
		event := s.Event(ref.No)
		if _, known := event.Hold(hold); known {
			done = true
			return
		}
		for last := min(event.Bookings(), next+bookingsPerScanStep); next <= last && found == 0; next++ {
			if event.Booking(next).Hold > hold && string(event.BookingPayment(next)) == payment {
				found = next
			}
		}
		done = found != 0 || next > event.Bookings()
	}
	for !done && err == nil {
		err = cmp.Or(replicas.Use(ctx, 0), txn.LookUp(ref, step))
	}
	return found, err
}
