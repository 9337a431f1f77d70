package replicas

import "sync/atomic"

// Signal wakes callers when a hold's payment has advanced or a booking has changed. The zero value is ready to use. While nobody
// waits, Raise costs two atomic loads.
type Signal struct {
	groups   [MaxGroups + 1]Latch
	anyGroup Latch
}

// Raise is every local replica's raftfsm.Config.OnCheckoutsChanged.
func (s *Signal) Raise(group int) {
	s.groups[group].Open()
	s.anyGroup.Open()
}

// Group returns a channel that the group's next Raise closes. Take it before reading the group, so that no change is missed.
func (s *Signal) Group(group int) <-chan struct{} { return s.groups[group].Wait() }

func (s *Signal) AnyGroup() <-chan struct{} { return s.anyGroup.Wait() }

// Latch wakes waiters by closing a shared channel. The first waiter creates the channel, so Open is cheap while nobody waits. The
// zero value is ready to use.
type Latch struct{ armed atomic.Pointer[chan struct{}] }

func (l *Latch) Open() {
	if l.armed.Load() == nil {
		return
	}
	if ch := l.armed.Swap(nil); ch != nil {
		close(*ch)
	}
}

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
