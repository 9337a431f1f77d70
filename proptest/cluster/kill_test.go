//go:build slow

package cluster

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/usherhq/usher/proptest/chance"
	"github.com/usherhq/usher/proptest/process"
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
	for range chance.FromEnv(t, "USHER_PROPTEST_KILLS", 3) {
		time.Sleep(time.Second + rand.N(time.Second))
		leader := c.Leader(hot)
		at := l.history.now()
		leader.Kill(t)
		down := time.Second + rand.N(time.Second)
		time.Sleep(down)
		leader.Start(t)
		took = append(took, l.waitAccepted(c, "", at))
		c.WaitReady(leader)
	}
	slices.Sort(took)
	t.Logf("from a kill to the next accepted write of the event: median %v, worst %v, all %v", took[len(took)/2], took[len(took)-1], took)
	if worst := took[len(took)-1]; worst > 15*time.Second {
		t.Errorf("no write was accepted for %v after a kill", worst)
	}
	c.verify(l)
}
