package payment

import (
	"errors"
	"fmt"
	"time"
)

// Errors that providers return. After any other error the outcome of the call is unknown.
var (
	// ErrRejected: the provider rejected the call, and a retry would fail too. Nothing was authorized, captured or
	// refunded.
	ErrRejected = errors.New("payment: rejected by the provider")
	// ErrUnknownPayment: the provider has no such payment.
	ErrUnknownPayment = errors.New("payment: no such payment")
	// ErrBadNotice: a provider webhook was rejected. The wrapping error says why: signature, timestamp or format.
	ErrBadNotice = errors.New("payment: invalid provider webhook")

	// ErrBadOptions (a kind of ErrRejected): Charge.Options are invalid, see OptionError. Nothing
	// was charged.
	ErrBadOptions error = rejection("payment: bad options")
	// ErrWrongState (a kind of ErrRejected): the payment's state does not allow the call, e.g. the
	// capture of a voided payment. Nothing changed.
	ErrWrongState error = rejection("payment: the state of the payment does not allow this")
	// ErrKeyReused (a kind of ErrRejected): the key was used before with a different amount. This call did nothing.
	ErrKeyReused error = rejection("payment: the key was used for a different amount")
)

// NotDoneError reports that a call had no effect, e.g. because of a rate limit. The caller can retry it unchanged, without a Lookup.
type NotDoneError struct {
	After time.Duration // how long the provider asks callers to back off; 0 if unspecified
	Err   error         // why the call had no effect
}

func (e *NotDoneError) Error() string {
	return fmt.Sprintf("payment: the call had no effect: %v", e.Err)
}

func (e *NotDoneError) Unwrap() error { return e.Err }

// BusyError reports that the outcome of a call is unknown, and that the provider asks callers to back off.
type BusyError struct {
	After time.Duration // how long to back off
	Err   error
}

func (e *BusyError) Error() string {
	return fmt.Sprintf("%v; the provider asks for no further calls for %v", e.Err, e.After)
}

func (e *BusyError) Unwrap() error { return e.Err }

// RefundFailedError is an ErrRejected for a refund that was issued and then failed. The shop still has the money, and staff must
// refund the buyer another way. Checkout does not retry.
type RefundFailedError struct {
	Refund string // the provider's id of the refund
	Amount Money
	Reason string // the provider's explanation, for operators
}

func (e *RefundFailedError) Error() string {
	return fmt.Sprintf("payment: refund %s of %v failed: %s", e.Refund, e.Amount, e.Reason)
}

func (e *RefundFailedError) Unwrap() error { return ErrRejected }

// OptionError describes an invalid payment object. It wraps ErrBadOptions.
type OptionError struct {
	Field   string // of the object, e.g. "delay_ms"; "": the whole object
	Problem string // e.g. "must be an integer"
}

func (e *OptionError) Error() string {
	if e.Field == "" {
		return fmt.Sprintf("%v: payment: %s", ErrBadOptions, e.Problem)
	}
	return fmt.Sprintf("%v: payment.%s %s", ErrBadOptions, e.Field, e.Problem)
}

func (e *OptionError) Unwrap() error { return ErrBadOptions }

type rejection string

func (r rejection) Error() string { return string(r) }

func (rejection) Unwrap() error { return ErrRejected }
