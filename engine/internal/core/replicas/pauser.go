package replicas

import "context"

// A server may limit how many calls run at once. A call gives up its turn while it waits for replication, and takes it again
// afterwards. The functions here report that to the Pauser in the context, and do nothing without one.

// Pauser is told when a call begins to wait, and when it wants to go on. Resume may block, and its error ends the call.
type Pauser interface {
	Pause()
	Resume(context.Context) error
}

// meter is the method that an engine.Meter adds to a Pauser.
type meter interface {
	Use(ctx context.Context, bytes int) error
}

type pauserKey struct{}

// WithPauser returns a context whose calls tell p of their waits.
func WithPauser(ctx context.Context, p Pauser) context.Context {
	return context.WithValue(ctx, pauserKey{}, p)
}

// Pause gives up the turn of a call that is about to wait.
func Pause(ctx context.Context) {
	if p, ok := ctx.Value(pauserKey{}).(Pauser); ok {
		p.Pause()
	}
}

// Resume waits until a call has its turn again.
func Resume(ctx context.Context) error {
	if p, ok := ctx.Value(pauserKey{}).(Pauser); ok {
		return p.Resume(ctx)
	}
	return nil
}

// Acquire takes a lock, which is a channel with a buffer of one element. If the call must wait for the lock, it gives up its turn
// meanwhile, since the lock's holder may be waiting for a turn. After an error the lock is not held.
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
	if m, ok := ctx.Value(pauserKey{}).(meter); ok {
		return m.Use(ctx, bytes)
	}
	return nil
}
