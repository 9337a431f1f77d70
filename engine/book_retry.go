package engine

import (
	"cmp"
	"context"
	"errors"
	"math"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/internal/boxoffice/checkout"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard"
)

// A retry of Book is also recognized by its payment, because an idempotency key may be missing, and lasts only a day. That matters for a
// prepaid payment: the shop refunds it after a rejection, so a payment that has bought the seats must never get one.
//
// The log links a hold to its booking, but forgets a hold 24 hours after its end. After that, only a scan of the event's bookings finds it.

// bookedBefore responds to a request that was rejected. If an earlier request with the same prepaid payment has booked the hold, the
// response is that booking. Otherwise it is the rejection, which names the booking if the hold has one.
func (e *instance) bookedBefore(ctx context.Context, r *BookRequest, rejection error) (Booking, error) {
	paid := e.payments.Receipt(r.PaymentMethod, r.PaymentOptions)
	prepaid := paid.Reference != ""
	if !prepaid && !errors.Is(rejection, ErrAlreadyBooked) {
		return Booking{}, rejection
	}

	ref, number, sold, err := e.settledBooking(ctx, r.HoldID, &paid)
	if replicas.IsRejection(err) { // There is no booking that the caller may see.
		return Booking{}, rejection
	}
	if err != nil {
		return Booking{}, err
	}

	// Compare the booking's payment with the request's.
	var soldFor Money // A booking without prices counts as an amount of zero.
	if sold.Amount != nil {
		soldFor = *sold.Amount
	}
	switch {
	case paid.Matches(sold.PaymentMethod, sold.PaymentID, soldFor):
		return e.replayBooking(ctx, ref, number)
	case errors.Is(rejection, ErrAlreadyBooked), errors.Is(rejection, ErrUnknownHold): // Another payment has bought the hold.
		return Booking{}, &AlreadyBookedError{BookingID: sold.BookingID, remembered: errors.Is(rejection, ErrRemembered)}
	}
	return Booking{}, rejection
}

// settledBooking returns the booking of a hold as it was sold, with its event and its number there. If the payment is prepaid, it first
// waits until earlier requests with that payment have ended.
func (e *instance) settledBooking(
	ctx context.Context, holdID string, paid *checkout.Receipt,
) (ref *catalog.Event, number uint32, sold Booking, err error) {
	ref, hold, err := e.find(ctx, catalog.HoldID(holdID))
	if err != nil {
		return nil, 0, Booking{}, err
	}
	prepaid := paid.Reference != ""
	if prepaid {
		if err := e.awaitPrepaid(ctx, ref, hold, paid); err != nil {
			return nil, 0, Booking{}, err
		}
	}
	const asSold = true
	search := prepaid || identityFrom(ctx).May(access.Run)
	number, sold, err = readBookingOfHold(ctx, ref, hold, asSold, search)
	return ref, number, sold, err
}

// awaitPrepaid waits until this replica has the outcome of every earlier request that pays a hold with this payment.
func (e *instance) awaitPrepaid(ctx context.Context, ref *catalog.Event, hold uint32, paid *checkout.Receipt) error {
	if err := e.replicas.CatchUpToReject(ctx, ref.Group); err != nil {
		return err
	}

	// If the hold's checkout, the log's record of its payment, is still working on this payment, wait for its end.
	var open shard.CheckoutInfo
	if err := txn.Group(e.replicas, ref.Group, func(s *shard.State) { open, _ = s.CheckoutOf(ref.No, hold) }); err != nil {
		return err
	}
	if !paid.IsPaying(&open) {
		return nil
	}
	if _, pending := e.payments.Await(ctx, ref, open.Number, nil); pending != nil {
		return pendingError(pending)
	}
	return nil
}

// replayBooking builds the response for booking n as if the request were a retry with the original idempotency key. The Version in the
// response is the event's current one.
func (e *instance) replayBooking(ctx context.Context, ref *catalog.Event, n uint32) (Booking, error) {
	// Make up the result that the log would have stored for the key, and build the response from it as Book does.
	a := attempt{e: e, ref: ref}
	a.stored.Number = n
	a.stored.Replayed = true
	if err := txn.Local(ctx, ref, func(v txn.View) error {
		a.stored.Version = v.Inventory().Version()
		return nil
	}); err != nil {
		return Booking{}, replicas.Applied(err)
	}
	return a.respond(ctx, &a.stored)
}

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
