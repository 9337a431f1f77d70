package stripe

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	stripego "github.com/stripe/stripe-go/v87"

	"github.com/usherhq/usher/engine/payment"
)

// Provider is the payment provider for Stripe. It is safe for concurrent use.
type Provider struct {
	cfg     Config // as passed to New; the current secrets are in secrets
	secrets *secrets
}

var _ payment.Notifier = (*Provider)(nil)

// New returns a provider. It sends no request yet.
func New(cfg Config) (*Provider, error) {
	if err := cfg.validate(); err != nil {
		return nil, err
	}
	var err error
	cfg.Methods, err = ParseMethods(cfg.Methods)
	if err != nil {
		return nil, fmt.Errorf("stripe: Methods: %w", err)
	}
	cfg.Timeout = cmp.Or(cfg.Timeout, defaultTimeout)
	if cfg.HTTPClient == nil {
		cfg.HTTPClient = newHTTPClient()
	}
	p := &Provider{cfg: cfg, secrets: &secrets{}}
	p.secrets.client.Store(newAPI(&cfg))
	p.secrets.ofNotices.Store(&cfg.WebhookSecrets)
	return p, nil
}

// Format writes "stripe.Provider{[redacted]}" for every verb, for values and pointers alike.
func (Provider) Format(w fmt.State, _ rune) {
	_, _ = io.WriteString(w, "stripe.Provider{[redacted]}")
}

// Check refuses options that the provider does not know, and methods that are not enabled. The error wraps
// payment.ErrBadOptions and names the field.
func (p *Provider) Check(raw json.RawMessage) error {
	o, err := parseOptions(raw)
	if err == nil && o.redirect != "" && !slices.Contains(p.cfg.Methods, o.redirect) {
		return badOption("payment_method_type", "must be an enabled method: "+strings.Join(append([]string{card}, p.cfg.Methods...), ", "))
	}
	return err
}

// Authorize creates an intent and confirms it with the buyer's payment method.
func (p *Provider) Authorize(ctx context.Context, c payment.Charge) (payment.Payment, error) {
	o, err := parseOptions(c.Options)
	if err != nil {
		return payment.Payment{}, err
	}
	if c.Amount.Amount == 0 { // Stripe refuses a charge of 0
		return freePayment(freeID(c.Key), payment.Captured), ctx.Err()
	}
	if err := o.checkCurrency(c.Amount.Currency); err != nil {
		return refused(err)
	}

	ctx, cancel := context.WithTimeout(ctx, p.cfg.Timeout)
	defer cancel()
	made, err := p.createIntent(ctx, c.Key, c.Amount)
	if err != nil {
		return refused(err)
	}

	// A replayed response may be outdated.
	confirmed, err := p.confirm(ctx, made.ID, c.Key, o)
	if err == nil {
		if replayed(confirmed.LastResponse) {
			return p.retrieve(ctx, made.ID)
		}
		return asPayment(confirmed)
	}

	// Stripe reports a declined card as an error, which usually includes the intent.
	var declined *stripego.Error
	if errors.As(err, &declined) && declined.Type == stripego.ErrorTypeCard {
		hasState := declined.PaymentIntent != nil && declined.PaymentIntent.LastPaymentError != nil
		if !hasState || replayed(declined.LastResponse) {
			return p.retrieve(ctx, made.ID)
		}
		return asPayment(declined.PaymentIntent)
	}

	// An earlier attempt may have confirmed the intent.
	if errors.Is(classifyAny(err), errState) {
		return p.retrieve(ctx, made.ID)
	}

	// The advice to use another card does not fit a redirect.
	out, err := refused(asError("confirm", err))
	if o.redirect != "" && out.Reason == unusableCard {
		out.Reason = o.redirect + " cannot be used for this payment"
	}
	return out, err
}

// Lookup finds an intent by its id or, without one, as the package comment describes.
func (p *Provider) Lookup(ctx context.Context, c payment.Charge) (payment.Payment, error) {
	switch {
	case ctx.Err() != nil:
		return payment.Payment{}, ctx.Err()
	case isFree(c.PaymentID):
		return freePayment(c.PaymentID, payment.Captured), nil
	}
	ctx, cancel := context.WithTimeout(ctx, p.cfg.Timeout)
	defer cancel()
	id, err := p.find(ctx, c.PaymentID, c.Key, c.Amount, c.Began)
	if err != nil {
		return payment.Payment{}, err
	}
	return p.retrieve(ctx, id)
}

// find returns the id of a payment's intent. Without an id, it retries the creation, after a search if Stripe may have forgotten
// the key since began.
func (p *Provider) find(ctx context.Context, id, key string, m payment.Money, began time.Time) (string, error) {
	if id != "" {
		if !strings.HasPrefix(id, "pi_") || !isID(id) {
			return "", payment.ErrUnknownPayment
		}
		return id, nil
	}
	if key == "" || m.Amount == 0 {
		return "", payment.ErrUnknownPayment
	}
	if !began.IsZero() && time.Since(began) > keysTrustedFor {
		if id, err := p.searchIntent(ctx, key); id != "" || err != nil {
			return id, err
		}
	}
	made, err := p.createIntent(ctx, key, m)
	switch {
	case errors.Is(err, payment.ErrRejected) && !errors.Is(err, payment.ErrKeyReused):
		return "", fmt.Errorf("%w: %w", payment.ErrUnknownPayment, err) // refused, so it was not created before either
	case err != nil:
		return "", err
	}
	return made.ID, nil
}

// asPayment returns ErrUnknownPayment if the intent was never confirmed.
func asPayment(pi *stripego.PaymentIntent) (payment.Payment, error) {
	out := payment.Payment{ID: pi.ID, Amount: fromStripe(pi.Amount, pi.Currency), Charge: pi.Metadata[metaCharge], Redirect: isRedirect(pi)}
	switch pi.Status {
	case stripego.PaymentIntentStatusRequiresPaymentMethod, stripego.PaymentIntentStatusRequiresConfirmation:
		if pi.LastPaymentError == nil {
			return payment.Payment{}, payment.ErrUnknownPayment
		}
		out.Status = payment.Declined
		out.Reason = reason(pi.LastPaymentError)
	case stripego.PaymentIntentStatusRequiresAction:
		out.Status = payment.Pending
		out.Next = buyerAction(pi)
	case stripego.PaymentIntentStatusProcessing:
		out.Status = payment.Pending
	case stripego.PaymentIntentStatusRequiresCapture:
		out.Status = payment.Authorized
	case stripego.PaymentIntentStatusCanceled:
		out.Status = payment.Voided
	case stripego.PaymentIntentStatusSucceeded:
		out.Status = payment.Captured
		if pi.LatestCharge != nil {
			out.Refunded = fromStripe(pi.LatestCharge.AmountRefunded, pi.Currency).Amount
			out.Disputed = pi.LatestCharge.Disputed
		}
		if out.Refunded >= out.Amount.Amount {
			out.Status = payment.Refunded
		}
	default:
		return payment.Payment{}, fmt.Errorf("stripe: intent %s has an unknown status: %q", pi.ID, pi.Status)
	}
	return out, nil
}

func buyerAction(pi *stripego.PaymentIntent) json.RawMessage {
	n := struct {
		Type         string `json:"type"`
		ClientSecret string `json:"client_secret"`
		URL          string `json:"url,omitempty"`
	}{ClientSecret: pi.ClientSecret}
	if pi.NextAction != nil {
		n.Type = string(pi.NextAction.Type)
		if pi.NextAction.RedirectToURL != nil {
			n.URL = pi.NextAction.RedirectToURL.URL
		}
	}
	raw, err := json.Marshal(n)
	if err != nil {
		panic(err) // unreachable: n has only strings
	}
	return raw
}

const freePrefix = "free_"

func freeID(key string) string {
	sum := sha256.Sum256([]byte("usher free payment\x00" + key))
	return freePrefix + hex.EncodeToString(sum[:16])
}

func isFree(id string) bool { return strings.HasPrefix(id, freePrefix) }

func freePayment(id string, s payment.Status) payment.Payment {
	return payment.Payment{ID: id, Status: s}
}
