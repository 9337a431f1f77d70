package raftfsm

import (
	"sync"
	"testing"

	"github.com/hashicorp/raft"
	dto "github.com/prometheus/client_model/go"

	"github.com/usherhq/usher/raftfsm/store"
	"github.com/usherhq/usher/raftfsm/testkit"
)

// The leader takes more snapshots while a follower installs one. It must keep the log, or the follower would need the next one too.
func TestFollowerCatchesUpAfterOneInstall(t *testing.T) {
	t.Parallel()
	t.Run("three voters", func(t *testing.T) { catchUpAfterOneInstall(t, true) })
	t.Run("a single node grows", func(t *testing.T) { catchUpAfterOneInstall(t, false) })
}

func catchUpAfterOneInstall(t *testing.T, followersVote bool) {
	t.Parallel()
	c := newTestCluster(t, 3, 1, func(cfg *Config) {
		cfg.TrailingLogs = 2
		cfg.LogStore = store.Bolt // a WAL still returns deleted entries from its open segment
	})
	ev := c.event(1, "a:2026-01-01", 10_000)
	seat := uint32(0)
	leader, followers := c.roles(1)
	g := c.nodes[leader].Group(1)
	slow := followers[0]
	for _, f := range followers {
		if !followersVote {
			noError(t, g.raft.DemoteVoter(raft.ServerID(c.cfgs[f].NodeID), 0, 0).Error())
		}
	}
	sellAndSnapshot := func() {
		for range 10 {
			c.apply(seatOf(ev, seat))
			seat++
		}
		noError(t, g.Snapshot())
	}
	leave := func() {
		c.close(slow)
		left := g.raft.LastIndex()
		testkit.Eventually(t, "a log without the follower's next entry", func() bool {
			sellAndSnapshot()
			return must(g.aheadLog.FirstIndex())(t) > left+100 // a request that waits for the follower may have 64
		})
	}
	leave()

	// The follower cannot finish its install while its state is locked. It may be done before the lock is taken.
	var follower *Group
	installs := func() float64 {
		var m dto.Metric
		noError(t, follower.metrics.installs.Write(&m))
		return m.GetCounter().GetValue()
	}
	var resume func()
	for {
		c.open(slow)
		follower = c.nodes[slow].Group(1)
		resume = sync.OnceFunc(stall(t, follower))
		defer resume()
		testkit.Eventually(t, "the install", func() bool { return installs() > 0 })
		if follower.snapshotIndex() < g.snapshotIndex() {
			break
		}
		resume()
		leave()
	}
	for range 20 {
		sellAndSnapshot()
	}
	resume()
	c.sameEverywhere(1)
	if installs() != 1 {
		t.Errorf("the follower has installed %v snapshots", installs())
	}

	sellAndSnapshot()
	c.sameEverywhere(1)
	sellAndSnapshot()
	if first := must(g.aheadLog.FirstIndex())(t); first+20 < g.Applied() {
		t.Errorf("the follower has caught up, but the log has the entries from %d to %d", first, g.Applied())
	}
}

func TestSnapshotsBecomeRarer(t *testing.T) {
	for size, want := range map[int64]uint64{0: 16_384, 31 << 20: 16_384, 100 << 20: 6 * 16_384, 10 << 30: 262_144} {
		if got := snapshotThreshold(snapshotEntries, size); got != want {
			t.Errorf("a snapshot of %d bytes is followed by %d entries, want %d", size, got, want)
		}
	}
}
