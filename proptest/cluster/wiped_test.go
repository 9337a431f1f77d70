//go:build slow && !race

package cluster

import (
	"os"
	"strings"
	"testing"

	"github.com/usherhq/usher/proptest/process"
)

// TestClusterWipedNode deletes a node's directory. Under its old id the node is refused, because it may have
// acknowledged entries that it has lost. With --replace-lost it joins as another member, and the old member
// is removed.
func TestClusterWipedNode(t *testing.T) {
	t.Parallel()
	c := newCluster(t, process.Config{})
	l := c.newLoad()
	l.start()
	l.hotGroup(c)
	wiped, rest := c.Nodes[2], c.Nodes[:2]
	wiped.Kill(t)
	if err := os.RemoveAll(wiped.Dir); err != nil {
		t.Fatal(err)
	}
	from := wiped.LogSize()
	wiped.Start(t)
	if said := wiped.AwaitRefusal(t, from); !strings.Contains(said, "--replace-lost") || !strings.Contains(said, `"n3"`) {
		t.Errorf("a node without its data must say so in its log, but it says: %s", said)
	}
	l.use(rest...)

	wiped.Flags = append(wiped.Flags, "--replace-lost")
	wiped.Start(t)
	wiped.ID = "n3.2" // its id for the other nodes
	c.waitVotes(c.Nodes)
	l.use(c.Nodes...)
	at := l.history.now()
	l.waitAccepted(c, wiped.ID, at)
	c.verify(l)
}
