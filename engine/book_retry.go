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
	"github.com/usherhq/usher/shard/boxoffice"
)

// A retry of Book is also recognized by its payment, because an idempotency key may be missing, and lasts only a day. A shop
// refunds a prepaid payment after a rejection, so a payment that has bought the seats must never be rejected.

func (e *instance) bookedBefore(ctx context.Context, r *BookRequest, rejection error) (Booking, error) {
	paid := e.payments.Receipt(r.PaymentMethod, r.PaymentOptions)
	prepaid := paid.Reference != ""
	if !prepaid && !errors.Is(rejection, ErrAlreadyBooked) {
		return Booking{}, rejection
	}

	ref, number, sold, err := e.settledBooking(ctx, r.HoldID, &paid)
	if prepaid && errors.Is(err, ErrUnknownHold) {
		return Booking{}, e.nameLateSale(ctx, r, paid.Reference, rejection)
	}
	if replicas.IsRejection(err) {
		return Booking{}, rejection
	}
	if err != nil {
		return Booking{}, err
	}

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

// settledBooking returns a hold's booking as it was sold, once earlier requests with the same prepaid payment have ended.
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

// replayBooking responds as to a retry with the original idempotency key, but with the event's current Version.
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

// BookingOfHold returns the booking that a hold has become. For a caller with the permission to run sales, it also finds the booking
// of a hold that HoldByID has forgotten. Errors: ErrUnknownHold, also if the hold was not booked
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

func readBookingOfHold(ctx context.Context, ref *catalog.Event, hold uint32, asSold, search bool) (number uint32, b Booking, err error) {
	caller := identityFrom(ctx)
	if !caller.Reaches(ref.ID) {
		return 0, b, ErrUnknownHold
	}

	number, err = findBookingOfHold(ctx, ref, hold, search)
	if err != nil {
		return 0, b, err
	}

	// A booking outside the caller's scope must look like an unknown hold.
	b, err = readBooking(ctx, ref, number, txn.AsIs, asSold)
	hidden := err == nil && !InScope(caller, b.HolderID, b.EventID, b.Items)
	if hidden || errors.Is(err, ErrUnknownBooking) {
		return 0, Booking{}, ErrUnknownHold
	}
	return number, b, err
}

// bookingsPerScanStep bounds how long a search holds the state's lock, during which sales wait.
const bookingsPerScanStep = 2048

// findBookingOfHold returns the number of a hold's booking, or ErrUnknownHold. search includes the holds that the log has
// forgotten, 24 hours after their end. An event's first search indexes its bookings, which is too costly to offer to buyers.
func findBookingOfHold(ctx context.Context, ref *catalog.Event, hold uint32, search bool) (found uint32, err error) {
	err = txn.Read(ctx, ref, func(v txn.View) error {
		found = v.Office.BookingOfHold(v.No, hold)
		_, known := v.Inventory().Hold(hold)
		maySearch := search && !known && hold <= v.Inventory().LastHold()
		if found == 0 && !maySearch {
			return ErrUnknownHold
		}
		return nil
	})
	if err != nil || found != 0 {
		return found, err
	}

	reader := ref.Replicas.Reader(ref.Group)
	defer reader.Pin(ref.No)()
	for done := false; !done; {
		step := func(o *boxoffice.Office) { found, done = o.FindSale(ref.No, hold, bookingsPerScanStep) }
		if err := cmp.Or(replicas.Use(ctx, 0), reader.LookUp(step)); err != nil { // Use lets a server pause the search between its steps
			return 0, err
		}
	}
	if found == 0 {
		return 0, ErrUnknownHold
	}
	return found, nil
}
