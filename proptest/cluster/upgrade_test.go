//go:build slow && !race

package cluster

import (
	"path/filepath"
	"slices"
	"testing"

	"github.com/usherhq/usher/proptest/process"
)

// release returns the commit that a released binary was built from.
func release(program string) string { return filepath.Base(filepath.Dir(program)) }

// beforeBoxOffice are the releases that cannot run an on-sale with fees, ticket types and vouchers.
var beforeBoxOffice = []string{"b147a3a", "ee687e90"}

// TestClusterRollingUpgrade bootstraps a cluster with a released binary, and replaces that by this source's binary,
// node by node, under load. Clients notice nothing, and everything that was sold stays sold. Since the box office, old
// and new nodes also sell a real on-sale side by side, and both binaries must get the same digests from each node's log.
func TestClusterRollingUpgrade(t *testing.T) {
	t.Parallel()
	for _, released := range process.Released(t) {
		t.Run(release(released), func(t *testing.T) { upgradeFrom(t, released) })
	}
}

func upgradeFrom(t *testing.T, released string) {
	t.Parallel()
	c := newCluster(t, process.Config{Binary: released})
	var l *load
	if slices.Contains(beforeBoxOffice, release(released)) {
		l = c.newLoad()
		l.sockets = nil
	} else {
		l = c.newRealLoad()
	}
	l.start()
	l.hotGroup(c)
	for _, n := range c.Nodes {
		c.sellAtAllNodes(l)
		n.Stop(t)
		n.Binary = process.Binary(t)
		if l.sale != nil {
			c.compareDigests(released, n) // now, since the released binary cannot read what follows the last node's upgrade
		}
		l.bringBack(c, n)
	}
	c.sellAtAllNodes(l)
	c.spread()
	l.stop()
	l.checkAllAnswered()
	c.verify(l)
}

// sellAtAllNodes waits until each node has sold with its current binary.
func (c *cluster) sellAtAllNodes(l *load) {
	at := l.history.now()
	for _, n := range c.Nodes {
		l.waitAccepted(c, n.ID, at)
		if l.sale != nil {
			c.Eventually(func() error { return l.soldBothWays(n.ID, at) })
		}
	}
}

// compareDigests has a released binary and a stopped node's own apply the node's logs.
func (c *cluster) compareDigests(released string, n *process.Node) {
	if before, now := digests(c.T, released, n.Dir), digests(c.T, n.Binary, n.Dir); len(now) != c.Shards+1 || !slices.Equal(before, now) {
		c.T.Errorf("the logs of node %s have the digests %v in the released binary, and %v in this one", n.ID, before, now)
	}
}
