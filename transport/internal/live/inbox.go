package live

import (
	"context"
	"sync"
	"time"
)

// inbox has the requests of connections to a hub, in order. Its size is bounded because clients' frames are
// rate-limited.
type inbox[T any] struct {
	mu   sync.Mutex
	ops  []T
	rung chan struct{} // capacity 1: there is something to do
}

func newInbox[T any]() inbox[T] { return inbox[T]{rung: make(chan struct{}, 1)} }

// post adds a request and wakes the hub. Any goroutine may call it.
func (b *inbox[T]) post(op T) {
	b.postQuietly(op)
	b.ring()
}

// postQuietly adds a request for the hub's next tick.
func (b *inbox[T]) postQuietly(op T) {
	b.mu.Lock()
	b.ops = append(b.ops, op)
	b.mu.Unlock()
}

// ring wakes the hub.
func (b *inbox[T]) ring() {
	select {
	case b.rung <- struct{}{}:
	default: // already rung
	}
}

func (b *inbox[T]) take() []T {
	b.mu.Lock()
	defer b.mu.Unlock()
	ops := b.ops
	b.ops = nil
	return ops
}

// wait waits for pause. It returns false if the context ends first.
func wait(ctx context.Context, pause time.Duration) bool {
	timer := time.NewTimer(pause)
	defer timer.Stop()
	select {
	case <-timer.C:
		return true
	case <-ctx.Done():
		return false
	}
}
