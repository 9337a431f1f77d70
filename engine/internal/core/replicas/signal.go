package replicas

import "sync/atomic"

// Signal wakes callers that wait for a change in a group, a set of events with one Raft log. Two kinds of changes raise it: the payment
// for a hold has advanced, or a booking has changed. The zero value is ready to use. While nobody waits, Raise costs two atomic loads,
// regardless of the number of groups.
type Signal struct {
	groups   [MaxGroups + 1]Latch
	anyGroup Latch
}

// Raise reports that a group has changed. Every replica of this process calls it, as its raftfsm.Config.OnCheckoutsChanged.
func (s *Signal) Raise(group int) {
	s.groups[group].Open()
	s.anyGroup.Open()
}

// Group returns a channel that the next Raise of the group closes. Take the channel first, then
// read the group, then wait. A change after the read then closes the channel.
func (s *Signal) Group(group int) <-chan struct{} { return s.groups[group].Wait() }

// AnyGroup returns a channel that the next Raise of any group closes.
func (s *Signal) AnyGroup() <-chan struct{} { return s.anyGroup.Wait() }

// Latch wakes any number of waiters by closing a channel that they share. The first waiter creates the channel, so Open is cheap
// while nobody waits. The zero value is ready to use.
type Latch struct{ armed atomic.Pointer[chan struct{}] }

// Open wakes all who wait.
func (l *Latch) Open() {
	if l.armed.Load() == nil {
		return
	}
	if ch := l.armed.Swap(nil); ch != nil {
		close(*ch)
	}
}

// Wait returns a channel that the next Open closes.
func (l *Latch) Wait() <-chan struct{} {
	for {
		if ch := l.armed.Load(); ch != nil {
			return *ch
		}
		ch := make(chan struct{})
		if l.armed.CompareAndSwap(nil, &ch) {
			return ch
		}
	}
}
