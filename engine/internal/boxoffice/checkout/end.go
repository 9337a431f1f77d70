package checkout

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/internal/saga"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// EndRequest has the same fields as engine.EndPaymentRequest.
type EndRequest struct{ CheckoutID, By, Reason string }

// End lets an operator resolve a stuck payment without its provider: it ends an open checkout, and records a refund that failed
// late as paid out. If the checkout's record is gone, the result's State is empty.
func (s *Service) End(ctx context.Context, request EndRequest) (Payment, error) {
	if err := cmp.Or(input.CheckText("by", request.By), input.CheckReason(request.Reason, inventory.MaxReasonLen)); err != nil {
		return Payment{}, err
	}
	charge, refunded, ok := parseCheckoutID(request.CheckoutID)
	if !ok {
		return Payment{}, inventory.ErrUnknownHold
	}

	ended, err := s.endOpen(ctx, &request, charge, refunded)
	holdIsUnknown := errors.Is(err, inventory.ErrUnknownHold)
	if err != nil && !holdIsUnknown {
		return ended, err
	}
	refund, refundErr := s.Refunds.end(ctx, &request, charge, refunded)
	switch {
	case errors.Is(refundErr, shard.ErrMoneyWanted):
		return Payment{}, fmt.Errorf("%w: %s", shard.ErrMoneyWanted, Withheld)
	case refundErr != nil && holdIsUnknown:
		return ended, refundErr
	case refundErr != nil: // endOpen may already have changed the log
		return ended, replicas.MaybeApplied(refundErr)
	case refund != nil && holdIsUnknown: // the hold's record is gone, but its failed refund is known
		return *refund, nil
	}
	return ended, err
}

func (s *Service) endOpen(ctx context.Context, r *EndRequest, charge string, refunded int64) (Payment, error) {
	ref, checkout, err := s.findCharge(ctx, charge)
	if err == nil && checkout.Number == 0 { // completed long ago, or not on this replica yet
		if err = s.Replicas.CatchUp(ctx, ref.Group, replicas.Linearizable); err == nil {
			ref, checkout, err = s.findCharge(ctx, charge)
		}
	}
	if err != nil {
		return Payment{}, err
	}
	ended := Describe(ref, checkout)
	ended.CheckoutID = r.CheckoutID
	if checkout.Number == 0 {
		ended.State = ""
		return ended, nil
	}

	// The log refuses while the payment is still needed, or is disputed.
	res, err := s.Replicas.Commit(ctx, ref.Group, &shard.EndPayment{Checkout: checkout.Number, Step: refunded, By: []byte(r.By), Reason: []byte(r.Reason)})
	switch {
	case errors.Is(err, shard.ErrUnknownCheckout):
		return ended, nil // the checkout was completed, and its record has just been removed
	case errors.Is(err, shard.ErrMoneyWanted):
		return Payment{}, fmt.Errorf("%w: %s", shard.ErrMoneyWanted, cmp.Or(remedyByState[res.Checkout], Withheld))
	case err != nil:
		return Payment{}, err
	}
	ended.State = stateNames[res.Checkout]
	if res.Changed() > 0 {
		s.Logger.Warn("usher: checkout: an operator resolved a payment without its provider", "event", ref.ID, "checkout", r.CheckoutID,
			"method", checkout.Method, "payment", checkout.Payment, "state", ended.State, "by", r.By, "reason", r.Reason)
	}
	return ended, replicas.Applied(s.Replicas.AwaitWrites(ctx, ref.Group))
}

var remedyByState = map[shard.CheckoutState]string{
	shard.CheckoutPaying: "the hold is being paid; release it, or wait until it ends",
	shard.CheckoutBooked: "its seats are booked, and the payment will be captured; cancel the booking first",
}

// end records the failed refunds of a charge that begin at the offset from as paid out. ended is nil if the log has none.
func (f *FailedRefunds) end(ctx context.Context, r *EndRequest, charge string, from int64) (ended *Payment, _ error) {
	ref, hold, try, err := f.s.holdOfCharge(ctx, charge)
	if err == nil {
		err = f.s.Replicas.CatchUp(ctx, ref.Group, replicas.Linearizable)
	}
	if err != nil {
		return nil, err
	}
	isNamed := func(s *storedRefund) bool {
		isOfCharge := s.group == ref.Group && s.Event == ref.No && s.Hold == hold && s.Try == try
		return isOfCharge && s.From == from
	}
	for _, refund := range f.stored(isNamed) {
		res, err := f.s.Replicas.Commit(ctx, ref.Group, &shard.EndFailedRefund{Event: ref.No, Number: refund.number, By: r.By, Reason: r.Reason})
		if err != nil {
			return nil, err
		}
		if res.Changed() > 0 {
			f.s.Logger.Warn("usher: checkout: an operator has resolved a failed refund", "event", ref.ID, "checkout", r.CheckoutID,
				"method", refund.Method, "payment", refund.PaymentID, "refund", refund.ID, "by", r.By, "reason", r.Reason)
		}
		ended = new(refund.describePayment(ref))
	}
	f.markEnded(ctx, r, charge, from)
	return ended, replicas.Applied(f.s.Replicas.AwaitWrites(ctx, ref.Group))
}

// markEnded tells the providers that a refund is resolved, so that a failure that the log does not have yet is never recorded as owed.
// It goes on without a provider that does not respond, since that may be why the operator has ended the payment.
func (f *FailedRefunds) markEnded(ctx context.Context, r *EndRequest, charge string, from int64) {
	for _, method := range input.SortedKeys(f.watchers) {
		listed, err := f.askForList(ctx, method)
		for _, failed := range listed {
			if step, _ := saga.ParseRefundKey(failed.Call); failed.Charge == charge && step == from {
				err = errors.Join(err, f.markAtProvider(ctx, method, failed.Refund, r.By+": "+r.Reason))
			}
		}
		if err != nil {
			f.s.Logger.Warn("usher: checkout: a failed refund could not be marked as resolved at its payment provider", "err", err)
		}
	}
}
