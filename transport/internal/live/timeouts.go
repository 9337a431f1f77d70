package live

import (
	"context"
	"sync/atomic"
	"time"
)

// timeoutShared is for how long new requests get the same deadline. A timer and a context for each would cost more than most requests.
const timeoutShared = 100 * time.Millisecond

type timeout struct {
	context.Context
	cancel context.CancelFunc // not needed: the deadline or the Server ends it
	began  time.Time
}

// timeouts has the newest timeout context, which requests share for timeoutShared.
type timeouts struct{ atomic.Pointer[timeout] }

// withAskTimeout returns the context for a request that the reader handles itself. It has the values of ctx, and ends after
// askTimeout or with the Server. A websocket's life does not cancel it, since it is the reader that notices the end.
func (c *conn) withAskTimeout(ctx context.Context) context.Context {
	t := c.server.timeouts.Load()
	if t == nil || time.Since(t.began) > timeoutShared {
		t = &timeout{began: time.Now()}
		t.Context, t.cancel = context.WithTimeout(c.server.ctx, askTimeout)
		c.server.timeouts.Store(t)
	}
	return withValues{t.Context, ctx}
}

// withValues has the deadline and cancellation of one context, and also the values of another.
type withValues struct {
	context.Context
	values context.Context
}

func (c withValues) Value(key any) any {
	if v := c.Context.Value(key); v != nil { // in this way package context finds what cancels a child
		return v
	}
	return c.values.Value(key)
}
