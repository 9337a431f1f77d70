package engine

import (
	"context"
	"errors"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/internal/boxoffice/checkout"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard"
)

// This file recognizes the retry of a call of Book by its payment, because an idempotency key may be missing, and lasts only a
// day. That matters for a prepaid payment, which a shop has taken itself and identifies by a reference. The shop refunds such a
// payment after a rejection, so a payment that has bought the seats must never get a rejection.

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
