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

// Count has a different meaning for each command. Callers read it through the methods below, which say for which commands.

// Changed returns how many things a command changed: seats for Block and Allot, holds for Expire, dead letters for SetAside,
// invitations for waitroom.Invite. It is 1 or 0 for EndPayment, and for the commands of the directory that can be retried.
func (r *Result) Changed() int { return int(r.Count) }

// GrantedItem returns the index of the item that a Claim with Any was granted.
func (r *Result) GrantedItem() int { return int(r.Count) }

// PricedAtSettings returns the version of the event's settings under which a claim of one item was granted.
func (r *Result) PricedAtSettings() uint32 { return r.Count + 1 }

// HolderSeats returns how many seats the holder already has, if the error is inventory.ErrLimitExceeded.
func (r *Result) HolderSeats() int { return int(r.Count) }

// Declined reports whether the idempotency key of a Pay or Book belongs to a payment that was declined.
func (r *Result) Declined() bool { return r.Count == 1 }

// PendingMove returns the number of the move that waits for its payment after a boxoffice.MoveBooking; 0: the move is complete.
func (r *Result) PendingMove() uint32 { return r.Count }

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
