//go:build slow

package cluster

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/proptest/process"
	"github.com/usherhq/usher/raftfsm/failover"
)

// TestClusterLeaderKilled kills the leader of the hot event's group and restarts it,
// USHER_PROPTEST_KILLS times (default 3), while clients use all nodes. Nothing acknowledged is
// lost or doubled, and writes are soon accepted again.
func TestClusterLeaderKilled(t *testing.T) {
	t.Parallel()
	c := newCluster(t, process.Config{})
	l := c.newRealLoad()
	l.start()
	hot := l.hotGroup(c)
	if group := l.group(c, l.sale.event); group != hot {
		t.Fatalf("the on-sale is in group %d, and the hot event in group %d", group, hot)
	}
	var took []time.Duration
	for range property.FromEnv(t, "USHER_PROPTEST_KILLS", 3) {
		time.Sleep(time.Second + rand.N(time.Second))
		leader := c.Leader(hot)
		at := l.history.now()
		leader.Kill(t)
		took = append(took, l.nextHold(c, leader)-at)
		time.Sleep(rand.N(2 * time.Second))
		leader.Start(t)
		c.WaitReady(leader)
	}
	c.checkFailovers("a kill", took, failover.Unreachable)
	c.verify(l)
}

// nextHold holds a free seat of the hot event at another node than lost, and returns when that was acknowledged.
func (l *load) nextHold(c *cluster, lost *process.Node) (at time.Duration) {
	c.T.Helper()
	buyer := l.visitor(0, process.Others(c.Nodes, lost)[rand.N(2)])
	seat := 0
	c.Eventually(func() error {
		seat++ // a hold of unknown outcome may have taken the last one
		call := buyer.holdOf(l.events[0], process.Seat(clusterRows+1, seat%process.Seats))
		l.history.add(call)
		at = call.last().end
		if len(buyer.held) == 0 {
			return fmt.Errorf("no hold is acknowledged: %v", call)
		}
		return nil
	})
	l.history.add(buyer.release(buyer.any(&buyer.held)))
	return at
}

// checkFailovers logs how long the failovers took. They must not all have waited for raft's own timeouts. The times
// themselves depend on the machine, so their limit is generous.
func (c *cluster) checkFailovers(after string, took []time.Duration, cause failover.Cause) {
	c.T.Helper()
	slices.Sort(took)
	worst := took[len(took)-1]
	c.T.Logf("from %s to the next acknowledged hold: median %v, worst %v, all %v", after, took[len(took)/2], worst, took)
	if worst > 15*time.Second {
		c.T.Errorf("no hold was acknowledged for %v after %s", worst, after)
	}
	if !slices.ContainsFunc(c.Nodes, func(n *process.Node) bool { return strings.Contains(n.LogFrom(0), string(cause)) }) {
		c.T.Errorf("no node has logged that it stands for election because %q", cause)
	}
}
