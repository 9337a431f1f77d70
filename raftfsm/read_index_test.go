package raftfsm

import (
	"context"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// TestReadIndexOfNewLeader: a new leader that has not yet applied all earlier entries returns an index that
// includes them.
func TestReadIndexOfNewLeader(t *testing.T) {
	t.Parallel()
	c := newTestCluster(t, 3, 1)
	ev := c.event(1, "a:2026-01-01", 100)
	leader, followers := c.roles(1)
	next := c.nodes[followers[0]]
	g := next.Group(1)

	resume := stall(t, g)
	c.apply(holdOf(ev, 7))
	decided := c.nodes[leader].Group(1).Applied()
	noError(t, c.nodes[leader].Transfer(t.Context(), 1, next.cfg.NodeID))
	eventually(t, "the next one to lead", g.IsLeader)

	type answer struct {
		index uint64
		err   error
	}
	answered := make(chan answer, 1)
	go func() {
		index, err := next.ReadIndex(t.Context(), 1, false)
		answered <- answer{index, err}
	}()
	var a answer
	select {
	case a = <-answered: // too early: the leader is still behind, so the check below fails
		resume()
	case <-time.After(100 * time.Millisecond):
		resume()
		a = <-answered
	}
	if a.err != nil || a.index < decided {
		t.Errorf("the new leader says %d, %v; what was decided before ends at %d", a.index, a.err, decided)
	}
}

// TestReadIndexOfALeaderThatIsBehind: followers may apply and show an entry before the leader's own state has it.
// The leader's index includes that entry.
func TestReadIndexOfALeaderThatIsBehind(t *testing.T) {
	t.Parallel()
	c := newTestCluster(t, 3, 1)
	ev := c.event(1, "a:2026-01-01", 100)
	leader, followers := c.roles(1)
	ahead := c.nodes[followers[0]].Group(1)
	n := c.nodes[leader]
	g := n.Group(1)

	resume := stall(t, g)
	ended := make(chan error, 1)
	before := g.Applied()
	go func() {
		r := request(holdOf(ev, 7))
		ended <- g.Propose(t.Context(), r)
	}()
	eventually(t, "a follower to show it", func() bool { return ahead.Applied() > before })

	shown := ahead.Applied()
	told := func(linearizable bool) error {
		index, err := n.ReadIndex(t.Context(), 1, linearizable)
		if err == nil && index < shown {
			err = fmt.Errorf("the leader says %d; a follower shows %d", index, shown)
		}
		return err
	}
	if err := told(false); err != nil {
		t.Error(err)
	}
	answered := make(chan error, 1)
	go func() { answered <- told(true) }()
	var err error
	select {
	case err = <-answered:
		resume()
	case <-time.After(100 * time.Millisecond): // the leader waits for a new entry of its own
		resume()
		err = <-answered
	}
	if err != nil {
		t.Errorf("linearizable: %v", err)
	}
	noError(t, <-ended)
}

// TestReadIndex: once a node has applied the index, it shows everything that the leader had answered before the
// call.
func TestReadIndex(t *testing.T) {
	t.Parallel()
	c := newTestCluster(t, 3, 1)
	ev := c.event(1, "a:2026-01-01", 100)
	leader, followers := c.roles(1)
	for i, node := range []int{followers[0], followers[1], leader} {
		n := c.nodes[node]
		for k, linearizable := range []bool{false, true} {
			seat := uint32(2*i + k)
			c.apply(holdOf(ev, seat))
			eventually(t, "a leader to be known", func() bool { return n.Group(1).Leader() != "" })
			index := must(n.ReadIndex(t.Context(), 1, linearizable))(t)
			noError(t, n.Group(1).WaitApplied(t.Context(), index))
			noError(t, n.Group(1).View(func(s *shard.State) {
				if s.Event(ev).Status(seat) != inventory.Held {
					t.Errorf("node %d has index %d and not seat %d", node, index, seat)
				}
			}))
		}
	}
	var wg sync.WaitGroup
	for range 500 { // concurrent calls share one question, or the leader would refuse some
		wg.Go(func() {
			if _, err := c.nodes[followers[0]].ReadIndex(t.Context(), 1, false); err != nil {
				t.Error(err)
			}
		})
	}
	wg.Wait()
	g := c.nodes[followers[0]].Group(1)
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Millisecond)
	defer cancel()
	wantIs(t, "waiting for what does not come", g.WaitApplied(ctx, g.Applied()+1000), context.DeadlineExceeded)
	if n := g.fsm.Watchers(); n != 0 {
		t.Errorf("%d are waiting", n)
	}
}
