package live

// Heat frames, which show how contested an event's seats are, matter less than anything else in a connection's queue. They may
// fill only half of the queue, and are dropped first when it is full.

// sendHeat queues a heat frame, unless that would fill more than half of the queue. It returns false if the subscription has missed
// a heat frame, now or before. The subscription then needs the whole heat, in a frame that is marked as fresh. The event's hub
// calls it.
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

// dropHeatFrames drops all heat frames from a full queue. The caller holds mu.
func (c *conn) dropHeatFrames() {
	c.dropFrames(func(queued frame) bool { return queued.heat }, func(s *sub) { s.missedHeat = true })
}
