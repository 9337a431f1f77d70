package raftfsm

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"
	"golang.org/x/sync/singleflight"

	"github.com/usherhq/usher/raftfsm/bootstrap"
	"github.com/usherhq/usher/raftfsm/disk"
	"github.com/usherhq/usher/raftfsm/inspect"
	"github.com/usherhq/usher/raftfsm/internal/forward"
	"github.com/usherhq/usher/raftfsm/internal/peer"
	"github.com/usherhq/usher/raftfsm/jobs"
	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/raftfsm/reuse"
)

const directoryGroup = 0

// Node runs one replica of every group.
type Node struct {
	cfg     Config
	groups  []*Group
	origin  uint64 // a random number that marks the log entries that this node proposes
	started time.Time

	groupsOpen chan struct{} // closed once groups is complete

	lock        *disk.DirLock
	disk        *disk.Space
	purger      purger
	flushBackup atomic.Pointer[func(context.Context) error] // set by BeforePurge

	mux         *peer.Mux
	calls       *peer.Calls
	port        *bootstrap.Port // owns mux and calls; nil without Config.Cluster
	forwards    *forward.Forwarder
	leaderLoads singleflight.Group
	pauses      pauses // the groups that other nodes have paused here for a backup

	otherClusters otherClusters
	health        clusterHealth // unused without Config.Cluster
	added         addedStatus
	voted         atomic.Bool // set once CheckVotes has found that the node votes wherever it should

	wg   sync.WaitGroup
	jobs *jobs.Runner

	done    chan struct{}   // closed when the node has failed or was closed
	life    context.Context // ends with done
	endLife context.CancelFunc
	mu      sync.Mutex // guards err and ended
	err     error
	ended   bool
	removed sync.Once
	stopped sync.Once
	closed  sync.Once

	// faulted is cancelled by the first call of fail, with an *outcome.Fault as its cause. An orderly Close cancels life, but not
	// faulted.
	faulted  context.Context
	setFault context.CancelCauseFunc
}

// OpenNode opens the data directory, or creates it, and starts all groups. It returns before they are ready: see Ready. An error
// names the group and, for corrupt data, the location.
func OpenNode(cfg Config) (*Node, error) {
	n := &Node{cfg: cfg, lock: cfg.Lock, started: time.Now(), groupsOpen: make(chan struct{}), done: make(chan struct{})}
	n.life, n.endLife = context.WithCancel(context.Background())
	n.faulted, n.setFault = context.WithCancelCause(context.Background())
	if err := n.prepare(); err != nil {
		return nil, errors.Join(err, n.closeListener(), n.unlock())
	}

	n.jobs = n.cfg.Jobs.NewRunner(n.life)
	n.disk = n.newSpace()
	n.wg.Go(func() { n.disk.Watch(n.life) })
	n.openPort()
	n.forwards = forward.New(n.calls, n.cfg.Groups+1, n.cfg.Causes, n.cfg.Metrics.forwards)
	if err := n.openGroups(); err != nil {
		return nil, errors.Join(err, n.Close())
	}

	// A node that was yielding to another cluster before its restart may have to go on refusing requests.
	if err := n.restoreSuspension(); err != nil {
		return nil, errors.Join(err, n.Close())
	}

	close(n.groupsOpen)
	n.purger.start(n)
	n.handleForwards()
	n.handleChecksums()
	n.calls.Handle(callStatus, membersOnly, n.serveStatus)
	n.calls.Handle(callTransfer, membersOnly, jsonHandler(n.serveTransfer))
	n.calls.Handle(callSkip, membersOnly, jsonHandler(n.serveSkip))
	if n.port != nil {
		n.startMembership()
	} else {
		n.calls.Serve()
	}
	return n, nil
}

// newSpace returns the watcher of free space. Nodes of one process share a disk, so only the first logs its state.
func (n *Node) newSpace() *disk.Space {
	log := n.cfg.Logger
	if n.cfg.SameProcess && n.cfg.NodeID != n.cfg.Voters[0] {
		log = slog.New(slog.DiscardHandler)
	}
	return disk.NewSpace(n.cfg.Dir, n.cfg.DiskReserve, n.cfg.FileSystem, log)
}

func (n *Node) openPort() {
	if c := n.cfg.Cluster; c != nil {
		n.mux = c.Port.Mux()
		n.calls = c.Port.Calls()
		n.port = c.Port
		return
	}
	n.mux = peer.NewMux(n.cfg.Listener, peer.WithLogger(n.cfg.Logger), peer.WithDial(n.dial),
		peer.WithIdentity(peer.Identity{Cluster: fixedCluster(n.cfg.Voters), Node: n.cfg.NodeID}))
	n.calls = peer.NewCalls(n.mux, outcome.WireErrors{}, n.cfg.Logger)
}

// prepare checks the configuration, and locks and checks the data directory. Nothing is written before these checks succeed.
func (n *Node) prepare() (err error) {
	if err := n.cfg.fill(); err != nil {
		return err
	}
	var seed [8]byte
	rand.Read(seed[:])
	n.origin = binary.LittleEndian.Uint64(seed[:])
	if n.cfg.InMemory {
		reuse.Stop() // a test may run in a synctest bubble, which pooled channels must not leave
		return nil
	}
	if n.lock == nil {
		n.lock, err = disk.LockDir(n.cfg.Dir)
		if err != nil {
			return err
		}
	}
	if err := inspect.CheckRemoved(n.cfg.Dir); err != nil {
		return err
	}
	if err := inspect.CheckQuarantine(n.cfg.Dir); err != nil {
		return err
	}
	if err := inspect.CheckDisputed(n.cfg.Dir); err != nil {
		return err
	}
	return inspect.CheckFinished(n.cfg.Dir)
}

func (n *Node) unlock() error {
	if n.lock == nil {
		return nil
	}
	return n.lock.Close()
}

func (n *Node) closeListener() error {
	switch {
	case n.cfg.Cluster != nil && n.cfg.Cluster.Port != nil:
		return n.cfg.Cluster.Port.Close()
	case n.cfg.Listener != nil:
		return n.cfg.Listener.Close()
	}
	return nil
}

// openGroups works in parallel, because opening mostly waits for fsync.
func (n *Node) openGroups() error {
	if !n.cfg.InMemory {
		if err := n.syncDataDir(); err != nil {
			return err
		}
	}
	groups := make([]*Group, n.cfg.Groups+1)
	var wg errgroup.Group
	for no := range groups {
		wg.Go(func() (err error) {
			groups[no], err = openGroup(n, no)
			return err
		})
	}
	err := wg.Wait()
	for _, g := range groups {
		if g != nil {
			n.groups = append(n.groups, g)
		}
	}
	return err
}

// syncDataDir syncs the directories above those of the groups. The last process may have been killed before it did.
func (n *Node) syncDataDir() error {
	groups := filepath.Join(n.cfg.Dir, "groups")
	if err := disk.MakeDir(groups); err != nil {
		return err
	}
	_ = disk.SyncDir(filepath.Join(n.cfg.Dir, "..")) // may be denied, but then this user has not created Dir either
	return errors.Join(disk.SyncDir(groups), disk.SyncDir(n.cfg.Dir))
}

func (n *Node) dial(ctx context.Context, id string) (net.Conn, error) {
	if n.cfg.Resolve == nil {
		return nil, peer.ErrNoPort
	}
	addr, err := n.cfg.Resolve(id)
	if err != nil {
		return nil, err
	}
	return peer.DialTCP(ctx, addr)
}

// ID returns the node's id.
func (n *Node) ID() string { return n.cfg.NodeID }

// Group returns this node's replica of a group; 0 is the directory.
func (n *Node) Group(no int) *Group { return n.groups[no] }

// Groups returns the number of groups, including the directory.
func (n *Node) Groups() int { return len(n.groups) }

// Ready returns nil when the node may serve requests. That takes three things: every group has applied what was committed at the
// node's start and passed the barrier of version.go, or has halted at a panic; no other cluster for the same seats takes precedence
// over this one; and personal data that was erased before the start has been purged from the node's files.
func (n *Node) Ready() error {
	if err := n.CaughtUp(); err != nil {
		return err
	}
	return n.purger.ready()
}

// CaughtUp is Ready without the wait for erased data to be purged.
func (n *Node) CaughtUp() error {
	if err := n.groupsReady(); err != nil || n.port == nil {
		return err
	}
	return n.otherClusters.err()
}

func (n *Node) groupsReady() error {
	if err := cmp.Or(n.Err(), n.Replaced()); err != nil {
		return err
	}
	for _, g := range n.groups {
		if !g.hasStarted() {
			if g.Leader() == "" {
				return fmt.Errorf("%w: group %d has no leader yet", outcome.ErrStarting, g.no)
			}
			return fmt.Errorf("%w: group %d is at entry %d", outcome.ErrStarting, g.no, g.raft.AppliedIndex())
		}
		if err := g.CheckBarrier(); err != nil {
			return err
		}
	}
	return nil
}

// Done returns a channel that is closed when the node was closed or had to stop; Err tells why.
func (n *Node) Done() <-chan struct{} { return n.done }

// Err returns nil while the node runs, and then the reason for its end: outcome.ErrClosed or an *outcome.Fault.
func (n *Node) Err() error {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.err
}

// Close stops every group and releases the data directory.
func (n *Node) Close() error {
	var errs []error
	n.closed.Do(func() {
		n.Stop()
		n.purger.stop()
		results := make(chan error, len(n.groups))
		for _, g := range n.groups {
			go func() { results <- g.close() }()
		}
		for range n.groups {
			errs = append(errs, <-results)
		}
		errs = append(errs, n.calls.Close(), n.mux.Close())
		n.wg.Wait()
		n.jobs.Close()
		errs = append(errs, n.unlock())
	})
	return errors.Join(errs...)
}

func fixedCluster(voters []string) (id [16]byte) {
	sum := sha256.New()
	for _, v := range slices.Sorted(slices.Values(voters)) {
		fmt.Fprintf(sum, "%d:%s,", len(v), v)
	}
	copy(id[:], sum.Sum(nil))
	return id
}
