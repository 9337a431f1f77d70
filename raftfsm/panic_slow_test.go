//go:build slow

package raftfsm

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/hashicorp/raft"

	"github.com/usherhq/usher/raftfsm/internal/raftnet"
	"github.com/usherhq/usher/raftfsm/outcome"
)

func TestSkipAsksEveryReplica(t *testing.T) {
	t.Parallel()
	c := newPanicking(t, 3)
	_, followers := c.roles(1)
	away := followers[0]
	c.close(away)
	skip := c.awaitHalt(c.log(holdOf(0, 1), c.faulty(2)), 2)
	c.wantRefused(skip, c.cfgs[away].NodeID+" does not respond")

	c.restart(0, 1, 2)
	c.awaitHalt(skip.Index, 2)
	noError(t, c.do(2, holdOf(0, 1)).Err)
	_, followers = c.roles(1)
	wantIs(t, "a hold through a follower", errOf(c.forward(followers[0], 1, holdOf(0, 5))), outcome.ErrHalted)
	must(c.nodes[followers[0]].Skip(t.Context(), skip))(t)
	c.wantHeld(0, 1)
	c.apply(holdOf(0, 2))
	c.wantHeld(0, 1, 2)
}

// TestOneFixedNodeResumesTheGroup: the halted replicas make it the leader and are its majority. From then on nothing is skipped,
// even if that node is lost and removed.
func TestOneFixedNodeResumesTheGroup(t *testing.T) {
	t.Parallel()
	c := newPanicking(t, 3)
	skip := c.awaitHalt(c.log(c.faulty(1)), 1)
	_, followers := c.roles(1)
	fixed := followers[0]
	c.bug.SetFixed(true)
	c.restart(fixed)
	eventually(t, "the fixed node leads", c.nodes[fixed].Group(1).IsLeader)
	c.apply(holdOf(0, 2))
	c.wantRefused(skip, c.cfgs[fixed].NodeID+" has applied the entry")

	c.bug.SetFixed(false)
	c.close(fixed)
	noError(t, c.leader(1).raft.RemoveServer(raft.ServerID(c.cfgs[fixed].NodeID), 0, 0).Error())
	c.restart((fixed+1)%3, (fixed+2)%3)
	c.awaitHalt(skip.Index, 1)
	c.wantRefused(skip, "has seen that node "+c.cfgs[fixed].NodeID)

	c.bug.SetFixed(true)
	c.restart((fixed+1)%3, (fixed+2)%3)
	c.wantHeld(0, 1, 2)
}

// TestLaterReplicaSkipsToo: a replica that gets the log after the skip has the others' state, whether its binary panics or not.
func TestLaterReplicaSkipsToo(t *testing.T) {
	t.Parallel()
	for _, fixed := range []bool{false, true} {
		c := newPanicking(t, 3)
		_, followers := c.roles(1)
		late := followers[0]
		g := c.leader(1)
		id := c.cfgs[late].NodeID
		c.close(late)
		noError(t, g.raft.RemoveServer(raft.ServerID(id), 0, 0).Error())
		must(g.node.Skip(t.Context(), c.awaitHalt(c.log(holdOf(0, 1), c.faulty(2)), 2)))(t)
		c.apply(holdOf(0, 2, 3))

		c.bug.SetFixed(fixed)
		noError(t, os.RemoveAll(filepath.Join(c.cfgs[late].Dir, "groups", "01")))
		c.open(late)
		s := raftnet.Server(id, raft.Nonvoter)
		noError(t, g.raft.AddNonvoter(s.ID, s.Address, 0, 0).Error())
		c.waitReady()
		c.wantHeld(0, 1, 2, 3)
	}
}
