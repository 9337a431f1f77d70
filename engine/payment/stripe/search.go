package stripe

import (
	"context"
	"errors"
	"fmt"
	"time"

	stripego "github.com/stripe/stripe-go/v87"

	"github.com/usherhq/usher/engine/payment"
)

// keysTrustedFor is how long a charge's idempotency key is relied on to find its intent. Stripe keeps keys for at least 24 hours
// (https://docs.stripe.com/api/idempotent_requests). The rest is a margin for clocks that differ.
const keysTrustedFor = 20 * time.Hour

// searchIntent returns the id of the charge's intent that has money or may still get some, or "". https://docs.stripe.com/search
// lags by up to an hour, but a newer intent is still found through the idempotency key.
func (p *Provider) searchIntent(ctx context.Context, key string) (id string, _ error) {
	query := fmt.Sprintf("metadata[%q]:%q", metaCharge, key)
	// One page is enough, since a charge gets at most maxKeys intents a day.
	intents, _, err := listPage[stripego.PaymentIntent](ctx, p.api(), "/v1/payment_intents/search", "", "query", query)
	if err != nil {
		err = asError("search", err)
		if errors.Is(err, payment.ErrRejected) || errors.Is(err, payment.ErrUnknownPayment) {
			err = errors.New(err.Error()) // a refused search says nothing about the payment
		}
		return "", err
	}

	for _, pi := range intents {
		switch found, err := asPayment(pi); {
		case errors.Is(err, payment.ErrUnknownPayment), found.Status == payment.Voided: // never confirmed, or cancelled
		case found.Status == payment.Declined: // a fallback: the buyer's page can still try another card
			id = pi.ID
		default:
			return pi.ID, nil
		}
	}
	return id, nil
}
