package raftfsm

import (
	"slices"
	"testing"
	"time"
)

func TestSlowStartDoesNotCountAsLeaderless(t *testing.T) {
	t.Parallel()
	c := newTestCluster(t, 3, 1)
	for i := range c.nodes {
		c.close(i)
	}
	c.open(0) // alone, it hears of no leader
	started := time.Now().Add(time.Minute)

	if got := c.nodes[0].leaderless(started, started.Add(leaderlessAfter)); len(got) > 0 {
		t.Errorf("groups %v are reported before their leaders had time to reach the node", got)
	}
	if got := c.nodes[0].leaderless(started, started.Add(leaderlessAfter+time.Second)); !slices.Equal(got, []int{0, 1}) {
		t.Errorf("groups %v are reported, want the directory and the shard", got)
	}
}
