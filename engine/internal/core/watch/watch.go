// Package watch notifies subscribers when an event's seats change.
//
// [Table] receives the changes from the state machines. [One] follows one event, [All] every event, and [Tracker] the records of
// single holders. [HeatViewer] and [HeatFrames] connect an event's viewers to its heat.
package watch

import (
	"slices"
	"sync"
	"sync/atomic"
)

type Event struct {
	Group int
	No    uint32
}

// Table holds all subscriptions. The state machines call Changed for every batch, so it must cost almost nothing when
// there are none.
type Table struct {
	count atomic.Int64 // of subscriptions; Changed reads it without the lock
	mu    sync.RWMutex
	ones  map[Event][]*One // the slices are replaced, never modified
	alls  []*All
}

func NewTable() *Table { return &Table{ones: make(map[Event][]*One)} }

type One struct {
	Signal chan struct{} // gets one value for one or more changes
	event  Event
}

func (t *Table) Follow(ev Event) *One { return t.FollowWith(ev, make(chan struct{}, 1)) }

// FollowWith is Follow with a signal that several events may share. The channel must have a buffer of one.
func (t *Table) FollowWith(ev Event, signal chan struct{}) *One {
	o := &One{Signal: signal, event: ev}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.ones[ev] = append(slices.Clip(t.ones[ev]), o)
	t.count.Add(1)
	return o
}

func (t *Table) Drop(o *One) {
	t.mu.Lock()
	defer t.mu.Unlock()
	rest := slices.DeleteFunc(slices.Clone(t.ones[o.event]), func(x *One) bool { return x == o })
	if len(rest) == 0 {
		delete(t.ones, o.event)
	} else {
		t.ones[o.event] = rest
	}
	t.count.Add(-1)
}

// FollowAll subscribes to the events of the groups 1 to groups. At first, every event counts as changed. count must return how
// many events a group has, without blocking.
func (t *Table) FollowAll(groups int, count func(group int) uint32) *All {
	a := &All{Signal: make(chan struct{}, 1), count: count, queued: make(map[Event]struct{})}
	t.mu.Lock()
	t.alls = append(t.alls, a)
	t.count.Add(1)
	t.mu.Unlock()
	for g := 1; g <= groups; g++ {
		a.note(g, nil)
	}
	return a
}

func (t *Table) DropAll(a *All) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.alls = slices.DeleteFunc(t.alls, func(x *All) bool { return x == a })
	t.count.Add(-1)
}

// Changed wakes the subscribers of these events; nil means all of the group's.
func (t *Table) Changed(group int, events []uint32) {
	if t.count.Load() == 0 {
		return
	}
	t.mu.RLock()
	defer t.mu.RUnlock()
	for _, a := range t.alls {
		a.note(group, events)
	}
	if events != nil {
		for _, no := range events {
			wakeOnes(t.ones[Event{group, no}])
		}
		return
	}

	for ev, ones := range t.ones {
		if ev.Group == group {
			wakeOnes(ones)
		}
	}
}

// WakeAll lets the subscribers see that the engine has closed.
func (t *Table) WakeAll() {
	t.mu.RLock()
	defer t.mu.RUnlock()
	for _, ones := range t.ones {
		wakeOnes(ones)
	}
	for _, a := range t.alls {
		wake(a.Signal)
	}
}

func wakeOnes(ones []*One) {
	for _, o := range ones {
		wake(o.Signal)
	}
}

func wake(signal chan struct{}) {
	select {
	case signal <- struct{}{}:
	default:
	}
}

// All is the set of events that have changed and not been taken yet. Its size is bounded by the number of events,
// however slow the reader is.
type All struct {
	Signal chan struct{}
	count  func(group int) uint32

	mu      sync.Mutex
	changed []Event // oldest first
	queued  map[Event]struct{}
}

func (a *All) note(group int, events []uint32) {
	var all uint32
	if events == nil {
		all = a.count(group)
	}
	a.mu.Lock()
	for _, no := range events {
		a.add(Event{group, no})
	}
	for no := range all {
		a.add(Event{group, no})
	}
	a.mu.Unlock()
	wake(a.Signal)
}

func (a *All) add(ev Event) {
	if _, ok := a.queued[ev]; !ok {
		a.queued[ev] = struct{}{}
		a.changed = append(a.changed, ev)
	}
}

// Take returns the event with the oldest pending change. Read the event after taking it, so that a later change queues it again.
func (a *All) Take() (ev Event, ok bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if len(a.changed) == 0 {
		return ev, false
	}
	ev, a.changed = a.changed[0], a.changed[1:]
	delete(a.queued, ev)
	return ev, true
}

// Return requeues an event that could not be read.
func (a *All) Return(ev Event) { a.note(ev.Group, []uint32{ev.No}) }
