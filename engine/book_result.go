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

// In a shard.Result of Book, Number is that of the checkout while it is in progress, and that of the booking afterwards.

func (a *attempt) awaitOutcome(ctx context.Context, number uint32) (Booking, error) {
	update, pending := a.e.payments.Await(ctx, a.ref, number, nil)
	if pending != nil {
		return Booking{}, pendingError(pending)
	}
	info := &update.Info
	switch info.State {
	case shard.CheckoutDeclined, shard.CheckoutUncollected:
		a.tellOtherGroups(ctx)
		return Booking{}, paymentError(info)
	case shard.CheckoutFailed:
		// The log repeats a decline, and a wrong amount is wrong at every attempt. After another failure, a late attempt would
		// begin a new payment.
		if saga.KeptHold(info) || saga.WrongAmount(info) != nil {
			return Booking{}, paymentError(info)
		}
		return a.rejected(ctx, paymentError(info))
	}
	return a.respondToEnd(ctx, info.Booking)
}

// respondToEnd returns the booking of a checkout that has ended. If booking is 0, the hold's state decides the response.
func (a *attempt) respondToEnd(ctx context.Context, booking uint32) (Booking, error) {
	var res shard.Result
	now := a.e.replicas.Reader(a.ref.Group).Now()

	// txn.Local would also load the event's newest settings, and an error there would hide from the caller that the seats are booked.
	if err := txn.Group(a.e.replicas, a.ref.Group, func(s *shard.State) {
		if a.replay(s, now, &res) {
			return
		}

		// The log has no result under the key, so derive one from the hold.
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

func (a *attempt) respond(ctx context.Context, res *shard.Result) (Booking, error) {
	switch {
	case res.Err == ErrRemembered:
		return a.rejected(ctx, res.Err)
	case res.Err != nil:
		return Booking{}, res.Err
	case res.Declined():
		a.tellOtherGroups(ctx)
		return Booking{}, &PaymentDeclinedError{Reason: reasonOfDecline(a.declineReason())}
	}

	// Find the other groups through the booking and not the hold, because a late payment books a new hold.
	if a.mayBeBundle() {
		a.e.bundles.TellOfBooking(ctx, a.ref.Group, a.ref.No, res.Number)
	}

	// The booking exists even if reading it fails, so the error is marked as applied.
	if err := a.e.replicas.AwaitWrites(ctx, a.ref.Group); err != nil {
		return Booking{}, replicas.Applied(err)
	}
	const asSold = true
	b, err := readBooking(ctx, a.ref, res.Number, txn.Fresh, asSold)
	if err != nil {
		return Booking{}, replicas.Applied(err)
	}

	// A retry gets the first call's response, but must not hide that the booking has been cancelled since.
	b.Version = res.Version
	if b.Status == BookingBooked {
		b.PaymentStatus = PaymentAuthorized
	}
	return b, nil
}

// rejected fails with cause, unless an earlier attempt of the request has a result. It waits for an attempt that is still being
// paid, because a payment may buy the seats even after the hold has expired.
func (a *attempt) rejected(ctx context.Context, cause error) (_ Booking, err error) {
	a.stored, err = a.request.AgreeOnResult(ctx, cause)
	switch {
	case err != nil:
		return Booking{}, err
	case a.stored.Checkout != 0:
		return a.awaitOutcome(ctx, a.stored.Number)
	}
	return a.respond(ctx, &a.stored)
}

// mayBeBundle reports whether the hold may have seats in other groups. A replayed attempt has not read the hold, so it cannot tell.
func (a *attempt) mayBeBundle() bool { return a.multiEvent || a.stored.Replayed }

// tellOtherGroups tells a bundle's groups about its end before the caller gets the response.
func (a *attempt) tellOtherGroups(ctx context.Context) {
	if a.mayBeBundle() {
		a.e.bundles.TellOfHold(ctx, a.ref.Group, a.ref.No, a.cmd.Hold)
	}
}

func pendingError(p *checkout.Pending) error {
	err := error(&PaymentPendingError{Next: p.Next})
	if p.Cause != nil {
		err = fmt.Errorf("%w: %w", err, p.Cause)
	}
	return replicas.MaybeApplied(err)
}

func paymentError(c *shard.CheckoutInfo) error {
	if c.State == shard.CheckoutDeclined || c.State == shard.CheckoutUncollected {
		return &PaymentDeclinedError{Reason: reasonOfDecline(c.Reason)}
	}
	return paymentFailed(c)
}

func paymentFailed(c *shard.CheckoutInfo) error {
	if saga.KeptHold(c) {
		return &PaymentDeclinedError{Reason: reasonOfDecline(saga.Reason(c)), StillHeld: true}
	}
	return &PaymentFailedError{Reason: saga.Reason(c), Amount: saga.WrongAmount(c)}
}

func reasonOfDecline(reason string) string { return cmp.Or(reason, "the payment was declined") }

// declineReason is empty if the checkout's record is gone.
func (a *attempt) declineReason() (reason string) {
	_ = txn.Group(a.e.replicas, a.ref.Group, func(s *shard.State) { // a replica that has stopped has no reason either
		if c, _ := s.CheckoutOf(a.ref.No, a.cmd.Hold); c.State == shard.CheckoutDeclined {
			reason = c.Reason
		}
	})
	return reason
}
