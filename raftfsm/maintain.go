package raftfsm

import (
	"context"
	"errors"
	"fmt"
	"math"
	"strconv"
	"time"

	"github.com/usherhq/usher/raftfsm/clock"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/raftfsm/propose"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/waitroom"
)

const (
	maintainEvery = 50 * time.Millisecond
	ownWait       = 5 * time.Second // limits a command that the group itself proposes
	expireLimit   = 4096            // the most holds that one OpExpire ends
	expiresInTick = 16
	// snapshotRetry is the pause after a failed snapshot.
	snapshotRetry = 30 * time.Second
)

// maintain does a group's regular work every maintainEvery: it finds out when the replica is ready; on the leader
// it ends expired holds, and advances the waiting rooms and the box office; and it makes a snapshot when the log has grown.
func (g *Group) maintain() {
	defer g.wg.Done()
	pause := maintainEvery
	if g.node.cfg.InMemory {
		pause /= 256 // looks more often at first, so that a test does not wait
	}
	tick := time.NewTicker(pause)
	defer tick.Stop()
	starting := startup{answer: make(chan uint64, 1)}
	ended := g.node.Done()
	var snapshots chan error
	var snapshotFrom time.Time // the earliest time of the next snapshot
	for {
		select {
		case <-g.ctx.Done():
			return
		case <-ended:
			ended = nil
			if err := g.node.Err(); !errors.Is(err, outcome.ErrClosed) {
				g.proposer.Fail(err)
			}
			continue
		case err := <-snapshots:
			snapshots = nil
			if err != nil {
				g.warn("a snapshot of a group could not be made: the log grows until one succeeds", err)
				snapshotFrom = time.Now().Add(snapshotRetry)
			}
			continue
		case <-tick.C:
		}
		if pause < maintainEvery {
			pause = min(2*pause, maintainEvery)
			tick.Reset(pause)
		}
		leads := g.IsLeader()
		g.updateLeaderMetric(leads)
		if leader := g.Leader(); leader != "" {
			g.node.forwards.Redirect(g.no, leader)
		}
		g.updateLag()
		if !g.ready.Load() && starting.done(g) {
			g.becomeReady()
		}
		if leads && g.ready.Load() && g.no > 0 {
			g.expireHolds()
			g.stepRooms()
			g.stepOffice()
		}
		if snapshots == nil && g.fsm.BytesSinceSnapshot() > snapshotBytes && !time.Now().Before(snapshotFrom) {
			snapshots = make(chan error, 1)
			g.wg.Add(1)
			go func() {
				defer g.wg.Done()
				snapshots <- g.Snapshot()
			}()
		}
	}
}

func (g *Group) updateLeaderMetric(leads bool) {
	if leads {
		g.metrics.leads.Set(1)
		g.wasLeader = true
	} else if g.wasLeader {
		g.metrics.leads.Set(0)
		g.wasLeader = false
	}
}

// expireHolds proposes OpExpire entries, each limited in size, while holds are due. more reports whether it left some.
func (g *Group) expireHolds() (more bool) {
	for range expiresInTick {
		var due int64
		if g.View(func(s *shard.State) { due = s.NextDue() }) != nil || due > g.clock.Now() {
			return false
		}
		if res, err := g.proposeOwn(command.Command{Op: command.OpExpire, Expire: shard.Expire{Limit: expireLimit}}); err != nil || !res.More {
			return false
		}
	}
	return true
}

// proposeOwn proposes a command of the group itself and waits for its result, at most ownWait.
func (g *Group) proposeOwn(c command.Command) (command.Result, error) {
	ctx, cancel := context.WithTimeout(context.Background(), ownWait)
	defer cancel()
	r := propose.NewRequest()
	defer r.Free()
	r.Cmd = c
	if err := g.Propose(ctx, r); err != nil {
		return command.Result{}, err
	}
	return r.Result, nil
}

// snapshotIndex returns the last entry of the newest snapshot that this replica made or restored, 0 if there is
// none.
func (g *Group) snapshotIndex() uint64 {
	index, err := strconv.ParseUint(g.raft.Stats()["last_snapshot_index"], 10, 64)
	if err != nil {
		return 0
	}
	return index
}

const (
	stepLimit   = 4096 // the most tickets that one OpAdmit handles in a room, and the most records of a boxoffice.Step
	stepsInTick = 16
)

// stepRooms proposes OpAdmit entries, each limited in size, while waiting rooms have something due: draws,
// admissions, expiries. more reports whether it left some of that.
func (g *Group) stepRooms() (more bool) {
	for range stepsInTick {
		due := false
		if g.ViewRooms(func(rs *waitroom.Rooms) { due = rs.Due(g.clock.Now()) }) != nil || !due {
			return false
		}
		if res, err := g.proposeOwn(command.Command{Op: command.OpAdmit, Admit: command.Admit{Limit: stepLimit}}); err != nil || !res.More {
			return false
		}
	}
	return true
}

// stepOffice proposes boxoffice.Step, each limited in size, while the box office has something due. more reports whether it
// left some of that.
func (g *Group) stepOffice() (more bool) {
	for range stepsInTick {
		due := int64(math.MaxInt64)
		if g.ViewOffice(func(o *boxoffice.Office) { due = o.NextDue() }) != nil || due > g.clock.Now() {
			return false
		}
		if res, err := g.proposeOwn(command.Command{Op: command.OpOffice, Office: &boxoffice.Step{Limit: stepLimit}}); err != nil || !res.More {
			return false
		}
	}
	return true
}

// CatchUp does at once what is due by the node's clock: it ends holds and sessions, opens waiting rooms and admits.
// next is when it has to be called again so that everything happens in its time: never earlier than maintain would
// look. It is for a clock that a test moves, on a node that is alone.
func (n *Node) CatchUp() (next time.Time, err error) {
	if _, err := n.groups[0].fsm.ArchiveEnded(n.groups[0].clock.Now()); err != nil {
		return time.Time{}, err
	}
	due := int64(math.MaxInt64)
	for _, g := range n.groups[1:] {
		for more := true; more; {
			more = g.expireHolds()
			more = g.stepRooms() || more
			more = g.stepOffice() || more
		}
		now := g.clock.Now()
		if _, err := g.fsm.ArchiveEnded(now); err != nil {
			return time.Time{}, err
		}
		soon := now + maintainEvery.Milliseconds()
		if err := g.View(func(s *shard.State) { due = min(due, max(s.NextDue(), soon)) }); err != nil {
			return time.Time{}, err
		}
		if err := g.ViewRooms(func(rs *waitroom.Rooms) { due = min(due, max(rs.NextDue(now), soon)) }); err != nil {
			return time.Time{}, err
		}
		if err := g.ViewOffice(func(o *boxoffice.Office) { due = min(due, max(o.NextDue(), soon)) }); err != nil {
			return time.Time{}, err
		}
	}
	return time.UnixMilli(due), nil
}

const (
	// commitLimit is how long a leader may fail to commit anything. It is longer than the limit for a slow disk,
	// and than any election.
	commitLimit = 20 * time.Second
	// commitChecks is how many times the watchdog checks within its limit.
	commitChecks = 20
)

// watchCommits runs the watchdog for a leader that commits nothing. The watchdog first tries to hand over the
// leadership. That call into raft may hang for ever, so it has a goroutine of its own, for which nothing waits,
// not even close.
func (g *Group) watchCommits() {
	defer g.wg.Done()
	limit := g.node.cfg.CommitLimit
	w := propose.Watchdog{Limit: limit, Step: limit / commitChecks}
	for clock.Sleep(g.ctx, w.Step) {
		if g.fsm.HaltedErr() != nil {
			return
		}
		switch w.Advise(g.IsLeader(), g.proposer.Progress()) {
		case propose.GiveLeadAway:
			g.warn("this node leads a group but commits nothing: another node should take over", fmt.Errorf("nothing committed for %v", w.Stuck))
			go func() {
				if err := g.transfer(""); err != nil {
					g.warn("the leadership of a group could not be transferred", err)
				}
			}()
		case propose.EndNode:
			err := fmt.Errorf("usher: this node leads but has committed nothing for %v, and could not transfer its leadership: start the node again", w.Stuck)
			g.fail(err)
			g.proposer.Fail(err) // for the other groups maintain does this, but here it may hang too
			return
		}
	}
}
