package machine

import (
	"sync"
	"sync/atomic"
)

// Watch lets the caller wait for entries until it calls unwatch. more returns a channel that is closed after the next applied entry.
func (f *FSM) Watch() (more func() <-chan struct{}, unwatch func()) {
	f.signal.waiting.Add(1)
	return f.signal.more, func() { f.signal.waiting.Add(-1) }
}

// Watchers returns the number of Watch calls that have not ended.
func (f *FSM) Watchers() int { return int(f.signal.waiting.Load()) }

// appliedSignal wakes goroutines that wait for entries. While none waits, it costs one atomic load per entry.
type appliedSignal struct {
	waiting atomic.Int32
	mu      sync.Mutex
	next    chan struct{} // nil while nobody waits on it
}

// raise is called after each entry, whether it was applied or halted the replica.
func (s *appliedSignal) raise() {
	if s.waiting.Load() == 0 {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.next != nil {
		close(s.next)
		s.next = nil
	}
}

func (s *appliedSignal) more() <-chan struct{} {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.next == nil {
		s.next = make(chan struct{})
	}
	return s.next
}
