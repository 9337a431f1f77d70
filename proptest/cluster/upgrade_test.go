//go:build slow && !race

package cluster

import (
	"os/exec"
	"regexp"
	"slices"
	"testing"

	"github.com/usherhq/usher/proptest/process"
	"github.com/usherhq/usher/shard/opcode"
)

// TestClusterRollingUpgrade bootstraps a cluster and its gateways with the released binary, and replaces that by this source's, one
// process after the other, during a real on-sale. Clients notice nothing, and everything that was sold stays sold. Both binaries must
// get the same digests from each node's log.
//
// The cluster version rises only after the last node. The load leaves a group without events.
func TestClusterRollingUpgrade(t *testing.T) {
	released := process.Released(t)
	c := newFronted(t, process.Config{Binary: released, Shards: 4, Flags: []string{"--payments", "sandbox"}})
	l := c.newRealLoad()
	everywhere := slices.Concat(c.Nodes, c.Gateways)
	l.use(everywhere...)
	l.start()
	l.hotGroup(c.cluster)
	for _, n := range c.Nodes {
		c.sellAt(l, everywhere)
		c.awaitVersion(opcode.Oldest)
		n.Stop(t)
		n.Binary = process.Binary(t)
		c.compareDigests(released, n) // now, since the released binary cannot read what follows the last node's upgrade
		l.bringBack(c.cluster, n)
	}
	l.checkAllAnswered() // not later, since both tries of a call can meet the outage of the inner gateway
	c.awaitVersion(opcode.Newest)

	for _, g := range c.Gateways {
		c.sellAt(l, everywhere)
		g.Stop(t)
		g.Binary = process.Binary(t)
		g.Start(t)
		c.WaitConnected(g, true)
	}
	c.sellAt(l, everywhere)
	c.spread()
	l.stop()
	c.verify(l)
}

// awaitVersion waits until the cluster has exactly this version.
func (c *cluster) awaitVersion(want uint32) {
	c.Eventually(func() error {
		v, err := c.Status(c.Nodes[0])
		return process.Unless(err == nil && v.Version == want, "cluster version %d, want %d: %v", v.Version, want, err)
	})
}

// sellAt waits until each node or gateway has sold with its current binary.
func (c *cluster) sellAt(l *load, nodes []*process.Node) {
	at := l.history.now()
	for _, n := range nodes {
		l.waitAccepted(c, n.ID, at)
		c.Eventually(func() error { return l.soldBothWays(n.ID, at) })
	}
}

// compareDigests has a released binary and a stopped node's own apply the node's logs.
func (c *cluster) compareDigests(released string, n *process.Node) {
	if before, now := digests(c.T, released, n.Dir), digests(c.T, n.Binary, n.Dir); len(now) != c.Shards+1 || !slices.Equal(before, now) {
		c.T.Errorf("the logs of node %s have the digests %v in the released binary, and %v in this one", n.ID, before, now)
	}
}

// digests returns the digests that a binary computes from the logs in a data directory.
func digests(t testing.TB, program, dir string) []string {
	t.Helper()
	out, err := exec.Command(program, "check", "--data", dir, "--json").CombinedOutput()
	if err != nil {
		t.Fatalf("%s check: %v: %s", program, err, out)
	}
	return regexp.MustCompile(`"digest":"\w+"`).FindAllString(string(out), -1)
}
