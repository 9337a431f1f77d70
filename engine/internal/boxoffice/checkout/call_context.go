package checkout

import (
	"context"
	"sync"
	"time"
)

// callContext is a lazy context.WithDeadline. It sets no timer and does not register with its parent until somebody waits for it,
// which a provider that responds from memory never does. The parent must have no deadline.
type callContext struct {
	parent   context.Context
	deadline time.Time

	mu        sync.Mutex
	cancelled bool
	real      context.Context // nil until it is needed
	stop      context.CancelFunc
}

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
