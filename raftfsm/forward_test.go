package raftfsm

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/raftfsm/propose"
	"github.com/usherhq/usher/raftfsm/testkit"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
)

// TestForwardedCommands: a follower forwards commands to the leader and returns the complete result. After
// WaitApplied the follower itself shows the change.
func TestForwardedCommands(t *testing.T) {
	t.Parallel()
	c := newTestCluster(t, 3, 2)
	ev := c.event(1, "a:2026-01-01", 500)
	_, followers := c.roles(1)
	n := c.nodes[followers[0]]
	res, err := c.forward(followers[0], 1, holdOf(ev, 1, 2))
	if err != nil || res.Err != nil || res.Number != 1 || res.Token == 0 || res.Expires == 0 || res.Now == 0 {
		t.Fatalf("%+v, %v", res, err)
	}
	if n.Floor(1) == 0 {
		t.Error("no floor came with the answer")
	}
	noError(t, n.Group(1).WaitApplied(t.Context(), n.Floor(1)))
	if err := n.Group(1).View(func(s *shard.State) {
		if st := s.Event(ev).Status(2); st != inventory.Held {
			t.Errorf("at the follower seat 2 is %v", st)
		}
	}); err != nil {
		t.Error(err)
	}
	res, err = c.forward(followers[1], 1, holdOf(ev, 2, 3))
	if err != nil || !errors.Is(res.Err, inventory.ErrSeatsUnavailable) || len(res.Conflicts) != 1 || res.Conflicts[0].Seat != 2 {
		t.Errorf("a seat that is held: %+v, %v", res, err)
	}
	res, err = c.forward(followers[0], 1, command.Envelope{Cmd: &shard.Claim{Items: []inventory.Item{{Event: ev, Seats: []uint32{7}}}, TTL: inventory.MaxTTL, Holder: []byte("h")}})
	if err != nil || res.Err != nil || len(res.Granted) != 1 || len(res.Granted[0].Seats) != 1 {
		t.Errorf("a claim: %+v, %v", res, err)
	}
	res, err = c.forward(followers[0], 1, holdOf(ev, make([]uint32, seating.MaxSeatsPerHold+1)...))
	if err != nil || !errors.Is(res.Err, inventory.ErrBadRequest) {
		t.Errorf("a hold beyond all bounds: %+v, %v", res, err)
	}
	if _, err := c.forward(followers[0], 1, command.Envelope{Cmd: &shard.Expire{Limit: 1}}); !errors.Is(err, outcome.ErrNotLeader) || outcome.Of(err) != outcome.NotApplied {
		t.Errorf("a sweep was handed on: %v", err)
	}
	res, err = c.forward(followers[0], 0, command.Envelope{Cmd: &directory.ActivateEvent{EventID: "none"}})
	if err != nil || !errors.Is(res.Err, shard.ErrUnknownEvent) {
		t.Errorf("a command of the directory: %+v, %v", res, err)
	}
}

// TestForwardOneHop: a node that does not lead returns ErrNotLeader for a forwarded command, and does not forward
// it again.
func TestForwardOneHop(t *testing.T) {
	t.Parallel()
	c := newTestCluster(t, 3, 1)
	ev := c.event(1, "a:2026-01-01", 10)
	_, followers := c.roles(1)
	from, to := c.nodes[followers[0]], c.nodes[followers[1]]
	r := request(holdOf(ev, 1))
	err := from.forwards.Propose(t.Context(), to.ID(), 1, r)
	if !errors.Is(err, outcome.ErrNotLeader) || outcome.Of(err) != outcome.NotApplied {
		t.Errorf("a follower that was taken for the leader: %v", err)
	}
	r = request(holdOf(ev, 1))
	err = from.forwards.Propose(t.Context(), "nobody", 1, r)
	if !errors.Is(err, outcome.ErrNoQuorum) && !errors.Is(err, outcome.ErrNotLeader) || outcome.Of(err) != outcome.NotApplied {
		t.Errorf("a node that does not exist: %v", err)
	}
}

// TestForwardTurnsBack: commands that wait for a connection to the old leader fail with ErrNotLeader when there is
// a new one, so that callers can retry there.
func TestForwardTurnsBack(t *testing.T) {
	t.Parallel()
	c := newTestCluster(t, 3, 1)
	ev := c.event(1, "a:2026-01-01", 10)
	_, followers := c.roles(1)
	c.close(followers[0])
	silent := testkit.Listen(t) // accepts connections and never answers
	defer testkit.Close(t, silent)
	resolve := c.cfgs[followers[0]].Resolve
	c.cfgs[followers[0]].Resolve = func(id string) (string, error) {
		if id == "stopped" {
			return silent.Addr().String(), nil
		}
		return resolve(id)
	}
	c.open(followers[0])
	n := c.nodes[followers[0]]
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Millisecond)
	defer cancel()
	r := request(holdOf(ev, 1))
	if err := n.forwards.Propose(ctx, "stopped", 1, r); outcome.Of(err) != outcome.NotApplied {
		t.Errorf("left before there was a connection: %v", err)
	}
	var wg sync.WaitGroup
	for seat := range uint32(10) {
		wg.Go(func() {
			r := request(holdOf(ev, seat))
			if err := n.forwards.Propose(t.Context(), "stopped", 1, r); !errors.Is(err, outcome.ErrNotLeader) || outcome.Of(err) != outcome.NotApplied {
				t.Errorf("told %v", err)
			}
		})
	}
	wg.Wait()
}

// TestForwardCallersLeave: a caller whose context ends learns whether its command may have been applied. A late
// answer never reaches another caller's request.
func TestForwardCallersLeave(t *testing.T) {
	t.Parallel()
	c := newTestCluster(t, 3, 1)
	const seats = 400
	ev := c.event(1, "a:2026-01-01", seats)
	_, followers := c.roles(1)
	n := c.nodes[followers[0]]
	eventually(t, "a leader to be known", func() bool { return n.Group(1).Leader() != "" })
	var granted, unknown, not atomic.Int64
	var wg sync.WaitGroup
	for i := range uint32(seats) {
		wg.Go(func() {
			ctx, cancel := context.WithTimeout(t.Context(), time.Duration(i%40)*100*time.Microsecond)
			defer cancel()
			r := propose.NewRequest()
			r.Envelope = command.Envelope{Cmd: &shard.Hold{Event: ev, Seats: append(r.Seats(1)[:0], i), TTL: inventory.MaxTTL, Holder: []byte(fmt.Sprint("h", i))}}
			err := n.Propose(ctx, 1, r)
			switch {
			case err == nil && r.Result.Err == nil:
				granted.Add(1)
			case outcome.Of(err) == outcome.Unknown:
				unknown.Add(1)
			case err != nil:
				not.Add(1)
			default:
				t.Errorf("seat %d: %v", i, r.Result.Err)
			}
			r.Free()
		})
	}
	wg.Wait()
	if granted.Load()+unknown.Load()+not.Load() != seats {
		t.Errorf("%d granted, %d unknown, %d not applied", granted.Load(), unknown.Load(), not.Load())
	}
	// This entry comes after all claims, so they have been applied.
	must(c.leader(1).proposeOwn(t.Context(), &shard.Tick{}))(t)
	held := int64(0)
	noError(t, c.leader(1).View(func(s *shard.State) {
		for i := range uint32(seats) {
			if s.Event(ev).Status(i) != inventory.Held {
				continue
			}
			held++
			for no := uint32(1); no <= seats; no++ {
				if h, ok := s.Event(ev).HoldInfo(no); ok && h.Seats[0] == i && h.Holder != fmt.Sprint("h", i) {
					t.Errorf("seat %d is held by %s", i, h.Holder)
				}
			}
		}
	}))
	if held < granted.Load() || held > granted.Load()+unknown.Load() {
		t.Errorf("%d seats are held; %d were granted and %d are unknown", held, granted.Load(), unknown.Load())
	}
	t.Logf("%d granted, %d unknown, %d not applied", granted.Load(), unknown.Load(), not.Load())
}

// TestForwardLost: if the leader applies a forwarded command but its response is lost, the caller gets an unknown
// outcome.
func TestForwardLost(t *testing.T) {
	t.Parallel()
	c := newTestCluster(t, 3, 1)
	ev := c.event(1, "a:2026-01-01", 10)
	leader, followers := c.roles(1)
	p := testkit.NewProxy(t)
	defer p.Close()
	leads := c.nodes[leader].ID()
	to := must(c.resolve(leads))(t)
	p.Lead(to)
	c.close(followers[0]) // reopened with a proxy between this node and the leader
	c.cfgs[followers[0]].Resolve = func(id string) (string, error) {
		if id == leads {
			return p.Addr(), nil
		}
		return c.resolve(id)
	}
	c.open(followers[0])
	if res, err := c.forward(followers[0], 1, holdOf(ev, 1)); err != nil || res.Err != nil {
		t.Fatalf("%+v, %v", res, err)
	}
	p.Mute()
	done := make(chan error, 1)
	go func() {
		_, err := c.forward(followers[0], 1, holdOf(ev, 2))
		done <- err
	}()
	eventually(t, "the write to stand", func() (held bool) {
		_ = c.nodes[leader].Group(1).View(func(s *shard.State) { held = s.Event(ev).Status(2) == inventory.Held })
		return held
	})
	p.Cut()
	if err := <-done; outcome.Of(err) != outcome.Unknown || !errors.Is(err, outcome.ErrNoQuorum) {
		t.Errorf("told %v", err)
	}
}
