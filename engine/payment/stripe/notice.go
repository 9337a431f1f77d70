package stripe

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"time"

	stripego "github.com/stripe/stripe-go/v87"

	"github.com/usherhq/usher/engine/payment"
)

const (
	signatureHeader = "Stripe-Signature"
	// tolerance is the largest accepted difference between a webhook's timestamp and now, in
	// seconds.
	tolerance = 300
	maxNotice = 1 << 20 // bytes
)

// ReadNotice verifies and reads an event of Stripe's webhook. The Stripe-Signature must be made with one of the current webhook
// secrets, within 300 s of now. The error wraps payment.ErrBadNotice.
//
// For intents that Usher made, a notice reports these events:
//
//   - payment_intent.amount_capturable_updated, .succeeded, .payment_failed, .canceled and .requires_action. Such a notice does not
//     include refunds.
//   - charge.refunded. Such a notice does not tell which refunds have arrived.
//   - refund.updated and refund.failed, or charge.refund.updated for endpoints with an API version before 2024-10-28.
//
// For charge.dispute.*, the notice's Payment is Disputed. For all other events its Charge is empty.
func (p *Provider) ReadNotice(h http.Header, body []byte, now time.Time) (payment.Notice, error) {
	if err := p.verify(h, body, now); err != nil {
		return payment.Notice{}, fmt.Errorf("%w: %w", payment.ErrBadNotice, err)
	}
	var e stripego.Event
	if err := json.Unmarshal(body, &e); err != nil || e.ID == "" || e.Data == nil {
		return payment.Notice{}, fmt.Errorf("%w: the body is not a Stripe event", payment.ErrBadNotice)
	}
	n, err := read(&e)
	if err != nil {
		return payment.Notice{}, fmt.Errorf("%w: event %s: %w", payment.ErrBadNotice, e.ID, err)
	}
	n.ID = cmp.Or(n.ID, e.ID)
	if n.RefundFailed != nil && e.Created > 0 {
		n.FailedAt = time.Unix(e.Created, 0)
	}
	return n, nil
}

var _ payment.NoticeLister = (*Provider)(nil)

// RecentNotices reads the events of intents that were authorized or declined. A restricted key needs permission to read events.
func (p *Provider) RecentNotices(ctx context.Context, since time.Time) (all []payment.Notice, err error) {
	ctx, cancel := context.WithTimeout(ctx, p.cfg.Timeout)
	defer cancel()
	filter := []string{
		"created[gte]", strconv.FormatInt(since.Unix(), 10),
		"types[0]", string(stripego.EventTypePaymentIntentAmountCapturableUpdated), "types[1]", string(stripego.EventTypePaymentIntentPaymentFailed),
	}
	if len(p.cfg.Methods) > 0 { // with automatic capture, there is no event for the authorization
		filter = append(filter, "types[2]", string(stripego.EventTypePaymentIntentSucceeded))
	}
	for e, err := range list(ctx, p.api(), "/v1/events", eventID, filter...) {
		if err != nil {
			return nil, asError("list events", err)
		}
		if e.Data == nil {
			continue
		}
		if n, err := readIntent(e.Data.Raw); err == nil && n.Charge != "" {
			n.ID = e.ID
			all = append(all, n)
		}
	}
	return all, nil
}

func eventID(e *stripego.Event) string { return e.ID }

func (p *Provider) verify(h http.Header, body []byte, now time.Time) error {
	header := h.Get(signatureHeader)
	secrets := *p.secrets.ofNotices.Load()
	switch {
	case len(body) > maxNotice:
		return fmt.Errorf("the body has %d bytes; at most %d are allowed", len(body), maxNotice)
	case len(secrets) == 0:
		return errors.New("no webhook secret is configured")
	case len(h.Values(signatureHeader)) != 1:
		return fmt.Errorf("the header %s must occur once, not %d times", signatureHeader, len(h.Values(signatureHeader)))
	}
	if err := checkTimestamp(header, now); err != nil {
		return err
	}
	err := errors.New("no signature")
	for _, secret := range secrets {
		// stripe-go compares in constant time. Its own check of the age uses the system clock and
		// accepts timestamps in the future.
		if err = stripego.ValidatePayload(body, header, secret, stripego.WithIgnoreTolerance()); err == nil {
			return nil
		}
	}
	return err
}

func checkTimestamp(header string, now time.Time) error {
	var stamps []string
	for field := range strings.SplitSeq(header, ",") {
		if t, ok := strings.CutPrefix(field, "t="); ok {
			stamps = append(stamps, t)
		}
	}
	if len(stamps) != 1 {
		return fmt.Errorf("%s must have one t=, not %d", signatureHeader, len(stamps))
	}
	t, err := strconv.ParseInt(stamps[0], 10, 64)
	if err != nil {
		return fmt.Errorf("%s: t= is not a number of seconds", signatureHeader)
	}
	if unix := now.Unix(); t < unix-tolerance || t > unix+tolerance {
		return fmt.Errorf("%s: t= is not within %d s of now", signatureHeader, tolerance)
	}
	return nil
}

// read returns the zero Notice for an event that does not concern Usher.
func read(e *stripego.Event) (payment.Notice, error) {
	switch e.Type {
	case stripego.EventTypePaymentIntentAmountCapturableUpdated, stripego.EventTypePaymentIntentSucceeded,
		stripego.EventTypePaymentIntentPaymentFailed, stripego.EventTypePaymentIntentCanceled,
		stripego.EventTypePaymentIntentRequiresAction:
		return readIntent(e.Data.Raw)
	case stripego.EventTypeChargeRefunded:
		return readCharge(e.Data.Raw)
	case stripego.EventTypeRefundUpdated, stripego.EventTypeRefundFailed, stripego.EventTypeChargeRefundUpdated:
		return readRefund(e.Data.Raw)
	case stripego.EventTypeChargeDisputeCreated, stripego.EventTypeChargeDisputeUpdated, stripego.EventTypeChargeDisputeClosed,
		stripego.EventTypeChargeDisputeFundsWithdrawn, stripego.EventTypeChargeDisputeFundsReinstated:
		return readDispute(e.Data.Raw)
	}
	return payment.Notice{}, nil
}

func readIntent(raw json.RawMessage) (payment.Notice, error) {
	var pi stripego.PaymentIntent
	if err := json.Unmarshal(raw, &pi); err != nil || pi.ID == "" {
		return payment.Notice{}, errors.New("it has no intent")
	}
	key := pi.Metadata[metaCharge]
	if key == "" {
		return payment.Notice{}, nil
	}
	current, err := asPayment(&pi)
	if errors.Is(err, payment.ErrUnknownPayment) { // not confirmed yet: nothing to report
		return payment.Notice{}, nil
	}
	return payment.Notice{Charge: key, Payment: current}, err
}

// readCharge reads Stripe's own Charge, which is one attempt to pay an intent.
func readCharge(raw json.RawMessage) (payment.Notice, error) {
	var c stripego.Charge
	if err := json.Unmarshal(raw, &c); err != nil || c.ID == "" {
		return payment.Notice{}, errors.New("it has no charge")
	}
	key := c.Metadata[metaCharge]
	if key == "" || c.PaymentIntent == nil {
		return payment.Notice{}, nil
	}
	current := payment.Payment{
		ID: c.PaymentIntent.ID, Status: payment.Captured,
		Amount: fromStripe(c.Amount, c.Currency), Refunded: fromStripe(c.AmountRefunded, c.Currency).Amount,
	}
	if c.AmountRefunded >= c.Amount {
		current.Status = payment.Refunded
	}
	return payment.Notice{Charge: key, Payment: current}, nil
}

// readRefund reads an event about a refund. Stripe's several events for one failure get the same ID.
func readRefund(raw json.RawMessage) (payment.Notice, error) {
	var r stripego.Refund
	if err := json.Unmarshal(raw, &r); err != nil || r.ID == "" {
		return payment.Notice{}, errors.New("it has no refund")
	}
	if r.PaymentIntent == nil {
		return payment.Notice{}, nil
	}
	n := payment.Notice{Charge: chargeOfRefund(&r)}
	if hasFailed(&r) && !wasOvertaken(&r) {
		n.RefundFailed = failure(&r)
		n.ID = r.ID + " failed"
	}
	if n.Charge != "" || n.RefundFailed != nil {
		n.Payment = payment.Payment{ID: r.PaymentIntent.ID, Status: payment.Captured}
	}
	return n, nil
}
