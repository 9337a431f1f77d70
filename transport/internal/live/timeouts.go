package live

import (
	"context"
	"sync/atomic"
	"time"
)

// Every request that a websocket's reader handles needs a deadline. A timer and a context for each would cost more than most of the
// requests. So all requests of a server that begin at about the same time share one context with a deadline, and each adds its own
// values, such as its caller.

// withAskTimeout returns the context for a request that the reader handles itself. It has the values of ctx, and ends after
// askTimeout or with the Server. The end of the websocket does not cancel it, since the reader itself notices that end.
func (c *conn) withAskTimeout(ctx context.Context) context.Context {
	shared := c.server.timeouts.Load()
	if shared == nil || time.Since(shared.began) > timeoutShared {
		shared = &timeout{began: time.Now()}
		shared.Context, shared.cancel = context.WithTimeout(c.server.ctx, askTimeout)
		c.server.timeouts.Store(shared)
	}
	return withValues{shared.Context, ctx}
}

// timeoutShared is how long new requests keep getting the same deadline.
const timeoutShared = 100 * time.Millisecond

// timeout is a context that ends askTimeout after it began.
type timeout struct {
	context.Context
	cancel context.CancelFunc // never called, since the deadline or the Server ends the context
	began  time.Time
}

// timeouts holds the newest shared context. Two readers may replace it at the same time, which costs only an extra timer.
type timeouts struct{ atomic.Pointer[timeout] }

// withValues has the deadline and cancellation of one context, and also the values of another.
type withValues struct {
	context.Context
	values context.Context
}

func (c withValues) Value(key any) any {
	// The shared context comes first. Package context calls Value to find the parent whose cancellation a child must follow.
	if value := c.Context.Value(key); value != nil {
		return value
	}
	return c.values.Value(key)
}
