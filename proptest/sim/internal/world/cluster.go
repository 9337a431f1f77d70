//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/proptest/sim/internal/kernel"
	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/raftfsm/disk"
	"github.com/usherhq/usher/raftfsm/machine"
	"github.com/usherhq/usher/transport"
)

const (
	maxNodes = 6
	// closeLimit is how long Engine.Close may take. It may wait for a hung disk, or a slow one.
	closeLimit = 90 * time.Second
)

// server is a host that runs one program, and starts it again when it ends, as systemd does.
type server struct {
	*kernel.Host
	process  *kernel.Process
	keptDown int  // how many faults keep it from starting
	poweroff int  // how many faults keep its power off
	gone     bool // it was removed from the cluster, and never starts again
}

func (s *server) supervise(program func(*kernel.Process)) {
	for {
		until(s.Name+" may start", func() bool { return s.keptDown == 0 })
		if s.gone {
			return
		}
		p := s.NewProcess()
		s.process = p
		note("%s starts", s.Name)
		p.Go(func() {
			program(p)
			p.Kill()
		})
		<-p.Ended()
		if s.keptDown == 0 {
			time.Sleep(time.Second)
		}
	}
}

type node struct {
	server
	engine *engine.Engine     // of the process; nil while it opens
	stop   context.CancelFunc // SIGTERM
	addr   string             // at which its next process listens for its peers
	moved  bool               // addr is not its first

	// Faults set these fields, so that the checks know what to excuse.
	lowDisk      int             // how many faults keep its free space at zero
	stalledUntil time.Duration   // a fault may have made a write hang until then
	corrupt      bool            // its files may be corrupt, through no fault of Usher's
	flippedUnder *kernel.Process // its latest process at the time of the last flipped bit

	// Faults set these hooks to strike at a chosen moment.
	onTruncate func(group int) // called before it removes a suffix of a log
	onInstall  func()          // called when it has received a snapshot

	joining  bool // it is new, or has a new disk, and does not vote yet
	replaced int  // how often its disk was replaced
	leaving  bool // the operator is removing it
	restored bool // its data directory comes from a restore, so it is in another cluster
}

var nodes []*node // including those that are gone

func nodeIP(i int) string       { return fmt.Sprint("127.0.0.", 11+i) }
func peerAddr(ip string) string { return ip + ":7000" }
func apiAddr(ip string) string  { return ip + ":8080" }

func startCluster() {
	for range script.Nodes {
		addNode()
	}
}

func addNode() *node {
	name := fmt.Sprint("n", len(nodes)+1)
	n := &node{server: server{Host: &kernel.Host{
		Name: name, IP: nodeIP(len(nodes)), Disk: kernel.NewDisk(name, script.SyncTime), Latency: script.Latency / 2,
		Drift: int(kernel.Between(-1, 1)) * script.DriftPPM, // slow, exact or fast
	}}}
	n.addr = peerAddr(n.IP)
	nodes = append(nodes, n)
	go n.supervise(n.serve)
	return n
}

func members() []*node {
	return slices.DeleteFunc(slices.Clone(nodes), func(n *node) bool { return n.gone })
}

// running returns nil while the node is down or still opens.
func (n *node) running() *engine.Engine {
	if n.process == nil || n.process.Dead() {
		return nil
	}
	return n.engine
}

func (n *node) dataDir() string { return filepath.Join(n.Disk.Dir, "data") }

// tune sets Raft options that the public API lacks. The simulator's build sets it: see testdata/overlay/world.go in package sim.
var tune func(*engine.Config, raftfsm.Tuning)

func (n *node) config(p *kernel.Process) engine.Config {
	c := engine.Config{
		Dir: n.dataDir(), Groups: script.Groups, LogStore: engine.LogStore(script.LogStore), Clock: p,
		Logger: slog.New(&logHandler{source: n.Name, node: n}), Payments: providers(),
		Cluster: &engine.Cluster{
			NodeID: n.Name, Listener: listen(n.addr), Insecure: true, BootstrapExpect: script.Nodes, Voters: script.Voters, ReplaceLost: true,
		},
	}
	c.Cluster.Join = n.joinList()
	if anyMoved() { // the cluster exists, and a new list may be too short to bootstrap it
		c.Cluster.BootstrapExpect = 0
	}
	if script.Webhooks && !n.restored {
		c.Hooks = []engine.Hook{receiverHook()}
	}
	if script.Mail && !n.restored {
		c.Mail = mailServer{p}
	}
	if script.Backup && !n.restored {
		c.Backup = &engine.ContinuousBackup{Store: bucket, SnapshotEvery: 15 * time.Second}
	}
	if script.Erasure {
		c.EraseWithin = 16 * time.Second
	}
	if script.Eviction {
		c.Clock = holidayClock{p}
		// The seed rotates the eviction times among the nodes.
		rotation := int(script.Seed % maxNodes)
		c.ArchiveAfter = archiveAfter[(slices.Index(nodes, n)+rotation)%maxNodes]
	}
	tune(&c, raftfsm.Tuning{
		SnapshotEntries: uint64(script.SnapshotEntries), TrailingLogs: uint64(script.TrailingLogs), SnapshotInterval: 2 * time.Second,
		SegmentBytes: script.SegmentKiB << 10, FileSystem: n.fileSystem, ArchiveInterval: 2 * time.Second,
		OnApplied: func(group int, index uint64, m machine.Machine) {
			n.compareDigest(group, index, m)
			n.noteEvicted(group, m)
		},
	})
	return c
}

func (n *node) fileSystem(string) (disk.FileSystem, error) {
	if n.lowDisk > 0 {
		return disk.FileSystem{Total: 1 << 40}, nil
	}
	return disk.FileSystem{Free: 1 << 39, Total: 1 << 40}, nil
}

func (n *node) serve(p *kernel.Process) {
	started := kernel.Now()
	p.OnPanic = func(report string) { n.stopped(p, started, fmt.Errorf("%w: %s", errPanic, report)) }
	ctx, stop := context.WithCancel(context.Background())
	defer stop()
	n.engine = nil
	n.stop = stop
	// A killed process never closes its files, and the simulated disk does not see the data directory's lock, so its file is removed.
	_ = os.Remove(filepath.Join(n.dataDir(), disk.LockFile))

	e, err := engine.Start(ctx, n.config(p))
	if err == nil {
		n.checkSynced()
		n.engine = e
		stopAPI := serveAPI(e, apiAddr(n.IP))
		select {
		case <-ctx.Done():
		case <-e.Done():
			err = e.Err()
			time.Sleep(script.CloseDelay)
		}
		stopAPI()
		hangs := time.AfterFunc(closeLimit, func() { fail("liveness", "%s: Engine.Close has not returned after %v", n.Name, closeLimit) })
		err = errors.Join(err, e.Close())
		hangs.Stop()
	} else if ctx.Err() != nil && errors.Is(err, context.Canceled) {
		err = nil
	}
	n.stopped(p, started, err)
}

// checkSynced checks that a node has synced what its killed predecessor left in the page cache. Otherwise a missing fsync would
// show only if a power loss happened to follow.
func (n *node) checkSynced() {
	for _, file := range filesBelow(filepath.Join(n.dataDir(), "groups")) {
		if n.Disk.Inherited(file) {
			fail("durability", "%s has started, but what its last process wrote to %s is not synced", n.Name, file)
		}
	}
}

var errPanic = errors.New("the process has crashed")

// stopped checks that an injected fault or the node's removal explains err.
func (n *node) stopped(p *kernel.Process, started time.Duration, err error) {
	if err == nil {
		note("%s has stopped", n.Name)
		return
	}
	note("%s has stopped: %s", n.Name, firstLine(err.Error()))
	switch {
	case n.leaving && errors.Is(err, engine.ErrNodeRemoved):
		n.gone = true
	case reportsFailedDisk(p, err), n.reportsStalledDisk(started, err):
		count("node stopped itself")
	case n.corrupt && n.hasMetCorruption(p, err):
		count("corruption detected")
		n.keptDown++
		kernel.Go(func() { replaceCorruptDisk(n) })
	default:
		fail("node stops", "%s: %v", n.Name, err)
	}
}

// says reports whether an error other than a panic contains a text. Some libraries keep only the text of an error that they wrap.
func says(err error, text string) bool {
	return !errors.Is(err, errPanic) && strings.Contains(err.Error(), text)
}

func reportsFailedDisk(p *kernel.Process, err error) bool {
	if !p.DiskFailed {
		return false
	}
	return says(err, syscall.ENOSPC.Error()) || says(err, syscall.EIO.Error())
}

func (n *node) reportsStalledDisk(started time.Duration, err error) bool {
	return started < n.stalledUntil && says(err, "the disk is stalled")
}

func (n *node) hasMetCorruption(p *kernel.Process, err error) bool {
	// A start verifies all files, and must say that one is corrupt.
	if says(err, engine.ErrDamaged.Error()) || errors.Is(err, engine.ErrDamaged) {
		return true
	}

	// A flipped bit in the last entry looks like a torn write. The other nodes notice the loss if the node has moved.
	if errors.Is(err, raftfsm.ErrOldCopy) {
		return true
	}

	// A bit may also flip after that verification, and bbolt may then panic. Only the process that ran at the time has this excuse.
	if p != n.flippedUnder {
		return false
	}
	wasOpening := n.engine == nil
	return wasOpening || errors.Is(err, errPanic)
}

func listen(addr string) net.Listener {
	l, err := net.Listen("tcp", addr)
	must(err)
	return l
}

func firstLine(text string) string {
	line, _, _ := strings.Cut(text, "\n")
	return line
}

func serveAPI(e *engine.Engine, addr string) (stop func()) {
	if !script.Gateway {
		return func() {}
	}
	s, err := transport.New(transport.Config{Engine: transport.View(e), TrustCallers: true})
	must(err)
	l := listen(addr)
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan error)
	go func() { done <- s.Serve(ctx, l, nil) }()
	return func() {
		cancel()
		must(<-done)
	}
}

type logPosition struct {
	group int
	index uint64
}

type nodeDigest struct {
	node   string
	digest uint64
}

// digests holds the first digest that any replica had at a position.
var digests = map[logPosition]nodeDigest{}

// digestEvery is the number of entries between comparisons of digests. A divergence persists, so the next comparison finds it.
const digestEvery = 8

func (n *node) compareDigest(group int, index uint64, m machine.Machine) {
	if index%digestEvery != 0 || n.restored {
		return
	}
	at := logPosition{group, index}
	digest := m.Digest()
	first, ok := digests[at]
	switch {
	case !ok:
		digests[at] = nodeDigest{n.Name, digest}
	case first.digest != digest:
		fail("digests", "after entry %d of group %d, %s has the digest %016x, but %s had %016x", index, group, n.Name, digest, first.node, first.digest)
	default:
		count("digests compared")
	}
}
