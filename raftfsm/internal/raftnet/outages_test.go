package raftnet

import (
	"errors"
	"io"
	"net"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
)

// pipeNode is a Raft in memory, for tests on virtual time. It is its own stream layer.
type pipeNode struct {
	testNode
	id       string
	peers    map[raft.ServerAddress]*pipeNode
	snaps    *countedSnapshots
	incoming chan net.Conn
	closed   chan struct{}
	away     atomic.Bool
	calls    atomic.Int64 // dials to this node
}

func (n *pipeNode) Addr() net.Addr { return Address(n.id) }

func (n *pipeNode) Close() error {
	close(n.closed)
	return nil
}

func (n *pipeNode) Accept() (net.Conn, error) {
	select {
	case c := <-n.incoming:
		return c, nil
	case <-n.closed:
		return nil, net.ErrClosed
	}
}

func (n *pipeNode) Dial(address raft.ServerAddress, _ time.Duration) (net.Conn, error) {
	to := n.peers[address]
	to.calls.Add(1)
	if n.away.Load() || to.away.Load() {
		return nil, errors.New("connection refused")
	}
	near, far := net.Pipe()
	select {
	case to.incoming <- far:
		return near, nil
	case <-to.closed:
		return nil, net.ErrClosed
	}
}

// disconnect resets the node's connections, and refuses new ones.
func (n *pipeNode) disconnect() {
	synctest.Wait()
	n.away.Store(true)
	s := n.trans.streams
	s.mu.Lock()
	defer s.mu.Unlock()
	for c := range s.conns {
		c.Conn.Close()
	}
}

// countedSnapshots counts the snapshots that are open for reading.
type countedSnapshots struct {
	raft.SnapshotStore
	open atomic.Int64
}

func (s *countedSnapshots) Open(id string) (*raft.SnapshotMeta, io.ReadCloser, error) {
	meta, data, err := s.SnapshotStore.Open(id)
	s.open.Add(1)
	return meta, countedSnapshot{data, sync.OnceFunc(func() { s.open.Add(-1) })}, err
}

type countedSnapshot struct {
	io.Reader
	release func()
}

func (s countedSnapshot) Close() error {
	s.release()
	return nil
}

// startOutage starts a group of three with the timeouts of a real node. The third node then goes away, and misses 100 entries.
func startOutage(t *testing.T) (leader, follower, absent *pipeNode) {
	peers := map[raft.ServerAddress]*pipeNode{}
	var members raft.Configuration
	for _, id := range []string{"a", "b", "c"} {
		peers[raft.ServerAddress(id)] = &pipeNode{id: id, peers: peers, incoming: make(chan net.Conn), closed: make(chan struct{})}
		members.Servers = append(members.Servers, Server(id, raft.Voter))
	}
	for _, n := range peers {
		var running atomic.Pointer[raft.Raft]
		log := raft.NewInmemStore()
		cfg := raftConfig(n.id)
		cfg.HeartbeatTimeout = time.Second
		cfg.ElectionTimeout = time.Second
		cfg.LeaderLeaseTimeout = time.Second
		n.fsm = &tallyFSM{}
		n.snaps = &countedSnapshots{SnapshotStore: raft.NewInmemSnapshotStore()}
		n.trans = NewTransport(n, TransportConfig{Raft: running.Load, Log: log})
		var err error
		n.raft, err = raft.NewRaft(cfg, n.fsm, log, log, n.snaps, n.trans)
		if err != nil {
			t.Fatal(err)
		}
		running.Store(n.raft)
		t.Cleanup(func() { succeed(t, n.raft.Shutdown()) })
	}
	leader = peers["a"]
	follower = peers["b"]
	absent = peers["c"]
	succeed(t, leader.raft.BootstrapCluster(members))
	<-leader.raft.LeaderCh()
	time.Sleep(time.Second)
	absent.disconnect()
	applyMany(t, &leader.testNode, 100, "missed")
	return leader, follower, absent
}

func succeed(t *testing.T, f raft.Future) {
	t.Helper()
	if err := f.Error(); err != nil {
		t.Fatal(err)
	}
}

func TestReturningPeerCatchesUpWithinASecond(t *testing.T) {
	for _, needsSnapshot := range []bool{false, true} {
		for _, away := range []time.Duration{time.Second, 24 * time.Second, 2 * time.Minute} {
			synctest.Test(t, func(t *testing.T) {
				leader, _, absent := startOutage(t)
				if needsSnapshot {
					succeed(t, leader.raft.Snapshot())
				}
				time.Sleep(away)
				if open := leader.snaps.open.Load(); open != 0 {
					t.Errorf("%d snapshots stay open during an outage", open)
				}
				absent.away.Store(false)
				time.Sleep(time.Second)
				if count, _ := absent.fsm.state(); count != 100 {
					t.Errorf("away for %v, needs a snapshot: %v: the peer has %d of 100 entries", away, needsSnapshot, count)
				}
			})
		}
	}
}

// TestOutageEndsWithReplication: Raft's heartbeats to a peer go on until the call that waits for the peer has returned.
func TestOutageEndsWithReplication(t *testing.T) {
	for name, end := range map[string]func(t *testing.T, leader, follower *pipeNode){
		"shutdown": func(t *testing.T, leader, follower *pipeNode) {
			succeed(t, leader.raft.Shutdown())
			succeed(t, follower.raft.Shutdown())
		},
		"removal": func(t *testing.T, leader, _ *pipeNode) { succeed(t, leader.raft.RemoveServer("c", 0, 0)) },
		"transfer": func(t *testing.T, leader, follower *pipeNode) {
			succeed(t, leader.raft.LeadershipTransferToServer("b", "b"))
			<-follower.raft.LeaderCh()
			time.Sleep(time.Second)
			succeed(t, follower.raft.RemoveServer("c", 0, 0))
		},
	} {
		synctest.Test(t, func(t *testing.T) {
			leader, follower, absent := startOutage(t)
			time.Sleep(30 * time.Second)
			began := time.Now()
			end(t, leader, follower)
			time.Sleep(time.Until(began.Add(5 * time.Second)))
			before := absent.calls.Load()
			time.Sleep(5 * time.Second)
			if calls := absent.calls.Load() - before; calls > 0 || time.Since(began) > 10*time.Second {
				t.Errorf("%s: %d late calls to the peer, after %v", name, calls, time.Since(began))
			}
		})
	}
}

// TestFailedTransfersDoNotBlockWrites: the second transfer finds Raft's queue for the peer full, unless the first was taken from it.
func TestFailedTransfersDoNotBlockWrites(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		leader, _, _ := startOutage(t)
		for range 3 {
			time.Sleep(5 * time.Second)
			if leader.raft.LeadershipTransferToServer("c", "c").Error() == nil {
				t.Fatal("leadership went to a peer that is away")
			}
			leader.trans.RetryNow("c")
			time.Sleep(time.Second)
			applyMany(t, &leader.testNode, 1, "later")
		}
	})
}
