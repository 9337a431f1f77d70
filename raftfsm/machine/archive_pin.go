package machine

import (
	"reflect"

	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/frame"
)

// Pin parses an evicted event's seats and box office records, and keeps them in memory until release is called. If the event is
// not evicted, Pin does nothing and takes no lock.
//
// Parsing a stadium takes a third of a second, which under the FSM's lock would stop the group's sales. So whoever is about to
// read or change an event pins it first. Only speed depends on a pin.
func (f *FSM) Pin(event uint32) (release func()) {
	if !f.mayBeEvicted(event) {
		return func() {}
	}
	return f.pin(func(m *Seats) []frame.Loader {
		if int(event) >= m.State.Events() {
			return nil
		}
		return m.Office.Loaders(event)
	})
}

// PinRoom parses an evicted waiting room, and keeps it in memory until release is called.
func (f *FSM) PinRoom(room uint32) (release func()) {
	if set := f.evicted.Load(); set == nil || !has(set.rooms, room) {
		return func() {}
	}
	return f.pin(func(m *Seats) []frame.Loader {
		if _, archived := m.Rooms.Archived(room); !archived {
			return nil
		}
		return []frame.Loader{m.Rooms.Loader(room)}
	})
}

// pin calls find under the lock, and runs the loaders without it.
func (f *FSM) pin(find func(*Seats) []frame.Loader) (release func()) {
	var loaders []frame.Loader
	_ = f.View(func(m Machine) { // the read or command that follows reports a halted replica
		loaders = find(m.(*Seats))
		if len(loaders) == 0 {
			f.noteEvicted() // the set is out of date: a command has loaded the data back, and the sale may have resumed
		}
	})
	releases := make([]func(), len(loaders))
	for i, load := range loaders {
		releases[i] = load()
	}
	return func() {
		for _, release := range releases {
			release()
		}
	}
}

// evictedSet says, by number, which events and waiting rooms were evicted when it was made. It never changes, so it can be read
// without the lock.
type evictedSet struct{ events, rooms []bool }

func has(set []bool, no uint32) bool { return int(no) < len(set) && set[no] }

// noteEvicted must be called whenever more events or rooms may have been evicted. The caller holds the FSM's lock, at least for
// reading.
func (f *FSM) noteEvicted() {
	m, ok := f.machine.(*Seats)
	if !ok {
		return
	}
	set := &evictedSet{events: make([]bool, m.State.Events()), rooms: make([]bool, m.Rooms.Len())}
	anyEvicted := false
	for no := range set.events {
		set.events[no] = m.Office.Archived(uint32(no))
		anyEvicted = anyEvicted || set.events[no]
	}
	for no := range set.rooms {
		_, set.rooms[no] = m.Rooms.Archived(uint32(no))
	}
	if !anyEvicted {
		set = nil // a room is evicted only after its event
	}
	f.evicted.Store(set)
}

// mayBeEvicted takes no lock. An event that a command has loaded back counts as evicted until its next Pin.
func (f *FSM) mayBeEvicted(event uint32) bool {
	set := f.evicted.Load()
	return set != nil && has(set.events, event)
}

// EvictedEventOf returns the event that a command is for. It returns false if the command is for no event, or if the event is
// certainly in memory.
func (f *FSM) EvictedEventOf(c command.Command) (event uint32, ok bool) {
	if f.evicted.Load() == nil {
		return 0, false
	}
	event, ok = eventOf(c)
	return event, ok && f.mayBeEvicted(event)
}

// eventOf relies on a convention, so that a new command needs no method: the event's number is in a field named Event.
func eventOf(c command.Command) (event uint32, ok bool) {
	if keyed, isKeyed := c.(shard.Keyed); isKeyed { // the frequent commands need no reflection
		// Without an idempotency key, the command counts as being for no event.
		event, key := keyed.RequestKey()
		return event, key != nil
	}
	value := reflect.Indirect(reflect.ValueOf(c))
	if value.Kind() != reflect.Struct {
		return 0, false
	}
	field := value.FieldByName("Event")
	if field.Kind() != reflect.Uint32 {
		return 0, false
	}
	return uint32(field.Uint()), true
}
