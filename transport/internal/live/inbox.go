package live

import (
	"context"
	"sync"
	"time"
)

// A hub, the goroutine that serves all subscribers of an event or a waiting room, owns its state and uses no lock for it. Other
// goroutines reach it only through its inbox.

// inbox holds the requests of connections to a hub, in order. Its size is bounded because clients' frames are rate-limited.
type inbox[T any] struct {
	mu    sync.Mutex // guards ops
	ops   []T
	woken chan struct{} // holds a value while the hub has something to do; its capacity is 1
}

func newInbox[T any]() inbox[T] { return inbox[T]{woken: make(chan struct{}, 1)} }

// post adds a request and wakes the hub. Any goroutine may call it.
func (b *inbox[T]) post(op T) {
	b.postQuietly(op)
	b.wake()
}

// postQuietly adds a request without waking the hub, which finds it in its next tick.
func (b *inbox[T]) postQuietly(op T) {
	b.mu.Lock()
	b.ops = append(b.ops, op)
	b.mu.Unlock()
}

// wake wakes the hub.
func (b *inbox[T]) wake() {
	select {
	case b.woken <- struct{}{}:
	default: // a wake-up is already pending
	}
}

// take removes and returns all requests. Only the hub's goroutine calls it.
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
