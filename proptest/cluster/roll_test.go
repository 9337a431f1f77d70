//go:build slow && !race

package cluster

import (
	"testing"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/proptest/process"
)

// TestClusterRollingRestart stops one node after the other with SIGTERM and restarts it, as an
// upgrade does, USHER_PROPTEST_ROLLS times (default 1). Clients that may try a second node notice
// nothing, the log has hardly any errors, and after usher cluster spread all nodes lead equally many
// groups again.
func TestClusterRollingRestart(t *testing.T) {
	t.Parallel()
	c := newCluster(t, process.Config{})
	l := c.newRealLoad()
	l.start()
	l.hotGroup(c)
	rolls := property.FromEnv(t, "USHER_PROPTEST_ROLLS", 1)
	errors := c.logged("ERROR")
	for range rolls {
		for _, n := range c.Nodes {
			n.Stop(t)
			l.bringBack(c, n)
		}
	}
	c.spread()
	l.stop()
	checkFew(t, 5, "a rolling restart, at ERROR,", errors())
	l.checkAllAnswered()
	c.verify(l)
}
