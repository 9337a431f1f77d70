package payment

// Limits bounds the rate of calls to a provider, for all nodes together.
type Limits struct {
	PerSecond float64 // requests per second; 0 means no limit
	PerKind   float64 // requests of one kind per second; 0 means that only PerSecond applies
	// Kinds lists the kinds of requests that each call usually makes, one request per entry. Its
	// keys are "authorize", "capture", "void", "refund" and "lookup". A call that is missing here
	// makes one request, of a kind of its own.
	Kinds map[string][]string
}

// Limited is a Provider with a rate limit. Checkout queues its calls to stay below the limit. Calls that a buyer is
// waiting for have priority; while there are any, other calls get a small share of the rate.
type Limited interface {
	Provider
	// Limits returns the same value on every call.
	Limits() Limits
}
