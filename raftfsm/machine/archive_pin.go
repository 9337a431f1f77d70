package machine

import (
	"reflect"

	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/frame"
)

// This file loads evicted events, which are ended events that were moved from memory to an archive on disk. Parsing an evicted
// stadium takes a third of a second. Under the FSM's lock, that would stop the sales of its whole group. So whoever is about to
// read or change an event pins it first: the event is parsed without the lock, and stays in the archive's cache until it is
// released. Nothing but speed depends on a pin.

// evictedSet says, by number, which events and rooms were evicted when it was made. It can be read without the lock, and never
// changes.
type evictedSet struct{ events, rooms []bool }

func has(set []bool, no uint32) bool { return int(no) < len(set) && set[no] }

// noteEvicted rebuilds the evictedSet. It must be called when more may have been evicted. The caller holds the lock, at least for
// reading.
func (f *FSM) noteEvicted() {
	m, ok := f.machine.(*Seats)
	if !ok {
		return
	}
	set := &evictedSet{make([]bool, m.State.Events()), make([]bool, m.Rooms.Len())}
	found := false
	for no := range set.events {
		set.events[no] = m.Office.Archived(uint32(no))
		found = found || set.events[no]
	}
	for no := range set.rooms {
		_, set.rooms[no] = m.Rooms.Archived(uint32(no))
	}
	if !found {
		set = nil
	}
	f.evicted.Store(set)
}

// mayBeEvicted reports whether an event is in the evictedSet. That may still be so for an event that a command has reloaded, until
// its next Pin. It takes no lock.
func (f *FSM) mayBeEvicted(event uint32) bool {
	set := f.evicted.Load()
	return set != nil && has(set.events, event)
}

// Pin parses what is evicted of an event, and keeps it in memory until release. For an event in memory it takes no lock.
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

// pin calls find under the lock, and then runs the loaders that find returns without the lock.
func (f *FSM) pin(find func(*Seats) []frame.Loader) (release func()) {
	var loaders []frame.Loader
	_ = f.View(func(m Machine) { // the read or command that follows reports a halted replica
		loaders = find(m.(*Seats))
		if len(loaders) == 0 {
			f.noteEvicted() // a command has reloaded it, and its sale may have resumed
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

// EvictedEventOf returns the event that a command is for, if that may be evicted.
func (f *FSM) EvictedEventOf(c command.Command) (event uint32, ok bool) {
	if f.evicted.Load() == nil {
		return 0, false
	}
	event, ok = eventOf(c)
	return event, ok && f.mayBeEvicted(event)
}

// eventOf returns the number of the event that a command is for. It relies on a convention: such a command has the number in a
// field named Event. So a new command needs no method.
func eventOf(c command.Command) (event uint32, ok bool) {
	if keyed, isKeyed := c.(shard.Keyed); isKeyed { // the frequent commands need no reflection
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
