package payment

import (
	"context"
	"time"
)

// ErrDisputed is an ErrRejected for the refund of a disputed payment. The buyer's bank has returned the money, so nobody must
// refund it another way.
var ErrDisputed error = rejection("payment: the payment is disputed")

// DisputeStatus is the state of a dispute.
type DisputeStatus string

// The states of a dispute.
const (
	DisputeOpen DisputeStatus = "open" // the bank has taken the money, and has yet to decide
	DisputeWon  DisputeStatus = "won"  // the organizer has the money back
	DisputeLost DisputeStatus = "lost" // the buyer keeps the money
)

// Dispute is a chargeback. An inquiry that moves no money is not one.
type Dispute struct {
	ID        string
	PaymentID string
	Charge    string // the Key of the payment's Charge; empty: unknown, or the payment is not Usher's
	Status    DisputeStatus
	Amount    Money
	Reason    string    // the provider's word, for staff
	RespondBy time.Time // deadline for evidence; zero: unknown
}

// DisputeLister is a Provider that knows of disputes. Checkout asks it when a Payment is Disputed, after ErrDisputed, and once
// an hour.
type DisputeLister interface {
	Provider
	// Disputes returns the present state of a payment's disputes. With an empty id it returns all that may still change.
	Disputes(ctx context.Context, paymentID string) ([]Dispute, error)
}
