package engine

import (
	"cmp"
	"context"
	"errors"
	"math"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/txn"
)

// This file finds the booking that a hold has become. The log remembers that link in the hold, but forgets a hold 24 hours after its
// end. After that, the booking can be found only by a scan of the event's bookings.

// BookingOfHold returns the booking that a hold has become. For a caller with the permission to run sales, it also finds the booking
// of a hold that HoldByID has forgotten, by a scan of the event's bookings. Errors: ErrUnknownHold, also if the hold was not booked
// or the booking is outside the caller's scope; and read errors.
func (eng *Engine) BookingOfHold(ctx context.Context, holdID string) (Booking, error) {
	ref, hold, err := instanceOf(eng).find(ctx, catalog.HoldID(holdID))
	if err != nil {
		return Booking{}, err
	}
	const asSold = false
	_, b, err := readBookingOfHold(ctx, ref, hold, asSold)
	return b, err
}

// readBookingOfHold returns the booking of a hold, and the booking's number. With asSold, it returns the booking as it was sold, and
// not its current state. It returns ErrUnknownHold if there is no booking that the caller may see.
func readBookingOfHold(ctx context.Context, ref *catalog.Event, hold uint32, asSold bool) (number uint32, b Booking, err error) {
	caller := identityFrom(ctx)
	if !caller.Reaches(ref.ID) {
		return 0, b, ErrUnknownHold
	}

	// Ask the hold, or its checkout: a late payment books a new hold, and only the checkout links the two.
	if err := txn.Read(ctx, ref, func(v txn.View) error {
		info, known := v.Inventory().HoldInfo(hold)
		late, _ := v.Seats().CheckoutOf(v.No, hold)
		number = cmp.Or(info.Booking, late.Booking)
		forgotten := !known && hold <= v.Inventory().LastHold()
		maySearch := forgotten && caller.May(access.Run)
		if number == 0 && !maySearch {
			return ErrUnknownHold
		}
		return nil
	}); err != nil {
		return 0, b, err
	}
	if number == 0 {
		number, err = searchBookingOfHold(ctx, ref, hold)
		if err != nil {
			return 0, b, err
		}
	}

	b, err = readBooking(ctx, ref, number, txn.AsIs, asSold)
	hidden := err == nil && !InScope(caller, b.HolderID, b.EventID, b.Items)
	if hidden || errors.Is(err, ErrUnknownBooking) {
		return 0, Booking{}, ErrUnknownHold
	}
	return number, b, err
}

// bookingsPerScanStep is how many bookings a search reads under one lock, for which claims wait.
const bookingsPerScanStep = 2048

// searchBookingOfHold returns the number of the booking that was sold from a forgotten hold, or ErrUnknownHold. It begins with the
// newest booking, since most retries are recent.
func searchBookingOfHold(ctx context.Context, ref *catalog.Event, hold uint32) (found uint32, err error) {
	next := uint32(math.MaxUint32) // the booking to check next; the first step lowers it to the newest
	step := func(v txn.View) error {
		next = min(next, v.Inventory().Bookings())
		end := next - min(next, bookingsPerScanStep)
		for ; next > end && found == 0; next-- {
			// Moving a booking gives it a newer hold. The box office then remembers the hold from which it was sold.
			current := v.Inventory().Booking(next).Hold
			if current == hold || current > hold && v.Office.SoldAs(v.No, next) == hold {
				found = next
			}
		}
		return nil
	}

	for next > 0 && found == 0 {
		// replicas.Use lets a server pause the scan between its steps.
		if err := cmp.Or(replicas.Use(ctx, 0), txn.Local(ctx, ref, step)); err != nil {
			return 0, err
		}
	}
	if found == 0 {
		return 0, ErrUnknownHold
	}
	return found, nil
}
