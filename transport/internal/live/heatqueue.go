package live

// sendHeat queues a heat frame. Heat matters least, and may fill only half of the queue. sendHeat returns false if the
// subscription has missed a heat frame, now or before, and so needs the whole heat in a fresh frame.
func (c *conn) sendHeat(s *sub, f frame) bool {
	f.sub = s
	f.heat = true
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.ending != nil || s.unsubscribed {
		return true // nobody needs the frame any more
	}
	if s.missedHeat && !f.fresh {
		return false
	}
	exceedsHalf := c.bytes > 0 && c.bytes+f.size > c.server.limits.QueueBytes/2
	if exceedsHalf {
		s.missedHeat = true
		c.server.metrics.dropped.Inc()
		return false
	}
	s.missedHeat = false
	c.enqueue(f)
	return true
}

// dropHeatFrames requires mu.
func (c *conn) dropHeatFrames() {
	c.dropFrames(func(queued frame) bool { return queued.heat }, func(s *sub) { s.missedHeat = true })
}
