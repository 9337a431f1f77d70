//go:build slow && !race

package cluster

import (
	"fmt"
	"testing"
	"time"

	"github.com/usherhq/usher/proptest/chance"
	"github.com/usherhq/usher/proptest/process"
)

// TestClusterOneWay cuts one direction between the hot event's leader and the others, then the
// other one, for USHER_PROPTEST_CUT seconds each (default 7). After each cut has healed, every node
// accepts writes again.
func TestClusterOneWay(t *testing.T) {
	t.Parallel()
	c := newCluster(t, process.Config{Wires: process.NewWires()})
	l := c.newRealLoad()
	l.start()
	hot := l.hotGroup(c)
	cut := time.Duration(chance.FromEnv(t, "USHER_PROPTEST_CUT", 7)) * time.Second
	for _, deaf := range []bool{true, false} {
		time.Sleep(time.Second)
		leader := c.Leader(hot)
		from, to := ids(process.Others(c.Nodes, leader)), []string{leader.ID}
		name := "deaf"
		if !deaf {
			from, to, name = to, from, "mute"
		}
		at := l.history.now()
		c.Wires.Stop(from, to)
		time.Sleep(cut)
		meanwhile := "none was accepted before it was healed"
		if first, ok := l.history.accepted(l.events[0], "", at); ok {
			meanwhile = fmt.Sprintf("one was accepted after %v", first-at)
		}
		healed := l.history.now()
		if c.Wires.Heal() == 0 {
			t.Errorf("no data was held back, so node %s was not %s", leader.ID, name)
		}
		var worst time.Duration
		for _, n := range c.Nodes {
			worst = max(worst, l.waitAccepted(c, n.ID, healed))
		}
		if worst > 30*time.Second {
			t.Errorf("a node accepted no write for %v after the partition had healed", worst)
		}
		t.Logf("node %s, which led, was %s for %v: of the writes since %s; all nodes took some %v after that", leader.ID, name, cut, meanwhile, worst)
		c.WaitReady(c.Nodes...)
	}
	c.verify(l)
}
