package stripe

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	stripego "github.com/stripe/stripe-go/v87"

	"github.com/usherhq/usher/engine/payment"
)

var _ payment.Lister = (*Provider)(nil)

// Payments lists the intents that were created since a time, and then the older ones that have been refunded since. Each page
// takes one request. A cursor is "intents:" or "refunds:", followed by the id of the last object read.
func (p *Provider) Payments(ctx context.Context, since time.Time, after string) (page []payment.Listed, next string, err error) {
	ctx, cancel := context.WithTimeout(ctx, p.cfg.Timeout)
	defer cancel()

	var intents []*stripego.PaymentIntent
	kind, last, _ := strings.Cut(after, ":")
	switch {
	case after == "":
		intents, next, err = p.createdSince(ctx, since, "")
	case kind == "intents" && isID(last):
		intents, next, err = p.createdSince(ctx, since, last)
	case kind == "refunds" && isID(last): // isID also accepts the empty id, with which the refunds begin
		intents, next, err = p.refundedSince(ctx, since, last)
	default:
		err = fmt.Errorf("stripe: list payments: %w: not a cursor of this list", payment.ErrRejected)
	}
	if err != nil {
		return nil, "", err
	}

	for _, pi := range intents {
		if pi.Metadata[metaCharge] == "" {
			continue // made in the Dashboard, or by another application
		}
		current, err := asPayment(pi)
		if errors.Is(err, payment.ErrUnknownPayment) {
			continue // created, but never confirmed
		} else if err != nil {
			return nil, "", err
		}
		current.Next = nil // it has the intent's client secret
		page = append(page, payment.Listed{Payment: current, CreatedAt: time.Unix(pi.Created, 0).UTC()})
	}
	return page, next, nil
}

func (p *Provider) createdSince(ctx context.Context, since time.Time, last string) (intents []*stripego.PaymentIntent, next string, err error) {
	intents, more, err := listPage[stripego.PaymentIntent](ctx, p.api(), "/v1/payment_intents", last,
		"created[gte]", strconv.FormatInt(since.Unix(), 10), "expand[0]", "data.latest_charge")
	switch {
	case err != nil:
		return nil, "", asError("list intents", err)
	case more:
		return intents, "intents:" + intents[len(intents)-1].ID, nil
	}
	return intents, "refunds:", nil
}

// refundedSince returns the intents of a page of refunds, except those that createdSince has listed.
func (p *Provider) refundedSince(ctx context.Context, since time.Time, last string) (intents []*stripego.PaymentIntent, next string, err error) {
	refunds, more, err := listPage[stripego.Refund](ctx, p.api(), "/v1/refunds", last,
		"created[gte]", strconv.FormatInt(since.Unix(), 10), "expand[0]", "data.payment_intent.latest_charge")
	if err != nil {
		return nil, "", asError("list refunds", err)
	}
	for _, r := range refunds {
		if r.PaymentIntent != nil && r.PaymentIntent.Created < since.Unix() {
			intents = append(intents, r.PaymentIntent)
		}
	}
	if more {
		next = "refunds:" + refunds[len(refunds)-1].ID
	}
	return intents, next, nil
}
