//go:build released

package cluster

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/usherhq/usher/proptest/chance"
	"github.com/usherhq/usher/proptest/process"
)

// releasedPrograms returns the paths of released programs, the newest last. .ci/released/run builds them, and lists them
// in USHER_PROPTEST_RELEASED as in PATH.
func releasedPrograms(t *testing.T) []string {
	all := filepath.SplitList(os.Getenv("USHER_PROPTEST_RELEASED"))
	if len(all) == 0 {
		t.Fatal("USHER_PROPTEST_RELEASED names no released program")
	}
	return all
}

// TestClusterRollingUpgrade founds a cluster with a released program, and replaces that by this source's program,
// node by node, under load. Clients notice nothing, and everything that was sold stays sold.
func TestClusterRollingUpgrade(t *testing.T) {
	chance.SkipSlow(t)
	t.Parallel()
	for _, released := range releasedPrograms(t) {
		t.Run(filepath.Base(filepath.Dir(released)), func(t *testing.T) { upgradeFrom(t, released) })
	}
}

func upgradeFrom(t *testing.T, released string) {
	t.Parallel()
	c := &cluster{&process.Cluster{T: t, Shards: process.Groups, Binary: released}}
	c.Found()
	l := c.newLoad()
	l.sockets = nil
	l.start()
	l.hotGroup(c)
	for _, n := range c.Nodes {
		time.Sleep(time.Second) // time in which both programs are at work
		at := l.history.now()
		n.Stop(t)
		n.Binary = process.Binary(t)
		n.Start(t)
		c.WaitReady(n)
		l.waitAccepted(c, n.ID, at, process.Patience)
	}
	c.spread()
	l.stop()
	for i, call := range l.history.failures(0) {
		if i < 10 {
			t.Errorf("a client was left without an answer: %v", call)
		}
	}
	c.verify(l)
}
