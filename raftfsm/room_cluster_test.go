package raftfsm

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/command/commandtest"
	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/waitroom"
)

// gated creates an event in group 1 that requires an admission, and its waiting room.
func (c *testCluster) gated(seats uint32, cfg waitroom.Config) {
	c.tb.Helper()
	blob := []byte("chart")
	for _, cmd := range []command.Envelope{
		{Cmd: &shard.ChartChunk{Sum: [32]byte{1}, Blob: sha256.Sum256(blob), Seats: seats, Size: uint32(len(blob)), Data: blob}},
		{Cmd: &shard.CreateEvent{ID: "a:2026-01-01", Chart: [32]byte{1}, Rules: inventory.Rules{Gated: true}}},
		commandtest.OpenRoom(0, cfg),
	} {
		c.apply(cmd)
	}
}

func ticketOf(t *testing.T, g *Group, n uint32) (info waitroom.TicketInfo) {
	t.Helper()
	noError(t, g.ViewRooms(func(rs *waitroom.Rooms) { info, _ = rs.Room(0).Ticket(n, g.Now()) }))
	return info
}

// TestForwardedRoom: a node that does not lead forwards requests to join the queue, and claims with an admission.
// The leader admits people by itself.
func TestForwardedRoom(t *testing.T) {
	t.Parallel()
	reg := prometheus.NewRegistry()
	metrics := must(NewMetrics(reg))(t)
	c := newTestCluster(t, 3, 1, func(cfg *Config) { cfg.Metrics = metrics })
	c.gated(100, commandtest.TightRoom())
	leader, followers := c.roles(1)
	at := followers[0]
	res, err := c.forward(at, 1, commandtest.Join(1, 2, 3))
	if err != nil || res.Err != nil || len(res.Joined) != 3 || res.Joined[1] != (waitroom.Joined{Ticket: 2, New: true}) {
		t.Fatalf("%+v, %v", res, err)
	}
	eventually(t, "two are admitted", func() bool {
		return ticketOf(t, c.nodes[leader].Group(1), 2).State == waitroom.Admitted
	})
	if res, err := c.forward(at, 1, commandtest.AdmittedHold(2, 0, 5)); err != nil || res.Err != nil || res.Number != 1 {
		t.Errorf("a claim with an admission: %+v, %v", res, err)
	}
	if res, err := c.forward(at, 1, commandtest.AdmittedHold(3, 0, 6)); err != nil || !errors.Is(res.Err, waitroom.ErrNotAdmitted) {
		t.Errorf("a claim of who waits: %+v, %v", res, err)
	}
	if res, err := c.forward(at, 1, commandtest.AdmittedClaim(1, inventory.Item{Event: 0, Seats: []uint32{7}})); err != nil || res.Err != nil || len(res.Granted) != 1 {
		t.Errorf("a claim of another kind: %+v, %v", res, err)
	}
	if res, err := c.forward(at, 1, command.Envelope{Cmd: &waitroom.Leave{Ticket: 1}}); err != nil || res.Err != nil {
		t.Errorf("leaving: %+v, %v", res, err)
	}
	if res, err := c.forward(at, 1, command.Envelope{Cmd: &waitroom.Enter{Ticket: 1, Event: 0}}); err != nil || !errors.Is(res.Err, waitroom.ErrSessionOver) {
		t.Errorf("who has left enters: %+v, %v", res, err)
	}
	wantIs(t, "what a leader does of itself was handed on", errOf(c.forward(at, 1, command.Envelope{Cmd: &waitroom.Admit{Limit: 1}})), outcome.ErrNotLeader)
	g := c.nodes[leader].Group(1)
	eventually(t, "the next one is admitted", func() bool { return ticketOf(t, g, 3).State == waitroom.Admitted })
	if g.ClaimLatency() <= 0 {
		t.Error("no claim was timed")
	}
	got := figures(t, reg)
	if got["usher_queue_tickets_total 1"] != 3 || got["usher_queue_active 1 unused"] != 1 || got["usher_queue_active 1 in_session"] != 1 {
		t.Errorf("figures of the rooms: %v", got)
	}
	c.sameEverywhere(1)
}

// standing returns what callers can see of a room's tickets.
func standing(t *testing.T, g *Group, tickets uint32) (all []string) {
	t.Helper()
	noError(t, g.ViewRooms(func(rs *waitroom.Rooms) {
		for n := uint32(1); n <= tickets; n++ {
			info, ok := rs.Room(0).Ticket(n, g.Now())
			all = append(all, fmt.Sprintf("%d: %+v, %v", n, info, ok))
		}
	}))
	return all
}

// TestRoomOutlivesItsLeader: the new leader has the same tickets, places and admissions as the old one.
func TestRoomOutlivesItsLeader(t *testing.T) {
	t.Parallel()
	const people = 100
	c := newTestCluster(t, 3, 1)
	cfg := commandtest.TightRoom()
	cfg.MaxActive = 5
	c.gated(100, cfg)
	var ids []byte
	for p := range byte(people) {
		ids = append(ids, p)
	}
	joined := c.do(1, commandtest.Join(ids...))
	if joined.Err != nil {
		t.Fatal(joined.Err)
	}
	old := c.leader(1)
	eventually(t, "five are admitted", func() bool { return ticketOf(t, old, 5).State == waitroom.Admitted })
	for n := uint32(1); n <= 3; n++ {
		c.apply(commandtest.AdmittedHold(n, 0, n))
	}
	c.apply(command.Envelope{Cmd: &waitroom.Leave{Ticket: 50}})
	before := standing(t, old, people)
	i := c.nodeOf(old)
	c.close(i)
	next := c.leader(1)
	again := c.do(1, commandtest.Join(ids[20:40]...)) // joining again returns the old ticket; by then all earlier entries are applied
	for k, j := range again.Joined {
		if want := (waitroom.Joined{Ticket: joined.Joined[20+k].Ticket}); j != want {
			t.Errorf("entrant %d has %+v, had %+v", 20+k, j, want)
		}
	}
	after := standing(t, next, people)
	for n := range before {
		if before[n] != after[n] {
			t.Errorf("ticket %s\nwas      %s", after[n], before[n])
		}
	}
	c.apply(command.Envelope{Cmd: &shard.Book{Event: 0, Hold: 1}})
	eventually(t, "the new leader admits the next", func() bool { return ticketOf(t, next, 6).State == waitroom.Admitted })
	c.open(i)
	c.waitReady()
	c.sameEverywhere(1)
}

// TestInspectRooms: offline inspection reads waiting rooms correctly from a snapshot and the log entries after it.
func TestInspectRooms(t *testing.T) {
	t.Parallel()
	c := newTestCluster(t, 1, 1)
	c.gated(100, commandtest.TightRoom())
	c.do(1, commandtest.Join(1, 2, 3, 4))
	g := c.leader(1)
	eventually(t, "two are admitted", func() bool { return ticketOf(t, g, 2).State == waitroom.Admitted })
	noError(t, g.Snapshot())
	c.apply(commandtest.AdmittedHold(1, 0, 1))
	if got := c.inspected(t, g); got.Rooms != 1 || got.Tickets != 4 || got.Waiting != 2 || got.Admitted != 2 {
		t.Errorf("%+v", got.Totals)
	}
	c.open(0)
	c.waitReady()
	if st := ticketOf(t, c.leader(1), 1).State; st != waitroom.InShop {
		t.Errorf("after a restart ticket 1 is in state %d", st)
	}
}
