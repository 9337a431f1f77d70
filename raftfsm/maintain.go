package raftfsm

import (
	"fmt"
	"strconv"
	"time"

	"github.com/hashicorp/raft"

	"github.com/usherhq/usher/raftfsm/clock"
	"github.com/usherhq/usher/raftfsm/internal/raftnet"
	"github.com/usherhq/usher/raftfsm/jobs"
	"github.com/usherhq/usher/raftfsm/propose"
)

const (
	// maintainEvery is the interval of the housekeeping, and the backoff after a failed attempt to become ready.
	maintainEvery = 250 * time.Millisecond
	snapshotRetry = 30 * time.Second

	// The number of entries between snapshots is snapshotEntries for each snapshotUnit of the last snapshot's size, up to
	// maxSnapshotPace times. So about a kilobyte of snapshot is written per entry, and a starting node replays at most 262,144
	// entries, or snapshotBytes of log.
	snapshotUnit    = 16 << 20
	maxSnapshotPace = 16
	// paceEvery is shorter than snapshotInterval.
	paceEvery = 10 * time.Second
)

func (g *Group) maintain() {
	roleChanged := g.observeRole()
	defer g.leadership.Set(0) // cancels the leader's jobs

	tick := time.NewTicker(maintainEvery)
	defer tick.Stop()
	pacedAt := time.Now()
	var work slowWork
	for {
		g.followLeader()
		g.followInstall()

		g.catchUpIfNeeded(&work)
		g.snapshotIfNeeded(&work)

		select {
		case <-g.ctx.Done():
			return
		case err := <-work.catchUpDone:
			work.catchUpDone = nil
			work.catchUpJustEnded = true
			if err == nil {
				g.becomeReady()
			}
		case err := <-work.snapshotDone:
			work.snapshotDone = nil
			if err != nil {
				g.warn("could not take a snapshot of a group: its log grows until one succeeds", err)
				work.nextSnapshotAt = time.Now().Add(snapshotRetry)
			}
		case <-roleChanged:
		case now := <-tick.C:
			if now.Sub(pacedAt) >= paceEvery {
				pacedAt = now
				g.paceSnapshots()
			}
		}
	}
}

func (g *Group) observeRole() <-chan raft.Observation {
	const blocking = false
	changed := make(chan raft.Observation, 1)
	g.raft.RegisterObserver(raft.NewObserver(changed, blocking, func(o *raft.Observation) bool {
		switch o.Data.(type) {
		case raft.LeaderObservation, raft.RaftState:
			return true
		}
		return false
	}))
	return changed
}

type slowWork struct {
	catchUpDone      <-chan error // nil while no attempt runs
	catchUpJustEnded bool
	snapshotDone     <-chan error // nil while no snapshot is being taken
	nextSnapshotAt   time.Time
}

func (g *Group) catchUpIfNeeded(work *slowWork) {
	switch {
	case work.catchUpJustEnded:
		work.catchUpJustEnded = false // leave out one round, as a backoff
	case g.ready.Load():
	case work.catchUpDone != nil:
	case g.Leader() != "":
		work.catchUpDone = g.inBackground(g.catchUp)
	}
}

func (g *Group) catchUp() error {
	if err := g.awaitCommitted(); err != nil {
		return err
	}
	return g.passBarrier()
}

func (g *Group) snapshotIfNeeded(work *slowWork) {
	if work.snapshotDone != nil {
		return
	}
	if g.fsm.BytesSinceSnapshot() > snapshotBytes && !time.Now().Before(work.nextSnapshotAt) {
		work.snapshotDone = g.inBackground(g.Snapshot)
	}
}

// paceSnapshots makes snapshots rarer as they grow. The purge of erased personal data takes its own snapshot, so it is not delayed.
func (g *Group) paceSnapshots() {
	snapshots, err := g.snapshots.List()
	if err != nil || len(snapshots) == 0 {
		return
	}
	c := g.raft.ReloadableConfig()
	if threshold := snapshotThreshold(g.node.cfg.SnapshotEntries, snapshots[0].Size); threshold != c.SnapshotThreshold {
		c.SnapshotThreshold = threshold
		_ = g.raft.ReloadConfig(c) // it rejects only invalid timeouts
	}
}

func snapshotThreshold(least uint64, size int64) uint64 {
	return least * uint64(min(max(size/snapshotUnit, 1), maxSnapshotPace))
}

func (g *Group) inBackground(f func() error) <-chan error {
	result := make(chan error, 1)
	g.wg.Go(func() { result <- f() })
	return result
}

func (g *Group) followLeader() {
	if g.ready.Load() {
		g.leadership.Set(g.leaderTerm())
	}
	g.updateLeaderMetric(g.IsLeader())
	if leader := g.Leader(); leader != "" {
		// Fail the requests that were forwarded to an earlier leader, which may be unreachable.
		g.node.forwards.Redirect(g.no, leader)
	}
	g.updateLag()

	// The proposer needs the round-trip time to tell whether the network is its bottleneck.
	g.proposer.SetNetworkDelay(g.trans.NetworkDelay(raftnet.Voters(g.raft)))
}

// leaderTerm returns the term in which this replica leads; 0 if it does not, has panicked, or if the node has stopped.
func (g *Group) leaderTerm() uint64 {
	if !g.IsLeader() || g.node.life.Err() != nil || g.Panic() != nil {
		return 0
	}
	return g.Term()
}

// Leadership tells jobs when this replica is ready and leads: see jobs.Runner.WhileLeading.
func (g *Group) Leadership() *jobs.Leadership { return &g.leadership }

func (g *Group) updateLeaderMetric(leads bool) {
	if leads {
		g.metrics.leads.Set(1)
		g.wasLeader = true
	} else if g.wasLeader {
		g.metrics.leads.Set(0)
		g.wasLeader = false
	}
}

// snapshotIndex returns the last entry of the newest snapshot made or restored, or 0.
func (g *Group) snapshotIndex() uint64 {
	index, _ := strconv.ParseUint(g.raft.Stats()["last_snapshot_index"], 10, 64) // raft has formatted it
	return index
}

const (
	// commitLimit is longer than the limit for a slow disk, and than any election.
	commitLimit  = 20 * time.Second
	commitChecks = 20
)

func (g *Group) watchCommits() {
	limit := g.node.cfg.CommitLimit
	watchdog := propose.Watchdog{Limit: limit, Step: limit / commitChecks}
	for clock.Sleep(g.ctx, watchdog.Step) {
		if g.fsm.HaltedErr() != nil {
			continue // a halted replica commits nothing, but may resume
		}
		progress := g.proposer.Progress()
		progress.Done += g.Applied() // a leader's own entries wait while it replays its log, which may take longer than the limit
		switch watchdog.Advise(g.IsLeader(), progress) {
		case propose.GiveLeadAway:
			g.warn("this node leads a group but commits nothing: another node should take over", fmt.Errorf("nothing committed for %v", watchdog.Stuck))
			if err := g.transfer(g.ctx, ""); err != nil && raftnet.LeadsOthers(g.raft) {
				g.warn("the leadership of a group could not be transferred", err)
				watchdog.TransferFailed()
			}
		case propose.EndNode:
			g.fail(fmt.Errorf("usher: this node leads but has committed nothing for %v, and could not transfer its leadership: restart the node", watchdog.Stuck))
			return
		}
	}
}
