package payment

import (
	"context"
	"time"
)

// Limits bounds the calls to a provider, for all nodes together.
type Limits struct {
	PerSecond float64 // requests per second; 0 means no limit
	PerKind   float64 // requests of one kind per second; 0 means that only PerSecond applies
	// Kinds lists the kinds of requests that each call usually makes, one request per entry. Its keys are "authorize",
	// "capture", "void", "refund", "lookup", "notices", "disputes" and "payments". A call that is missing here makes one
	// request, of a kind of its own. "lookup by key" and "void by key" are for calls without a PaymentID, if those need more
	// requests.
	Kinds  map[string][]string
	AtOnce int // calls in flight, if there is a PerSecond; 0 means no limit
}

// Limited is a Provider with a rate limit, below which checkout queues its calls. Buyers who have paid go first, then those who
// want to pay. While any wait, other calls get a small share.
type Limited interface {
	Provider
	// Limits returns the same value on every call.
	Limits() Limits
}

// NoticeLister is a Limited provider that can list its recent webhooks. Checkout polls the list, since the limit may be too low
// to poll each pending payment often, and webhooks may be lost.
type NoticeLister interface {
	Limited
	// RecentNotices returns the webhooks since a time that report a payment as authorized, captured or declined.
	RecentNotices(ctx context.Context, since time.Time) ([]Notice, error)
}
