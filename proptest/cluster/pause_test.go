//go:build slow && !race

package cluster

import (
	"sync"
	"testing"
	"time"

	"github.com/usherhq/usher/proptest/chance"
	"github.com/usherhq/usher/proptest/process"
)

// pauseBaits is how many seats are held before the leader is stopped, released while it is stopped,
// and claimed at that leader when it continues. What it remembers of these seats is wrong.
const pauseBaits = 2 * clusterClients

// TestClusterLeaderPaused stops the process of the hot event's leader for USHER_PROPTEST_PAUSE
// seconds (default 6), so that another node becomes the leader. When the process continues, its first
// calls are writes that arrived while it was stopped. It must decide none of them as the old leader.
func TestClusterLeaderPaused(t *testing.T) {
	t.Parallel()
	c := newCluster(t, process.Config{})
	l := c.newRealLoad()
	l.start()
	hot := l.hotGroup(c)
	owner := l.visitor(0, nil)
	for i := range pauseBaits {
		l.history.add(owner.holdOf(l.events[0], baitSeat(i)))
	}
	old := c.Leader(hot)
	l.use(process.Others(c.Nodes, old)...) // a client that called the stopped node would wait with it, and call no other node
	at := l.history.now()
	old.Signal(t, process.Pause)
	pause := time.Duration(chance.FromEnv(t, "USHER_PROPTEST_PAUSE", 6)) * time.Second
	meanwhile := l.waitAccepted(c, "", at)
	for len(owner.held) > 0 {
		l.history.add(owner.release(owner.any(&owner.held)))
	}
	time.Sleep(pause - 500*time.Millisecond - (l.history.now() - at))
	waking := l.takeBaits(old)
	time.Sleep(500 * time.Millisecond)
	woke := l.history.now()
	old.Signal(t, process.Continue)
	waking.Wait()
	l.use(c.Nodes...)
	t.Logf("node %s slept %v; accepted again %v after it had fallen asleep, by itself %v after it woke",
		old.ID, woke-at, meanwhile, l.waitAccepted(c, old.ID, woke))
	l.checkBaitsWaited(old, woke)
	c.verify(l)
}

func baitSeat(i int) string { return process.Seat(clusterRows, i) } // in a row that no other client claims

// takeBaits starts a client for each bait, which claims the bait at a node.
func (l *load) takeBaits(at *process.Node) *sync.WaitGroup {
	var wg sync.WaitGroup
	for i := range pauseBaits {
		wg.Go(func() { l.history.add(l.visitor(1+i, at).holdOf(l.events[0], baitSeat(i))) })
	}
	return &wg
}

// checkBaitsWaited checks that most claims of baits were waiting for the node when it continued.
func (l *load) checkBaitsWaited(at *process.Node, woke time.Duration) {
	l.t.Helper()
	tried := 0
	for _, call := range l.history.all() {
		first := &call.tries[0]
		if call.client > clusterClients && first.node == at.ID && first.start < woke && first.end > woke {
			tried++
		}
	}
	if tried < pauseBaits/2 {
		l.t.Errorf("only %d writes were waiting for node %s when it woke", tried, at.ID)
	}
}
