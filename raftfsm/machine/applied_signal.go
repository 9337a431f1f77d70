package machine

import (
	"sync"
	"sync/atomic"
)

// This file lets goroutines wait until the FSM has applied more entries of its log.

// Watch lets the caller wait for entries to be applied, until it calls unwatch. more returns a channel that is closed when the next
// entry has been applied.
func (f *FSM) Watch() (more func() <-chan struct{}, unwatch func()) {
	f.signal.waiting.Add(1)
	return f.signal.more, func() { f.signal.waiting.Add(-1) }
}

// Watchers returns the number of Watch calls that have not ended.
func (f *FSM) Watchers() int { return int(f.signal.waiting.Load()) }

// appliedSignal wakes goroutines that wait for entries to be applied. While none waits, it costs the
// state machine one atomic load per entry.
type appliedSignal struct {
	waiting atomic.Int32
	mu      sync.Mutex
	next    chan struct{} // closed when the next entry has been applied; nil: nobody waits on it
}

// raise wakes the waiting goroutines. It is called after each entry, whether it was applied or halted the replica.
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

// more returns a channel that is closed when the next entry has been applied.
func (s *appliedSignal) more() <-chan struct{} {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.next == nil {
		s.next = make(chan struct{})
	}
	return s.next
}
