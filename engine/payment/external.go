package payment

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"time"

	"github.com/usherhq/usher/engine/payment/internal/fields"
	"github.com/usherhq/usher/engine/payment/signed"
)

// External is the provider for shops that collect payments themselves and confirm each one with their own reference. It
// stores nothing and calls no service, so it returns the same results on every node and after every restart:
//
//	Authorize  captured; the payment's id is the reference
//	Capture    captured
//	Void       ErrWrongState, as the payment is captured; voided if there is no id, as none was confirmed
//	Refund     refunded: the shop makes the refund, which it learns of from the change feed
//	Lookup     captured, if PaymentID or Options has a valid reference; else ErrUnknownPayment
//
// External does not verify references, so only callers who are trusted to sell may use it. It treats two charges with
// the same reference as two payments; avoiding duplicates is up to the shop.
type External struct {
	notices noticeSecrets
	counter string // the method's name if NewCounter made it
}

var (
	_ Notifier = (*External)(nil)
	_ Believer = (*External)(nil)
)

// BelievesCaller implements Believer.
func (x *External) BelievesCaller() {}

// NewExternal returns a provider that accepts webhooks signed with one of secrets (at most two). Without secrets, it rejects all.
func NewExternal(secrets ...signed.Secret) (*External, error) {
	x := &External{}
	if err := x.TakeNotices(secrets...); err != nil {
		return nil, err
	}
	return x, nil
}

// NewCounter returns External for one way of paying at a counter, such as "cash" or "card", so that the ledger tells them
// apart. method is its name in engine.Config.Payments. The reference is optional: without one, the payment's id is the charge's key.
func NewCounter(method string) *External { return &External{counter: method} }

// TakeNotices replaces the webhook secrets (at most two). It may be called while the provider is in use.
func (x *External) TakeNotices(secrets ...signed.Secret) error { return x.notices.replace(secrets) }

// confirmation is External's payment object:
// {"method":"external","reference":"1–64 printable ASCII characters","amount"?:{"amount":4500,"currency":"GBP"}}.
type confirmation struct {
	reference string
	amount    *Money // what the shop collected; nil if not given
}

func (x *External) parseConfirmation(raw json.RawMessage) (c confirmation, err error) {
	if len(raw) == 0 {
		raw = json.RawMessage("{}")
	}
	members, err := fields.Members(raw)
	if err != nil {
		return c, badOption("", err.Error())
	}
	for name, value := range members {
		switch name {
		case "method":
			err = parseMethod(value, cmp.Or(x.counter, "external"))
		case "reference":
			c.reference, err = parseReference(value)
		case "amount":
			var m Money
			m, err = parseMoney(value)
			if err != nil {
				err = badOption(name, err.Error())
			}
			c.amount = &m
		default:
			err = badOption(name, "is not a field of an external payment")
		}
		if err != nil {
			return c, err
		}
	}
	if c.reference == "" && x.counter == "" {
		return c, badOption("reference", "is required")
	}
	return c, nil
}

func parseReference(value json.RawMessage) (string, error) {
	text, ok := fields.Text(value)
	if !ok || !fields.Printable(text, maxReference) {
		return "", badOption("reference", fmt.Sprintf("must be 1 to %d printable ASCII characters, without leading or trailing spaces", maxReference))
	}
	return text, nil
}

// Check implements Provider. Its error names the field.
func (x *External) Check(options json.RawMessage) error {
	_, err := x.parseConfirmation(options)
	return err
}

// Authorize reports the payment as captured, or returns an *AmountError if the amount collected is not the amount due.
func (x *External) Authorize(ctx context.Context, c Charge) (Payment, error) {
	if err := ctx.Err(); err != nil {
		return Payment{}, err
	}
	confirmed, err := x.parseConfirmation(c.Options)
	if err != nil {
		return Payment{}, err
	}
	if confirmed.amount != nil && !confirmed.amount.Matches(c.Amount) {
		return Payment{}, &AmountError{Paid: *confirmed.amount, Due: c.Amount}
	}
	return Payment{ID: cmp.Or(confirmed.reference, c.Key), Status: Captured, Amount: c.Amount}, nil
}

// Capture reports the payment as captured.
func (x *External) Capture(ctx context.Context, c Call) (Payment, error) {
	return ifKnown(ctx, Payment{ID: c.PaymentID, Status: Captured, Amount: c.Amount})
}

// Void returns ErrWrongState for a payment with an id: the shop has already collected it. Without an id it reports a
// voided payment, but the shop can still confirm one later.
func (x *External) Void(ctx context.Context, c Call) (Payment, error) {
	if err := ctx.Err(); err != nil {
		return Payment{}, err
	}
	if c.PaymentID != "" {
		return Payment{}, fmt.Errorf("%w: the shop has already collected the payment", ErrWrongState)
	}
	return Payment{Status: Voided, Amount: c.Amount}, nil
}

// Refund reports the amount as refunded, which is left to the shop. The Payment covers only this call's amount, because External
// stores nothing.
func (x *External) Refund(ctx context.Context, c Call) (Payment, error) {
	if c.Amount.Amount < 0 {
		return Payment{}, fmt.Errorf("%w: a refund cannot be negative: %v", ErrRejected, c.Amount)
	}
	return ifKnown(ctx, Payment{ID: c.PaymentID, Status: Refunded, Amount: c.Amount, Refunded: c.Amount.Amount})
}

// Lookup returns the same as Authorize. If only the id is given, Amount is the charge's, because External stores none.
// Lookup never reports refunds.
func (x *External) Lookup(ctx context.Context, c Charge) (Payment, error) {
	if c.PaymentID == "" && len(c.Options) > 0 {
		p, err := x.Authorize(ctx, c)
		if err != nil && ctx.Err() == nil { // Authorize rejected these options too, so there is no payment
			err = fmt.Errorf("%w: %w", ErrUnknownPayment, err)
		}
		return p, err
	}
	return ifKnown(ctx, Payment{ID: c.PaymentID, Status: Captured, Amount: c.Amount})
}

func ifKnown(ctx context.Context, p Payment) (Payment, error) {
	if err := ctx.Err(); err != nil {
		return Payment{}, err
	}
	if !fields.Printable(p.ID, maxReference) {
		return Payment{}, ErrUnknownPayment
	}
	return p, nil
}

// ReadNotice verifies and reads a shop's confirmation, signed as package signed describes:
//
//	{"type":"payment.captured","hold_id":"hold_…","reference":"…","amount":{"amount":4500,"currency":"GBP"}}
//
// hold_id is the hold's id for its first checkout, followed by ".1" for the second, and so on. The
// error wraps ErrBadNotice.
func (x *External) ReadNotice(h http.Header, body []byte, now time.Time) (Notice, error) {
	n, members, err := readNotice(x.notices.present(), h, body, now, (*Notice).externalField)
	if err != nil {
		return Notice{}, err
	}
	for _, name := range []string{"type", "hold_id", "reference", "amount"} {
		if _, ok := members[name]; !ok {
			return Notice{}, badNotice(name, "is required")
		}
	}
	return n, nil
}

func (n *Notice) externalField(name string, value json.RawMessage) (err error) {
	switch name {
	case "type":
		n.Payment.Status, err = parseNoticeType(value)
		if err == nil && n.Payment.Status != Captured {
			err = badNotice(name, `must be "payment.captured"`)
		}
	case "hold_id":
		n.Charge, err = noticeText(name, value, maxCharge)
	case "reference":
		n.Payment.ID, err = noticeText(name, value, maxReference)
	case "amount":
		n.Payment.Amount, err = parseMoney(value)
		if err != nil {
			err = badNotice(name, err.Error())
		}
	default:
		err = badNotice(name, "is not a field of an external payment webhook")
	}
	return err
}
