package payment

import (
	"errors"
	"fmt"
	"time"
)

// Errors that providers return. After any other error the outcome of the call is unknown.
var (
	// ErrRejected: the provider refuses the call and would refuse it again. The call reserved, took
	// and refunded nothing.
	ErrRejected = errors.New("payment: rejected by the provider")
	// ErrUnknownPayment: the provider has no such payment.
	ErrUnknownPayment = errors.New("payment: no such payment")
	// ErrBadNotice: a notice was refused. The error that wraps it says why: signature, age or
	// format.
	ErrBadNotice = errors.New("payment: invalid provider webhook")

	// ErrBadOptions (a kind of ErrRejected): Charge.Options are invalid, see OptionError. Nothing
	// was charged.
	ErrBadOptions error = rejection("payment: bad options")
	// ErrWrongState (a kind of ErrRejected): the payment's state does not allow the call, e.g. the
	// capture of a voided payment. Nothing changed.
	ErrWrongState error = rejection("payment: the state of the payment does not allow this")
	// ErrKeyReused (a kind of ErrRejected): the key was used before, for another amount. This call
	// did nothing.
	ErrKeyReused error = rejection("payment: the key was used for a different amount")
)

// NotDoneError says that a call had no effect: it was never sent, or the provider did not start on
// it, e.g. because of a rate limit. The caller can repeat it unchanged, without a Lookup first.
type NotDoneError struct {
	After time.Duration // how long the provider wants no further call; 0: it does not say
	Err   error         // why the call had no effect
}

// Error says why the call had no effect.
func (e *NotDoneError) Error() string {
	return fmt.Sprintf("payment: the call had no effect: %v", e.Err)
}

// Unwrap returns Err.
func (e *NotDoneError) Unwrap() error { return e.Err }

// BusyError says that the outcome of a call is unknown, and that the provider wants no further call
// for a while.
type BusyError struct {
	After time.Duration // how long the provider wants no further call
	Err   error
}

// Error says what happened, and how long to wait.
func (e *BusyError) Error() string {
	return fmt.Sprintf("%v; the provider asks for no further calls for %v", e.Err, e.After)
}

// Unwrap returns Err.
func (e *BusyError) Unwrap() error { return e.Err }

// RefundFailedError (a kind of ErrRejected) says that a refund was made and then failed: the
// buyer's bank returned the money, or the provider could not send it. The shop has the money, and
// its staff must return it in another way: checkout does not repeat the refund.
type RefundFailedError struct {
	Refund string // the provider's id of the refund
	Amount Money
	Reason string // in the provider's words, for operators
}

// Error names the refund, its amount and the reason.
func (e *RefundFailedError) Error() string {
	return fmt.Sprintf("payment: refund %s of %v failed: %s", e.Refund, e.Amount, e.Reason)
}

// Unwrap returns ErrRejected.
func (e *RefundFailedError) Unwrap() error { return ErrRejected }

// OptionError says what is wrong with a payment object. It wraps ErrBadOptions.
type OptionError struct {
	Field   string // of the object, e.g. "delay_ms"; "": the whole object
	Problem string // e.g. "must be a whole number"
}

// Error names the field and the problem.
func (e *OptionError) Error() string {
	if e.Field == "" {
		return fmt.Sprintf("%v: payment: %s", ErrBadOptions, e.Problem)
	}
	return fmt.Sprintf("%v: payment.%s %s", ErrBadOptions, e.Field, e.Problem)
}

// Unwrap returns ErrBadOptions.
func (e *OptionError) Unwrap() error { return ErrBadOptions }

// rejection is an error that wraps ErrRejected.
type rejection string

// Error returns the text.
func (r rejection) Error() string { return string(r) }

// Unwrap returns ErrRejected.
func (rejection) Unwrap() error { return ErrRejected }
