package engine

import (
	"cmp"
	"context"
	"errors"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/internal/boxoffice/checkout"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard"
)

// This file recognizes the retry of a booking without its idempotency key, which lasts only a day. A shop that has taken the money
// refunds it after a rejection, so a payment that has bought the seats must never get one.

// bookingsPerScanStep is how many bookings a search reads under one lock, for which claims wait.
const bookingsPerScanStep = 2048

// BookingOfHold returns the booking that a hold has become. For a caller with the permission to run sales, it also finds the booking
// of a hold that HoldByID has forgotten, by a scan of the event's bookings. Errors: ErrUnknownHold, also if the hold was not booked
// or the booking is outside the caller's scope; and read errors.
func (eng *Engine) BookingOfHold(ctx context.Context, holdID string) (Booking, error) {
	ref, hold, err := instanceOf(eng).find(ctx, catalog.HoldID(holdID))
	if err != nil {
		return Booking{}, err
	}
	_, b, err := readBookingOfHold(ctx, ref, hold, false)
	return b, err
}

// bookedBefore responds to a request that was rejected. If an earlier request with the same prepaid payment has booked the hold, the
// response is that booking. Otherwise it is the rejection, which names the booking if the hold has one.
func (e *instance) bookedBefore(ctx context.Context, r *BookRequest, rejection error) (Booking, error) {
	paid := e.payments.Receipt(identityFrom(ctx), r.PaymentMethod, r.PaymentOptions)
	if paid.Reference == "" && !errors.Is(rejection, ErrAlreadyBooked) {
		return Booking{}, rejection
	}
	ref, hold, err := e.find(ctx, catalog.HoldID(r.HoldID))
	if err == nil && paid.Reference != "" {
		err = e.awaitPrepaid(ctx, ref, hold, &paid)
	}
	var n uint32
	var sold Booking
	if err == nil {
		n, sold, err = readBookingOfHold(ctx, ref, hold, true)
	}
	switch {
	case replicas.IsRejection(err):
		return Booking{}, rejection
	case err != nil:
		return Booking{}, err
	case paid.Matches(sold.PaymentMethod, sold.PaymentID, *cmp.Or(sold.Amount, new(Money))):
		return e.replayBooking(ctx, ref, n)
	case errors.Is(rejection, ErrAlreadyBooked), errors.Is(rejection, ErrUnknownHold):
		return Booking{}, &AlreadyBookedError{BookingID: sold.BookingID, remembered: errors.Is(rejection, ErrRemembered)}
	}
	return Booking{}, rejection
}

// awaitPrepaid waits until this replica has the outcome of every earlier request that pays a hold with this payment.
func (e *instance) awaitPrepaid(ctx context.Context, ref *catalog.Event, hold uint32, paid *checkout.Receipt) error {
	if err := e.replicas.CatchUpToReject(ctx, ref.Group); err != nil {
		return err
	}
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

// replayBooking returns the response that a retry with the idempotency key of booking n would get, with the event's present version.
func (e *instance) replayBooking(ctx context.Context, ref *catalog.Event, n uint32) (Booking, error) {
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

// readBookingOfHold returns the booking of a hold with its number, as BookingOfHold describes. sold is as for readBooking.
func readBookingOfHold(ctx context.Context, ref *catalog.Event, hold uint32, sold bool) (n uint32, b Booking, err error) {
	caller := identityFrom(ctx)
	if !caller.Reaches(ref.ID) {
		return 0, b, ErrUnknownHold
	}
	if err := txn.Read(ctx, ref, func(v txn.View) error {
		info, known := v.Inventory().HoldInfo(hold)
		late, _ := v.Seats().CheckoutOf(v.No, hold) // a late payment books a new hold, and only its checkout links the two
		n = cmp.Or(info.Booking, late.Booking)
		maySearch := !known && hold <= v.Inventory().LastHold() && caller.May(access.Run)
		if n == 0 && !maySearch {
			return ErrUnknownHold
		}
		return nil
	}); err != nil {
		return 0, b, err
	}
	if n == 0 {
		n, err = searchBookingOfHold(ctx, ref, hold)
		if err != nil {
			return 0, b, err
		}
	}
	b, err = readBooking(ctx, ref, n, txn.AsIs, sold)
	if errors.Is(err, ErrUnknownBooking) || err == nil && !InScope(caller, b.HolderID, b.EventID, b.Items) {
		return 0, Booking{}, ErrUnknownHold
	}
	return n, b, err
}

// searchBookingOfHold returns the number of the booking that was sold from a forgotten hold, or ErrUnknownHold. It begins with the
// newest booking, since most retries are recent.
func searchBookingOfHold(ctx context.Context, ref *catalog.Event, hold uint32) (found uint32, err error) {
	next := ^uint32(0)
	step := func(v txn.View) error {
		next = min(next, v.Inventory().Bookings())
		for end := next - min(next, bookingsPerScanStep); next > end && found == 0; next-- {
			// A move gives a booking a newer hold.
			if now := v.Inventory().Booking(next).Hold; now == hold || now > hold && v.Office.SoldAs(v.No, next) == hold {
				found = next
			}
		}
		return nil
	}
	for next > 0 && found == 0 {
		if err := cmp.Or(replicas.Use(ctx, 0), txn.Local(ctx, ref, step)); err != nil {
			return 0, err
		}
	}
	if found == 0 {
		return 0, ErrUnknownHold
	}
	return found, nil
}
