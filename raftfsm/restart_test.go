package raftfsm

import (
	"fmt"
	"path/filepath"
	"testing"

	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/command/commandtest"
	"github.com/usherhq/usher/raftfsm/store"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

func TestOneNodeRestart(t *testing.T) {
	t.Parallel()
	for _, store := range []store.Kind{store.WAL, store.Bolt} {
		t.Run(string(store), func(t *testing.T) {
			c := newTestCluster(t, 1, 2, func(cfg *Config) { cfg.LogStore = store })
			ev := c.event(1, "a:2026-01-01", 100)
			res := c.do(1, command.Envelope{Cmd: &shard.Hold{Event: ev, Seats: []uint32{1, 2}, TTL: 60_000, Holder: []byte("h")}})
			if res.Err != nil || res.Number != 1 {
				t.Fatalf("hold: %+v", res)
			}
			index, digest := c.nodes[0].Group(1).Digest()
			c.close(0)
			c.open(0)
			c.waitReady()
			noError(t, c.nodes[0].Group(1).Check())
			noError(t, c.nodes[0].Group(1).View(func(s *shard.State) {
				if h, ok := s.Event(ev).HoldInfo(1); !ok || h.State != inventory.HoldHeld {
					t.Errorf("after the restart the hold is %+v, %v", h, ok)
				}
			}))
			again, _ := c.nodes[0].Group(1).Digest()
			if again < index {
				t.Errorf("entry %d (%x) before, %d after the restart", index, digest, again)
			}
		})
	}
}

// TestInheritedCheckouts: after a restart a replica knows which checkouts are older than that. Their providers may have
// been called.
func TestInheritedCheckouts(t *testing.T) {
	t.Parallel()
	c := newTestCluster(t, 1, 1)
	ev := c.event(1, "a:2026-01-01", 10)
	pay := func(hold uint32) {
		for _, cmd := range []command.Envelope{holdOf(ev, hold), commandtest.Pay(ev, hold)} {
			c.apply(cmd)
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

// TestCrashWhileFounding: the first start of a node ended after Raft had stored its first term, and before it had stored
// who votes. The next start goes on from there.
func TestCrashWhileFounding(t *testing.T) {
	t.Parallel()
	newTestCluster(t, 1, 1, func(cfg *Config) {
		s := must(store.Open(filepath.Join(cfg.Dir, "groups", "01"), store.WAL, 0, false))(t)
		noError(t, s.Stable.SetUint64([]byte("CurrentTerm"), 1))
		noError(t, s.Close())
	})
}

// TestSnapshotAndTrailingLog restarts a node that has a snapshot and later log entries.
func TestSnapshotAndTrailingLog(t *testing.T) {
	t.Parallel()
	for _, nodes := range []int{1, 3} {
		t.Run(fmt.Sprint(nodes), func(t *testing.T) {
			t.Parallel()
			c := newTestCluster(t, nodes, 1)
			ev := c.event(1, "a:2026-01-01", 100)
			claim := func(seat uint32) {
				t.Helper()
				c.apply(command.Envelope{Cmd: &shard.Hold{Event: ev, Seats: []uint32{seat}, TTL: inventory.MaxTTL, Holder: []byte("h")}})
			}
			for seat := range uint32(10) {
				claim(seat)
			}
			c.sameEverywhere(1)
			for _, n := range c.nodes {
				for no := range n.Groups() {
					noError(t, n.Group(no).Snapshot())
				}
			}
			claim(10)
			victim := nodes - 1
			for v := 0; nodes > 1 && c.nodes[victim].Group(1).IsLeader(); v++ {
				victim = v
			}
			c.close(victim)
			if nodes > 1 {
				claim(11)
			}
			c.open(victim)
			c.waitReady()
			g := c.nodes[victim].Group(1)
			if g.Applied() < g.snapshotIndex() || g.snapshotIndex() == 0 {
				t.Errorf("applied %d, the snapshot is of %d", g.Applied(), g.snapshotIndex())
			}
			c.sameEverywhere(1)
			claim(12)
			c.sameEverywhere(1)
			if err := g.View(func(s *shard.State) {
				want := uint32(12)
				if nodes > 1 {
					want = 13
				}
				if got := s.Event(ev).Counts().Held; got != want {
					t.Errorf("%d seats are held, want %d", got, want)
				}
			}); err != nil {
				t.Error(err)
			}
		})
	}
}
