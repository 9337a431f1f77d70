package stripe

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"

	stripego "github.com/stripe/stripe-go/v87"

	"github.com/usherhq/usher/engine/payment"
)

// Metadata of intents and refunds. Stripe copies an intent's metadata to its charge.
const (
	metaCharge = "usher_charge" // Charge.Key
	metaHold   = "hold_id"
	metaCall   = "usher_call"    // Call.Key of a refund
	metaSeenTo = "usher_seen_to" // of a failed refund: how the buyer was refunded, if at all
)

// maxKeys bounds the idempotency keys of one request. Stripe replays even a failure for a day, so getting past one takes a new key.
const maxKeys = 4

// withFreshKeys moves to the next key while Stripe replays a stored failure. The request must be safe to retry.
func withFreshKeys[T any](key string, request func(key string) (T, error)) (T, error) {
	out, _, err := withKeysWhile(isStoredFailure, key, request)
	return out, err
}

// withKeysWhile moves to the next key while isStored accepts the error. n is the number of the last key, counted from 1.
func withKeysWhile[T any](isStored func(error) bool, key string, request func(key string) (T, error)) (out T, n int, err error) {
	for n = 1; ; n++ {
		out, err = request(nthKey(key, n))
		if err == nil || n == maxKeys || !isStored(err) {
			return out, n, err
		}
	}
}

func nthKey(key string, n int) string {
	if n == 1 {
		return key
	}
	return fmt.Sprintf("%s~%d", key, n)
}

// keyedVersion is the API version of the requests that are retried under an idempotency key. It does not follow stripe-go: see the
// package comment.
const keyedVersion = "2026-02-25.clover"

func params(key string) stripego.Params {
	return stripego.Params{IdempotencyKey: &key, Headers: http.Header{"Stripe-Version": {keyedVersion}}}
}

// methodType is the parameter of keyedVersion that limits an intent to one payment method. stripe-go has no field for it, since
// later versions refuse it.
const methodType = "payment_method_types[0]"

// withCharge suffices if the intent cannot have refunds.
var (
	withCharge  = []*string{stripego.String("latest_charge")}
	withRefunds = []*string{stripego.String("latest_charge.refunds")}
)

// createIntent creates a charge's intent, or returns the one created before, possibly in an old state.
func (p *Provider) createIntent(ctx context.Context, key string, m payment.Money) (*stripego.PaymentIntent, error) {
	amount, err := toStripe(m)
	if err != nil {
		return nil, err
	}
	hold, _, _ := strings.Cut(key, ".") // a charge's key is the hold's id, with ".1", ".2" … for later attempts
	pi, err := withFreshKeys(key, func(attemptKey string) (*stripego.PaymentIntent, error) {
		c := &stripego.PaymentIntentCreateParams{
			Params:        params(attemptKey),
			Amount:        &amount,
			Currency:      stripego.String(strings.ToLower(m.Currency)),
			CaptureMethod: stripego.String(string(stripego.PaymentIntentCaptureMethodManual)),
			Metadata:      map[string]string{metaCharge: key, metaHold: hold},
		}
		c.AddExtra(methodType, card)
		return p.api().intent(ctx, http.MethodPost, "/v1/payment_intents", c)
	})
	if err != nil {
		return nil, asError("create", err)
	}
	return pi, nil
}

// confirm confirms the intent of the charge with this key. It returns Stripe's own error, because the caller needs the intent
// that a decline contains.
func (p *Provider) confirm(ctx context.Context, id, key string, o options) (*stripego.PaymentIntent, error) {
	return withFreshKeys(key+":confirm", func(key string) (*stripego.PaymentIntent, error) {
		c := &stripego.PaymentIntentConfirmParams{Params: params(key), Expand: withCharge}
		if o.confirmationToken != "" {
			c.ConfirmationToken = &o.confirmationToken
		} else {
			c.PaymentMethod = &o.paymentMethod
		}
		if o.redirect != "" { // every intent is created for a card
			c.AddExtra(methodType, o.redirect)
			c.CaptureMethod = stripego.String(redirectMethods[o.redirect].capture)
		}
		if o.returnURL != "" {
			c.ReturnURL = &o.returnURL
		} else {
			c.UseStripeSDK = stripego.Bool(true)
		}
		return p.api().intent(ctx, http.MethodPost, intentPath(id, "/confirm"), c)
	})
}

func (p *Provider) retrieve(ctx context.Context, id string) (payment.Payment, error) {
	current, _, err := p.retrieveWhole(ctx, id)
	return current, err
}

func (p *Provider) retrieveWhole(ctx context.Context, id string) (current payment.Payment, refunds []*stripego.Refund, err error) {
	pi, err := p.api().intent(ctx, http.MethodGet, intentPath(id, ""), &stripego.PaymentIntentRetrieveParams{Expand: withRefunds})
	if err != nil {
		return current, nil, asError("retrieve", err)
	}
	current, err = asPayment(pi)
	if err != nil {
		return current, nil, err
	}
	if current.Status != payment.Captured && current.Status != payment.Refunded {
		return current, nil, nil
	}
	refunds, err = p.refundsOf(ctx, pi)
	if err != nil {
		return payment.Payment{}, nil, err
	}
	setRefunded(&current, refunds)
	return current, refunds, nil
}

func classifyAny(err error) error {
	var e *stripego.Error
	if errors.As(err, &e) {
		return classify(e)
	}
	return nil
}
