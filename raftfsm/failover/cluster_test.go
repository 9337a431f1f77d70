package failover

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"github.com/usherhq/usher/raftfsm/internal/peer"
	"github.com/usherhq/usher/raftfsm/internal/raftnet"
)

const (
	timeout  = time.Second
	voteHold = 300 * time.Millisecond
)

// cluster is one group on real Raft and real transports. It must be used in a bubble of testing/synctest.
type cluster struct {
	network
	t        *testing.T
	replicas map[string]*replica
	ids      []string

	fake      atomic.Bool  // a firewall makes every leader's node seem to refuse connections
	resetting atomic.Bool  // new connections between dropped nodes are reset
	fsync     atomic.Int64 // how long a write of Raft's term or vote takes, in ns
	stands    atomic.Int32
	replaced  sync.Map // node → the Cause of its last OnReplaced
}

type replica struct {
	*Watcher
	stop func()
}

// slowStable is a stable store on the cluster's disks.
type slowStable struct {
	raft.StableStore
	fsync *atomic.Int64
}

func (s slowStable) SetUint64(key []byte, value uint64) error {
	time.Sleep(time.Duration(s.fsync.Load()))
	return s.StableStore.SetUint64(key, value)
}

// newCluster starts the voters, and waits until one of them has led for a while.
func newCluster(t *testing.T, voters int) *cluster {
	c := &cluster{t: t, replicas: map[string]*replica{}, ports: map[string]*port{}, dropped: map[[2]string]bool{}}
	var servers raft.Configuration
	for i := range voters {
		id := fmt.Sprint("n", i)
		c.ids, servers.Servers = append(c.ids, id), append(servers.Servers, raftnet.Server(id, raft.Voter))
		c.listen(id)
	}
	for _, id := range c.ids {
		c.replicas[id] = c.start(id, servers)
	}
	for _, r := range c.replicas {
		ctx, cancel := context.WithCancel(context.Background())
		var wg sync.WaitGroup
		wg.Go(func() { r.Run(ctx) })
		r.stop = sync.OnceFunc(func() {
			cancel()
			r.Transport.Close() // first, so that Raft's calls in flight end
			r.Raft.Shutdown().Error()
			wg.Wait()
		})
		t.Cleanup(r.stop)
	}
	c.awaitLeader("")
	time.Sleep(timeout)
	return c
}

func (c *cluster) start(id string, servers raft.Configuration) *replica {
	cfg := raft.DefaultConfig()
	cfg.LocalID = raft.ServerID(id)
	cfg.Logger = hclog.NewNullLogger()
	cfg.HeartbeatTimeout = timeout
	cfg.ElectionTimeout = timeout
	cfg.LeaderLeaseTimeout = timeout
	trans := raftnet.NewTransport(c.ports[id], raftnet.TransportConfig{Heartbeat: timeout, VoteHold: voteHold})
	store := raft.NewInmemStore()
	snapshots := raft.NewInmemSnapshotStore()
	if err := raft.BootstrapCluster(cfg, store, store, snapshots, trans, servers); err != nil {
		c.t.Fatal(err)
	}
	r, err := raft.NewRaft(cfg, &raft.MockFSM{}, store, slowStable{store, &c.fsync}, snapshots, trans)
	if err != nil {
		c.t.Fatal(err)
	}
	return &replica{Watcher: &Watcher{
		Node: id, Raft: r, Transport: trans, VoteHold: voteHold, Timeout: timeout,
		Ask:        func(ctx context.Context, node string) (Report, error) { return c.ask(ctx, id, node) },
		OnStand:    func(string, Cause) { c.stands.Add(1) },
		OnReplaced: func(_ string, cause Cause) { c.replaced.Store(id, cause) },
	}}
}

func (c *cluster) ask(ctx context.Context, from, to string) (Report, error) {
	r := c.replicas[to].Report()
	switch {
	case c.replicas[to].Raft.State() == raft.Shutdown, r.State == raft.Leader && c.fake.Load():
		return Report{}, fmt.Errorf("%w: %w", peer.ErrNotSent, syscall.ECONNREFUSED)
	case c.resetting.Load() && c.drops(from, to):
		return Report{}, fmt.Errorf("%w: %w", peer.ErrNotSent, syscall.ECONNRESET)
	case c.drops(from, to):
		<-ctx.Done()
		return Report{}, fmt.Errorf("%w: %w", peer.ErrBroken, ctx.Err())
	}
	return r, nil
}

// awaitLeader returns the first replica other than except that leads, and how long that took.
func (c *cluster) awaitLeader(except string) (*replica, time.Duration) {
	c.t.Helper()
	for began := time.Now(); time.Since(began) < time.Minute; time.Sleep(5 * time.Millisecond) {
		for id, r := range c.replicas {
			if id != except && r.Raft.State() == raft.Leader {
				return r, time.Since(began)
			}
		}
	}
	c.t.Fatal("no leader was elected")
	return nil, 0
}

func (c *cluster) leader() *replica {
	c.t.Helper()
	r, _ := c.awaitLeader("")
	return r
}

// followers returns the nodes other than the leader.
func (c *cluster) followers() (ids []string) {
	leader := c.leader().Node
	for _, id := range c.ids {
		if id != leader {
			ids = append(ids, id)
		}
	}
	return ids
}

// isolate makes a node go silent.
func (c *cluster) isolate(node string) {
	for _, other := range c.ids {
		c.drop(node, other)
	}
}
