package stripe

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"

	stripego "github.com/stripe/stripe-go/v87"

	"github.com/usherhq/usher/engine/payment"
)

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

// outcome returns the result of a step that must end in one of the states want. After a replay, or a refusal because of the
// intent's state, it retrieves the intent: an earlier attempt may already have reached a wanted state.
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
