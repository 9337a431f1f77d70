package raftnet

import (
	"bytes"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
	"go.uber.org/goleak"

	"github.com/usherhq/usher/raftfsm/internal/peer"
	"github.com/usherhq/usher/raftfsm/store"
	"github.com/usherhq/usher/raftfsm/testkit"
)

// tallyFSM counts the applied entries and keeps a checksum of their data, in order.
type tallyFSM struct {
	mu  sync.Mutex
	n   int
	sum uint32
}

func (f *tallyFSM) Apply(l *raft.Log) any {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.n++
	f.sum = crc32.Update(f.sum, crc32.MakeTable(crc32.Castagnoli), l.Data)
	return nil
}

func (f *tallyFSM) state() (int, uint32) { f.mu.Lock(); defer f.mu.Unlock(); return f.n, f.sum }

func (f *tallyFSM) Snapshot() (raft.FSMSnapshot, error) {
	n, sum := f.state()
	return tallySnapshot{n, sum}, nil
}

func (f *tallyFSM) Restore(r io.ReadCloser) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	_, err := fmt.Fscan(r, &f.n, &f.sum)
	return errors.Join(err, r.Close())
}

type tallySnapshot struct {
	n   int
	sum uint32
}

func (s tallySnapshot) Persist(sink raft.SnapshotSink) error {
	if _, err := fmt.Fprintln(sink, s.n, s.sum); err != nil {
		return errors.Join(err, sink.Cancel())
	}
	return sink.Close()
}

func (tallySnapshot) Release() {}

// testNode is a real Raft with everything beneath it: disk, wrappers, mux, transport.
type testNode struct {
	raft  *raft.Raft
	fsm   *tallyFSM
	trans *Transport
	log   *store.SealedLog
	disk  *stallingLog
	close func()
}

// stallingLog is a store whose writes wait while mu is locked.
type stallingLog struct {
	raft.LogStore
	mu sync.Mutex
}

func (s *stallingLog) StoreLogs(logs []*raft.Log) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.LogStore.StoreLogs(logs)
}

func (s *stallingLog) IsMonotonic() bool {
	m, ok := s.LogStore.(raft.MonotonicLogStore)
	return ok && m.IsMonotonic()
}

func raftConfig(id string) *raft.Config {
	c := raft.DefaultConfig()
	c.LocalID = raft.ServerID(id)
	c.HeartbeatTimeout = 5 * time.Second
	c.ElectionTimeout = 5 * time.Second
	c.LeaderLeaseTimeout = 5 * time.Second
	c.Logger = hclog.NewNullLogger()
	c.TrailingLogs = 50
	return c
}

func startNode(t *testing.T, dir, addr string, kind store.Kind, changes ...func(*raft.Config)) *testNode {
	t.Helper()
	s, err := store.Open(dir, kind, 64<<10, false)
	if err != nil {
		t.Fatal(err)
	}
	ln, err := peer.Listen(addr, true)
	if err != nil {
		t.Fatal(err)
	}
	m := testMux(ln)
	cfg := raftConfig(addr)
	for _, change := range changes {
		change(cfg)
	}
	var running atomic.Pointer[raft.Raft]
	var trans *Transport
	disk := &stallingLog{LogStore: s.Log}
	verified := store.NewSealedLog(disk, testkit.CheckSum, func(err error) { trans.Fence(err) })
	watched := store.NewWatchedLog(verified, func(err error) { t.Error(err) })
	ahead := store.NewAheadLog(watched, func() bool { return LeadsOthers(running.Load()) })
	trans = NewTransport(m.Layer(3, nil), TransportConfig{Heartbeat: 1, Check: testkit.CheckSum, Storing: ahead.Storing, Raft: running.Load, Log: verified})
	snaps, err := raft.NewFileSnapshotStore(dir, 2, io.Discard)
	if err != nil {
		t.Fatal(err)
	}
	n := &testNode{fsm: &tallyFSM{}, trans: trans, log: verified, disk: disk}
	n.raft, err = raft.NewRaft(cfg, n.fsm, ahead, store.NewFencedStable(s.Stable, trans.Fence), snaps, trans)
	if err != nil {
		t.Fatal(err)
	}
	running.Store(n.raft)
	verified.Started()
	n.close = func() {
		if err := n.raft.Shutdown().Error(); err != nil {
			t.Error(err)
		}
		for _, c := range []io.Closer{trans, m, ahead, watched, s} {
			testkit.Close(t, c)
		}
	}
	return n
}

// leaderOf asks one node after the other to stand for election, and waits for a leader. Without that the
// first election would take long: the heartbeat timeout is long, so that no node loses leadership on a busy
// machine.
func leaderOf(t *testing.T, nodes []*testNode) int {
	t.Helper()
	at := -1
	tries := 0
	testkit.Eventually(t, "a leader", func() bool {
		if tries%200 == 0 {
			live := slices.DeleteFunc(slices.Clone(nodes), func(n *testNode) bool { return n == nil })
			live[(tries/200+1)%len(live)].trans.AskToStand(live[tries/200%len(live)].trans.LocalAddr())
		}
		tries++
		for i, n := range nodes {
			if n != nil && n.raft.State() == raft.Leader {
				at = i
			}
		}
		return at >= 0
	})
	return at
}

func applyMany(t *testing.T, n *testNode, count int, tag string) {
	t.Helper()
	futures := make([]raft.ApplyFuture, count)
	for i := range futures {
		futures[i] = n.raft.Apply(testkit.Entry(0, fmt.Sprint(tag, i)).Data, 10*time.Second)
	}
	for _, f := range futures {
		if err := f.Error(); err != nil {
			t.Fatal(err)
		}
	}
}

// startNodes starts three nodes that are one cluster.
func startNodes(t *testing.T, kind store.Kind, changes ...func(*raft.Config)) (nodes []*testNode, dirs, addrs []string) {
	t.Helper()
	for i := range 3 {
		addrs = append(addrs, testkit.ReservePort(t))
		dirs = append(dirs, filepath.Join(t.TempDir(), fmt.Sprint(i)))
		nodes = append(nodes, startNode(t, dirs[i], addrs[i], kind, changes...))
	}
	var conf raft.Configuration
	for _, a := range addrs {
		conf.Servers = append(conf.Servers, raft.Server{ID: raft.ServerID(a), Address: raft.ServerAddress(a)})
	}
	if err := nodes[0].raft.BootstrapCluster(conf).Error(); err != nil {
		t.Fatal(err)
	}
	return nodes, dirs, addrs
}

// TestClusterOnThePlumbing elects, writes, loses its leader, restarts it behind a snapshot, and
// comes out with the same state everywhere.
func TestClusterOnThePlumbing(t *testing.T) {
	for _, kind := range []store.Kind{store.WAL, store.Bolt} {
		t.Run(string(kind), func(t *testing.T) { testPlumbing(t, kind) })
	}
}

func testPlumbing(t *testing.T, kind store.Kind) {
	defer goleak.VerifyNone(t)
	nodes, dirs, addrs := startNodes(t, kind)
	old := leaderOf(t, nodes)
	applyMany(t, nodes[old], 200, "a")
	nodes[old].close()
	nodes[old] = nil

	next := leaderOf(t, nodes)
	applyMany(t, nodes[next], 300, "b")
	if err := nodes[next].raft.Snapshot().Error(); err != nil { // the log then lacks some entries that the old leader misses
		t.Fatal(err)
	}
	nodes[old] = startNode(t, dirs[old], addrs[old], kind)
	applyMany(t, nodes[next], 10, "c")
	testkit.Eventually(t, "510 entries on all", func() bool {
		for _, n := range nodes {
			if count, _ := n.fsm.state(); count != 510 {
				return false
			}
		}
		return true
	})
	_, want := nodes[next].fsm.state()
	for i, n := range nodes {
		if _, got := n.fsm.state(); got != want {
			t.Errorf("node %d: digest %08x, the leader's %08x", i, got, want)
		}
		n.close()
	}
	for _, dir := range dirs { // what `usher check` does
		s, err := store.Open(dir, kind, 0, true)
		if err != nil {
			t.Fatal(err)
		}
		if err := store.NewSealedLog(s.Log, testkit.CheckSum, nil).VerifyAll(t.Context()); err != nil {
			t.Error(err)
		}
		testkit.Close(t, s)
	}
}

// crashers returns requests that end a process in which Raft uses its own transport.
func crashers() map[string]func(to *raft.NetworkTransport, target raft.ServerAddress) {
	send := func(req *raft.AppendEntriesRequest) func(*raft.NetworkTransport, raft.ServerAddress) {
		req.LeaderCommitIndex = 1
		return func(tr *raft.NetworkTransport, target raft.ServerAddress) {
			_ = tr.AppendEntries("x", target, req, &raft.AppendEntriesResponse{}) // the response does not matter
		}
	}
	bad := badAppends()
	return map[string]func(*raft.NetworkTransport, raft.ServerAddress){
		"nil entry":         send(bad["nil entry"]),
		"unknown type":      send(bad["unknown type"]),
		"bad configuration": send(bad["bad configuration"]),
		"bad snapshot": func(tr *raft.NetworkTransport, target raft.ServerAddress) {
			req := goodInstall()
			req.RPCHeader = heartbeat.RPCHeader
			req.Configuration = []byte{0xc1}
			req.Size = 0
			_ = tr.InstallSnapshot("x", target, &req, &raft.InstallSnapshotResponse{}, bytes.NewReader(nil))
		},
	}
}

// TestTransportKeepsCrashersOut sends each crasher to a real Raft in a process of its own: once with Raft's
// own transport, to check that it still crashes, and once with the safe one.
func TestTransportKeepsCrashersOut(t *testing.T) {
	if which := os.Getenv("USHER_TEST_CRASH"); which != "" {
		crashMe(t, which, os.Getenv("USHER_TEST_BARE") != "")
		return
	}
	for name := range crashers() {
		for _, bare := range []string{"", "bare"} {
			t.Run(name+" "+bare, func(t *testing.T) {
				t.Parallel()
				cmd := exec.Command(os.Args[0], "-test.run=^TestTransportKeepsCrashersOut$")
				cmd.Env = append(os.Environ(), "USHER_TEST_CRASH="+name, "USHER_TEST_BARE="+bare)
				out, err := cmd.CombinedOutput()
				crashed := err != nil && strings.Contains(string(out), "panic")
				if bare == "" && err != nil {
					t.Errorf("behind the safe transport: %v\n%s", err, out)
				}
				if bare != "" && !crashed {
					t.Errorf("bare Raft did not crash: %v\n%s", err, out)
				}
			})
		}
	}
}

func crashMe(t *testing.T, which string, bare bool) {
	m, client := newTestMux(t), newTestMux(t)
	store := raft.NewInmemStore()
	var trans raft.Transport
	layer := m.Layer(1, nil)
	netCfg := raft.NetworkTransportConfig{Stream: layer, MaxPool: 1, Timeout: 20 * time.Second, Logger: hclog.NewNullLogger()}
	if bare {
		trans = raft.NewNetworkTransportWithConfig(&netCfg)
	} else {
		trans = NewTransport(layer, TransportConfig{Heartbeat: time.Second})
	}
	r, err := raft.NewRaft(raftConfig("victim"), &tallyFSM{}, store, store, raft.NewInmemSnapshotStore(), trans)
	if err != nil {
		t.Fatal(err)
	}
	netCfg.Stream = client.Layer(1, nil)
	crashers()[which](raft.NewNetworkTransportWithConfig(&netCfg), address(layer))
	if r.State() == raft.Shutdown {
		t.Error("Raft has stopped")
	}
	if bare {
		time.Sleep(time.Minute) // the panic on another goroutine ends the process meanwhile
	}
	time.Sleep(100 * time.Millisecond) // time for a panic, if there is one
}

// TestLeaderCommitsWhatItHasStored: a leader sends a command that its own disk still writes. The others store it, and
// yet it is committed and answered only when the leader's disk has it, too.
func TestLeaderCommitsWhatItHasStored(t *testing.T) {
	defer goleak.VerifyNone(t)
	nodes, _, _ := startNodes(t, store.WAL)
	leader := nodes[leaderOf(t, nodes)]
	applyMany(t, leader, 10, "a")
	before := leader.raft.CommitIndex()

	leader.disk.mu.Lock()
	future := leader.raft.Apply(testkit.Entry(0, "b").Data, 10*time.Second)
	testkit.Eventually(t, "the others have it", func() bool {
		for _, n := range nodes {
			if n.raft.LastIndex() != before+1 {
				return false
			}
		}
		return true
	})
	time.Sleep(20 * time.Millisecond) // for their responses
	for i, n := range nodes {
		if got := n.raft.CommitIndex(); got > before {
			t.Errorf("node %d: entry %d is committed, and the leader's disk has %d", i, got, before)
		}
	}
	leader.disk.mu.Unlock()
	if err := future.Error(); err != nil {
		t.Error(err)
	}
	for _, n := range nodes {
		n.close()
	}
}
