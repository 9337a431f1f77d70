//go:build slow && !race

package cluster

import (
	"crypto/sha256"
	"fmt"
	"io/fs"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/proptest/process"
	"github.com/usherhq/usher/shard/opcode"
)

// olderCluster is a cluster that is too old for a rolling upgrade, with an event in one of its two groups.
type olderCluster struct {
	*cluster
	sold int // the seats of the first row that are sold
}

func newOlderCluster(t *testing.T) *olderCluster {
	t.Parallel()
	c := &olderCluster{cluster: newCluster(t, process.Config{Binary: process.TooOld(t)})}
	for _, w := range process.Hall(process.Events[:1]) {
		c.Nodes[0].Public().Must(t, http.StatusCreated, w, nil)
	}
	c.sellsAt(c.Nodes[0])
	c.AwaitApplied(c.Nodes)
	return c
}

// sellsAt checks that a node refuses the seats that are sold, and sells the next.
func (c *olderCluster) sellsAt(n *process.Node) {
	c.T.Helper()
	c.WaitReady(n)
	must(buyWithRetries(n.Public(), process.Events[0], process.Seat(0, c.sold), "ada", ""))
	c.sold++
	for seat := range c.sold {
		again := seatClaim(seat)
		again.Key = "" // so that no earlier refusal is replayed
		n.Public().Must(c.T, http.StatusConflict, again, nil)
	}
}

func (c *olderCluster) startWith(binary string, nodes ...*process.Node) {
	for _, n := range nodes {
		n.Binary = binary
		n.Start(c.T)
	}
}

func (c *olderCluster) stop(nodes ...*process.Node) {
	for _, n := range nodes {
		n.Stop(c.T)
	}
}

func wantText(t testing.TB, what, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Errorf("%s does not say %q: %s", what, part, text)
		}
	}
}

// fileSums returns the hash of each file of a data directory, except for its lock.
func fileSums(dir string) map[string][32]byte {
	sums := map[string][32]byte{}
	_ = filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if !must(entry, err).IsDir() && !strings.EqualFold(entry.Name(), "lock") {
			sums[path] = sha256.Sum256(must(os.ReadFile(path)))
		}
		return nil
	})
	return sums
}

// TestNodeAmongOlderOnesExits: it says why, has changed no file, and can be rolled back. Once all are stopped, the upgrade works.
func TestNodeAmongOlderOnesExits(t *testing.T) {
	c := newOlderCluster(t)
	n := c.Nodes[0]
	c.stop(n)
	before := fileSums(n.Dir)
	logged := n.LogSize()
	c.startWith(process.Binary(t), n)
	wantText(t, "the node", n.AwaitRefusal(t, logged), "has cluster version 18", "stop all nodes")
	if after := fileSums(n.Dir); len(before) == 0 || !maps.Equal(before, after) {
		t.Errorf("the data directory has changed from %x to %x", before, after)
	}
	c.sellsAt(c.Nodes[1])
	c.startWith(c.Binary, n)
	c.sellsAt(n)

	c.stop(c.Nodes...)
	c.startWith(process.Binary(t), c.Nodes...)
	for _, n := range c.Nodes {
		c.sellsAt(n)
	}
}

// TestNodeBeforeOlderOnesExits: a node that is started first meets the older ones later, and leaves the cluster to them.
func TestNodeBeforeOlderOnesExits(t *testing.T) {
	c := newOlderCluster(t)
	n := c.Nodes[0]
	c.stop(c.Nodes...)
	logged := n.LogSize()
	c.startWith(process.Binary(t), n)
	c.awaitNotReady(n, "has no leader yet")
	c.startWith(c.Binary, c.Nodes[1:]...)
	wantText(t, "the node", n.AwaitRefusal(t, logged), "has cluster version 18", "stop all nodes", "only if this release has not yet run on a majority")
	c.sellsAt(c.Nodes[1])
	c.startWith(c.Binary, n)
	c.sellsAt(n)
}

// awaitNotReady waits until /readyz refuses with a text.
func (c *olderCluster) awaitNotReady(n *process.Node, text string) {
	c.T.Helper()
	c.Eventually(func() error {
		a, err := n.Admin().Do(process.Request{Method: http.MethodGet, Path: "/readyz"})
		refuses := err == nil && a.Status == http.StatusServiceUnavailable && strings.Contains(a.Body, text)
		return process.Unless(refuses, "/readyz of %s: %d %s, %v", n.ID, a.Status, a.Body, err)
	})
}

// TestLostMemberIsNamedAndRemoved: a member that never starts with this release keeps the others from selling. They say so wherever
// an operator looks, and sell once it is removed.
func TestLostMemberIsNamedAndRemoved(t *testing.T) {
	c := newOlderCluster(t)
	const missing = "node n3 (cluster version 18)"
	left := c.Nodes[:2]
	c.Nodes[2].Kill(t)
	c.stop(left...)
	c.startWith(process.Binary(t), left...)
	for _, n := range left {
		c.awaitNotReady(n, "on "+missing+", or")
		c.Eventually(func() error {
			return process.Unless(strings.Contains(n.LogFrom(0), missing), "the log of %s does not name the member", n.ID)
		})
	}
	claim := must(left[0].Public().Do(seatClaim(c.sold)))
	wantText(t, "a claim", fmt.Sprint(claim.Status, claim.Body), "503", missing)
	wantText(t, "the cluster's status", must(c.Status(left[0])).Nodes[0].Health, missing)

	must(c.Usher("cluster", "remove", "n3", "--force", "--admin", left[1].Ops))
	for _, n := range left {
		c.sellsAt(n)
	}
	wantText(t, "the audit log", must(c.Usher("audit", "--admin", left[0].Ops)), "n3")
	c.AwaitApplied(left)
	c.stop(left...)
	c.Inspect(left)
}

// TestRemovedOlderNodeStopsNobody: it does not know of its removal, and is the first to come back after an outage.
func TestRemovedOlderNodeStopsNobody(t *testing.T) {
	c := newOlderCluster(t)
	left, removed := c.Nodes[:2], c.Nodes[2]
	removed.Kill(t)
	must(c.Usher("cluster", "remove", "n3", "--force", "--admin", left[0].Ops))
	c.stop(left...)
	c.startWith(process.Binary(t), left...)
	for _, n := range left {
		c.sellsAt(n)
	}

	c.stop(left...)
	removed.Start(t)
	c.awaitNotReady(removed, "has no leader yet")
	c.startWith(process.Binary(t), left...)
	c.sellsAt(left[0])
}

// TestNodeExitsFromAnUnfinishedUpgrade: the release sells on while a lost member keeps its cluster at an older version. A node of this
// source could lead a group there and not serve it, so it exits until the member is removed.
func TestNodeExitsFromAnUnfinishedUpgrade(t *testing.T) {
	c := newOlderCluster(t)
	left := c.Nodes[:2]
	n := left[0]
	c.Nodes[2].Kill(t)
	c.stop(left...)
	c.startWith(process.Released(t), left...)
	c.sellsAt(left[1])
	c.Eventually(func() error {
		v, err := c.Status(n)
		isOlder := func(member engine.ClusterNode) bool { return member.NodeID != "n3" && member.Version < opcode.Oldest }
		return process.Unless(err == nil && !slices.ContainsFunc(v.Nodes, isOlder), "the members are %+v: %v", v.Nodes, err)
	})
	c.AwaitApplied(left)

	c.stop(n)
	logged := n.LogSize()
	c.startWith(process.Binary(t), n)
	wantText(t, "the node", n.AwaitRefusal(t, logged), "never reached node n3 (cluster version 18)")
	c.startWith(process.Released(t), n)
	c.sellsAt(n)

	must(c.Usher("cluster", "remove", "n3", "--force", "--admin", n.Ops))
	c.stop(n)
	c.startWith(process.Binary(t), n)
	c.sellsAt(n)
}
