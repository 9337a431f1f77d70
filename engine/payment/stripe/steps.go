package stripe

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"

	stripego "github.com/stripe/stripe-go/v84"

	"github.com/usherhq/usher/engine/payment"
)

// This file captures and voids payments at Stripe, which calls a payment an "intent". A charge of 0 is "free", and never reaches
// Stripe. Stripe replays the response to a known idempotency key, so a step moves on to another key after a stored failure.

// Capture takes the authorized money.
func (p *Provider) Capture(ctx context.Context, c payment.Call) (payment.Payment, error) {
	if isFree(c.PaymentID) {
		return freePayment(c.PaymentID, payment.Captured), ctx.Err()
	}
	ctx, cancel := context.WithTimeout(ctx, p.cfg.Timeout)
	defer cancel()
	id, err := p.find(ctx, c.PaymentID, c.Charge, c.Amount, c.Began)
	if err != nil {
		return payment.Payment{}, err
	}

	// Capture the intent. After a temporary decline, checkout is told to retry later, with a backoff that grows with the keys used.
	pi, keysUsed, err := withKeysWhile(isStoredRefusal, c.Key, func(key string) (*stripego.PaymentIntent, error) {
		return p.api().intent(ctx, http.MethodPost, intentPath(id, "/capture"), &stripego.PaymentIntentCaptureParams{Params: params(key), Expand: withCharge})
	})
	if later := laterIfTemporary("capture", keysUsed, err); later != nil {
		return payment.Payment{}, later
	}
	return p.outcome(ctx, "capture", id, pi, err, payment.Captured, payment.Refunded)
}

// Void cancels the intent. After that nothing can be authorized for its charge.
func (p *Provider) Void(ctx context.Context, c payment.Call) (payment.Payment, error) {
	switch {
	case isFree(c.PaymentID):
		return freePayment(c.PaymentID, payment.Voided), ctx.Err()
	// The payment has no id yet, but its charge is one of 0.
	case c.PaymentID == "" && c.Charge != "" && c.Amount.Amount == 0:
		return freePayment(freeID(c.Charge), payment.Voided), ctx.Err()
	}
	ctx, cancel := context.WithTimeout(ctx, p.cfg.Timeout)
	defer cancel()
	id, err := p.find(ctx, c.PaymentID, c.Charge, c.Amount, c.Began)
	if err != nil {
		return payment.Payment{}, err
	}
	pi, err := withFreshKeys(c.Key, func(key string) (*stripego.PaymentIntent, error) {
		return p.api().intent(ctx, http.MethodPost, intentPath(id, "/cancel"), &stripego.PaymentIntentCancelParams{Params: params(key), Expand: withCharge})
	})
	return p.outcome(ctx, "cancel", id, pi, err, payment.Voided)
}

// outcome returns the result of a step that must end in one of the states want. what names the step for errors, id is the intent's
// id, and pi and err are Stripe's response. If Stripe refused the step because of the intent's state, or replayed a stored
// response, outcome retrieves the intent: an earlier attempt may already have brought it to a wanted state.
func (p *Provider) outcome(ctx context.Context, what, id string, pi *stripego.PaymentIntent, err error, want ...payment.Status) (payment.Payment, error) {
	switch {
	case err == nil && !replayed(pi.LastResponse):
		return asPayment(pi)
	case err != nil && !errors.Is(classifyAny(err), errState):
		return payment.Payment{}, asError(what, err)
	}
	current, readErr := p.retrieve(ctx, id)
	switch {
	case errors.Is(readErr, payment.ErrUnknownPayment): // created, never confirmed
		return payment.Payment{}, fmt.Errorf("stripe: %s: %w: it was never confirmed", what, payment.ErrWrongState)
	case readErr != nil:
		return payment.Payment{}, readErr
	}
	if slices.Contains(want, current.Status) {
		return current, nil
	}
	return payment.Payment{}, fmt.Errorf("stripe: %s: %w: it is %s", what, payment.ErrWrongState, current.Status)
}
