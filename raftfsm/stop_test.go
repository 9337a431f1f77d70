package raftfsm

import (
	"errors"
	"log/slog"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/hashicorp/raft"

	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/raftfsm/propose"
	"github.com/usherhq/usher/raftfsm/testkit"
)

// faultyLog is a log whose writes call fault instead, once that is set.
type faultyLog struct {
	raft.LogStore
	fault *atomic.Pointer[func() error]
}

func (l faultyLog) StoreLogs(logs []*raft.Log) error {
	if fault := l.fault.Load(); fault != nil {
		return (*fault)()
	}
	return l.LogStore.StoreLogs(logs)
}

// newFaultyCluster returns a cluster with an event in group 1, and a function that sets the fault of a node's logs.
func newFaultyCluster(t *testing.T, nodes int) (c *testCluster, event uint32, inject func(n *Node, fault func() error)) {
	faults := map[string]*atomic.Pointer[func() error]{}
	c = newTestCluster(t, nodes, 1, func(cfg *Config) {
		fault := new(atomic.Pointer[func() error])
		faults[cfg.NodeID] = fault
		cfg.wrapLog = func(l raft.LogStore) raft.LogStore { return faultyLog{l, fault} }
	})
	return c, c.event(1, "a:2026-01-01", 10), func(n *Node, fault func() error) { faults[n.ID()].Store(&fault) }
}

// awaitSilence waits until a node leads no group, and its heartbeats cannot reach the others.
func awaitSilence(t *testing.T, n *Node) {
	t.Helper()
	for _, g := range n.groups {
		eventually(t, "the replica is cut off", func() bool { return !g.IsLeader() && g.trans.Fenced() })
	}
}

var errDisk = errors.New("input/output error")

// TestFailedWriteEndsLeadership: nobody closes the failed node until the others sell again.
func TestFailedWriteEndsLeadership(t *testing.T) {
	t.Parallel()
	c, ev, inject := newFaultyCluster(t, 3)
	leader, followers := c.roles(1)
	failed := c.nodes[leader]
	inject(failed, func() error { return errDisk })
	_, err := c.forward(followers[0], 1, holdOf(ev, 1))
	if !errors.Is(err, outcome.ErrNoQuorum) || outcome.Of(err) != outcome.Unknown || strings.Contains(err.Error(), errDisk.Error()) {
		t.Fatalf("a healthy node's caller was told %v", err)
	}
	awaitSilence(t, failed)
	err = failed.Group(1).Propose(t.Context(), request(holdOf(ev, 2)))
	if !errors.Is(err, outcome.ErrHalted) || outcome.Of(err) != outcome.NotApplied {
		t.Errorf("the failed node's caller was told %v", err)
	}
	<-failed.Done()
	wantIs(t, "Ready", failed.Ready(), outcome.ErrHalted)
	wantIs(t, "Err", failed.Err(), errDisk)
	c.nodes[leader] = nil
	c.apply(holdOf(ev, 2))
	noError(t, failed.Close())
}

// TestFailedWriteOfOnlyVoter: here the error reaches the caller through raft, which waits for the disk.
func TestFailedWriteOfOnlyVoter(t *testing.T) {
	t.Parallel()
	c, ev, inject := newFaultyCluster(t, 1)
	inject(c.nodes[0], func() error { return errDisk })
	err := c.nodes[0].Propose(t.Context(), 1, request(holdOf(ev, 1)))
	if !errors.Is(err, outcome.ErrHalted) || outcome.Of(err) != outcome.Unknown {
		t.Errorf("the caller was told %v", err)
	}
}

// TestHungWriteEndsLeadership: raft's main loop waits for the disk, so raft cannot end its heartbeats.
func TestHungWriteEndsLeadership(t *testing.T) {
	t.Parallel()
	const claimsInEntry = 128 // enough to follow an entry in flight
	c, _, inject := newFaultyCluster(t, 3)
	ev := c.event(1, "b:2026-01-01", 3*claimsInEntry)
	g := c.leader(1)
	release := make(chan struct{})
	defer close(release)
	inject(g.node, func() error { <-release; return errDisk })
	var callers sync.WaitGroup
	for entry := range uint32(3) { // one entry is being written, raft waits with the second, and the proposer with the third
		var claims []*propose.Request
		for seat := range uint32(claimsInEntry) {
			claims = append(claims, request(holdOf(ev, entry*claimsInEntry+seat)))
		}
		callers.Go(func() {
			batch := propose.NewBatch(claims)
			g.ProposeMany(batch)
			batch.Await(t.Context(), nil)
			for _, r := range claims {
				if err := r.Err(); !errors.Is(err, outcome.ErrHalted) || outcome.Of(err) != outcome.Unknown {
					t.Errorf("a caller of entry %d was told %v", entry, err)
				}
			}
		})
		eventually(t, "the entry is proposed", func() bool { return g.proposer.Progress().InFlight > int64(entry) })
	}
	g.fail(errors.New("the disk is stalled")) // as store.WatchedLog does after 10 s
	awaitSilence(t, g.node)
	callers.Wait()
}

func TestBlockedCloseEndsLeadership(t *testing.T) {
	t.Parallel()
	c := newTestCluster(t, 3, 1)
	n := c.leader(1).node
	release := make(chan struct{})
	closed := make(chan error)
	n.purger.jobs.Go(func() { <-release })
	go func() { closed <- n.Close() }()
	defer func() { close(release); noError(t, <-closed) }()
	awaitSilence(t, n)
}

// TestRemovalIsNoError: ERROR is for what needs an operator's attention, and a removal is what an operator has asked for.
func TestRemovalIsNoError(t *testing.T) {
	t.Parallel()
	for cause, level := range map[error]string{directory.ErrNodeRemoved: "INFO", errDisk: "ERROR"} {
		log := new(testkit.Log)
		c := newTestCluster(t, 1, 1, func(cfg *Config) { cfg.Logger = slog.New(slog.NewTextHandler(log, nil)) })
		n := c.nodes[0]
		n.fail(cause)
		c.nodes[0] = nil
		noError(t, n.Close())
		if lines := log.Lines("node stops"); len(lines) != 1 || !strings.Contains(lines[0], "level="+level) {
			t.Errorf("%v is not logged at %s: %s", cause, level, lines)
		}
	}
}
