package raftfsm

import (
	"context"
	"fmt"
	"math"
	"time"

	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/shard"
)

// appliedCheck is how often WaitApplied asks Raft where the newest snapshot ends. A snapshot from the leader may contain the awaited
// entry, but Raft does not tell the state machine the snapshot's index.
const appliedCheck = 50 * time.Millisecond

// WaitApplied waits until View shows the command at index and all commands before it. It returns an error when ctx
// ends, or when this replica has halted or was closed.
func (g *Group) WaitApplied(ctx context.Context, index uint64) error {
	if g.Applied() >= index {
		return nil
	}

	g.askForCommit(index)
	watch, unwatch := g.fsm.Watch()
	defer unwatch()
	poll := time.NewTicker(appliedCheck)
	defer poll.Stop()

	for {
		nextApplied := watch() // before the check, so that no change in between is missed
		if g.Applied() >= index {
			return nil
		}
		if err := g.fsm.HaltedErr(); err != nil {
			return err
		}
		select {
		case <-nextApplied:
		case <-poll.C:
			// Reading the snapshot's index from Raft is costly, so one waiter in each period does it for all.
			period := time.Now().UnixNano() / int64(appliedCheck)
			if firstInPeriod := g.lastSnapshotCheck.Swap(period) != period; firstInPeriod {
				g.appliedBySnapshot()
			}
		case <-g.ctx.Done():
			return outcome.ErrClosed
		case <-ctx.Done():
			return fmt.Errorf("usher: group %d has applied entry %d, but not yet entry %d: %w", g.no, g.Applied(), index, ctx.Err())
		}
	}
}

// askForCommit makes the leader tell this replica at once that an entry is committed. In a quiet group, Raft would take up to 100 ms.
func (g *Group) askForCommit(index uint64) {
	if leader := g.Leader(); g.raft.CommitIndex() < index && leader != "" && leader != g.node.cfg.NodeID {
		g.node.forwards.AskForCommit(leader, g.no)
	}
}

func (g *Group) appliedBySnapshot() {
	g.fsm.RaiseApplied(g.snapshotIndex())
}

// readIndexTimeout is the timeout for the leader's index, which may need a new log entry.
const readIndexTimeout = 5 * time.Second

// awaitCommitted waits until the replica has applied everything that is committed now. It asks the leader how much that is,
// because Raft's heartbeats carry no commit index, and a leader that could not reach a node for a while may wait up to ten more
// seconds before it retries.
func (g *Group) awaitCommitted() error {
	ctx, cancel := context.WithTimeout(g.node.life, readIndexTimeout)
	defer cancel()
	index, err := g.leaderIndex(ctx)
	if err != nil {
		// A leader whose state machine has panicked cannot give an index, but has acknowledged nothing since. So a starting
		// replica waits for the entry that panicked, which a fixed binary may apply. Otherwise a non-voter, which cannot take
		// over, would never become ready.
		halt := g.leaderPanic(ctx)
		if halt == nil || g.hasStarted() {
			return err
		}
		index = halt.Index
	}
	if index == 0 {
		return outcome.ErrStarting // no entry to wait for yet; the caller retries
	}
	g.appliedBySnapshot()
	return g.WaitApplied(g.ctx, index)
}

// leaderPanic returns nil unless another node leads the group and has halted at a panic.
func (g *Group) leaderPanic(ctx context.Context) *PanicStatus {
	leader := g.Leader()
	if leader == "" || leader == g.node.cfg.NodeID {
		return nil
	}
	status, err := g.node.statusOf(ctx, leader)
	if err != nil || g.no >= len(status.Groups) {
		return nil
	}
	return status.Groups[g.no].Panic
}

// becomeReady is called once, when everything that was committed at the start has been applied.
func (g *Group) becomeReady() {
	g.inherited = math.MaxUint32 // if the state cannot be read, every checkout counts as inherited
	if g.no != directoryGroup {
		_ = g.View(func(s *shard.State) { g.inherited = s.Checkouts() }) // an error: the replica has halted, so no checkout begins here
	}

	// From now on entries carry the cluster's present time, which may correct the time loaded from disk.
	g.clock.EndReplay()
	// A caller who sees the replica ready may wait for its background jobs to finish, so the jobs start first.
	g.leadership.Set(g.leaderTerm())
	g.startArchiving()
	g.ready.Store(true)
}

// Inherited returns the number of the last checkout that began before this replica was ready. It returns false while the replica
// is not ready.
func (g *Group) Inherited() (checkout uint32, ready bool) {
	if !g.ready.Load() {
		return 0, false
	}
	return g.inherited, true
}

// leaderIndex is a linearizable Node.ReadIndex that works before the node's other groups are open.
func (g *Group) leaderIndex(ctx context.Context) (uint64, error) {
	const linearizable = true
	if g.IsLeader() {
		return g.readIndex(ctx, linearizable)
	}
	return g.node.forwards.ReadIndex(ctx, g.Leader(), g.no, linearizable)
}
