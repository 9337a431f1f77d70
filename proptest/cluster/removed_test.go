//go:build slow

package cluster

import (
	"strings"
	"testing"

	"github.com/usherhq/usher/proptest/process"
	"github.com/usherhq/usher/raftfsm/directory"
)

// TestRemovedNodesStayDown removes a node that runs and a node that is down. A supervisor must restart neither. At a later start,
// they know of their removal without any other node.
func TestRemovedNodesStayDown(t *testing.T) {
	t.Parallel()
	c := newCluster(t, process.Config{})
	running, down := c.Grow("n4"), c.Grow("n5")
	remove := func(args ...string) {
		if out, err := c.Usher(append([]string{"cluster", "remove", "--admin", c.Nodes[0].Ops}, args...)...); err != nil {
			t.Fatalf("removing %v: %v: %s", args, err, out)
		}
	}
	startAgain := func(n *process.Node) {
		from := n.LogSize()
		n.Start(t)
		awaitRemoval(t, n, from)
	}
	remove(running.ID)
	awaitRemoval(t, running, 0)

	down.Stop(t)
	remove(down.ID, "--force")
	startAgain(down)

	for _, n := range c.Nodes[:3] {
		n.Stop(t)
	}
	startAgain(running)
	startAgain(down)
}

// awaitRemoval waits until a node has exited with 0, and checks that its log, from an offset on, says why and what to do.
func awaitRemoval(t *testing.T, n *process.Node, from int64) {
	t.Helper()
	err := n.AwaitEnd(process.Timeout)
	said := n.LogFrom(from)
	if err != nil || !strings.Contains(said, directory.ErrNodeRemoved.Error()) || !strings.Contains(said, "--replace-lost") {
		t.Fatalf("the removed node %s ends with %v, and says: %s", n.ID, err, said)
	}
}
