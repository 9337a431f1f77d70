package raftfsm

import (
	"fmt"
	"testing"
	"time"

	"github.com/usherhq/usher/raftfsm/propose"
	"github.com/usherhq/usher/raftfsm/store"
	"github.com/usherhq/usher/raftfsm/testkit"
	"github.com/usherhq/usher/shard"
)

// TestReadIndexOfNewLeader: a new leader that has not yet applied all earlier entries returns an index that
// includes them.
func TestReadIndexOfNewLeader(t *testing.T) {
	t.Parallel()
	c := newTestCluster(t, 3, 1, store.WAL)
	ev := c.event(1, "a:2026-01-01", 100)
	leader, followers := c.roles(1)
	next := c.nodes[followers[0]]
	g := next.Group(1)

	// While View runs, no entry is applied.
	looking, seen, looked := make(chan struct{}), make(chan struct{}), make(chan error, 1)
	go func() {
		looked <- g.View(func(*shard.State) { close(looking); <-seen })
	}()
	<-looking
	if res := c.do(1, holdOf(ev, 7)); res.Err != nil {
		t.Fatal(res.Err)
	}
	decided := c.nodes[leader].Group(1).Applied()
	if err := c.nodes[leader].Transfer(t.Context(), 1, next.cfg.NodeID); err != nil {
		t.Fatal(err)
	}
	testkit.Eventually(t, "the next one to lead", g.IsLeader)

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
		close(seen)
	case <-time.After(100 * time.Millisecond):
		close(seen)
		a = <-answered
	}
	if a.err != nil || a.index < decided {
		t.Errorf("the new leader says %d, %v; what was decided before ends at %d", a.index, a.err, decided)
	}
	if err := <-looked; err != nil {
		t.Error(err)
	}
}

// TestReadIndexOfALeaderThatIsBehind: followers may apply and show an entry before the leader's own state has it.
// The leader's index includes that entry.
func TestReadIndexOfALeaderThatIsBehind(t *testing.T) {
	t.Parallel()
	c := newTestCluster(t, 3, 1, store.WAL)
	ev := c.event(1, "a:2026-01-01", 100)
	leader, followers := c.roles(1)
	n, ahead := c.nodes[leader], c.nodes[followers[0]].Group(1)
	g := n.Group(1)

	looking, seen := make(chan struct{}), make(chan struct{})
	ended := make(chan error, 2)
	go func() {
		ended <- g.View(func(*shard.State) { close(looking); <-seen })
	}()
	<-looking
	before := g.Applied()
	go func() {
		r := propose.NewRequest()
		r.Envelope = holdOf(ev, 7)
		ended <- g.Propose(t.Context(), r)
	}()
	testkit.Eventually(t, "a follower to show it", func() bool { return ahead.Applied() > before })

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
		close(seen)
	case <-time.After(100 * time.Millisecond): // the leader waits for a new entry of its own
		close(seen)
		err = <-answered
	}
	if err != nil {
		t.Errorf("linearizable: %v", err)
	}
	for range 2 {
		if err := <-ended; err != nil {
			t.Error(err)
		}
	}
}
