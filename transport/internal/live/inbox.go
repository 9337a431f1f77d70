package live

import (
	"context"
	"sync"
	"time"
)

// inbox holds the requests to a hub, in order. Its size is bounded because clients' frames are rate-limited.
type inbox[T any] struct {
	mu    sync.Mutex
	ops   []T
	woken chan struct{}
}

func newInbox[T any]() inbox[T] { return inbox[T]{woken: make(chan struct{}, 1)} }

func (b *inbox[T]) post(op T) {
	b.postQuietly(op)
	b.wake()
}

// postQuietly leaves the request for the hub's next tick.
func (b *inbox[T]) postQuietly(op T) {
	b.mu.Lock()
	b.ops = append(b.ops, op)
	b.mu.Unlock()
}

func (b *inbox[T]) wake() {
	select {
	case b.woken <- struct{}{}:
	default:
	}
}

// take must be called only by the hub's goroutine.
func (b *inbox[T]) take() []T {
	b.mu.Lock()
	defer b.mu.Unlock()
	ops := b.ops
	b.ops = nil
	return ops
}

// wait returns false if the context ends first.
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
