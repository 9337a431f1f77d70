package serving

import (
	"context"
	"errors"
)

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

// Swap makes a write while p holds. read notes the resource's version, and write fails with conflict if it has another by then.
func (p Precondition) Swap(read, write func() error, conflict error) error {
	for {
		if err := read(); err != nil {
			return err
		}
		if err := p(); err != nil {
			return err
		}
		if err := write(); !errors.Is(err, conflict) {
			return err
		}
	}
}
