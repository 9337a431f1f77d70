package payment

import (
	"context"
	"encoding/json"
	"net/http"
	"time"
)

// Money is an amount in minor units (cents) of an ISO 4217 currency.
type Money struct {
	Amount   int64  `json:"amount"`   // in minor units, e.g. cents
	Currency string `json:"currency"` // three capital letters, e.g. EUR
}

// Charge is a request for money.
type Charge struct {
	// Key is the idempotency key: every call with it returns the same payment. It is the hold's id, followed by ".1", ".2" … for
	// later payment attempts.
	Key       string
	Reference string          // the id of the hold being paid for
	Amount    Money           // zero when no seat has a price
	Options   json.RawMessage // the provider's own fields; nil in a Lookup of a payment that was authorized long ago
	PaymentID string          // for Lookup: the provider's id of the payment, if it is known
	// Began is about when the charge was first sent; zero: unknown. It tells whether the provider may have forgotten Key.
	Began time.Time
}

// Call is a request to capture, void or refund a payment.
type Call struct {
	Key       string // the idempotency key of this step: a call with the same key is a retry
	Charge    string // the Key of the payment's Charge
	PaymentID string // the provider's id; empty in a Void if it is unknown
	// Amount is the part to refund in a Refund, and the charge's amount in a Capture or Void. A Void without PaymentID
	// needs it, because a provider may have to resend the charge to find the payment.
	Amount Money
	Began  time.Time // that of the payment's Charge
}

// Status is the state of a payment at the provider.
type Status string

// The states of a payment.
const (
	Pending    Status = "pending"    // the buyer or a bank must act first
	Authorized Status = "authorized" // authorized but not yet captured
	Captured   Status = "captured"   // captured; Refunded is the amount refunded so far
	Voided     Status = "voided"     // cancelled before capture; final
	Refunded   Status = "refunded"   // fully refunded
	Declined   Status = "declined"
)

// Payment is the provider's record of a payment.
type Payment struct {
	ID       string
	Status   Status
	Amount   Money
	Refunded int64           // the part of Amount that has been refunded
	Reason   string          // why it was declined, or rejected with ErrRejected, as shown to buyers; may be empty. See DeclineCode
	Next     json.RawMessage // for Pending: a JSON object with what the buyer's page needs to continue
	// Charge is the Key of the payment's Charge, if the provider knows it. With it, a Lookup by id
	// alone finds the hold that was paid.
	Charge string
	// Returning is the part of Amount whose refund is in progress and may still fail. Refunded does not include it.
	Returning int64
	// Stuck, unless empty, tells operators why the refund in Returning needs their action, e.g. a low balance.
	Stuck string
	// Disputed means that the payment has, or has had, a dispute. A Notice about a dispute needs to set only this and ID.
	Disputed bool
	// Redirect means that the buyer pays on another site, which may take minutes. Checkout then keeps a Pending payment open for a while
	// after its hold has expired. It also keeps the hold after a decline, because the buyer may just have left that site to pay in
	// another way.
	Redirect bool
}

// Provider is a payment provider. Its methods must be safe for concurrent use. They block until the provider responds, or return
// ctx's error. After any error but ErrRejected, ErrUnknownPayment or a NotDoneError, the outcome is unknown until a Lookup. A
// decline is a Payment with Status Declined, not an error.
type Provider interface {
	// Check rejects malformed options before anything is charged. The error wraps ErrBadOptions.
	Check(options json.RawMessage) error
	// Authorize reserves the funds. A provider without separate authorization charges immediately and returns Status
	// Captured.
	Authorize(ctx context.Context, c Charge) (Payment, error)
	// Capture captures an authorized payment. It is idempotent.
	Capture(ctx context.Context, c Call) (Payment, error)
	// Void cancels an authorization and, if the provider supports it, prevents a later one for the same Charge. It is
	// idempotent, and also succeeds for a declined payment. It returns ErrUnknownPayment if there is no payment but one
	// may still be made, and ErrWrongState if the payment was captured.
	Void(ctx context.Context, c Call) (Payment, error)
	// Refund refunds Call.Amount of a captured payment, once per Call.Key. While the refund is in progress,
	// Payment.Returning includes it; use Lookup to see when it completes. Refund returns ErrRejected if the amount exceeds
	// what is left or differs from an earlier call with the same Key, ErrWrongState if the payment was not captured, and a
	// *RefundFailedError if the refund with this Key has failed.
	Refund(ctx context.Context, c Call) (Payment, error)
	// Lookup finds a payment by its id or, without one, by the charge's key. It returns ErrUnknownPayment if there is
	// none.
	Lookup(ctx context.Context, c Charge) (Payment, error)
}

// Notice is a provider webhook.
type Notice struct {
	ID      string  // the same for every delivery of the webhook
	Charge  string  // the Key of the payment's Charge; empty: the payment is not Usher's
	Payment Payment // the payment when the webhook was created; it may have changed since
	// RefundFailed reports a failed refund, possibly long after it was reported as successful. It is nil for other
	// webhooks. If it is set, Charge may be empty as long as Payment has the ID.
	RefundFailed *RefundFailedError
	FailedAt     time.Time // when that refund failed; zero: unknown
}

// Believer is a Provider that trusts its caller instead of verifying that a payment was made. Package transport therefore
// accepts it only from callers who may run sales. In your own routes, never let a buyer choose it.
type Believer interface {
	Provider
	// BelievesCaller is only a marker.
	BelievesCaller()
}

// Notifier is a Provider that sends webhooks.
type Notifier interface {
	Provider
	// ReadNotice verifies and parses a webhook. It compares the signature of the raw body in constant time, and accepts a
	// timestamp at most five minutes from now. The error wraps ErrBadNotice.
	ReadNotice(h http.Header, body []byte, now time.Time) (Notice, error)
}
