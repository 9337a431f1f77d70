//go:build slow

package raftfsm

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/usherhq/usher/raftfsm/bootstrap"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/inspect"
	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/shard"
)

// newMemberCluster starts a cluster of three nodes, and a read replica that joins it.
func newMemberCluster(t *testing.T) *testCluster {
	t.Helper()
	c := &testCluster{tb: t, calm: true}
	var ports []*bootstrap.Port
	var join []string
	for i := range 4 {
		ln := must(net.Listen("tcp", "127.0.0.1:0"))(t)
		self := directory.Member{NodeID: fmt.Sprintf("n%d", i), Incarnation: directory.ID128{byte(i + 1)}, Addr: ln.Addr().String(), Version: ClusterVersion, ReadReplica: i == 3}
		ports = append(ports, bootstrap.Open(bootstrap.PortConfig{Listener: ln, Groups: 1, Voters: 3, Self: self}))
		if i < 3 {
			join = append(join, self.Addr)
		}
	}
	open := func(i int, j bootstrap.Joined) {
		n := must(OpenNode(Config{
			Dir: filepath.Join(t.TempDir(), fmt.Sprint(i)), NodeID: fmt.Sprintf("n%d", i), Groups: 1, ChecksumEvery: -1, Heartbeat: calmHeartbeat, votesHeld: 1,
			Cluster: &ClusterConfig{Port: ports[i], Joined: j, Join: join},
		}))(t)
		c.nodes = append(c.nodes, n)
		t.Cleanup(func() {
			if err := n.Close(); err != nil {
				t.Errorf("closing %s: %v", n.ID(), err)
			}
		})
	}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	joined := make([]bootstrap.Joined, 3)
	var wg sync.WaitGroup
	for i := range joined {
		wg.Go(func() {
			var err error
			joined[i], err = ports[i].Assemble(ctx, bootstrap.Config{Join: join, Expect: 3})
			if err != nil {
				t.Error(err)
			}
		})
	}
	wg.Wait()
	for i := range joined {
		open(i, joined[i])
	}
	c.waitReady()
	j := must(ports[3].Assemble(ctx, bootstrap.Config{Join: join}))(t)
	open(3, j)
	eventually(t, "all nodes are in, and the cluster's version is raised", func() bool {
		for group := range 2 {
			if !slices.ContainsFunc(c.nodes, func(n *Node) bool { return n.Group(group).settled.Load() }) {
				return false // the group's leader may still change
			}
		}
		for _, n := range c.nodes {
			s := n.Group(1).servers()
			if len(s.voters) != 3 || !slices.Equal(s.others, []string{"n3"}) || n.Ready() != nil {
				return false
			}
		}
		return true
	})
	return c
}

// TestReadReplicaDiverged: a diverged read replica stops, and the other nodes go on.
func TestReadReplicaDiverged(t *testing.T) {
	t.Parallel()
	c := newMemberCluster(t)
	ev := c.event(1, "a:2026-01-01", 100)
	c.sameEverywhere(1)
	for group := range 2 { // the directory too: some nodes may have received it by a snapshot
		must(c.leader(group).compare(t.Context()))(t)
	}
	victim := c.nodes[3]
	corrupt(victim.Group(1), holdOf(ev, 50))
	must(c.leader(1).compare(t.Context()))(t)
	ended(t, victim)
	wantIs(t, "Stat", errOf(os.Stat(filepath.Join(victim.cfg.Dir, inspect.QuarantineFile))), nil)
	for _, n := range c.nodes[:3] {
		if err := n.Err(); err != nil {
			t.Errorf("%s: %v", n.ID(), err)
		}
	}
	c.do(1, holdOf(ev, 1))
}

// TestNoMajorityInACluster: without a majority the group stops, and the nodes go on with their other groups.
func TestNoMajorityInACluster(t *testing.T) {
	t.Parallel()
	c := newMemberCluster(t)
	ev := c.event(1, "a:2026-01-01", 100)
	c.sameEverywhere(1)
	leader := c.leader(1)
	for i, n := range c.nodes[:3] {
		if n != leader.node {
			corrupt(n.Group(1), holdOf(ev, uint32(50+i)))
		}
	}
	must(leader.compare(t.Context()))(t)
	for _, n := range c.nodes {
		if err := n.Err(); err != nil {
			t.Errorf("%s ended: %v", n.ID(), err)
		}
		if err := n.Group(1).View(func(*shard.State) {}); !errors.Is(err, outcome.ErrDiverged) {
			t.Errorf("%s shows the group: %v", n.ID(), err)
		}
		if err := n.Group(0).ViewDirectory(func(*directory.Directory) {}); err != nil {
			t.Errorf("%s: the directory: %v", n.ID(), err)
		}
		if s := n.Group(1).Status(); s.Problem == "" {
			t.Errorf("%s: status %+v", n.ID(), s)
		}
		wantIs(t, "CheckDisputed", inspect.CheckDisputed(n.cfg.Dir), outcome.ErrDiverged)
	}
	r := request(holdOf(ev, 1))
	if err := leader.node.Propose(t.Context(), 1, r); outcome.Of(err) != outcome.NotApplied || !errors.Is(err, outcome.ErrHalted) {
		t.Errorf("a claim: %v", err)
	}
	eventually(t, "nobody leads it", func() bool {
		return !slices.ContainsFunc(c.nodes, func(n *Node) bool { return n.Group(1).IsLeader() })
	})
}

// TestOneToOne: with one of three nodes away, two replicas that differ both stop.
func TestOneToOne(t *testing.T) {
	t.Parallel()
	c, ev := comparedByHand(t)
	leader := c.leader(1)
	c.sameEverywhere(1)
	c.close((c.nodeOf(leader) + 2) % 3)
	other := c.nodes[(c.nodeOf(leader)+1)%3].Group(1)
	corrupt(other, holdOf(ev, 50))
	must(leader.compare(t.Context()))(t)
	ended(t, leader.node)
	ended(t, other.node)
	if got := counted(t, leader.metrics.checksums[checksumSplit]); got != 1 {
		t.Errorf("%v comparisons found no majority", got)
	}
}

func TestEqualReplicasGoOn(t *testing.T) {
	t.Parallel()
	c, ev := comparedByHand(t)
	for _, group := range []int{0, 1} {
		g := c.leader(group)
		must(g.compare(t.Context()))(t)
		if got := counted(t, g.metrics.checksums[checksumEqual]); got != 1 {
			t.Errorf("group %d: %v comparisons found all equal", group, got)
		}
		s := g.Status()
		if s.Checksum == nil || s.Checksum.Index != s.FSM {
			t.Errorf("group %d: status %+v", group, s)
		}
	}
	c.do(1, holdOf(ev, 2))
	c.sameEverywhere(1)
	for _, n := range c.nodes {
		if err := n.Err(); err != nil {
			t.Errorf("%s: %v", n.ID(), err)
		}
	}
}

// TestFalseAlarmIsNotBelieved: a replica ignores a quarantineCall that does not match a digest it has noted
// itself.
func TestFalseAlarmIsNotBelieved(t *testing.T) {
	t.Parallel()
	c, ev := comparedByHand(t)
	leader := c.leader(1)
	must(leader.compare(t.Context()))(t)
	at, _ := leader.fsm.Notes.Newest()
	victim := c.nodes[(c.nodeOf(leader)+1)%3]
	other := at.Digest + 1
	var calls sync.WaitGroup // each is retried for a second
	for name, q := range map[string]quarantineCall{
		"another digest":         {1, at.Index, other, &at.Digest},
		"another entry":          {1, at.Index + 1, at.Digest, &other},
		"the majority's own":     {1, at.Index, at.Digest, &at.Digest},
		"another group":          {0, at.Index, at.Digest, &other},
		"no such group":          {7, at.Index, at.Digest, &other},
		"split, another digest":  {1, at.Index, other, nil},
		"a group below nothing":  {-1, at.Index, at.Digest, &other},
		"an entry of long ago":   {1, 1, at.Digest, &other},
		"nothing that is a note": {},
	} {
		calls.Go(func() {
			if err := leader.tellDiverged(t.Context(), victim.ID(), q); err == nil {
				t.Errorf("%s: believed", name)
			}
		})
	}
	calls.Wait()
	wantIs(t, "Err", victim.Err(), nil)
	c.do(1, holdOf(ev, 2))
	c.sameEverywhere(1)
}
