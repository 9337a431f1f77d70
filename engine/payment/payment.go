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
	// Key identifies the charge: the provider answers every call with the same key with the same
	// payment. It is the hold's id, followed by ".1", ".2" … for the second, third … attempt to
	// pay.
	Key       string
	Reference string          // the id of the hold that is paid
	Amount    Money           // zero when no seat has a price
	Options   json.RawMessage // the provider's own fields; nil in a Lookup of a payment that was authorized long ago
	PaymentID string          // for Lookup: the provider's id of the payment, if it is known
}

// Call is a request to capture, void or refund a payment.
type Call struct {
	Key       string // identifies this step: a call with the same key is a repetition
	Charge    string // the Key of the payment's Charge
	PaymentID string // the provider's id; empty in a Void if it is unknown
	// Amount is the part to refund in a Refund, and the charge's amount in a Capture or Void. A
	// Void without PaymentID needs it, because a provider may have to repeat the charge to find the
	// payment.
	Amount Money
}

// Status is the state of a payment at the provider.
type Status string

// The states of a payment.
const (
	Pending    Status = "pending"    // the buyer or a bank must act first
	Authorized Status = "authorized" // reserved, not yet taken
	Captured   Status = "captured"   // taken; Refunded says what has gone back
	Voided     Status = "voided"     // given up before the money was taken; final
	Refunded   Status = "refunded"   // all of it went back
	Declined   Status = "declined"
)

// Payment is the provider's record of a payment.
type Payment struct {
	ID       string
	Status   Status
	Amount   Money
	Refunded int64           // the part of Amount that has gone back
	Reason   string          // why it was declined, or refused with ErrRejected, in words for buyers; may be empty. See DeclineCode
	Next     json.RawMessage // for Pending: a JSON object with what the buyer's page needs to continue
	// Charge is the Key of the payment's Charge, if the provider knows it. With it, a Lookup by id
	// alone finds the hold that was paid.
	Charge string
	// Returning is the part of Amount whose refund is under way and may still fail. Refunded does
	// not include it.
	Returning int64
	// Stuck says, for operators, why the money in Returning waits until they act, e.g. because the
	// shop's balance is too low. Empty: nobody needs to act.
	Stuck string
}

// Provider is a payment provider. Its methods are called from many goroutines at once. They block
// until the provider has answered, and return ctx's error if ctx ends first. After that error, and
// after any error that does not wrap ErrRejected or ErrUnknownPayment, the outcome is unknown until
// Lookup tells. (A NotDoneError had no effect.) A decline is a Payment with Status Declined, not an
// error.
type Provider interface {
	// Check refuses malformed options before anything is charged. The error wraps ErrBadOptions.
	Check(options json.RawMessage) error
	// Authorize reserves the money. A provider that cannot reserve money takes it and returns
	// Status Captured.
	Authorize(ctx context.Context, c Charge) (Payment, error)
	// Capture takes the authorized money. Repeating it is no error.
	Capture(ctx context.Context, c Call) (Payment, error)
	// Void gives up an authorization and, where the provider can, prevents a later one under the
	// same Charge. Repeating it is no error, nor is voiding a declined payment. ErrUnknownPayment:
	// there is no payment, but one may still be made. ErrWrongState: the payment was captured.
	Void(ctx context.Context, c Call) (Payment, error)
	// Refund returns Call.Amount of captured money, once for each Call.Key. While the money is
	// under way, Payment.Returning includes it; Lookup tells when it has arrived. ErrRejected: the
	// amount is more than is left, or differs from the earlier one under the same Key.
	// ErrWrongState: the payment was not captured. *RefundFailedError: the refund made under this
	// Key has failed.
	Refund(ctx context.Context, c Call) (Payment, error)
	// Lookup finds a payment by its id or, without one, by the charge's key. ErrUnknownPayment:
	// there is none.
	Lookup(ctx context.Context, c Charge) (Payment, error)
}

// Notice is a message that a provider sends by itself: its webhook.
type Notice struct {
	ID      string  // the same each time the notice is sent
	Charge  string  // the Key of the payment's Charge; empty: the payment is not Usher's
	Payment Payment // the payment when the notice was made; it may have changed since
	// RefundFailed says that a refund has failed, perhaps long after it had succeeded. nil: the
	// notice is about something else. Charge may then be empty if Payment has the ID.
	RefundFailed *RefundFailedError
}

// Believer is a Provider that does not verify that money was taken, but believes its caller. So buyers may not pay with it.
type Believer interface {
	Provider
	// BelievesCaller only marks the provider, and does nothing.
	BelievesCaller()
}

// Notifier is a Provider that sends notices.
type Notifier interface {
	Provider
	// ReadNotice verifies and reads a notice. It compares the signature of the raw body in constant
	// time, and accepts a timestamp at most five minutes from now. The error wraps ErrBadNotice.
	ReadNotice(h http.Header, body []byte, now time.Time) (Notice, error)
}
