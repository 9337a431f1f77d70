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

// maxSeenTo is the longest metadata value that Stripe accepts, in characters.
const maxSeenTo = 500

var _ payment.RefundChecker = (*Provider)(nil)

// FailedRefunds lists the failed refunds in Stripe's events, which Stripe keeps for 30 days. A restricted key needs permission to read
// events. The list includes the refunds that are resolved, and those that were made in the Dashboard, which have no Call.
func (p *Provider) FailedRefunds(ctx context.Context) (all []payment.FailedRefund, _ error) {
	ctx, cancel := context.WithTimeout(ctx, p.cfg.Timeout)
	defer cancel()
	defer func() { slices.SortFunc(all, byFailure) }()
	for e, err := range list(ctx, p.api(), "/v1/events", eventID, "type", string(stripego.EventTypeRefundFailed)) {
		if err != nil {
			return all, asError("list events", err)
		}
		var r stripego.Refund
		if e.Data == nil || json.Unmarshal(e.Data.Raw, &r) != nil || r.PaymentIntent == nil || wasOvertaken(&r) {
			continue
		}
		all = append(all, payment.FailedRefund{
			RefundFailedError: *failure(&r), PaymentID: r.PaymentIntent.ID, Charge: chargeOfRefund(&r), Call: r.Metadata[metaCall], At: time.Unix(e.Created, 0),
		})
	}
	return all, nil
}

func byFailure(a, b payment.FailedRefund) int {
	return cmp.Or(a.At.Compare(b.At), cmp.Compare(a.Refund, b.Refund))
}

// chargeOfRefund returns "" for a refund that Usher has not made.
func chargeOfRefund(r *stripego.Refund) string {
	inCall, _, _ := strings.Cut(r.Metadata[metaCall], ":") // an older refund has only its call's key, which begins with the charge's
	return cmp.Or(r.Metadata[metaCharge], inCall)
}

// CheckRefunds returns the failed refunds that Usher has made of an intent. One is replaced once staff have marked it with SeeTo, or
// as far as they have refunded it again in Stripe's Dashboard.
func (p *Provider) CheckRefunds(ctx context.Context, paymentID string, known []payment.FailedRefund) (all []payment.FailedRefund, _ error) {
	ctx, cancel := context.WithTimeout(ctx, p.cfg.Timeout)
	defer cancel()
	current, refunds, err := p.retrieveWhole(ctx, paymentID)
	if err != nil {
		return nil, err
	}
	for _, r := range refunds {
		if r.Metadata[metaCall] == "" || !hasFailed(r) || wasOvertaken(r) {
			continue
		}
		failed := payment.FailedRefund{RefundFailedError: *failure(r), PaymentID: current.ID, Charge: current.Charge, Call: r.Metadata[metaCall], At: failedAt(r, known)}
		if r.Metadata[metaSeenTo] != "" {
			failed.Replaced = failed.Amount.Amount
		}
		all = append(all, failed)
	}
	slices.SortFunc(all, byFailure)
	countReplacements(all, refunds)
	return all, nil
}

// failedAt returns the earliest known time of a failure, or else when the refund was made. Only Stripe's events have the time.
func failedAt(r *stripego.Refund, known []payment.FailedRefund) (at time.Time) {
	for _, k := range known {
		isEarlier := at.IsZero() || k.At.Before(at)
		if k.Refund == r.ID && !k.At.IsZero() && isEarlier {
			at = k.At
		}
	}
	return cmp.Or(at, time.Unix(r.Created, 0))
}

// countReplacements sets the Dashboard's refunds since the first unresolved failure against the failures, which are sorted by time.
// They replace whole failures first, because staff usually refund one at a time.
func countReplacements(failed []payment.FailedRefund, refunds []*stripego.Refund) {
	first := slices.IndexFunc(failed, func(f payment.FailedRefund) bool { return f.Replaced == 0 })
	if first < 0 {
		return
	}
	byHand := int64(0)
	for _, r := range refunds {
		if r.Metadata[metaCall] == "" && !hasFailed(r) && r.Created >= failed[first].At.Unix() {
			byHand += fromStripe(r.Amount, r.Currency).Amount
		}
	}

	for _, onlyWhole := range []bool{true, false} {
		for i := range failed {
			missing := failed[i].Amount.Amount - failed[i].Replaced
			if onlyWhole && missing > byHand {
				continue
			}
			share := min(missing, byHand)
			failed[i].Replaced += share
			byHand -= share
		}
	}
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
