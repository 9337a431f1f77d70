package shard

import (
	"errors"

	"github.com/usherhq/usher/shard/inventory"
)

// Result is the result of a command. It holds no reference into the state, so the caller may keep
// it. Commands append to Conflicts, so a reused Result needs no new allocation.
type Result struct {
	inventory.Outcome
	More   bool        // Expire: the limit was reached, and there may be more to do
	Bundle BundleState // Decide, Resolve, Begin, Ack: the bundle's state after the command
	// Checkout is the checkout's state after the command: Pay (Number is the checkout's number), and
	// Settle, EndPayment and CancelSeats (Number is the booking's number).
	Checkout CheckoutState
}

// Reset makes r the empty result of a command at the time now. It keeps the memory of Conflicts.
func (r *Result) Reset(now int64) {
	*r = Result{Outcome: inventory.Outcome{Now: now, Conflicts: r.Conflicts[:0]}}
}

// Errors of a group's commands, besides those of package inventory. Higher packages export both under the
// same names.
var (
	ErrUnknownEvent    = errors.New("usher: no such event")
	ErrEventExists     = errors.New("usher: the event exists already")
	ErrUnknownChart    = errors.New("usher: the event's chart has not arrived in its group")
	ErrUnknownBundle   = errors.New("usher: no such bundle")
	ErrBundleEnded     = errors.New("usher: the bundle was given up")
	ErrPaymentOpen     = errors.New("usher: another payment of the hold is under way")
	ErrUnknownCheckout = errors.New("usher: no such checkout")
	ErrOtherPayment    = errors.New("usher: the checkout has another payment")
	ErrMoneyWanted     = errors.New("usher: the payment is still needed for seats")
	ErrRefundTooHigh   = errors.New("usher: the refund is higher than what is left of the amount")
)
