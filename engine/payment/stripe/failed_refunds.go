package stripe

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"strings"
	"time"

	stripego "github.com/stripe/stripe-go/v87"

	"github.com/usherhq/usher/engine/payment"
)

const (
	// maxFailed bounds FailedRefunds to the newest payments, because each needs a request.
	maxFailed = 100
	// maxSeenTo is the longest metadata value that Stripe accepts, in characters.
	maxSeenTo = 500
)

var _ payment.RefundWatcher = (*Provider)(nil)

// FailedRefunds lists the failed refunds that staff still have to resolve. It finds them in Stripe's events, which Stripe keeps for 30
// days. A restricted key needs permission to read events. A refund is resolved once staff have marked it with SeeTo, or have refunded the
// amount again in Stripe's Dashboard.
func (p *Provider) FailedRefunds(ctx context.Context) ([]payment.FailedRefund, error) {
	ctx, cancel := context.WithTimeout(ctx, p.cfg.Timeout)
	defer cancel()
	failedAt, err := p.failures(ctx)
	if err != nil {
		return nil, err
	}
	var all []payment.FailedRefund
	for id, failed := range failedAt {
		current, refunds, err := p.retrieveWhole(ctx, id)
		if err != nil {
			return nil, err
		}
		all = append(all, unresolvedRefunds(&current, refunds, failed)...)
	}
	slices.SortFunc(all, func(a, b payment.FailedRefund) int {
		return cmp.Or(a.At.Compare(b.At), cmp.Compare(a.Refund, b.Refund))
	})
	return all, nil
}

// failures returns when refunds have failed, by the intent's id and then the refund's id.
func (p *Provider) failures(ctx context.Context) (map[string]map[string]time.Time, error) {
	failedAt := make(map[string]map[string]time.Time)
	for e, err := range list(ctx, p.api(), "/v1/events", eventID, "type", string(stripego.EventTypeRefundFailed)) {
		if err != nil {
			return nil, asError("list events", err)
		}
		var r stripego.Refund
		if e.Data == nil || json.Unmarshal(e.Data.Raw, &r) != nil {
			continue
		}
		if r.PaymentIntent == nil || r.Metadata[metaCall] == "" {
			continue // made in the Dashboard, or by another application
		}
		id := r.PaymentIntent.ID
		if failedAt[id] == nil {
			if len(failedAt) == maxFailed {
				break
			}
			failedAt[id] = make(map[string]time.Time)
		}
		failedAt[id][r.ID] = time.Unix(e.Created, 0)
	}
	return failedAt, nil
}

// unresolvedRefunds returns the failed refunds that staff must still resolve. failed has their times by refund id.
func unresolvedRefunds(current *payment.Payment, refunds []*stripego.Refund, failed map[string]time.Time) (all []payment.FailedRefund) {
	firstFailure := time.Now()
	for _, r := range refunds {
		if at, ok := failed[r.ID]; ok && needsStaff(r) {
			all = append(all, payment.FailedRefund{RefundFailedError: *failure(r), PaymentID: current.ID, Charge: current.Charge, Call: r.Metadata[metaCall], At: at})
			if at.Before(firstFailure) {
				firstFailure = at
			}
		}
	}

	byHand := int64(0) // refunds made in the Dashboard since the first failure, which resolve the failures that they cover
	for _, r := range refunds {
		if r.Metadata[metaCall] == "" && !hasFailed(r) && r.Created >= firstFailure.Unix() {
			byHand += fromStripe(r.Amount, r.Currency).Amount
		}
	}
	return slices.DeleteFunc(all, func(f payment.FailedRefund) bool {
		if f.Amount.Amount > byHand {
			return false
		}
		byHand -= f.Amount.Amount
		return true
	})
}

func needsStaff(r *stripego.Refund) bool {
	if wasOvertaken(r) {
		return false
	}
	return hasFailed(r) && r.Metadata[metaSeenTo] == ""
}

// SeeTo marks a failed refund as resolved, by storing the note how in its metadata at Stripe, as usher_seen_to.
func (p *Provider) SeeTo(ctx context.Context, refund, how string) error {
	hasRefundPrefix := strings.HasPrefix(refund, "re_") || strings.HasPrefix(refund, "pyr_")
	if !hasRefundPrefix || !isID(refund) {
		return payment.ErrUnknownPayment
	}
	ctx, cancel := context.WithTimeout(ctx, p.cfg.Timeout)
	defer cancel()
	if text := []rune(how); len(text) > maxSeenTo {
		how = string(text[:maxSeenTo])
	}
	_, err := p.api().refund(ctx, stripego.FormatURLPath("/v1/refunds/%s", refund), &stripego.RefundUpdateParams{Metadata: map[string]string{metaSeenTo: how}})
	if err != nil {
		return asError("update refund", err)
	}
	return nil
}
