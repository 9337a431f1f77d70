package replicas

import (
	"context"

	"github.com/usherhq/usher/internal/serving"
)

// A server may limit how many calls run at once, through a serving.Pauser in the context. A call gives up its turn while it waits
// for replication. Without a Pauser, these functions do nothing.

func Pause(ctx context.Context) {
	if p := serving.PauserFrom(ctx); p != nil {
		p.Pause()
	}
}

func Resume(ctx context.Context) error {
	if p := serving.PauserFrom(ctx); p != nil {
		return p.Resume(ctx)
	}
	return nil
}

// Acquire takes a lock, a channel of capacity one. It gives up the call's turn while it waits, since the lock's holder may be
// waiting for a turn. After an error the lock is not held.
func Acquire(ctx context.Context, lock chan struct{}) error {
	select {
	case lock <- struct{}{}:
		return nil
	default:
	}
	Pause(ctx)
	select {
	case lock <- struct{}{}:
	case <-ctx.Done():
		return ctx.Err()
	}
	err := Resume(ctx)
	if err != nil {
		<-lock
	}
	return err
}

// Use announces that a read is about to keep this many more bytes for its result. A long scan calls it between its steps, with 0 if
// it keeps nothing. It may wait for the call's turn, so the caller must hold no lock but one from Acquire.
func Use(ctx context.Context, bytes int) error {
	if m, ok := serving.PauserFrom(ctx).(serving.Meter); ok {
		return m.Use(ctx, bytes)
	}
	return nil
}
