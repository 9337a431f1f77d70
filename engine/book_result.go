package engine

import (
	"cmp"
	"context"
	"fmt"

	"github.com/usherhq/usher/engine/internal/boxoffice/checkout"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/internal/saga"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// In a shard.Result of Book, Number is that of the checkout while the checkout is in progress, and that of the booking afterwards. The
// log stores the result under the attempt's idempotency key, for retries.

// awaitOutcome waits until this node's replica has the outcome of the checkout with this number, and returns the response.
func (a *attempt) awaitOutcome(ctx context.Context, number uint32) (Booking, error) {
	update, pending := a.e.payments.Await(ctx, a.ref, number, nil)
	if pending != nil {
		return Booking{}, pendingError(pending)
	}
	info := &update.Info
	switch info.State {
	case shard.CheckoutDeclined, shard.CheckoutUncollected: // The seats have been freed.
		a.tellOtherGroups(ctx)
		return Booking{}, paymentError(info)
	case shard.CheckoutFailed: // The hold remains.
		return Booking{}, paymentError(info)
	}
	return a.respondToEnd(ctx, info.Booking)
}

// respondToEnd returns the booking of a checkout that has ended. If the checkout has none, booking is 0, and the response depends on
// the hold's state.
func (a *attempt) respondToEnd(ctx context.Context, booking uint32) (Booking, error) {
	var res shard.Result
	now := a.e.replicas.Reader(a.ref.Group).Now()

	// Read the group's state directly. txn.Local would also load the event's newest settings, and if that failed, its error would
	// hide from the caller that the seats are booked.
	if err := txn.Group(a.e.replicas, a.ref.Group, func(s *shard.State) {
		if a.replay(s, now, &res) {
			return
		}

		// The log has no result under the idempotency key, so derive the result from the hold.
		event := s.Event(a.ref.No)
		hold, _ := event.HoldInfo(a.cmd.Hold)
		res = shard.Result{Version: event.Version()}
		switch {
		case booking != 0 || hold.State == inventory.HoldBooked:
			res.Number = cmp.Or(booking, hold.Booking)
		case hold.State == inventory.HoldReleased:
			res.Err = ErrHoldReleased
		case hold.State == inventory.HoldHeld: // The payment failed. Money that arrived all the same is refunded.
			paid, _ := s.CheckoutOf(a.ref.No, a.cmd.Hold)
			res.Err = paymentFailed(&paid)
		default:
			res.Err = ErrHoldExpired
		}
	}); err != nil {
		return Booking{}, err
	}
	return a.respond(ctx, &res)
}

// respond converts the log's result to the caller's response. The result's Number is that of the booking.
func (a *attempt) respond(ctx context.Context, res *shard.Result) (Booking, error) {
	switch {
	case res.Err == ErrRemembered: // The log has stored a rejection under the idempotency key.
		return a.rejected(ctx, res.Err)
	case res.Err != nil:
		return Booking{}, res.Err
	case res.Declined():
		a.tellOtherGroups(ctx)
		return Booking{}, &PaymentDeclinedError{Reason: reasonOfDecline(a.declineReason())}
	}

	// Tell the other groups of a bundle that it is booked. Find them through the booking and not through the hold, because a
	// payment that succeeds after its hold has expired books a new hold.
	if a.mayBeBundle() {
		a.e.bundles.TellOfBooking(ctx, a.ref.Group, a.ref.No, res.Number)
	}

	// Read the booking. It exists even if that fails, so the error is marked as applied.
	if err := a.e.replicas.AwaitWrites(ctx, a.ref.Group); err != nil {
		return Booking{}, replicas.Applied(err)
	}
	const asSold = true
	b, err := readBooking(ctx, a.ref, res.Number, txn.Fresh, asSold)
	if err != nil {
		return Booking{}, replicas.Applied(err)
	}

	// A retry must get the same response as the first call, so reset the fields that may have changed since the sale. There is one
	// exception: seats that were cancelled individually since then are not put back into the response.
	b.Status = BookingBooked
	b.CancelledAt = nil
	b.Version = res.Version
	b.PaymentStatus = PaymentAuthorized
	return b, nil
}

// rejected responds to an attempt that has failed with cause, unless an earlier attempt of the same request has a result.
// AgreeOnResult returns that result, or else the error for the caller. If the earlier attempt is still being paid, rejected waits for
// its outcome, because a payment may buy the seats even after the hold has expired.
func (a *attempt) rejected(ctx context.Context, cause error) (_ Booking, err error) {
	a.stored, err = a.request.AgreeOnResult(ctx, cause)
	switch {
	case err != nil:
		return Booking{}, err
	case a.stored.Checkout != 0: // The checkout of the earlier attempt is still in progress.
		return a.awaitOutcome(ctx, a.stored.Number)
	}
	return a.respond(ctx, &a.stored)
}

// mayBeBundle reports whether the hold may have seats in other groups. A replayed attempt has not read the hold, so it cannot tell.
func (a *attempt) mayBeBundle() bool { return a.multiEvent || a.stored.Replayed }

// tellOtherGroups tells the other groups of a bundle about its end before the caller gets the response.
func (a *attempt) tellOtherGroups(ctx context.Context) {
	if a.mayBeBundle() {
		a.e.bundles.TellOfHold(ctx, a.ref.Group, a.ref.No, a.cmd.Hold)
	}
}

// pendingError returns the error of a call that ends while its checkout continues.
func pendingError(p *checkout.Pending) error {
	err := error(&PaymentPendingError{Next: p.Next})
	if p.Cause != nil {
		err = fmt.Errorf("%w: %w", err, p.Cause)
	}
	return replicas.MaybeApplied(err)
}

// paymentError returns why a checkout has ended without a booking.
func paymentError(c *shard.CheckoutInfo) error {
	if c.State == shard.CheckoutDeclined || c.State == shard.CheckoutUncollected {
		return &PaymentDeclinedError{Reason: reasonOfDecline(c.Reason)}
	}
	return paymentFailed(c)
}

// paymentFailed returns the error for a failed checkout whose hold stays held. That includes a declined payment if the event keeps
// holds after a decline, which saga.KeptHold reports.
func paymentFailed(c *shard.CheckoutInfo) error {
	if saga.KeptHold(c) {
		return &PaymentDeclinedError{Reason: reasonOfDecline(saga.Reason(c)), StillHeld: true}
	}
	return &PaymentFailedError{Reason: saga.Reason(c), Amount: saga.WrongAmount(c)}
}

// reasonOfDecline returns the provider's reason, or a general one if that is empty.
func reasonOfDecline(reason string) string { return cmp.Or(reason, "the payment was declined") }

// declineReason reads the provider's reason for a decline. It is empty if the checkout's record is gone.
func (a *attempt) declineReason() (reason string) {
	_ = txn.Group(a.e.replicas, a.ref.Group, func(s *shard.State) { // a replica that has stopped has no reason either
		if c, _ := s.CheckoutOf(a.ref.No, a.cmd.Hold); c.State == shard.CheckoutDeclined {
			reason = c.Reason
		}
	})
	return reason
}
