//go:build slow

package cluster

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/proptest/process"
)

// TestClusterStaysSurviveLeaders: clients hold, extend, book, release and cancel stays over several
// nights, each night's event in another group, at a cluster whose nodes use TLS. The groups' leaders
// are killed in turn and restarted, USHER_PROPTEST_KILLS times (default 3). Meanwhile backups are
// made, and all certificates change once. At the end every stay is complete, on all nodes and in the
// last backup.
func TestClusterStaysSurviveLeaders(t *testing.T) {
	t.Parallel()
	c := newCluster(t, process.Config{Shards: len(process.Events), Certs: process.NewCerts(t)})
	l := c.loadOf(process.Events, (*clusterClient).stay)
	l.pause = 60 * time.Millisecond
	l.start()
	groups := l.apartGroups(c)
	b := c.keepBackups(l)
	kills := property.FromEnv(t, "USHER_PROPTEST_KILLS", 3)
	for i := range kills {
		c.killLeader(l, groups[i%len(groups)])
		if i == kills/2 {
			c.renewUnder(l)
		}
	}
	b.stop()
	c.Eventually(func() error { // the kills may have interrupted all but one
		if b.made < 2 {
			b.any()
		}
		return process.Unless(b.made >= 2, "only %d backups: %v", b.made, b.failed)
	})
	c.verifyStays(l)
	b.verify()
}

// apartGroups returns the events' groups, which have to be different.
func (l *load) apartGroups(c *cluster) (groups []int) {
	c.T.Helper()
	taken := map[int]string{}
	for _, event := range l.events {
		g := l.group(c, event)
		if other := taken[g]; other != "" {
			c.T.Fatalf("events %s and %s are both in group %d", other, event, g)
		}
		taken[g] = event
		groups = append(groups, g)
	}
	return groups
}

// killLeader kills the leader of a group, restarts it, and waits until stays are granted.
func (c *cluster) killLeader(l *load, group int) {
	c.T.Helper()
	time.Sleep(time.Second + rand.N(time.Second))
	leader := c.Leader(group)
	at := l.history.now()
	leader.Kill(c.T)
	time.Sleep(500*time.Millisecond + rand.N(time.Second))
	leader.Start(c.T)
	took := l.waitAccepted(c, "", at)
	c.WaitReady(leader)
	c.T.Logf("group %d: its leader %s was killed at %v; a stay was granted %v later, all was ready at %v", group, leader.ID,
		at.Round(time.Millisecond), took.Round(time.Millisecond), l.history.now().Round(time.Millisecond))
}

// renewUnder changes all certificates under load, and restarts a node, which has to connect with the
// new ones alone. Every client that may try twice gets a response.
func (c *cluster) renewUnder(l *load) {
	c.T.Helper()
	c.WaitReady(c.Nodes...)
	at := l.history.now()
	c.Renew()
	renewed := l.history.now()
	n := c.Nodes[rand.IntN(len(c.Nodes))]
	n.Stop(c.T)
	n.Start(c.T)
	c.WaitReady(n)
	ready := l.history.now()
	l.waitAccepted(c, n.ID, ready)
	c.T.Logf("certificates changed at %v and were in use at %v; node %s, restarted, was ready at %v and granted a stay at %v",
		at.Round(time.Millisecond), renewed.Round(time.Millisecond), n.ID, ready.Round(time.Millisecond), l.history.now().Round(time.Millisecond))
	for _, call := range l.history.failures(at) {
		if !call.single {
			c.T.Errorf("left without a response when certificates changed: %v", call)
		}
	}
}

// verifyStays ends the load, waits until nothing is pending, and compares every node with what the
// clients were told.
func (c *cluster) verifyStays(l *load) {
	c.T.Helper()
	l.end()
	nodes := c.Running()
	c.AwaitApplied(nodes)
	x := &census{c: c, l: l, node: nodes[0], stakes: l.stakes, open: l.history.open(), checkStatus: (*stake).mayBe}
	began := time.Now()
	c.Eventually(x.take)
	c.T.Logf("%d stays granted; nothing was pending %v after the load; %d were left without a response", len(x.stakes), time.Since(began).Round(time.Millisecond), len(x.open))
	if err := x.close(); err != nil {
		c.T.Error(err)
	}
	l.stakes = x.stakes
	c.AwaitApplied(nodes)
	c.awaitSameMaps(l, nodes)
	for _, n := range nodes {
		x.node = n
		c.Eventually(x.take)
	}
	l.checkNoDoubles()
	for _, n := range nodes {
		n.Stop(c.T)
	}
	c.Inspect(nodes)
}
