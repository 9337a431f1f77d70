package live

import (
	"context"
	"sync/atomic"
	"time"
)

// A timer and a context for each request would cost more than most requests do. So all that begin at about the same time share
// one deadline.

// withAskTimeout returns a context with the values of ctx, which ends after askTimeout or with the Server. The end of the
// websocket does not cancel it, since the reader itself notices that.
func (c *conn) withAskTimeout(ctx context.Context) context.Context {
	shared := c.server.timeouts.Load()
	if shared == nil || time.Since(shared.began) > timeoutShared {
		shared = &timeout{began: time.Now()}
		shared.Context, shared.cancel = context.WithTimeout(c.server.ctx, askTimeout)
		c.server.timeouts.Store(shared)
	}
	return withValues{shared.Context, ctx}
}

const timeoutShared = 100 * time.Millisecond

type timeout struct {
	context.Context
	cancel context.CancelFunc // never called, since the deadline or the Server ends the context
	began  time.Time
}

// timeouts may be replaced by two readers at once, which costs only an extra timer.
type timeouts struct{ atomic.Pointer[timeout] }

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
