package live

type Queue struct {
	Frames int  // not being sent yet
	Bytes  int  // including the frames being sent
	Missed bool // frames were dropped; a snapshot will replace them
	Ending bool
}

// Queues returns the queue of each websocket, for tests.
func (l *Server) Queues() []Queue {
	l.mu.Lock()
	defer l.mu.Unlock()
	list := make([]Queue, 0, len(l.conns))
	for c := range l.conns {
		c.mu.Lock()
		list = append(list, Queue{
			Frames: len(c.queue),
			Bytes:  c.bytes,
			Missed: len(c.needSnapshots) > 0,
			Ending: c.ending != nil,
		})
		c.mu.Unlock()
	}
	return list
}

// HubCount returns how many events and waiting rooms are followed, for tests.
func (l *Server) HubCount() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return len(l.events) + len(l.rooms)
}
