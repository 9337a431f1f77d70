package group_test

import (
	"testing"

	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/group"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/waitroom"
)

func TestRoomOpensWithTheFirstSaleOfItsEvents(t *testing.T) {
	cfg := waitroom.Config{MaxActive: 1, NewPerMinute: 60, FirstUse: 1000, Session: 1000, Lobby: true, OpensAt: roomStart + 10_000}
	m := newWorld(t, cfg) // room 0 is that of events 0 and 1, which are on sale
	m.ok(group.Envelope{Cmd: &waitroom.OpenRoom{ID: "event/c", Event: 2, Config: cfg, Secret: [32]byte{1}, Seed: [32]byte{2}, Epoch: [16]byte{3}}})
	for _, c := range []struct {
		about     string
		event     uint32
		sale      int64
		room      uint32
		now, want int64
	}{
		{"postponed", 2, roomStart + 20_000, 1, 0, roomStart + 20_000},
		{"brought forward", 2, roomStart + 15_000, 1, 0, roomStart + 15_000},
		{"another event of the room is on sale", 0, roomStart + 20_000, 0, 0, 0},
		{"it has opened", 2, roomStart + 40_000, 1, roomStart + 16_000, roomStart + 15_000},
	} {
		m.at = max(m.at, c.now)
		m.ok(group.Envelope{Cmd: &boxoffice.ChangeEvent{Event: c.event, Meta: []byte("x"), OnsaleAt: c.sale, Rules: inventory.Rules{Gated: true}}})
		if at := m.Rooms.Room(c.room).Info(m.at).Config.OpensAt; at != c.want {
			t.Errorf("%s: the room opens at %d, want %d", c.about, at-roomStart, c.want-roomStart)
		}
	}
}
