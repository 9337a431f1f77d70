//go:build slow && !race

package cluster

import (
	"math/rand/v2"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/usherhq/usher/proptest/chance"
	"github.com/usherhq/usher/proptest/process"
	"github.com/usherhq/usher/raftfsm/failover"
)

// TestClusterLeaderSilent holds back all traffic between the hot event's leader and the other nodes, USHER_PROPTEST_KILLS
// times (default 3). Clients can still reach it, and keep claiming a seat there that it remembers as held. That seat is
// released at its successor, so a rejection after that would not be linearizable.
func TestClusterLeaderSilent(t *testing.T) {
	t.Parallel()
	c := newCluster(t, process.Config{Wires: process.NewWires()})
	l := c.newRealLoad()
	l.start()
	hot := l.hotGroup(c)
	var took []time.Duration
	for i := range chance.FromEnv(t, "USHER_PROPTEST_KILLS", 3) {
		old, bait := c.Leader(hot), baitSeat(i%pauseBaits)
		rest := process.Others(c.Nodes, old)
		l.use(rest...) // a client that called the silent node would wait with it, and call no other node
		owner := l.visitor(1, rest[0])
		l.history.add(owner.holdOf(l.events[0], bait))
		time.Sleep(time.Second + rand.N(time.Second))
		stop := l.keepClaiming(old, bait)
		at := l.history.now()
		c.Wires.Stop([]string{old.ID}, ids(rest))
		c.Wires.Stop(ids(rest), []string{old.ID})
		took = append(took, l.nextHold(c, old)-at)
		for len(owner.held) > 0 {
			l.history.add(owner.release(owner.any(&owner.held)))
		}
		time.Sleep(rand.N(time.Second))
		c.Wires.Heal()
		stop()
		l.use(c.Nodes...)
		l.waitAccepted(c, old.ID, l.history.now())
	}
	c.checkFailovers("a silent cut", took, failover.Silent)
	c.verify(l)
}

// keepClaiming claims a seat at one node, with a new client every 50 ms, since each may have to wait. stop returns when all
// have their responses, and the seat is released.
func (l *load) keepClaiming(at *process.Node, seat string) (stop func()) {
	var wg sync.WaitGroup
	stopped := make(chan struct{})
	wg.Go(func() {
		for i := 2; ; i++ {
			wg.Go(func() {
				buyer := l.visitor(i, at)
				l.history.add(buyer.holdOf(l.events[0], seat))
				if <-stopped; len(buyer.held) > 0 {
					l.history.add(buyer.release(buyer.any(&buyer.held)))
				}
			})
			select {
			case <-stopped:
				return
			case <-time.After(50 * time.Millisecond):
			}
		}
	})
	return func() {
		close(stopped)
		wg.Wait()
	}
}

// TestClusterConnectionsReset resets all connections between the nodes twenty times. To a follower each reset looks like a
// crash of the leader, until it connects again.
func TestClusterConnectionsReset(t *testing.T) {
	t.Parallel()
	c := newCluster(t, process.Config{Wires: process.NewWires()})
	l := c.newRealLoad()
	l.start()
	l.hotGroup(c)
	before := c.terms()
	var worst time.Duration
	for range 20 {
		time.Sleep(100*time.Millisecond + rand.N(500*time.Millisecond))
		if c.Wires.Reset() == 0 {
			t.Fatal("there was no connection to reset")
		}
		worst = max(worst, l.waitAccepted(c, "", l.history.now()))
	}
	t.Logf("%d elections; the longest time to the next accepted write was %v", c.terms()-before, worst)
	for _, n := range c.Nodes {
		// Other causes may occur, when the machine is so busy that a leader stalls.
		if strings.Contains(n.LogFrom(0), string(failover.Unreachable)) {
			t.Errorf("node %s took a reset for a crash, and stood for election", n.ID)
		}
	}
	c.verify(l)
}

// terms returns the sum of the groups' terms, which each election raises by one.
func (c *cluster) terms() (sum uint64) {
	c.T.Helper()
	for group := range c.Shards + 1 {
		c.Eventually(func() error {
			all, err := c.Groups(c.Leader(group))
			if err == nil {
				sum += all[group].Term
			}
			return err
		})
	}
	return sum
}
