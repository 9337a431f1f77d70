package raftfsm

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"net"
	"slices"
	"sync"
	"sync/atomic"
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

func newTestCluster(tb testing.TB, n, groups int, store store.Kind) *testCluster {
	tb.Helper()
	return newTestClusterOf(tb, n, groups, store, func(*Config) {})
}

func newTestClusterOf(tb testing.TB, n, groups int, store store.Kind, change func(*Config)) *testCluster {
	tb.Helper()
	c := &testCluster{tb: tb, addrs: make(map[string]string)}
	base := tb.TempDir()
	var ids []string
	for i := range n {
		ids = append(ids, fmt.Sprintf("node-%d", i))
	}
	for i, id := range ids {
		c.cfgs = append(c.cfgs, Config{Dir: fmt.Sprintf("%s/%d", base, i), NodeID: id, Groups: groups, LogStore: store, Voters: ids, Resolve: c.resolve})
		change(&c.cfgs[i])
		if c.cfgs[i].Heartbeat == 0 && n > 1 {
			c.cfgs[i].Heartbeat, c.cfgs[i].votesHeld, c.calm = calmHeartbeat, 1, true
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
	n, err := OpenNode(cfg)
	if err != nil {
		c.tb.Fatal(err)
	}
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
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(5 * time.Millisecond) {
		var err error
		for _, n := range c.nodes {
			if n != nil && err == nil {
				err = n.Ready()
			}
		}
		if err == nil {
			return
		}
		if time.Now().After(deadline) {
			c.tb.Fatal(err)
		}
	}
}

// withListener returns cfg with a listener on loopback.
func withListener(tb testing.TB, cfg Config) Config {
	tb.Helper()
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		tb.Fatal(err)
	}
	cfg.Listener = ln
	return cfg
}

// leader returns the leader of a group; it waits until there is one.
func (c *testCluster) leader(group int) *Group {
	c.tb.Helper()
	began, stood := time.Now(), 0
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
		if have, err := n.Group(group).servers(); err == nil && slices.Contains(have.voters, n.ID()) {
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
		r := propose.NewRequest()
		r.Envelope = cmd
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

func TestOneNodeRestart(t *testing.T) {
	t.Parallel()
	for _, store := range []store.Kind{store.WAL, store.Bolt} {
		t.Run(string(store), func(t *testing.T) {
			c := newTestCluster(t, 1, 2, store)
			ev := c.event(1, "a:2026-01-01", 100)
			res := c.do(1, command.Envelope{Cmd: &shard.Hold{Event: ev, Seats: []uint32{1, 2}, TTL: 60_000, Holder: []byte("h")}})
			if res.Err != nil || res.Number != 1 {
				t.Fatalf("hold: %+v", res)
			}
			index, digest := c.nodes[0].Group(1).Digest()
			c.close(0)
			c.open(0)
			c.waitReady()
			if err := c.nodes[0].Group(1).Check(); err != nil {
				t.Fatal(err)
			}
			if err := c.nodes[0].Group(1).View(func(s *shard.State) {
				if h, ok := s.Event(ev).HoldInfo(1); !ok || h.State != inventory.HoldHeld {
					t.Errorf("after the restart the hold is %+v, %v", h, ok)
				}
			}); err != nil {
				t.Fatal(err)
			}
			again, _ := c.nodes[0].Group(1).Digest()
			if again < index {
				t.Errorf("entry %d (%x) before, %d after the restart", index, digest, again)
			}
		})
	}
}

// TestCrowd: many callers claim the same seats of three replicas. Each seat is granted once, and all replicas end
// with equal states.
func TestCrowd(t *testing.T) {
	t.Parallel()
	c := newTestCluster(t, 3, 1, store.WAL)
	ev := c.event(1, "a:2026-01-01", 500)
	var wins atomic.Int64
	var owner [500]atomic.Int64
	var wg sync.WaitGroup
	for caller := range 200 {
		wg.Go(func() {
			for seat := range uint32(500) {
				r := propose.NewRequest()
				r.Envelope = command.Envelope{Cmd: &shard.Hold{Event: ev, Seats: append(r.Seats(1)[:0], (seat+uint32(caller))%500), TTL: 600_000, Holder: []byte("h")}}
				if err := c.leader(1).Propose(context.Background(), r); err != nil {
					t.Error(err)
					return
				}
				if r.Result.Err == nil {
					wins.Add(1)
					if !owner[r.Cmd.(*shard.Hold).Seats[0]].CompareAndSwap(0, int64(caller)+1) {
						t.Errorf("seat %d granted twice", r.Cmd.(*shard.Hold).Seats[0])
					}
				}
				r.Free()
			}
		})
	}
	wg.Wait()
	if wins.Load() != 500 {
		t.Errorf("%d wins for 500 seats", wins.Load())
	}
	c.sameEverywhere(1)
}

// sameEverywhere waits until all replicas of a group have applied the same entries, and compares their digests. It
// is patient: a leader may wait 10 s before it retries a node that was away for long.
func (c *testCluster) sameEverywhere(group int) {
	c.tb.Helper()
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(10 * time.Millisecond) {
		type at struct{ index, digest uint64 }
		seen := map[at]bool{}
		for _, n := range c.nodes {
			if n == nil {
				continue
			}
			if err := n.Group(group).Check(); err != nil {
				c.tb.Fatal(err)
			}
			index, digest := n.Group(group).Digest()
			seen[at{index, digest}] = true
		}
		if len(seen) == 1 {
			return
		}
		if time.Now().After(deadline) {
			c.tb.Fatalf("replicas differ: %v", seen)
		}
	}
}
