package stripe

import (
	"context"
	"errors"
	"fmt"
	"time"

	stripego "github.com/stripe/stripe-go/v84"

	"github.com/usherhq/usher/engine/payment"
)

// This file finds the intent, Stripe's record of a payment, when its id is unknown. Normally Usher repeats the request that created the
// intent, and Stripe recognizes the idempotency key and returns the same intent. Stripe may forget a key after a day, so the intent of an
// older charge must be searched for.

// keysTrustedFor is how long a charge's idempotency key is relied on to find its intent. Stripe keeps keys for at least 24 hours
// (https://docs.stripe.com/api/idempotent_requests). The rest is a margin for clocks that differ.
const keysTrustedFor = 20 * time.Hour

// searchIntent searches Stripe by metadata for the intent (the payment) of the charge with this key. It returns the id of an intent
// that has money or may still get some, or "" if there is none. It uses https://docs.stripe.com/search, which lags by up to an hour.
// An intent that is newer than that is still found through the charge's idempotency key.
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

	// Prefer an intent that has money or is pending. A declined intent is only the fallback.
	for _, pi := range intents {
		switch found, err := asPayment(pi); {
		case errors.Is(err, payment.ErrUnknownPayment), found.Status == payment.Voided: // never confirmed, or cancelled
		case found.Status == payment.Declined: // the buyer's page can still try another card
			id = pi.ID
		default:
			return pi.ID, nil
		}
	}
	return id, nil
}
