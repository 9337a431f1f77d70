package group_test

import (
	"errors"
	"testing"

	"github.com/usherhq/usher/raftfsm/command/commandtest"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/group"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/waitroom"
)

// TestRoomOfASaleThatEnds checks that after the end of the sale the people in line are not admitted and see the reason,
// that nobody can join, and that people who have joined keep their queue tickets.
func TestRoomOfASaleThatEnds(t *testing.T) {
	m := newWorld(t, commandtest.TightRoom())
	event := m.ok(group.Envelope{Cmd: &shard.CreateEvent{
		ID: "b:2026-01-01", Chart: [32]byte{1}, Rules: inventory.Rules{Gated: true}, OffsaleAt: m.at + 10_000,
	}}).Event
	open := commandtest.OpenRoom(event, commandtest.TightRoom())
	open.Cmd.(*waitroom.OpenRoom).ID = "event/b"
	room := m.ok(open).Number
	join := func(people ...byte) []waitroom.Joined {
		c := commandtest.Join(people...)
		c.Cmd.(*waitroom.Join).Room = room
		return m.ok(c).Joined
	}
	join(1, 2, 3)
	stands := func(ticket uint32) waitroom.TicketInfo {
		info, _ := m.Rooms.Room(room).Ticket(ticket, m.at)
		return info
	}
	if info := stands(3); info.State != waitroom.Waiting || !info.Possible || info.Over {
		t.Fatalf("during the sale: %+v", info)
	}
	m.at += 10_000
	m.ok(group.Envelope{Cmd: &waitroom.Leave{Room: room, Ticket: 1}})
	if info := stands(3); info.State != waitroom.Waiting || info.Possible || !info.Over || m.Rooms.Due(m.at) {
		t.Errorf("after the sale: %+v, due: %v", info, m.Rooms.Due(m.at))
	}
	if got := join(2, 4); got[0].Ticket != 2 || got[1] != (waitroom.Joined{}) {
		t.Errorf("joined after the sale: %+v", got)
	}
	claim := commandtest.AdmittedHold(2, event, 5)
	claim.Admission.Room = room
	if out := m.do(claim); !errors.Is(out.Err, inventory.ErrSaleOver) {
		t.Errorf("who was admitted claims after the sale: %v", out.Err)
	}
}
