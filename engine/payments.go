package engine

import (
	"context"
	"net/http"
	"time"

	"github.com/usherhq/usher/engine/internal/boxoffice/billing"
	"github.com/usherhq/usher/engine/internal/boxoffice/checkout"
	"github.com/usherhq/usher/engine/internal/boxoffice/isolation"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/internal/saga"
	"github.com/usherhq/usher/shard"
)

// PaymentQuery selects a page of payments of all events.
type PaymentQuery struct {
	After string // Next of the previous page
	Limit int    // 1…1000; 0 means 100
}

// Payment is a hold's checkout as operators see it.
type Payment struct {
	// CheckoutID is the hold's id, with suffixes that tell its payments and refunds apart: ".1" for the second attempt to pay,
	// ":500" after a refund of 500 minor units.
	CheckoutID string `json:"checkout_id"`
	EventID    string `json:"event_id"`
	HoldID     string `json:"hold_id"`
	BookingID  string `json:"booking_id,omitempty"`
	State      string `json:"state"` // paying, booked, captured, lapsed, unwinding, declined, failed, voided, refunding, refunded, uncollected
	Method     string `json:"method"`
	PaymentID  string `json:"payment_id,omitempty"` // the provider's id; empty until it is known
}

// OpenPayment is a payment that needs another step by its provider.
type OpenPayment struct {
	Payment
	Wants    string    `json:"wants"`               // the provider's next step: authorize, capture, void or refund
	Amount   *Money    `json:"amount,omitempty"`    // the whole price; nil: none
	ToReturn *Money    `json:"to_return,omitempty"` // the amount to refund now, or to write off; nil: none, or none known
	Since    time.Time `json:"since"`               // when it began waiting for this step
	// Problem is the latest alarm about this payment. Only the leader of the event's group reports it.
	Problem string `json:"problem,omitempty"`
	// OnItsWay means that the refund was issued but has not arrived, which may take days. Like Problem, only the leader reports it.
	OnItsWay bool `json:"on_its_way,omitempty"`
}

// OpenPaymentPage is one page of open payments; those that have waited longest come first.
type OpenPaymentPage struct {
	Items []OpenPayment `json:"items"`
	Next  string        `json:"next,omitempty"` // empty on the last page
	// FailedRefunds lists the refunds that failed late and are still owed, the oldest first. All of them come with the first page.
	FailedRefunds []FailedRefund `json:"failed_refunds,omitempty"`
	// FailedRefundsProblem, if set, says why FailedRefunds may be incomplete.
	FailedRefundsProblem string `json:"failed_refunds_problem,omitempty"`
	// Incomplete means that items may be missing: see ErrHalted.
	Incomplete bool `json:"incomplete,omitempty"`
}

// EndedPayment is a payment that an operator resolved manually. State is its state since then.
type EndedPayment struct {
	Payment
	Returned *Money    `json:"returned,omitempty"` // the refund that the provider no longer needs to make
	By       string    `json:"by"`                 // as in EndPaymentRequest, like Reason
	Reason   string    `json:"reason"`
	At       time.Time `json:"ended_at"`
}

// EndedPaymentPage is one page of manually resolved payments, the oldest first.
type EndedPaymentPage struct {
	Items []EndedPayment `json:"items"`
	Next  string         `json:"next,omitempty"` // empty on the last page
	// Incomplete means that items may be missing: see ErrHalted.
	Incomplete bool `json:"incomplete,omitempty"`
}

// OpenPayments lists the payments that need another step by their provider. A payment that takes a step while the pages are read
// may be listed twice. Errors: *InvalidError, read errors.
func (eng *Engine) OpenPayments(ctx context.Context, q PaymentQuery) (page OpenPaymentPage, err error) {
	e := instanceOf(eng)
	if err := e.checkReady(ctx, input.PageLimit(&q.Limit)); err != nil {
		return OpenPaymentPage{}, err
	}
	found, next, incomplete, err := e.payments.ListOpen(ctx, checkout.PaymentQuery(q))
	page = OpenPaymentPage{Items: make([]OpenPayment, len(found)), Next: next, Incomplete: incomplete}
	for i, listed := range found {
		info := &listed.Item.CheckoutInfo
		item := &page.Items[i]
		*item = OpenPayment{
			Payment: Payment(checkout.Describe(listed.Event, info)), Wants: saga.Wants(info).String(), Amount: billing.Money(info.Amount, info.Currency), Since: unixMilli(listed.Item.Since),
		}
		item.Problem, item.OnItsWay = e.payments.Problem(listed.Event.Group, info.Number)
		if info.Owes() != 0 {
			item.ToReturn = billing.Money(info.Owes(), info.Currency)
		}

		if info.Disputes.Open {
			item.Problem = checkout.Withheld
		}
	}

	if err != nil || q.After != "" {
		return page, err
	}
	failed, err := e.payments.Refunds.Owed(ctx)
	if err != nil {
		page.FailedRefundsProblem = err.Error()
	}
	page.FailedRefunds = convert(failed, func(r checkout.FailedRefund) FailedRefund {
		return FailedRefund{Payment(r.Payment), r.RefundID, r.Amount, r.Reason, r.FailedAt}
	})
	return page, nil
}

// EndedPayments lists the payments that operators resolved with EndPayment. They are kept forever. Errors:
// *InvalidError, read errors.
func (a *Admin) EndedPayments(ctx context.Context, q PaymentQuery) (page EndedPaymentPage, err error) {
	e := instanceOf(a.eng)
	if err := e.checkReady(ctx, input.PageLimit(&q.Limit)); err != nil {
		return EndedPaymentPage{}, err
	}
	found, next, incomplete, err := e.payments.ListEnded(ctx, checkout.PaymentQuery(q))
	page = EndedPaymentPage{Items: make([]EndedPayment, len(found)), Next: next, Incomplete: incomplete}
	for i, listed := range found {
		ended := &listed.Item

		info := shard.CheckoutInfo{State: ended.State, Hold: ended.Hold, Booking: ended.Booking, Try: ended.Try, Returned: ended.Step, Method: ended.Method, Payment: ended.Payment}
		page.Items[i] = EndedPayment{Payment: Payment(checkout.Describe(listed.Event, &info)), By: ended.By, Reason: ended.Reason, At: unixMilli(ended.At)}
		if ended.Amount > 0 {
			page.Items[i].Returned = billing.Money(ended.Amount, ended.Currency)
		}
	}
	return page, err
}

// PaymentMismatches compares the providers' payments with the bookings, and lists those that have no booking or an unknown
// refund. Call it after a restore, until Next is empty. Each call asks a provider for one page, and a payment may be on
// several. Read-only. Errors: *InvalidError, the provider's errors, read errors.
func (a *Admin) PaymentMismatches(ctx context.Context, q ledger.MismatchQuery) (ledger.MismatchPage, error) {
	e := instanceOf(a.eng)
	if err := e.checkReady(ctx); err != nil {
		return ledger.MismatchPage{}, err
	}
	page, err := e.payments.Reconcile(ctx, q)

	// An isolated copy may not call providers. That is an *InvalidError, since a retry would fail too.
	return page, isolation.AsInvalid(err)
}

// EndPaymentRequest records that a refund was made without the provider, or written off.
type EndPaymentRequest struct {
	CheckoutID string // Payment.CheckoutID
	By         string // the operator's name, 1–128 characters
	Reason     string // 1–255 bytes
}

// EndPayment resolves a refund or void that the provider may never complete, once the buyer was refunded some other way or the
// amount written off. Usher stops calling the provider for it. A FailedRefund is recorded as paid out. Seats do not change,
// and the feed reports the refund as usual.
//
// It returns the payment's current state, and changes nothing unless the payment is open or its refund is owed, so it is safe to retry.
//
// Errors: *InvalidError, ErrUnknownHold, and ErrMoneyWanted while the payment may still result in a booking, or a dispute
// withholds its refund.
func (a *Admin) EndPayment(ctx context.Context, r EndPaymentRequest) (Payment, error) {
	e := instanceOf(a.eng)
	if err := e.check(ctx); err != nil {
		return Payment{}, err
	}
	ended, err := e.payments.End(ctx, checkout.EndRequest(r))
	if err == nil && ended.State == "" { // the payment was completed long ago, and only its booking still knows the state
		var booking Booking
		booking, err = e.BookingByID(ctx, ended.BookingID)
		ended.State = string(booking.PaymentStatus)
	}
	return Payment(ended), err
}

// FailedRefund is a refund that the provider issued and that failed later. Its money is owed to the buyer until staff pay it
// out, end it with Admin.EndPayment, or refund it again at the provider.
type FailedRefund struct {
	Payment
	RefundID string    `json:"refund_id"` // the provider's id
	Amount   *Money    `json:"amount"`    // what is still owed of the refund
	Reason   string    `json:"reason"`    // the provider's text
	FailedAt time.Time `json:"failed_at"`
}

// NoticeResult says what Usher did with a provider's webhook.
type NoticeResult struct {
	Known    bool `json:"known"`    // the webhook is about a payment of this shop
	Repeated bool `json:"repeated"` // the same webhook was handled before
}

// PaymentNotice handles a provider webhook, and returns once what it reports is in the log. body must be the request's body, byte
// for byte. Errors: *InvalidError for a method without webhooks; payment.ErrBadNotice, wrapped, if the webhook is not authentic.
// After any other error, the provider should send it again.
//
// Usher asks the provider for the payment's current state, so webhooks may be duplicated, reordered or lost without harm.
func (eng *Engine) PaymentNotice(ctx context.Context, method string, h http.Header, body []byte) (NoticeResult, error) {
	e := instanceOf(eng)
	if err := e.check(ctx); err != nil {
		return NoticeResult{}, err
	}
	res, err := e.payments.HandleWebhook(ctx, method, h, body)
	return NoticeResult(res), isolation.AsInvalid(err)
}
