package raftfsm

import (
	"context"
	"fmt"
	"net"
	"slices"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/shard"
)

// TestConvene: nodes opened together have leaders at once, although the election timeout is an hour. That also
// works when one node's log is behind the others.
func TestConvene(t *testing.T) {
	t.Parallel()
	c := &testCluster{tb: t, addrs: make(map[string]string), nodes: make([]*Node, 3)}
	ids := []string{"a", "b", "c"}
	for i, id := range ids {
		c.cfgs = append(c.cfgs, Config{
			Dir: fmt.Sprintf("%s/%d", t.TempDir(), i), NodeID: id, Groups: 2, Voters: ids, Resolve: c.resolve, SameProcess: true, Heartbeat: time.Hour,
		})
	}
	open := func() {
		for i := range ids {
			c.open(i)
		}
		ElectLeaders(c.nodes)
		c.waitReady()
	}
	t.Cleanup(func() {
		for i := range ids {
			c.close(i)
		}
	})
	open()
	ev := c.event(1, "a:2026-01-01", 10)
	_, followers := c.roles(1)
	c.close(followers[0])
	for seat := range uint32(5) {
		c.apply(holdOf(ev, seat))
	}
	for i := range ids {
		c.close(i)
	}
	open()
	if err := c.leader(1).View(func(s *shard.State) {
		if n := s.Event(ev).Counts().Held; n != 5 {
			t.Errorf("%d seats are held", n)
		}
	}); err != nil {
		t.Error(err)
	}
}

// TestMemberDoesNotStandAlone: somebody starts a node of three without the others, as a wrong engine.json does. Its
// term does not grow, because a higher one would end the lead of another node when it comes back.
func TestMemberDoesNotStandAlone(t *testing.T) {
	t.Parallel()
	c := newTestCluster(t, 3, 1)
	c.close(0)
	cfg := c.cfgs[0]
	cfg.Voters = cfg.Voters[:1]
	cfg.Resolve = nil
	cfg.Heartbeat = 0
	cfg.votesHeld = 0
	terms := func() (terms []uint64) {
		n := must(OpenNode(cfg))(t)
		for _, g := range n.groups {
			eventually(t, "it asks for votes", func() bool { return g.raft.State() == raft.Candidate })
			_ = g.raft.VerifyLeader().Error() // the candidate answers it once it has sent its requests
			terms = append(terms, g.Term())
		}
		wantIs(t, "Close", n.Close(), nil)
		return terms
	}
	if first, second := terms(), terms(); !slices.Equal(first, second) {
		t.Errorf("the groups are in terms %v, and after another start in %v", first, second)
	}
}

// TestTransferAvoidsASilentNode: raft refuses writes during a transfer, so none begins unless its target responds.
func TestTransferAvoidsASilentNode(t *testing.T) {
	t.Parallel()
	c := newTestCluster(t, 3, 1)
	ev := c.event(1, "a:2026-01-01", 10)
	c.sameEverywhere(1)
	leader, followers := c.roles(1)
	silent := c.nodes[followers[0]].ID()
	n := c.nodes[leader] // the one that raft would choose
	frozen := must(net.Listen("tcp", "127.0.0.1:0"))(t)
	defer frozen.Close()
	c.mu.Lock()
	c.addrs[silent] = frozen.Addr().String()
	c.mu.Unlock()
	c.close(followers[0])

	ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
	defer cancel()
	wantIs(t, "a transfer to the silent node", n.Transfer(ctx, 1, silent), outcome.ErrNoQuorum)
	noError(t, n.Propose(t.Context(), 1, request(holdOf(ev, 1))))
	noError(t, n.Transfer(t.Context(), 1, ""))
	eventually(t, "the other follower leads", c.nodes[followers[1]].Group(1).IsLeader)
}

func TestLeaderChanges(t *testing.T) {
	t.Parallel()
	var l leaderChanges
	changes := 0
	for _, leader := range []string{"", "a", "a", "", "a", "b", "b", "", ""} {
		if l.changed(leader) {
			changes++
		}
	}
	if changes != 2 { // a again, then b
		t.Errorf("%d changes", changes)
	}
}

// TestRestartsAreNotDisturbed: leads are spread only when every node has been up for a while, except nodes that
// stay away.
func TestRestartsAreNotDisturbed(t *testing.T) {
	t.Parallel()
	cfg := Config{spreadAfter: 30 * time.Second, Cluster: &ClusterConfig{ReplaceAfter: 10 * time.Minute}}
	p := &planner{Node: &Node{cfg: cfg}, up: map[string]uptime{}}
	begin := time.Now()
	up := func(started ...int64) *view {
		v := &view{statuses: map[string]*NodeStatus{}}
		for i, at := range started {
			id := fmt.Sprint("n", i)
			v.members = append(v.members, &directory.Member{NodeID: id, State: directory.MemberActive})
			if at >= 0 {
				v.statuses[id] = &NodeStatus{Ready: true, Started: at}
			}
		}
		return v
	}
	for _, step := range []struct {
		second int
		view   *view
		want   bool
	}{
		{0, up(1, 1, 1), false}, {29, up(1, 1, 1), false}, {31, up(1, 1, 1), true},
		{40, up(1, -1, 1), false}, {42, up(1, 2, 1), false}, {60, up(1, 2, 3), false}, // n2 restarted between two rounds
		{75, up(1, 2, 3), false}, {91, up(1, 2, 3), true},
		{100, up(1, 2, -1), false}, {600, up(1, 2, -1), false}, {692, up(1, 2, -1), true},
		{700, up(1, 2, 4), false}, {731, up(1, 2, 4), true},
	} {
		if got := p.mayBalance(step.view, begin.Add(time.Duration(step.second)*time.Second)); got != step.want {
			t.Errorf("after %d s: %v", step.second, got)
		}
	}
}

// TestSpreadWaitsForARestartedNode: a node can be ready while another one's connection to it is still in its backoff.
func TestSpreadWaitsForARestartedNode(t *testing.T) {
	v := &view{
		groups:   1,
		members:  []*directory.Member{{NodeID: "a", State: directory.MemberActive}, {NodeID: "b", State: directory.MemberActive}},
		statuses: map[string]*NodeStatus{"a": {Ready: true, Groups: []Status{{State: "Leader", Voters: []string{"a", "b"}}}}},
	}
	if s := new(LeadSpread); !s.conclude(v) {
		t.Errorf("it gives up at once: %+v", s)
	}
}
