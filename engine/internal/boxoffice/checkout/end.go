package checkout

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// EndRequest has the same fields as engine.EndPaymentRequest.
type EndRequest struct{ CheckoutID, By, Reason string }

// End lets an operator resolve a stuck payment without its provider: it ends an open checkout, and marks a refund that failed
// late as handled. If the checkout's record is gone, the result's State is empty.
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
	refund, refundErr := s.Refunds.end(ctx, &request)
	switch {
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
