package payment

import (
	"context"
	"time"
)

// FailedRefund is a refund that has failed, possibly long after it was reported as successful.
type FailedRefund struct {
	RefundFailedError
	PaymentID string
	Charge    string // the idempotency key with which Usher created the payment
	Call      string // the idempotency key with which Usher requested the refund, or empty if it is unknown
	At        time.Time
}

// RefundWatcher is a Provider that can list failed refunds.
type RefundWatcher interface {
	Provider
	// FailedRefunds returns the unresolved failed refunds of recent weeks that the provider knows of, oldest first.
	FailedRefunds(ctx context.Context) ([]FailedRefund, error)
	// SeeTo marks a failed refund as resolved: staff refunded the buyer without the provider, or decided not to.
	// FailedRefunds then omits it. how is a human-readable note. The call is idempotent.
	SeeTo(ctx context.Context, refund, how string) error
}
