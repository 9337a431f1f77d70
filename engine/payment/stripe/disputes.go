package stripe

import (
	"context"
	"encoding/json"
	"errors"
	"strconv"
	"time"

	stripego "github.com/stripe/stripe-go/v87"

	"github.com/usherhq/usher/engine/payment"
)

// disputesFor is how long after its creation a dispute is polled. Banks decide within about three months.
const disputesFor = 180 * 24 * time.Hour

var _ payment.DisputeLister = (*Provider)(nil)

// Disputes lists the disputes of an intent, or those of the last 180 days. A restricted key needs permission to read them.
func (p *Provider) Disputes(ctx context.Context, paymentID string) (all []payment.Dispute, err error) {
	ctx, cancel := context.WithTimeout(ctx, p.cfg.Timeout)
	defer cancel()

	// The intent's metadata holds the key of Usher's charge.
	field := "payment_intent"
	value := paymentID
	if paymentID == "" {
		field = "created[gte]"
		value = strconv.FormatInt(time.Now().Add(-disputesFor).Unix(), 10)
	}
	disputeID := func(d *stripego.Dispute) string { return d.ID }
	for d, err := range list(ctx, p.api(), "/v1/disputes", disputeID, field, value, "expand[0]", "data.payment_intent") {
		if err != nil {
			return nil, asError("list disputes", err)
		}
		status := disputeStatus(d)
		if status == "" || d.PaymentIntent == nil {
			continue
		}
		out := payment.Dispute{
			ID: d.ID, PaymentID: d.PaymentIntent.ID, Charge: d.PaymentIntent.Metadata[metaCharge], Status: status,
			Amount: fromStripe(d.Amount, d.Currency), Reason: string(d.Reason),
		}
		if d.EvidenceDetails != nil && d.EvidenceDetails.DueBy > 0 {
			out.RespondBy = time.Unix(d.EvidenceDetails.DueBy, 0)
		}
		all = append(all, out)
	}
	return all, nil
}

// disputeStatus returns "" for a dispute that has moved no money: an inquiry, or one that was prevented without a payment. Stripe
// adds statuses over time. An unknown one is open, so that nothing is refunded that the bank may have taken back.
func disputeStatus(d *stripego.Dispute) payment.DisputeStatus {
	switch d.Status {
	case stripego.DisputeStatusWarningNeedsResponse, stripego.DisputeStatusWarningUnderReview, stripego.DisputeStatusWarningClosed:
		return ""
	case stripego.DisputeStatusWon:
		return payment.DisputeWon
	case stripego.DisputeStatusLost:
		return payment.DisputeLost
	case stripego.DisputeStatusPrevented:
		// The status does not say who has the money, but the number of its movements does.
		switch len(d.BalanceTransactions) {
		case 0:
			return ""
		case 1: // withdrawn
			return payment.DisputeLost
		case 2: // withdrawn and reinstated
			return payment.DisputeWon
		}
	}
	return payment.DisputeOpen
}

func readDispute(raw json.RawMessage) (payment.Notice, error) {
	var d stripego.Dispute
	if err := json.Unmarshal(raw, &d); err != nil || d.ID == "" {
		return payment.Notice{}, errors.New("it has no dispute")
	}
	if d.PaymentIntent == nil || d.PaymentIntent.ID == "" {
		return payment.Notice{}, nil
	}
	return payment.Notice{Payment: payment.Payment{ID: d.PaymentIntent.ID, Disputed: true}}, nil
}

func isDisputed(e *stripego.Error) bool {
	return e.Code == stripego.ErrorCodeChargeDisputed || e.Code == stripego.ErrorCodeRefundDisputedPayment
}

// wasOvertaken reports whether Stripe withdrew a pending refund because the buyer disputed the payment. Staff need not act on
// that: the refund is made again if the dispute is won.
func wasOvertaken(r *stripego.Refund) bool {
	return hasFailed(r) && r.FailureReason == "charge_for_pending_refund_disputed"
}
