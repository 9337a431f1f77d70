//go:build slow

package cluster

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/proptest/process"
)

// TestClusterGrowsAndShrinks adds a fourth and a fifth node under load, and then removes the first
// one. Its process ends by itself, and clients of the other nodes notice nothing.
func TestClusterGrowsAndShrinks(t *testing.T) {
	t.Parallel()
	c := newCluster(t, process.Config{})
	l := c.newRealLoad()
	l.start()
	l.hotGroup(c)
	for _, id := range []string{"n4", "n5"} {
		n := c.Grow(id)
		if out, err := c.Usher("cluster", "add", id, "--during-sales", "--admin", n.Ops); err != nil || !strings.Contains(out, id) {
			t.Fatalf("adding %s: %v: %s", id, err, out)
		}
		l.use(c.Nodes...)
		at := l.history.now()
		l.waitAccepted(c, id, at)
	}
	c.waitVotes(c.Nodes)

	first, rest := c.Nodes[0], c.Nodes[1:]
	l.use(rest...)
	from := first.LogSize()
	began := time.Now()
	if out, err := c.Usher("cluster", "remove", first.ID, "--during-sales", "--admin", rest[0].Ops); err != nil {
		t.Fatalf("removing %s: %v: %s", first.ID, err, out)
	}
	t.Logf("node %s was removed in %v", first.ID, time.Since(began).Round(time.Millisecond))
	awaitRemoval(t, first, from)
	c.waitVotes(rest)
	at := l.history.now()
	for _, n := range rest {
		l.waitAccepted(c, n.ID, at)
	}
	l.stop()
	l.checkAllAnswered()
	c.verify(l)
}

// waitVotes waits until every group has three voters, all of them among these nodes, and each of
// the nodes votes in a group.
func (c *cluster) waitVotes(nodes []*process.Node) {
	c.T.Helper()
	c.Eventually(func() error {
		v, err := c.Status(nodes[0])
		if err != nil {
			return err
		}
		return votesAmong(&v, ids(nodes))
	})
}

func votesAmong(v *engine.ClusterView, nodes []string) error {
	votes := map[string]int{}
	for _, g := range v.Groups {
		if len(g.Voters) != 3 || !g.Quorum || len(g.Wanted) > 0 {
			return fmt.Errorf("group %d must have 3 voters and a quorum, but has voters %v, wanted %v, leader %q", g.Group, g.Voters, g.Wanted, g.Leader)
		}
		for _, id := range g.Voters {
			if !slices.Contains(nodes, id) {
				return fmt.Errorf("group %d: node %s still votes, though it is not one of the wanted nodes", g.Group, id)
			}
			votes[id]++
		}
		for _, id := range nodes {
			if _, ok := g.Lag[id]; !ok {
				return fmt.Errorf("node %s does not answer", id)
			}
		}
	}
	for _, id := range nodes {
		if votes[id] == 0 {
			return fmt.Errorf("node %s must vote in some group, but votes in none: %v", id, votes)
		}
	}
	return nil
}
