package raftfsm

import (
	"cmp"
	"fmt"
	"log/slog"
	"net"
	"time"

	"github.com/hashicorp/raft"

	"github.com/usherhq/usher/raftfsm/clock"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/disk"
	"github.com/usherhq/usher/raftfsm/jobs"
	"github.com/usherhq/usher/raftfsm/machine"
	"github.com/usherhq/usher/raftfsm/store"
	"github.com/usherhq/usher/raftfsm/telemetry"
)

// Config configures a Node.
type Config struct {
	Dir string
	// InMemory keeps everything in memory instead of in Dir. It is for tests, including those under testing/synctest, and only
	// for a node without peers.
	InMemory bool
	// Lock is the lock on Dir from LockDir, or nil if the node should take it. The node releases it, even when it fails to open.
	Lock *disk.DirLock
	// NodeID is the node's permanent id. A node whose data was wiped comes back under another id.
	NodeID string
	// Groups is the number of shard groups. Group 0 is not counted.
	Groups   int
	LogStore store.Kind

	// Voters are the ids of the nodes that vote, the same list on every node. It is used only when Dir is new, and
	// only for nodes that never change; otherwise set Cluster. A single voter needs no listener.
	Voters []string
	// Cluster, if not nil, makes the node part of a cluster whose nodes may change. Its port replaces Listener and
	// Resolve.
	Cluster *ClusterConfig
	// MustExist says that Dir was in use before, so a group that is missing in it was lost.
	MustExist bool
	// Listener accepts the connections of the other nodes; nil when there are none. The node closes it.
	Listener net.Listener
	Resolve  func(nodeID string) (addr string, err error)

	// OnSeatsChanged is called with the events that applied entries touched, or with nil, meaning all, after a snapshot was
	// installed. It runs on the state machine's goroutine and must not block.
	OnSeatsChanged func(group int, events []uint32)
	// OnSettingsChanged is called with the events that were created or whose settings have changed, or with nil if any may have.
	// It must not block.
	OnSettingsChanged func(group int, events []uint32)
	// OnEvicted is called regularly with all of a group's evicted events. It must not block. If it is nil, OnSettingsChanged is
	// called instead.
	OnEvicted func(group int, events []uint32)
	// OnCheckoutsChanged is called when a group's checkouts or its feed may have changed: shard.State.ChangeCount has grown, or the
	// whole state was replaced. It must not block.
	OnCheckoutsChanged func(group int)
	// OnSuspend, if not nil, is called when Ready begins to fail because another cluster takes precedence. From then on
	// nothing may be served from memory.
	OnSuspend func()

	MaxPending int
	Logger     *slog.Logger
	Clock      clock.Clock
	Metrics    *Metrics
	// Causes is the vector clock of the process: for each group, the last entry that the process knows to be committed. Log
	// entries record it, so that a backup can order the entries of different groups. If callers read from one node and write to
	// another in the same process, those nodes must share one clock. nil means a new clock.
	Causes *command.VectorClock
	// Tracer starts the spans of sampled calls; nil turns tracing off.
	Tracer *telemetry.Tracer
	// Jobs times the background work; nil means real time.
	Jobs *jobs.Scheduler

	// Heartbeat is raft's HeartbeatTimeout and ElectionTimeout. 0 means 1 s, or 100 ms for a node that is alone.
	// It must be equal on all nodes.
	Heartbeat time.Duration
	// SameProcess says that all Voters are nodes of this process, opened and closed at the same time: see ElectLeaders. A
	// Heartbeat of 0 then means 3 s.
	SameProcess bool
	// votesHeld is how long the node gives no vote after its start; 0 means Heartbeat. A shorter time is safe only
	// if no leader elected earlier can still be leading: in tests, and with SameProcess.
	votesHeld time.Duration
	// ChecksumEvery is how often the leader of a group compares its replicas, if anything was applied since. 0
	// means 1 min; negative means never.
	ChecksumEvery time.Duration
	// CommitLimit is how long a leader may fail to commit anything before it hands over leadership. If that fails, the node
	// stops; the sole voter of a group first waits another half of CommitLimit. 0 means 20 s.
	CommitLimit time.Duration
	// DiskReserve is how many bytes should be free for the data directory. A node with less warns, and leads no group that
	// another node can lead. 0 means 512 MiB, or a tenth of the file system if that is less. Negative means that nothing
	// happens before a write fails.
	DiskReserve int64
	// ArchiveAfter is how long an event stays in memory after the end of its sale. If the sale has no end, it counts for each
	// booking from its last change. 0 means 30 days, negative means forever.
	ArchiveAfter time.Duration
	// EraseWithin is how long personal data that was removed from a booking may stay in the node's files. 0 means 24 hours.
	EraseWithin time.Duration
	// spreadAfter is how long all nodes must have been up before the planner spreads leadership evenly. 0 means 30 s;
	// tests set less.
	spreadAfter time.Duration
	wrapLog     func(raft.LogStore) raft.LogStore
	Tuning
}

// Tuning holds the settings that only tests change, so that a short run reaches what takes a real node hours. The zero value is
// for production.
type Tuning struct {
	// TrailingLogs is how many entries the log keeps behind a snapshot. SnapshotEntries is how many new entries cause a snapshot,
	// and SnapshotInterval is how often that is checked.
	TrailingLogs, SnapshotEntries uint64
	SnapshotInterval              time.Duration
	// ArchiveInterval is how often a replica looks for ended events to evict; 0 means archiveEvery.
	ArchiveInterval time.Duration
	SegmentBytes    int
	// FileSystem returns the free space; nil asks the real file system.
	FileSystem func(dir string) (disk.FileSystem, error)
	// OnApplied is called after each entry, under the rules of machine.FSMConfig.OnApplied.
	OnApplied func(group int, index uint64, m machine.Machine)
}

func (c *Config) fill() error {
	if err := c.validate(); err != nil {
		return err
	}
	c.fillStorage()
	c.fillCollaborators()
	c.fillLimits()
	c.fillHeartbeat()
	return nil
}

func (c *Config) validate() error {
	hasDir := c.Dir != ""
	hasDirOrPeers := hasDir || !c.isAlone()
	knowsVoters := len(c.Voters) > 0 || c.Cluster != nil
	canReachPeers := c.Listener != nil && c.Resolve != nil
	switch {
	case c.InMemory && hasDirOrPeers:
		return fmt.Errorf("usher: an in-memory node cannot have a data directory or peers")
	case !c.InMemory && !hasDir:
		return fmt.Errorf("usher: a data directory is required")
	case c.Cluster != nil && c.Cluster.Port == nil:
		return fmt.Errorf("usher: a node of a cluster needs a port for its peers")
	case c.NodeID == "" || !knowsVoters:
		return fmt.Errorf("usher: a node needs an id and voters: the id is %q, the voters are %q", c.NodeID, c.Voters)
	case c.Groups < 1 || c.Groups > 64:
		return fmt.Errorf("usher: %d shard groups: the number must be from 1 to 64", c.Groups)
	case len(c.Voters) > 1 && !canReachPeers:
		return fmt.Errorf("usher: %d voters need a listener and a resolver", len(c.Voters))
	}
	return nil
}

func (c *Config) fillStorage() {
	c.LogStore = cmp.Or(c.LogStore, store.WAL)
	if c.InMemory {
		c.DiskReserve = -1
		c.FileSystem = func(string) (disk.FileSystem, error) { return disk.FileSystem{}, nil }
	}
}

func (c *Config) fillCollaborators() {
	if c.Logger == nil {
		c.Logger = slog.New(slog.DiscardHandler)
	}
	c.Logger = telemetry.Throttle(c.Logger)
	if c.Clock == nil {
		c.Clock = clock.System()
	}
	if c.Causes == nil {
		c.Causes = new(command.VectorClock)
	}
	if c.Jobs == nil {
		c.Jobs = jobs.New(nil)
	}
	if c.Metrics == nil {
		c.Metrics, _ = NewMetrics(nil) // without a registerer it cannot fail
	}
}

func (c *Config) fillLimits() {
	c.MaxPending = cmp.Or(c.MaxPending, 1<<16)
	c.ChecksumEvery = cmp.Or(c.ChecksumEvery, checksumEvery)
	c.ArchiveAfter = cmp.Or(c.ArchiveAfter, archiveAfter)
	c.EraseWithin = cmp.Or(c.EraseWithin, EraseWithin)
	c.spreadAfter = cmp.Or(c.spreadAfter, spreadAfter)
	c.TrailingLogs = cmp.Or(c.TrailingLogs, trailingLogs)
	c.SnapshotEntries = cmp.Or(c.SnapshotEntries, snapshotEntries)
	c.SnapshotInterval = cmp.Or(c.SnapshotInterval, snapshotInterval)
	if c.CommitLimit <= 0 {
		c.CommitLimit = commitLimit
	}
}

func (c *Config) fillHeartbeat() {
	if c.SameProcess {
		c.votesHeld = time.Nanosecond // 0 would mean Heartbeat
	}
	if c.Heartbeat != 0 {
		return
	}
	switch {
	case c.InMemory:
		c.Heartbeat = 10 * time.Second // the node stands for election at once, and no other node can take over
	case c.SameProcess:
		c.Heartbeat = sameProcessHeartbeat
	case c.isAlone():
		c.Heartbeat = 100 * time.Millisecond // no other node can lead, so there is no leader to wait for
	default:
		c.Heartbeat = time.Second
	}
}

func (c *Config) isAlone() bool { return len(c.Voters) == 1 && c.Cluster == nil }

// voteHold returns how long a replica refuses to vote after each message from a leader. No other leader can be elected in that
// time, so it bounds the leader lease, during which a leader may reject losing claims from memory. In a cluster it is also the
// least time that a failover takes. If it is too short for an entry to commit, the leader has no lease, and losing claims go
// through the log.
func (c *Config) voteHold() time.Duration {
	if c.Cluster == nil {
		return c.Heartbeat
	}
	return c.Heartbeat * 3 / 10
}

// measuredVoteHold returns voteHold plus one tick of this machine's clock. When the clock shows that much, voteHold has certainly
// passed.
func (c *Config) measuredVoteHold() time.Duration { return c.voteHold() + clock.Tick }
