package raftfsm

import (
	"testing"
	"time"

	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/command/commandtest"
	"github.com/usherhq/usher/raftfsm/store"
	"github.com/usherhq/usher/shard"
)

// TestReadyShowsWhatWasDecidedBefore: a replica that was away becomes ready only after it shows what was committed
// meanwhile. The leader's heartbeats arrive earlier but carry no commit index.
func TestReadyShowsWhatWasDecidedBefore(t *testing.T) {
	t.Parallel()
	c := newTestCluster(t, 3, 1, store.WAL)
	away := -1
	for i, n := range c.nodes {
		if !n.Group(1).IsLeader() {
			away = i
		}
	}
	c.close(away)
	for range 40 { // after that the leader retries the node only now and then
		c.do(1, command.Envelope{Cmd: &shard.Tick{}})
		time.Sleep(50 * time.Millisecond)
	}
	decided := c.leader(1).Applied()
	c.open(away)
	n := c.nodes[away]
	for deadline := time.Now().Add(60 * time.Second); !n.Group(1).ready.Load(); time.Sleep(time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatal("it is never ready")
		}
	}
	if has := n.Group(1).Applied(); has < decided {
		t.Errorf("it is ready at entry %d; entry %d was decided before it started", has, decided)
	}
}

// TestInheritedCheckouts: after a restart a replica knows which checkouts are older than that. Their providers may have
// been called.
func TestInheritedCheckouts(t *testing.T) {
	t.Parallel()
	c := newTestCluster(t, 1, 1, store.WAL)
	ev := c.event(1, "a:2026-01-01", 10)
	pay := func(hold uint32) {
		for _, cmd := range []command.Envelope{holdOf(ev, hold), commandtest.Pay(ev, hold)} {
			if res := c.do(1, cmd); res.Err != nil {
				t.Fatal(res.Err)
			}
		}
	}
	for before := range uint32(3) {
		if n, ready := c.nodes[0].Group(1).Inherited(); !ready || n != before {
			t.Errorf("%d of %d (ready: %v)", n, before, ready)
		}
		pay(before + 1)
		c.close(0)
		c.open(0)
		c.waitReady()
	}
}
