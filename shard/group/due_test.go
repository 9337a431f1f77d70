package group_test

import (
	"fmt"
	"testing"

	"github.com/usherhq/usher/raftfsm/command/commandtest"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/group"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/waitroom"
)

// Rooms in which people wait for a sold-out event are not polled, and still admit as soon as a seat comes back.
func TestIdleEventsAreNotRead(t *testing.T) {
	m := newWorld(t, commandtest.TightRoom())
	var seats []uint32
	for seat := range uint32(20) {
		seats = append(seats, seat)
	}
	for i := range 200 {
		id := fmt.Sprint("b:", i)
		event := m.ok(group.Envelope{Cmd: &shard.CreateEvent{ID: id, Chart: [32]byte{1}}}).Event
		m.ok(group.Envelope{Cmd: &shard.Hold{Event: event, Seats: seats, TTL: inventory.MaxTTL, Holder: []byte("ann")}})
		room := m.ok(group.Envelope{Cmd: &waitroom.OpenRoom{ID: id, Event: event, Config: commandtest.TightRoom()}}).Number
		m.ok(group.Envelope{Cmd: &waitroom.Join{Room: room, Entrants: []waitroom.Entrant{{ID: [16]byte{1}}}}})
	}
	m.at += 1000
	m.due.Earliest(m.State.Writes(), m.State.Events(), m.at, func(event uint32) shard.DueTimes {
		t.Fatalf("event %d is read again", event)
		return shard.NeverDue
	})
	if at := m.NextDue(&m.due, m.at).Rooms; at != shard.NeverDue.Rooms {
		t.Errorf("a room without seats is due at %d", at)
	}
	m.ok(group.Envelope{Cmd: &shard.Release{Event: 100, Hold: 1}})
	if at := m.NextDue(&m.due, m.at).Rooms; at != m.at {
		t.Errorf("seats came back at %d, and their room is due at %d", m.at, at)
	}
}
