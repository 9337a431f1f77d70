package checkout

import (
	"context"
	"sync"
	"time"
)

// callContext is the context of one call to a payment provider. It behaves like context.WithDeadline, but is lazy: it sets no timer
// and does not register with its parent until somebody waits for it, which a provider that responds from memory never does. The parent
// must have no deadline.
type callContext struct {
	parent   context.Context
	deadline time.Time

	mu        sync.Mutex
	cancelled bool
	real      context.Context // nil until it is needed
	stop      context.CancelFunc
}

// started creates the real context on first use, and returns it.
func (c *callContext) started() context.Context {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.real == nil {
		c.real, c.stop = context.WithDeadline(c.parent, c.deadline)
		if c.cancelled {
			c.stop()
		}
	}
	return c.real
}

func (c *callContext) cancel() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.cancelled = true
	if c.real != nil {
		c.stop()
	}
}

// Deadline, Done, Value and Err implement context.Context.
func (c *callContext) Deadline() (time.Time, bool) { return c.deadline, true }
func (c *callContext) Done() <-chan struct{}       { return c.started().Done() }
func (c *callContext) Value(key any) any           { return c.started().Value(key) }
func (c *callContext) Err() error {
	c.mu.Lock()
	untouched := c.real == nil && !c.cancelled
	c.mu.Unlock()
	if untouched && c.parent.Err() == nil && time.Until(c.deadline) > 0 {
		return nil
	}
	return c.started().Err()
}
