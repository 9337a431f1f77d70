package raftfsm

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"net"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/raftfsm/propose"
	"github.com/usherhq/usher/raftfsm/store"
	"github.com/usherhq/usher/raftfsm/testkit"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

func TestMain(m *testing.M) {
	testkit.Waiting(8)
	m.Run()
}

// testCluster has several nodes in one process, connected over loopback TCP, or a single node.
type testCluster struct {
	tb    testing.TB
	mu    sync.Mutex
	addrs map[string]string
	cfgs  []Config
	nodes []*Node
	calm  bool // a leader changes only by a transfer or when its node closes
}

// calmHeartbeat is how long the nodes of a calm cluster may stand still, as busy machines do, before an election
// starts.
const calmHeartbeat = 5 * time.Second

func newTestCluster(tb testing.TB, n, groups int, change ...func(*Config)) *testCluster {
	tb.Helper()
	c := &testCluster{tb: tb, addrs: make(map[string]string)}
	base := tb.TempDir()
	var ids []string
	for i := range n {
		ids = append(ids, fmt.Sprintf("node-%d", i))
	}
	for i, id := range ids {
		c.cfgs = append(c.cfgs, Config{Dir: fmt.Sprintf("%s/%d", base, i), NodeID: id, Groups: groups, LogStore: store.WAL, Voters: ids, Resolve: c.resolve})
		for _, f := range change {
			f(&c.cfgs[i])
		}
		if c.cfgs[i].Heartbeat == 0 && n > 1 {
			c.cfgs[i].Heartbeat = calmHeartbeat
			c.cfgs[i].votesHeld = 1
			c.calm = true
		}
		c.nodes = append(c.nodes, nil)
	}
	for i := range n {
		c.open(i)
	}
	tb.Cleanup(func() {
		for i := range c.nodes {
			c.close(i)
		}
	})
	if c.calm {
		ElectLeaders(c.nodes)
	}
	c.waitReady()
	return c
}

func (c *testCluster) resolve(id string) (string, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.addrs[id], nil
}

func (c *testCluster) open(i int) {
	c.tb.Helper()
	cfg := c.cfgs[i]
	if len(c.cfgs) > 1 {
		cfg = withListener(c.tb, cfg)
		c.mu.Lock()
		c.addrs[cfg.NodeID] = cfg.Listener.Addr().String()
		c.mu.Unlock()
	}
	n := must(OpenNode(cfg))(c.tb)
	c.nodes[i] = n
}

func (c *testCluster) close(i int) {
	if n := c.nodes[i]; n != nil {
		c.nodes[i] = nil
		if err := n.Close(); err != nil {
			c.tb.Errorf("close node %d: %v", i, err)
		}
	}
}

func (c *testCluster) waitReady() {
	c.tb.Helper()
	for group := range c.nodes[slices.IndexFunc(c.nodes, func(n *Node) bool { return n != nil })].Groups() {
		c.leader(group)
	}
	eventually(c.tb, "all nodes are ready", func() bool {
		return !slices.ContainsFunc(c.nodes, func(n *Node) bool { return n != nil && n.Ready() != nil })
	})
}

// withListener returns cfg with a listener on loopback.
func withListener(tb testing.TB, cfg Config) Config {
	tb.Helper()
	ln := must(net.Listen("tcp", "127.0.0.1:0"))(tb)
	cfg.Listener = ln
	return cfg
}

// leader returns the leader of a group; it waits until there is one.
func (c *testCluster) leader(group int) *Group {
	c.tb.Helper()
	began := time.Now()
	stood := 0
	for ; time.Since(began) < time.Minute; time.Sleep(2 * time.Millisecond) {
		for _, n := range c.nodes {
			if n != nil && n.Group(group).IsLeader() {
				return n.Group(group)
			}
		}
		if c.calm && time.Since(began) > time.Duration(1+4*stood)*300*time.Millisecond {
			c.stand(group, stood)
			stood++
		}
	}
	c.tb.Fatalf("group %d has no leader", group)
	return nil
}

// stand makes one of the voters start an election at once, as a transfer of leadership does.
func (c *testCluster) stand(group, which int) {
	var voters []*Group
	for _, n := range c.nodes {
		if n == nil {
			continue
		}
		if slices.Contains(n.Group(group).voterIDs(), n.ID()) {
			voters = append(voters, n.Group(group))
		}
	}
	if len(voters) > 0 {
		voters[(group+which+1)%len(voters)].trans.AskToStand(raft.ServerAddress(voters[(group+which)%len(voters)].node.ID()))
	}
}

// do runs one command on the group's leader, and finds the new leader if it changes.
func (c *testCluster) do(group int, cmd command.Envelope) command.Result {
	c.tb.Helper()
	return c.propose(group, cmd, false)
}

// propose runs a command on the group's leader. It retries if the command was not applied, and with repeatable
// also if that is unknown.
func (c *testCluster) propose(group int, cmd command.Envelope, repeatable bool) command.Result {
	c.tb.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	for {
		r := request(cmd)
		err := c.leader(group).Propose(ctx, r)
		if err == nil {
			return r.Result
		}
		if outcome.Of(err) != outcome.NotApplied && !repeatable || !errors.Is(err, outcome.ErrNotLeader) && !errors.Is(err, outcome.ErrNoQuorum) || ctx.Err() != nil {
			c.tb.Fatal(err)
		}
		time.Sleep(5 * time.Millisecond)
	}
}

// event creates an event with the given number of seats in a group, and returns its number.
func (c *testCluster) event(group int, id string, seats uint32) uint32 {
	c.tb.Helper()
	blob := []byte(fmt.Sprint("chart of ", seats))
	sum := sha256.Sum256(blob)
	if res := c.propose(group, command.Envelope{Cmd: &shard.ChartChunk{Sum: sum, Blob: sum, Seats: seats, Size: uint32(len(blob)), Data: blob}}, true); res.Err != nil {
		c.tb.Fatal(res.Err)
	}
	res := c.propose(group, command.Envelope{Cmd: &shard.CreateEvent{ID: id, Chart: sum}}, true)
	if res.Err != nil {
		c.tb.Fatal(res.Err)
	}
	return res.Event
}

// sameEverywhere waits until all replicas of a group have applied the same entries, and compares their digests. It
// is patient: a leader may wait 10 s before it retries a node that was away for long.
func (c *testCluster) sameEverywhere(group int) {
	c.tb.Helper()
	eventually(c.tb, "all replicas have the same digest", func() bool {
		type at struct{ index, digest uint64 }
		seen := map[at]bool{}
		for _, n := range c.nodes {
			if n == nil {
				continue
			}
			noError(c.tb, n.Group(group).Check())
			index, digest := n.Group(group).Digest()
			seen[at{index, digest}] = true
		}
		return len(seen) == 1
	})
}

var eventually = testkit.Eventually

// must returns a call's result, and ends the test if the call failed: must(os.ReadFile(name))(t).
func must[T any](value T, err error) func(testing.TB) T {
	return func(t testing.TB) T {
		t.Helper()
		noError(t, err)
		return value
	}
}

func noError(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// errOf drops a call's result.
func errOf[T any](_ T, err error) error { return err }

// wantIs checks errors.Is(err, want). want may be nil. Unlike noError it may be called from any goroutine.
func wantIs(t testing.TB, what string, err, want error) {
	t.Helper()
	if !errors.Is(err, want) {
		t.Errorf("%s: %v, want %v", what, err, want)
	}
}

func request(cmd command.Envelope) *propose.Request {
	r := propose.NewRequest()
	r.Envelope = cmd
	return r
}

// apply runs a command in group 1, and ends the test if it is refused.
func (c *testCluster) apply(cmd command.Envelope) {
	c.tb.Helper()
	noError(c.tb, c.do(1, cmd).Err)
}

// stall keeps a replica from applying entries, until resume is called.
func stall(t *testing.T, g *Group) (resume func()) {
	stalled := make(chan struct{})
	resumed := make(chan struct{})
	ended := make(chan error)
	go func() {
		ended <- g.View(func(*shard.State) {
			close(stalled)
			<-resumed
		})
	}()
	<-stalled
	return func() {
		close(resumed)
		noError(t, <-ended)
	}
}

// roles returns the leader and the followers of a group, as indexes in c.nodes.
func (c *testCluster) roles(group int) (leader int, followers []int) {
	c.tb.Helper()
	g := c.leader(group)
	for i, n := range c.nodes {
		if n == nil {
			continue
		}
		if n.Group(group) == g {
			leader = i
		} else {
			followers = append(followers, i)
		}
	}
	return leader, followers
}

// forward runs a command through a node that does not lead the group, once that node knows a leader.
func (c *testCluster) forward(node, group int, cmd command.Envelope) (command.Result, error) {
	c.tb.Helper()
	n := c.nodes[node]
	eventually(c.tb, "a leader to be known", func() bool { return n.Group(group).Leader() != "" })
	r := request(cmd)
	err := n.Propose(c.tb.Context(), group, r)
	return r.Result, err
}

func holdOf(event uint32, seats ...uint32) command.Envelope {
	return command.Envelope{Cmd: &shard.Hold{Event: event, Seats: seats, TTL: inventory.MaxTTL, Holder: []byte("h")}}
}

func seatOf(event, seat uint32) command.Envelope {
	return command.Envelope{Cmd: &shard.Hold{Event: event, Seats: []uint32{seat}, TTL: 600_000, Holder: []byte("ada")}}
}

// nodeOf returns the index of a group's node in c.nodes.
func (c *testCluster) nodeOf(g *Group) int { return slices.Index(c.nodes, g.node) }
