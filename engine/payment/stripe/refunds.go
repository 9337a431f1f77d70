package stripe

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	stripego "github.com/stripe/stripe-go/v87"

	"github.com/usherhq/usher/engine/payment"
)

// Refund returns captured money. A refund may take days, and may fail even after it had succeeded:
// https://docs.stripe.com/refunds. A failed or canceled refund is not retried.
func (p *Provider) Refund(ctx context.Context, c payment.Call) (payment.Payment, error) {
	if c.Amount.Amount < 0 {
		return payment.Payment{}, fmt.Errorf("stripe: refund: %w: the amount cannot be negative: %v", payment.ErrRejected, c.Amount)
	}
	if isFree(c.PaymentID) {
		if c.Amount.Amount != 0 {
			return payment.Payment{}, fmt.Errorf("stripe: refund: %w: nothing was paid", payment.ErrRejected)
		}
		return freePayment(c.PaymentID, payment.Refunded), ctx.Err()
	}
	ctx, cancel := context.WithTimeout(ctx, p.cfg.Timeout)
	defer cancel()
	const noChargeKey = "" // a refund needs the payment's id
	id, err := p.find(ctx, c.PaymentID, noChargeKey, payment.Money{}, c.Began)
	if err != nil {
		return payment.Payment{}, err
	}
	current, refunds, err := p.refundable(ctx, id, c.Amount)
	if err != nil || c.Amount.Amount == 0 {
		return current, err
	}

	made := refundOfCall(refunds, c.Key)
	if made == nil {
		made, err = p.makeRefund(ctx, id, c, refunds)
		if err != nil {
			return payment.Payment{}, err
		}
		if replayed(made.LastResponse) { // the response may be old
			current, refunds, err = p.retrieveWhole(ctx, id)
			if err != nil {
				return payment.Payment{}, err
			}
			made = cmp.Or(refundOfCall(refunds, c.Key), made)
		} else {
			setRefunded(&current, append(refunds, made))
		}
	}
	return current, refundError(made, c)
}

// refundable returns an intent and its refunds. It checks that the intent was captured, because Stripe does not refuse to refund
// one that is only authorized: it cancels the intent instead.
func (p *Provider) refundable(ctx context.Context, id string, m payment.Money) (payment.Payment, []*stripego.Refund, error) {
	current, refunds, err := p.retrieveWhole(ctx, id)
	switch {
	case err != nil:
	case current.Status != payment.Captured && current.Status != payment.Refunded:
		err = fmt.Errorf("stripe: refund: %w: it is %s", payment.ErrWrongState, current.Status)
	case m.Amount != 0 && m.Currency != current.Amount.Currency:
		err = fmt.Errorf("stripe: refund: %w: %s for a payment in %s", payment.ErrRejected, m.Currency, current.Amount.Currency)
	}
	if err != nil {
		return payment.Payment{}, nil, err
	}
	return current, refunds, nil
}

// makeRefund makes a call's refund, under up to maxKeys keys. before lists the refunds that the intent already had.
func (p *Provider) makeRefund(ctx context.Context, id string, c payment.Call, before []*stripego.Refund) (*stripego.Refund, error) {
	amount, err := toStripe(c.Amount)
	if err != nil {
		return nil, err
	}
	for n := 1; ; n++ {
		made, err := p.api().refund(ctx, "/v1/refunds", &stripego.RefundCreateParams{
			Params:        params(nthKey(c.Key, n)),
			PaymentIntent: &id,
			Amount:        &amount,
			Metadata:      map[string]string{metaCall: c.Key, metaCharge: c.Charge},
		})

		// A success counts, unless it is the replay of a refund that a dispute has withdrawn since.
		if err == nil {
			isOvertaken := slices.ContainsFunc(before, func(r *stripego.Refund) bool { return r.ID == made.ID && wasOvertaken(r) })
			if !isOvertaken {
				return made, nil
			}
			if n == maxKeys {
				return nil, fmt.Errorf("stripe: refund %s: %w", made.ID, payment.ErrDisputed)
			}
			continue
		}

		// Another key helps if Stripe has replayed an old refusal. It also helps if Stripe refused an earlier attempt with this
		// key and a higher amount, and a chargeback has since lowered what is left to refund.
		nextKeyMayHelp := isStoredRefusal(err) || errors.Is(classifyAny(err), payment.ErrKeyReused)
		if n == maxKeys || !nextKeyMayHelp {
			retryLater := laterIfTemporary("refund", n, err)
			return nil, cmp.Or(retryLater, asError("refund", err))
		}

		// Another key would refund twice if the failed request has made the refund after all, so check that first.
		all, readErr := p.listRefunds(ctx, id)
		if readErr != nil {
			return nil, readErr
		}
		if made := refundOfCall(all, c.Key); made != nil {
			return made, nil
		}
	}
}

func refundError(made *stripego.Refund, c payment.Call) error {
	amount := fromStripe(made.Amount, made.Currency)
	switch {
	case hasFailed(made):
		return fmt.Errorf("stripe: %w", failure(made))
	case amount != c.Amount:
		return fmt.Errorf("stripe: refund %s: %w: %v before, now %v", made.ID, payment.ErrKeyReused, amount, c.Amount)
	}
	return nil
}

func hasFailed(r *stripego.Refund) bool {
	return r.Status == stripego.RefundStatusFailed || r.Status == stripego.RefundStatusCanceled
}

func failure(r *stripego.Refund) *payment.RefundFailedError {
	return &payment.RefundFailedError{Refund: r.ID, Amount: fromStripe(r.Amount, r.Currency), Reason: fmt.Sprintf("%s (%s)", r.Status, cmp.Or(string(r.FailureReason), "unknown"))}
}

// setRefunded adds up the refunds, because the charge's amount_refunded does not tell pending ones from the others.
func setRefunded(current *payment.Payment, refunds []*stripego.Refund) {
	current.Status = payment.Captured
	current.Refunded = 0
	current.Returning = 0
	current.Stuck = ""
	for _, r := range refunds {
		switch amount := fromStripe(r.Amount, r.Currency).Amount; {
		case r.Status == stripego.RefundStatusSucceeded:
			current.Refunded += amount
		case hasFailed(r):
		default:
			current.Returning += amount
			if r.PendingReason == stripego.RefundPendingReasonInsufficientFunds {
				current.Stuck = "the balance at Stripe is too low: add funds"
			}
		}
	}
	if current.Refunded >= current.Amount.Amount {
		current.Status = payment.Refunded
	}
}

// refundOfCall returns the refund that a call has made, or nil. It uses the metadata, because Stripe may forget the call's idempotency
// key after a day. An overtaken refund does not count, since it must be made again if the dispute is won.
func refundOfCall(refunds []*stripego.Refund, call string) *stripego.Refund {
	for _, r := range refunds {
		if r.Metadata[metaCall] == call && !wasOvertaken(r) {
			return r
		}
	}
	return nil
}

func (p *Provider) refundsOf(ctx context.Context, pi *stripego.PaymentIntent) ([]*stripego.Refund, error) {
	if pi.LatestCharge == nil || pi.LatestCharge.Refunds == nil {
		return nil, nil
	}
	if pi.LatestCharge.Refunds.HasMore {
		return p.listRefunds(ctx, pi.ID)
	}
	return pi.LatestCharge.Refunds.Data, nil
}

func (p *Provider) listRefunds(ctx context.Context, id string) (all []*stripego.Refund, err error) {
	refundID := func(r *stripego.Refund) string { return r.ID }
	for r, err := range list(ctx, p.api(), "/v1/refunds", refundID, "payment_intent", id) {
		if err != nil {
			return nil, asError("list refunds", err)
		}
		all = append(all, r)
	}
	return all, nil
}
