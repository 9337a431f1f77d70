//go:build slow

package raftfsm

import (
	"testing"
	"time"

	"github.com/hashicorp/raft"
)

// A replica that does not vote cannot take over from a halted leader, which gives it no index to catch up to either.
func TestFixedNonVoterIsReadyBesideAHaltedLeader(t *testing.T) {
	t.Parallel()
	c := newPanicking(t, 3)
	_, followers := c.roles(1)
	fixed := followers[0]
	noError(t, c.leader(1).raft.DemoteVoter(raft.ServerID(c.nodes[fixed].ID()), 0, time.Minute).Error())
	index := c.log(c.faulty(1))
	c.awaitHalt(index, 1)
	c.bug.SetFixed(true)
	c.restart(fixed)
	if g := c.nodes[fixed].Group(1); g.Halted() || g.Applied() < index {
		t.Errorf("the replica is ready at entry %d, and the leader halted at %d; halted: %v", g.Applied(), index, g.Halted())
	}
}
