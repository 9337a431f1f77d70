package live

import (
	"fmt"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/internal/serving"
)

// testRoom is a waiting room with a hub whose goroutine does not run.
type testRoom struct {
	*roomHub
	engine *engine.Engine
	clock  *enginetest.Clock
	event  string
}

// newTestRoom lets n holders join, who get the ticket numbers 2 to n+1. They are in the lobby if the sale begins later.
// Otherwise they wait, because the holder of ticket 1 has the only admission.
func newTestRoom(t *testing.T, n int, saleIn time.Duration) testRoom {
	r := testRoom{clock: enginetest.NewClock(time.Now())}
	r.engine = enginetest.Open(t, enginetest.WithClock(r.clock))
	r.event = enginetest.Hall(t, r.engine, func(s *engine.EventSpec) {
		s.OnsaleAt = new(r.clock.Now().Add(saleIn))
		s.WaitingRoom = &engine.WaitingRoom{MaxActive: 1, NewPerMinute: 10_000_000}
	})
	r.clock.Advance(time.Second)
	must(r.engine.Join(t.Context(), engine.JoinRequest{EventID: r.event, HolderID: "first"}))
	joins := make([]engine.JoinRequest, n)
	for i := range joins {
		joins[i].HolderID = fmt.Sprint("h", i)
	}
	must(r.engine.JoinMany(t.Context(), r.event, joins))
	r.roomHub = newRoomHub(serve(t, r.engine, 1<<30), must(serving.Of(r.engine).LineOf(t.Context(), r.event)))
	t.Cleanup(r.stop)
	return r
}

// follower returns a subscription of c that has been sent the status of ticket number n.
func (r testRoom) follower(c *conn, n int) *ticketSub {
	p := must(r.line.Place(r.ctx, uint32(n)))
	f := &ticketSub{conn: c, id: uint64(n), subject: subjectTicket, hub: r.roomHub, ticket: p.Ticket, number: uint32(n), index: notInHub, first: commonFactsOf(p)}
	f.noteSent(p)
	return f
}

// TestChangeBeforeTheFirstLookIsSentAtOnce checks that a follower is told at once of a change between its first
// frame and the hub's first poll of the waiting room or of the follower.
func TestChangeBeforeTheFirstLookIsSentAtOnce(t *testing.T) {
	for state, saleIn := range map[engine.QueueState]time.Duration{engine.QueueLobby: time.Hour, engine.QueueWaiting: 0} {
		h := newTestRoom(t, 2, saleIn)
		aSecond := func() {
			t.Helper()
			h.handleOps()
			for range everySecond {
				if err := h.advance(); err != nil {
					t.Fatal(err)
				}
			}
		}
		first, other := newConn(h.ctx, h.server, nil, false), newConn(h.ctx, h.server, nil, false)
		s, late := h.follower(first, 2), h.follower(other, 3)
		if s.state != state {
			t.Fatalf("the ticket is %s, want %s", s.state, state)
		}
		h.post(roomOp{sub: s})
		must(h.engine.Rooms().SetRoom(h.ctx, h.event, engine.RoomChange{State: new("paused")}))
		aSecond()
		if n := len(first.queue); n == 0 {
			t.Errorf("%s: the first follower is not told of the pause", state)
		}
		h.post(roomOp{sub: late})
		aSecond()
		if n := len(other.queue); n == 0 {
			t.Errorf("%s: a follower that subscribed meanwhile is not told of the pause", state)
		}
	}
}

// TestUpdatesOfATickAreBounded checks that all followers are told when everybody moves at once, and that no tick
// sends more than its limit.
func TestUpdatesOfATickAreBounded(t *testing.T) {
	const all = 2*statusReadsPerTick + 10
	h := newTestRoom(t, all, 0)
	c := newConn(h.ctx, h.server, nil, false)
	for i := range all {
		h.post(roomOp{sub: h.follower(c, i+2)})
	}
	h.handleOps()
	step := func() int {
		t.Helper()
		before := len(c.queue)
		if err := h.advance(); err != nil {
			t.Fatal(err)
		}
		told := len(c.queue) - before
		if told > statusReadsPerTick {
			t.Errorf("%d were told in a tick", told)
		}
		return told
	}
	for h.dirty > 0 || h.tick < 3 {
		step()
	}
	must(h.engine.Rooms().SetRoom(h.ctx, h.event, engine.RoomChange{MaxActive: new(all + 1)}))
	h.clock.Advance(5 * time.Second)
	told := 0
	for range 4 {
		told += step()
	}
	if told != all {
		t.Errorf("%d of %d were told that they are admitted", told, all)
	}
	h.clock.Advance(3 * time.Minute) // the admissions expire
	for len(h.subs) > 0 {
		if step() == 0 {
			t.Fatalf("%d are left and get no frame", len(h.subs))
		}
	}
}

func TestHowOftenPositionsAreSent(t *testing.T) {
	waiting := engine.QueueWaiting
	for _, x := range []struct {
		position int
		ticks    int // in which a client whose position changes all the time is sent one frame
	}{{2, 1}, {100, 1}, {101, 4}, {1_000, 4}, {1_001, 20}, {10_000, 20}, {10_001, 60}, {1_000_000, 60}} {
		f := &ticketSub{number: 77, state: waiting, crossedSoFar: len(milestones), position: -1}
		told := 0
		for tick := uint64(1); tick <= 240; tick++ {
			if f.compare(waiting, x.position, 0, tick, tick) == sendNow {
				told++
				f.tick = tick
			}
		}
		if told != 240/x.ticks {
			t.Errorf("position %d: told %d times in 240 ticks, want %d", x.position, told, 240/x.ticks)
		}
	}
	// The frames to a crowd are spread over the ticks.
	at := map[uint64]int{}
	for n := range uint32(6_000) {
		for tick := uint64(1); tick <= 60; tick++ {
			f := &ticketSub{number: n, state: waiting, position: 30_000, tick: tick - 1}
			if f.compare(waiting, 20_000, 0, 0, tick) == sendNow {
				at[tick]++
			}
		}
	}
	for tick, n := range at {
		if n != 100 {
			t.Errorf("tick %d: %d of 6,000 are told", tick, n)
		}
	}
	still := &ticketSub{state: waiting, position: 5, crossedSoFar: 3, version: 9}
	if v := still.compare(waiting, 5, 0, 9, 500); v != nothingNew {
		t.Errorf("nothing has changed: %v", v)
	}
	if v := still.compare(waiting, 5, 0, 10, 1); v != later {
		t.Errorf("the room has changed a little: %v", v)
	}
	if v := still.compare(waiting, 5, 1, 9, 1); v != sendNow {
		t.Errorf("a change for all followers: %v", v)
	}
}

func TestMilestonesComeOnce(t *testing.T) {
	f := &ticketSub{}
	statusAt := func(position int) engine.Place {
		return engine.Place{State: engine.QueueWaiting, Position: &position}
	}
	var sent []string
	for _, position := range []int{5000, 1001, 1000, 999, 1002, 980, 70, 100, 101, 3, 2, 1, 2, 1} {
		tellIt := f.compare(engine.QueueWaiting, position, 0, 0, 0) == sendNow
		name := f.noteSent(statusAt(position))
		if name != "" {
			sent = append(sent, fmt.Sprint(position, " ", name))
		}
		if name != "" && !tellIt {
			t.Errorf("%s waited", name)
		}
	}
	if got := fmt.Sprint(sent); got != "[1000 next_1000 70 next_100 3 next_10 1 next]" {
		t.Errorf("got %s", got)
	}
}

func TestACrowdIsCheckedLessOftenButAdmittedAtOnce(t *testing.T) {
	h := newTestRoom(t, manyFollowers+2, 0)
	c := newConn(h.ctx, h.server, nil, false)
	for i := range manyFollowers + 1 {
		h.post(roomOp{sub: h.follower(c, i+2)})
	}
	h.handleOps()
	must(0, h.advance())
	must(0, h.advance())
	h.post(roomOp{sub: h.follower(c, manyFollowers+3)})
	h.handleOps()
	if h.dirty != 1 {
		t.Errorf("a newcomer has %d followers checked", h.dirty)
	}
	must(h.engine.Rooms().SetRoom(h.ctx, h.event, engine.RoomChange{MaxActive: new(2)}))
	h.clock.Advance(time.Second)
	first := h.subs[0]
	second := h.subs[1]
	must(0, h.advance())
	if first.token == "" || second.position != 2 {
		t.Errorf("after a tick, the first is %s, and the second at %d", first.state, second.position)
	}
	must(0, h.advance())
	if second.position != 1 {
		t.Errorf("after two ticks, the second is at %d", second.position)
	}
}

// TestAdmissionsGoAheadOfTheSweep has a draw that changes the positions of many more followers than a tick can tell.
func TestAdmissionsGoAheadOfTheSweep(t *testing.T) {
	const all, admitted = 50_000, 100
	h := newTestRoom(t, all-1, time.Minute)
	must(h.engine.Rooms().SetRoom(h.ctx, h.event, engine.RoomChange{MaxActive: new(admitted)}))
	c := newConn(h.ctx, h.server, nil, false)
	for i := range all {
		h.post(roomOp{sub: h.follower(c, i+1)})
	}
	h.handleOps()
	h.clock.Advance(65 * time.Second)
	must(0, h.advance())
	told := 0
	for _, s := range h.subs {
		if s.token != "" {
			told++
		}
	}
	if told != admitted {
		t.Errorf("%d of %d got their admission in the first tick", told, admitted)
	}
}

// TestSignalledAdmissionsBeyondATickAreSent has one signal of a mirror for more admissions than a tick can tell.
func TestSignalledAdmissionsBeyondATickAreSent(t *testing.T) {
	const all = statusReadsPerTick + 10
	h := newTestRoom(t, all, 0)
	c := newConn(h.ctx, h.server, nil, false)
	for i := range all {
		h.post(roomOp{sub: h.follower(c, i+2)})
	}
	h.handleOps()
	h.admissions = make(chan struct{})
	h.dirty = 0
	h.admissionsLeft = false
	must(h.engine.Rooms().SetRoom(h.ctx, h.event, engine.RoomChange{MaxActive: new(all + 1)}))
	h.clock.Advance(5 * time.Second)
	must(h.sendAdmissions())
	must(0, h.sweep(false))
	if len(c.queue) != all || h.admissionsLeft {
		t.Errorf("%d of %d were told; the next tick searches again: %v", len(c.queue), all, h.admissionsLeft)
	}
}
