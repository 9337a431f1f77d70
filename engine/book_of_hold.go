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
//
// Holds and bookings are numbered from 1 within their event, in the order of their creation, so the number 0 means none. A
// checkout is the log's record of one payment for a hold. ref is this node's copy of the event.

// BookingOfHold returns the booking that a hold has become. For a caller with the permission to run sales, it also finds the booking
// of a hold that HoldByID has forgotten, by a scan of the event's bookings. Errors: ErrUnknownHold, also if the hold was not booked
// or the booking is outside the caller's scope; and read errors.
func (eng *Engine) BookingOfHold(ctx context.Context, holdID string) (Booking, error) {
	ref, hold, err := instanceOf(eng).find(ctx, catalog.HoldID(holdID))
	if err != nil {
		return Booking{}, err
	}
	const asSold = false
	search := identityFrom(ctx).May(access.Run)
	_, b, err := readBookingOfHold(ctx, ref, hold, asSold, search)
	return b, err
}

// readBookingOfHold returns the booking of a hold, and the booking's number. With asSold, it returns the booking as it was sold, and
// not its current state. search allows the scan for a forgotten hold, which is too costly to offer to buyers. It returns ErrUnknownHold if
// there is no booking that the caller may see.
func readBookingOfHold(ctx context.Context, ref *catalog.Event, hold uint32, asSold, search bool) (number uint32, b Booking, err error) {
	caller := identityFrom(ctx)
	if !caller.Reaches(ref.ID) {
		return 0, b, ErrUnknownHold
	}

	// Take the booking's number from the hold, or else from its checkout. A payment that succeeds after the hold has expired books a
	// new hold, and only the checkout links the old hold to that booking.
	if err := txn.Read(ctx, ref, func(v txn.View) error {
		info, known := v.Inventory().HoldInfo(hold)
		late, _ := v.Seats().CheckoutOf(v.No, hold)
		number = cmp.Or(info.Booking, late.Booking)
		forgotten := !known && hold <= v.Inventory().LastHold()
		maySearch := forgotten && search
		if number == 0 && !maySearch {
			return ErrUnknownHold
		}
		return nil
	}); err != nil {
		return 0, b, err
	}

	// The hold has been forgotten.
	if number == 0 {
		number, err = searchBookingOfHold(ctx, ref, hold)
		if err != nil {
			return 0, b, err
		}
	}

	// Read the booking. A booking outside the caller's scope must look like an unknown hold.
	b, err = readBooking(ctx, ref, number, txn.AsIs, asSold)
	hidden := err == nil && !InScope(caller, b.HolderID, b.EventID, b.Items)
	if hidden || errors.Is(err, ErrUnknownBooking) {
		return 0, Booking{}, ErrUnknownHold
	}
	return number, b, err
}

// bookingsPerScanStep is how many bookings a search reads at a time. Sales wait while a step holds the state's lock.
const bookingsPerScanStep = 2048

// searchBookingOfHold returns the number of the booking that was sold from a forgotten hold, or ErrUnknownHold. It begins with the
// newest booking, since most retries are recent.
func searchBookingOfHold(ctx context.Context, ref *catalog.Event, hold uint32) (found uint32, err error) {
	next := uint32(math.MaxUint32) // the booking to check next; the first step lowers it to the newest

	// step checks up to bookingsPerScanStep bookings, counting next down, and sets found at a match.
	step := func(v txn.View) error {
		next = min(next, v.Inventory().Bookings())
		end := next - min(next, bookingsPerScanStep)
		for ; next > end && found == 0; next-- {
			// Moving a booking gives it a newer hold. The box office then remembers the hold from which it was sold.
			current := v.Inventory().Booking(next).Hold
			movedSince := current > hold && v.Office.SoldAs(v.No, next) == hold
			if current == hold || movedSince {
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
