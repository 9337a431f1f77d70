package serving

import "context"

// Precondition returns an error if a write's resource is not as its caller has seen it. It reads what the leader has.
type Precondition func() error

type preconditionKey struct{}

// WithPrecondition returns a context whose writes check p again where the log can make that atomic.
func WithPrecondition(ctx context.Context, p Precondition) context.Context {
	return context.WithValue(ctx, preconditionKey{}, p)
}

func PreconditionFrom(ctx context.Context) Precondition {
	p, _ := ctx.Value(preconditionKey{}).(Precondition)
	return p
}
