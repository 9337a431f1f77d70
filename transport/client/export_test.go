package client

import "runtime"

// Occupy takes all slots of the current server, so that calls queue. queued waits until n calls do, and release lets them leave.
func (c *Client) Occupy() (queued func(n int), release func()) {
	s := c.cluster.current.Load()
	await := func(condition func() bool) {
		for done := false; !done; runtime.Gosched() {
			s.queue.mu.Lock()
			done = condition()
			s.queue.mu.Unlock()
		}
	}
	await(func() bool {
		if s.queue.busy > 0 {
			return false
		}
		s.queue.busy = slots
		return true
	})
	queued = func(n int) { await(func() bool { return len(s.queue.waiting) == n }) }
	release = func() {
		for range slots {
			s.passSlot()
		}
	}
	return queued, release
}

// ForgetChecks makes a routine check of each server due.
func (c *Client) ForgetChecks() {
	for _, s := range c.cluster.servers {
		s.health.mu.Lock()
		s.health.checkedAt = s.health.checkedAt.Add(-routineCheck)
		s.health.mu.Unlock()
	}
}

// WithoutGreeting lets the first call meet a test's faults.
func (c *Client) WithoutGreeting() *Client {
	c.cluster.greeted.Store(true)
	return c
}
