//go:build slow && !race

package cluster

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/proptest/chance"
	"github.com/usherhq/usher/proptest/process"
)

// keptEntries is how many log entries a group keeps behind a snapshot. A follower that is further
// behind gets the snapshot.
const keptEntries = 4096

// TestClusterLaggingFollowerGetsSnapshot stops a follower until the others have written more entries
// than they keep (USHER_PROPTEST_ENTRIES, default keptEntries+200), and have made snapshots. The
// follower catches up by one of these, and then equals the others.
func TestClusterLaggingFollowerGetsSnapshot(t *testing.T) {
	t.Parallel()
	c := newCluster(t, process.Config{})
	l := c.newLoad()
	l.events = l.events[:1] // so that one group's log grows
	l.history.add(l.visitor(0, nil).hold())
	hot := l.hotGroup(c)
	leader := c.Leader(hot)
	rest := process.Others(c.Nodes, leader)
	slow := rest[1]
	rest[1] = leader
	l.use(rest...)
	slow.Stop(t)
	behind := c.lastEntry(slow, hot)
	l.pause = 2 * time.Millisecond
	l.start()
	c.waitEntries(leader, hot, behind+uint64(chance.FromEnv(t, "USHER_PROPTEST_ENTRIES", keptEntries+200)))
	l.stop()
	for _, n := range rest {
		n.Stop(t)
	}
	c.compact(hot, rest...)
	if has := snapshotsOf(t, slow, hot); len(has) > 0 {
		t.Fatalf("node %s has snapshots before it was sent one: %v", slow.ID, has)
	}

	for _, n := range c.Nodes {
		n.Start(t)
	}
	c.WaitReady(c.Nodes...)
	l.pause = 20 * time.Millisecond
	l.use(c.Nodes...)
	at := l.history.now()
	l.start()
	l.waitAccepted(c, slow.ID, at)
	c.Eventually(func() error {
		if has := snapshotsOf(t, slow, hot); !sameSnapshot(has, append(snapshotsOf(t, rest[0], hot), snapshotsOf(t, rest[1], hot)...)) {
			return fmt.Errorf("node %s has snapshots %v: none that the others made", slow.ID, has)
		}
		return nil
	})
	c.verify(l)
}

// sameSnapshot reports whether both lists have a snapshot of the same term and entry.
func sameSnapshot(some, others []string) bool {
	at := func(path string) string {
		name := filepath.Base(filepath.Dir(path)) // term-entry-milliseconds
		return name[:strings.LastIndexByte(name, '-')]
	}
	return slices.ContainsFunc(some, func(s string) bool {
		return slices.ContainsFunc(others, func(o string) bool { return at(s) == at(o) })
	})
}
