package txn

import (
	"context"
	"errors"

	"github.com/usherhq/usher/internal/serving"
)

// Swap makes a write atomic with the precondition in ctx, if there is one. requireVersion reads the resource's version, and makes
// write fail with conflict if it has another by then.
func Swap(ctx context.Context, requireVersion, write func() error, conflict error) error {
	precondition := serving.PreconditionFrom(ctx)
	if precondition == nil {
		return write()
	}
	for {
		if err := requireVersion(); err != nil {
			return err
		}
		if err := precondition(); err != nil {
			return err
		}
		if err := write(); !errors.Is(err, conflict) {
			return err
		}
	}
}
