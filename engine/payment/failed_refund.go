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
	// Replaced is the part of Amount that staff have refunded again at the provider, or all of it after SeeTo. Only CheckRefunds sets it.
	Replaced int64
}

// RefundWatcher is a Provider that can list failed refunds. Usher records them, and their money is owed to the buyer until staff pay it out.
type RefundWatcher interface {
	Provider
	// FailedRefunds returns the failed refunds of recent weeks, oldest first. It omits those that are resolved, unless the provider is a
	// RefundChecker. With an error, it may return some of them.
	FailedRefunds(ctx context.Context) ([]FailedRefund, error)
	// SeeTo marks a failed refund as resolved: staff refunded the buyer without the provider, or decided not to.
	// how is a human-readable note. The call is idempotent.
	SeeTo(ctx context.Context, refund, how string) error
}

// RefundChecker is a RefundWatcher at which staff can replace a failed refund with a new one, so that they need not pay it out.
type RefundChecker interface {
	RefundWatcher
	// CheckRefunds returns all failed refunds that Usher had requested for a payment, however old. known has the Refund and At of those
	// that Usher has heard of, for a provider that forgets when a refund has failed.
	CheckRefunds(ctx context.Context, paymentID string, known []FailedRefund) ([]FailedRefund, error)
}
