package payment

import (
	"context"
	"time"
)

// Listed is a payment in a provider's list. Its Charge is set, and its Refunded includes refunds that are in progress.
type Listed struct {
	Payment
	CreatedAt time.Time
}

// Lister is a Provider that can list its payments, which shows what Usher has forgotten after a restore from a backup.
type Lister interface {
	Provider
	// Payments returns one page of the payments for Usher's charges that were created or refunded since a time, in their
	// present state. after is empty for the first page, and otherwise the next of the previous page; next is empty on the
	// last one. A page may be empty, and a payment may be on several. The error for any other cursor wraps ErrRejected.
	Payments(ctx context.Context, since time.Time, after string) (page []Listed, next string, err error)
}
