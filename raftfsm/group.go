package raftfsm

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"github.com/usherhq/usher/raftfsm/clock"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/disk"
	"github.com/usherhq/usher/raftfsm/internal/raftnet"
	"github.com/usherhq/usher/raftfsm/jobs"
	"github.com/usherhq/usher/raftfsm/machine"
	"github.com/usherhq/usher/raftfsm/propose"
	"github.com/usherhq/usher/raftfsm/store"
	"github.com/usherhq/usher/raftfsm/syserr"
	"github.com/usherhq/usher/raftfsm/telemetry"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/audit"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/waitroom"
)

// This file opens, reads and closes a Group, which is this node's replica of one Raft group. Group 0 is the directory, with the
// cluster's metadata. The others are shard groups, which hold events and their seats. A Group connects hashicorp/raft to its
// stores, its transport, its state machine (fsm), and the proposer that batches commands into log entries.

const (
	// trailingLogs is how many entries stay in the log behind a snapshot, so that a follower that was briefly away
	// catches up from the log. It is generous, because installing a snapshot has bugs of its own (hashicorp/raft
	// #697).
	trailingLogs = 4096
	// A snapshot is made when the log has grown by more than snapshotEntries or snapshotBytes. After a large snapshot,
	// snapshotThreshold raises the number of entries.
	snapshotEntries = 16384
	snapshotBytes   = 256 << 20
	// snapshotInterval is how often raft compares the log with snapshotEntries, plus a random time of up to as much again.
	snapshotInterval = 30 * time.Second
	// logCache is how many entries are kept in memory for followers that are nearly caught up.
	logCache = 32

	// A failed write of the group's time, or of a snapshot, is reported as a problem until the next write has a result. If no write
	// follows, the report ends after these periods. The group's time is written every second, and raft retries a snapshot after 30 to 60
	// s.
	timeFailureStays     = 5 * time.Second
	snapshotFailureStays = 5 * time.Minute
)

// Group is this node's replica of one group.
type Group struct {
	no      int // the group's number
	node    *Node
	opened  time.Time
	metrics *groupMetrics

	// These fields hold the replicated state and its time.
	fsm      *machine.FSM
	clock    *clock.Logical // the group's time, which continues across restarts
	keeper   *clock.Keeper  // saves the group's time to disk; nil with Config.InMemory
	recovery *recovery      // handles panics of the state machine; nil for the directory
	skipping sync.Mutex     // held while an operator skips a command that has panicked

	// These fields are the storage. Each log wraps the one before it.
	stores            *store.Stores
	sealedLog         *store.SealedLog  // verifies the checksum of each entry
	watchedLog        *store.WatchedLog // detects a hung or failed disk
	aheadLog          *store.AheadLog   // lets a leader replicate an entry during its own fsync
	snapshots         raft.SnapshotStore
	snapshotResult    atomic.Pointer[error] // the result of writing the last snapshot
	installedUpTo     atomic.Uint64         // the last entry of the newest snapshot received from a leader
	lastSnapshotCheck atomic.Int64          // the polling period in which WaitApplied last checked for a new snapshot

	// These fields run consensus.
	trans    *raftnet.Transport
	raft     *raft.Raft
	proposer *propose.Proposer
	shutdown func() raft.Future // calls raft.Shutdown once and shares its future, because later futures would not wait
	abandon  chan struct{}      // closed by stop, to end every wait for a future of raft

	// These fields describe the replica's progress and role.
	ready       atomic.Bool   // it has applied everything that was committed when it started, and passBarrier has succeeded
	pastBarrier atomic.Bool   // caches the success of CheckBarrier
	inherited   uint32        // the number of the last checkout (payment for a hold) begun before ready was set
	settled     atomic.Bool   // this replica leads, and the group's voters match the directory's plan
	lag         atomic.Uint64 // committed entries that are not applied yet

	// These fields belong to the housekeeping goroutine, maintain.
	leadership    jobs.Leadership // starts and cancels the jobs that only a leader runs
	wasLeader     bool            // whether the replica led at the last tick
	leaderChanges leaderChanges

	// These fields track the background work.
	jobs   *jobs.Runner
	ctx    context.Context // ends with stop
	cancel context.CancelFunc
	wg     sync.WaitGroup
}

// openGroup opens the stores, lets raft replay them, and starts the group's goroutines.
func openGroup(n *Node, no int) (*Group, error) {
	g := &Group{no: no, node: n, metrics: n.cfg.Metrics.group(no), opened: time.Now(), abandon: make(chan struct{})}
	g.ctx, g.cancel = context.WithCancel(context.Background())
	if err := g.open(store.GroupDir(n.cfg.Dir, no)); err != nil {
		g.cancel()
		g.closeStores()
		return nil, fmt.Errorf("group %d: %w", no, err)
	}
	if n.cfg.isAlone() && raftnet.IsOnlyVoter(g.raft, n.cfg.NodeID) {
		// A sole voter stands for election at once, without waiting for the timeout. If the timeout has already elected it, standing
		// again begins a new term, which would interrupt the commands in flight. So this must happen before anything is proposed.
		g.trans.Stand()
	}

	// Start the background work. Only a shard group has timers, such as the expiry of holds.
	// If the node fails, the replica withdraws from its group.
	context.AfterFunc(n.faulted, g.withdraw)
	g.jobs = n.cfg.Jobs.NewRunner(g.ctx)
	if no != directoryGroup {
		g.jobs.WhileLeading(&g.leadership, func(term *jobs.Runner) {
			cache := new(shard.DueCache)
			term.Poll(dueEvery, func() time.Duration { return g.proposeDue(term.Context(), cache) })
		})
	}
	g.wg.Go(g.maintain)
	g.wg.Go(g.watchCommits)
	if g.recovery != nil {
		g.wg.Go(g.recovery.supervise)
	}
	n.cfg.Metrics.replicas.add(g)
	return g, nil
}

// open builds the replica from the bottom up: stores, clock, state machine, transport, raft and proposer.
func (g *Group) open(dir string) error {
	cfg := &g.node.cfg
	snaps, err := g.openStores(dir)
	if err != nil {
		return err
	}
	g.snapshots = snaps

	// Wrap the log store in the layers that verify entries, watch the disk, and let replication overlap with fsync.
	log := g.stores.Log
	if cfg.wrapLog != nil {
		log = cfg.wrapLog(log)
	}
	if files, ok := snaps.(*store.SnapshotStore); ok {
		log = store.NewGapLog(log, files.Newest) // lets the log continue after a snapshot from the leader
	}

	// Both callbacks for faults stop the node: g.fail does only that, and g.fence first cuts off a replica whose data is corrupt.
	g.sealedLog = store.NewSealedLog(log, command.CheckEntry, g.fence)
	g.watchedLog = store.NewWatchedLog(g.sealedLog, g.fail, store.OnFail(g.fail), store.OnStored(g.metrics.stored))
	var running atomic.Pointer[raft.Raft] // nil until raft has started; for the callbacks that are created before it
	g.aheadLog = store.NewAheadLog(g.watchedLog, func() bool { return raftnet.LeadsOthers(running.Load()) })

	// Check that no acknowledged entry is lost or corrupt, and resume the group's clock from its saved time.
	timePath := filepath.Join(dir, clock.FileName)
	if cfg.InMemory {
		g.clock = clock.NewLogical(cfg.Clock, 0)
	} else {
		if err := g.checkLength(timePath); err != nil {
			return err
		}
		if err := g.sealedLog.VerifyAll(context.Background()); err != nil {
			return fmt.Errorf("%s: %w", g.stores.LogPath, asDamaged(err))
		}
		g.clock = clock.NewLogical(cfg.Clock, clock.Load(timePath, cfg.Clock))
	}

	// Create the state machine. It hands the results of this node's commands to the proposer, through results.
	results := machine.NewResultTable(g.node.origin)
	fsmConfig := g.fsmConfig(dir, results)
	fsmConfig.Recovery, err = g.openRecovery(dir, snaps)
	if err != nil {
		return err
	}
	g.fsm = machine.NewFSM(fsmConfig)

	// Create the transport that carries raft's messages to the other replicas.
	installs := raftnet.NewInstallWatch(func() uint64 { return raftnet.AppliedIndex(running.Load()) }, g.failInstalls)
	g.trans = raftnet.NewTransport(g.node.mux.Layer(uint16(g.no), raftnet.Address(cfg.NodeID)), raftnet.TransportConfig{
		Heartbeat: cmp.Or(cfg.votesHeld, cfg.Heartbeat), VoteHold: cfg.measuredVoteHold(), MaxEntryBytes: 2 * command.MaxEntry, Check: command.CheckEntry,
		TransferTimeout: cfg.Heartbeat, LastEntry: func() raftnet.Position { return raftnet.LastEntry(running.Load()) },
		Raft: running.Load, Log: g.sealedLog, Storing: g.aheadLog.Storing, Logger: g.raftLogger(".transport"),
		Installing: func(req *raft.InstallSnapshotRequest, body io.Reader, needed bool) io.Reader {
			if needed {
				g.metrics.installs.Inc()
				g.noteInstall(req)
			}
			return installs.Follow(req, body)
		},
	})

	// Start raft. While this replica leads and its disk is healthy, the log may keep entries for followers that are catching up.
	mayKeep := func() bool {
		r := running.Load()
		return r != nil && r.State() == raft.Leader && g.node.disk.Status().Problem == ""
	}
	if err := g.startRaft(g.trans.CatchUps.Keep(g.aheadLog, mayKeep), snaps); err != nil {
		return err
	}
	running.Store(g.raft)
	g.shutdown = sync.OnceValue(g.raft.Shutdown)
	// NewRaft has restored the snapshot. Later entries may have been applied by now.
	g.fsm.RaiseApplied(g.snapshotIndex())
	g.sealedLog.Started()

	// Connect the replica to the process's vector clock (Config.Causes), by which a backup orders the entries of different groups.
	g.followCauses()

	// Start saving the group's time, and start accepting commands.
	if !cfg.InMemory {
		g.keeper = clock.NewKeeper(timePath, cfg.Clock, g.clock, g.raft.AppliedIndex, g.timeNotWritten)
	}
	g.proposer = propose.New(propose.Config{
		Raft: g.raft, FSM: g.fsm, Abandon: g.abandon, Results: results, Causes: cfg.Causes,
		Clock: g.clock, Boot: clock.NewBoot(cfg.Clock), VoteHold: cfg.voteHold(), Limit: cfg.MaxPending, Observer: g.metrics,
	})
	return nil
}

// openStores opens the log, Raft's term and vote, and the snapshots.
func (g *Group) openStores(dir string) (snaps raft.SnapshotStore, err error) {
	cfg := &g.node.cfg
	if cfg.InMemory {
		g.stores = store.InMemory()
		return raft.NewInmemSnapshotStore(), nil
	}
	if _, err := os.Stat(dir); cfg.MustExist && errors.Is(err, os.ErrNotExist) {
		return nil, fmt.Errorf("%w: %s is missing, so entries that this replica acknowledged are lost", disk.ErrDamaged, dir)
	}
	const readOnly = false
	g.stores, err = store.Open(dir, cfg.LogStore, cfg.SegmentBytes, readOnly, store.WithLogger(g.raftLogger(".log")))
	if err != nil {
		return nil, err
	}
	return store.OpenSnapshots(dir, g.raftLogger(".snapshot"), func(err error) {
		g.snapshotResult.Store(&err)
		g.node.disk.NoteWrite(fmt.Sprintf("the snapshot of group %d", g.no), err, snapshotFailureStays)
	})
}

// fsmConfig returns the configuration of the state machine. The node's callbacks get the group's number as an extra argument.
func (g *Group) fsmConfig(dir string, results *machine.ResultTable) machine.FSMConfig {
	cfg := &g.node.cfg
	fsmConfig := machine.FSMConfig{Group: g.no, Clock: g.clock, Results: results, Machine: g.newMachine(dir), OnHalt: g.fail, OnSnapshot: g.metrics.snapshot}
	if cfg.OnSeatsChanged != nil {
		fsmConfig.OnSeatsChanged = func(events []uint32) { cfg.OnSeatsChanged(g.no, events) }
	}
	if cfg.OnEvicted != nil {
		fsmConfig.OnEvicted = func(events []uint32) { cfg.OnEvicted(g.no, events) }
	}
	if cfg.OnSettingsChanged != nil {
		fsmConfig.OnSettingsChanged = func(events []uint32) { cfg.OnSettingsChanged(g.no, events) }
	}
	if cfg.OnCheckoutsChanged != nil {
		fsmConfig.OnCheckoutsChanged = func() { cfg.OnCheckoutsChanged(g.no) }
	}
	if cfg.OnApplied != nil {
		fsmConfig.OnApplied = func(index uint64, m machine.Machine) { cfg.OnApplied(g.no, index, m) }
	}
	return fsmConfig
}

// checkLength returns ErrDamaged if acknowledged entries are lost: those between the newest snapshot and the log, or those up to the
// last entry known to be applied.
func (g *Group) checkLength(timePath string) error {
	first, firstErr := g.sealedLog.FirstIndex()
	last, lastErr := g.sealedLog.LastIndex()
	snapshot, snapshotErr := g.snapshotFiles().Newest()
	if err := errors.Join(firstErr, lastErr, snapshotErr); err != nil {
		return err
	}

	// The log must continue where the newest snapshot ends.
	if first > snapshot+1 {
		return disk.Damaged(g.stores.LogPath, fmt.Errorf("the log begins at entry %d, but no snapshot goes beyond entry %d", first, snapshot))
	}

	// The time file records the last applied entry. The log or the snapshot must reach that far.
	timeFile, err := clock.ReadFile(timePath)
	if errors.Is(err, os.ErrNotExist) || errors.Is(err, disk.ErrDamaged) {
		return nil // a power loss may tear the file, and the last applied entry is then unknown
	}
	if err != nil {
		return err
	}
	if end := max(last, snapshot); end < timeFile.Index {
		return disk.Damaged(g.stores.LogPath, fmt.Errorf("log and snapshots end at entry %d, but entry %d had been applied", end, timeFile.Index))
	}
	return nil
}

// startRaft configures and starts raft. For a new group it first stores the initial list of voters.
func (g *Group) startRaft(log raft.LogStore, snaps raft.SnapshotStore) error {
	cfg := &g.node.cfg
	raftConfig := raft.DefaultConfig()
	raftConfig.LocalID = raft.ServerID(cfg.NodeID)
	raftConfig.ShutdownOnRemove = false // a removed node learns it from the directory
	raftConfig.HeartbeatTimeout = cfg.Heartbeat
	raftConfig.ElectionTimeout = cfg.Heartbeat
	// A leader steps down when it has not heard from a majority for this long. Raft's default, half the heartbeat,
	// passes too easily on a machine whose cores are all busy.
	raftConfig.LeaderLeaseTimeout = cfg.Heartbeat
	raftConfig.CommitTimeout = min(raftConfig.CommitTimeout, cfg.Heartbeat/10)
	raftConfig.SnapshotThreshold = cfg.SnapshotEntries
	raftConfig.SnapshotInterval = cfg.SnapshotInterval
	raftConfig.TrailingLogs = cfg.TrailingLogs
	raftConfig.Logger = g.raftLogger("")

	stable := store.NewFencedStable(g.watchedLog.WatchStable(g.stores.Stable), g.fence)
	if err := g.bootstrapIfNew(raftConfig, stable, snaps); err != nil {
		return err
	}

	cache, err := raft.NewLogCache(logCache, log)
	if err != nil {
		return err
	}
	g.raft, err = raft.NewRaft(raftConfig, g.fsm, cache, stable, snaps, g.trans)
	if err != nil {
		// A replica that could not save its term has halted. Raft then says only that no snapshot could be restored.
		return asDamaged(cmp.Or(g.fsm.HaltedErr(), err))
	}
	return nil
}

// bootstrapIfNew stores the initial list of voters, if the group has none yet and this node knows its first members.
func (g *Group) bootstrapIfNew(raftConfig *raft.Config, stable raft.StableStore, snaps raft.SnapshotStore) error {
	hasState, err := raft.HasExistingState(g.aheadLog, g.stores.Stable, snaps)
	if err != nil {
		return asDamaged(err)
	}
	initial := g.voters()
	if len(initial.Servers) == 0 {
		return nil // this node joined later, and the group's leader adds it
	}

	// Existing state normally means that the group was bootstrapped, but a crash may have interrupted that.
	if hasState {
		finished, err := g.wasBootstrapped(snaps)
		if err != nil {
			return asDamaged(err)
		}
		if finished {
			return nil
		}
	}
	return raft.BootstrapCluster(raftConfig, g.aheadLog, stable, snaps, g.trans, initial)
}

// wasBootstrapped returns false if a crash ended raft.BootstrapCluster after it had stored term 1, and before it had
// stored who votes: the term is 1, but there is no entry and no snapshot. It then removes the term, so that BootstrapCluster can be
// called again. That is safe, because nobody votes in term 1.
func (g *Group) wasBootstrapped(snaps raft.SnapshotStore) (bool, error) {
	currentTerm := []byte(store.TermKey)
	term, err := g.stores.Stable.GetUint64(currentTerm)
	if err != nil || term != 1 {
		return true, nil // raft reads it again, and reports the error
	}
	last, err := g.aheadLog.LastIndex()
	if err != nil || last > 0 {
		return true, err
	}
	metas, err := snaps.List()
	if err != nil || len(metas) > 0 {
		return true, err
	}
	return false, g.stores.Stable.SetUint64(currentTerm, 0)
}

// asDamaged marks an error of the stores as corruption. A full disk is not corruption, and must not make an operator discard good
// data.
func asDamaged(err error) error {
	if errors.Is(err, disk.ErrDamaged) || syserr.DiskFull(err) || syserr.OverQuota(err) {
		return err
	}
	return fmt.Errorf("%w: %w", disk.ErrDamaged, err)
}

// voters returns the configuration with which a new group begins. It is empty for a node that joined: the group's
// leader adds that node.
func (g *Group) voters() (initial raft.Configuration) {
	cfg := &g.node.cfg
	if cfg.Cluster == nil {
		for _, id := range cfg.Voters {
			initial.Servers = append(initial.Servers, raftnet.Server(id, raft.Voter))
		}
		return initial
	}
	joined := &cfg.Cluster.Joined
	if len(joined.Founders) == 0 {
		return initial
	}
	voters := directory.InitialVoters(joined.Founders, cfg.Groups+1, joined.Voters)[g.no]
	for i := range joined.Founders {
		id := joined.Founders[i].NodeID
		suffrage := raft.Nonvoter
		if slices.Contains(voters, id) {
			suffrage = raft.Voter
		}
		initial.Servers = append(initial.Servers, raftnet.Server(id, suffrage))
	}
	return initial
}

// raftLogger returns a logger for hashicorp's libraries. Its name is that of the group, followed by suffix.
func (g *Group) raftLogger(suffix string) hclog.Logger {
	return telemetry.RaftLogger(g.node.cfg.Logger, fmt.Sprintf("group.%d%s", g.no, suffix))
}

func (g *Group) warn(what string, err error) {
	g.node.cfg.Logger.Warn("usher: "+what, "group", g.no, "err", err)
}

// timeNotWritten is called every second while time.json cannot be written.
func (g *Group) timeNotWritten(err error) {
	if !g.node.disk.NoteWrite(fmt.Sprintf("the time of group %d", g.no), err, timeFailureStays) {
		g.warn("could not write a group's time to the data directory: after a crash its holds may last longer", err)
	}
}

// unlessDiskFull drops the error of the last write of time.json if the disk is full. The full disk has been
// reported already, and the file written a moment ago is good enough.
func unlessDiskFull(err error) error {
	if disk.WhyFull(err) != "" {
		return nil
	}
	return err
}

// No returns the group's number; 0 is the directory.
func (g *Group) No() int { return g.no }

// IsLeader reports whether this replica leads, as far as it knows.
func (g *Group) IsLeader() bool { return g.raft.State() == raft.Leader }

// Leader returns the id of the node that leads, or "" if none is known.
func (g *Group) Leader() string {
	_, id := g.raft.LeaderWithID()
	return string(id)
}

// Propose runs a request through the log, or answers it from committed state where that is equivalent. With a nil
// error, r.Result has the state machine's decision, which may be a refusal in r.Result.Err. Other errors come from
// consensus: outcome.Of tells whether the request was applied. After such an error the request must not be used
// again.
func (g *Group) Propose(ctx context.Context, r *propose.Request) (err error) {
	if t := g.node.cfg.Tracer; t.Sampled(ctx) {
		span := t.Propose(ctx, g.node.cfg.NodeID, g.No(), r.Cmd)
		defer func() { telemetry.EndSpan(span, err) }()
	}
	if event, ok := g.fsm.EvictedEventOf(r.Cmd); ok {
		defer g.Pin(event)()
	}
	err = g.proposer.Propose(ctx, r)
	if err != nil {
		g.node.cfg.Metrics.forwards.CountUnknown(err)
	}
	return err
}

// ProposeMany runs the requests of a batch through the log. It does not wait for their results: the caller must call Await.
func (g *Group) ProposeMany(b *propose.Batch) {
	b.Failed = g.node.cfg.Metrics.forwards.CountUnknown
	g.proposer.ProposeMany(b)
}

// ProposeHolds queues a batch of claims, and does not wait for their results: the caller must call Await. It returns false if
// nothing was queued, and the caller can then use ProposeMany.
func (g *Group) ProposeHolds(h *propose.Holds) bool { return g.proposer.ProposeHolds(h) }

// FailHolds fails all requests of b with err. It is for claims that were queued with ProposeHolds, and have failed there with err.
func (g *Group) FailHolds(b *propose.Batch, err error) {
	b.Failed = g.node.cfg.Metrics.forwards.CountUnknown
	b.Fail(b.Requests, err)
}

// EarlyCheck returns the check for claims that have already lost. If it returns false, the caller must propose all claims.
func (g *Group) EarlyCheck() (propose.EarlyCheck, bool) { return g.proposer.EarlyCheck() }

// View calls f with the state of a shard group, for reading. f must not keep the state and must not block: no
// entry is applied meanwhile.
func (g *Group) View(f func(*shard.State)) error {
	return g.fsm.View(func(m machine.Machine) { f(m.(*machine.Seats).State) })
}

// ViewRooms is like View, for a shard group's waiting rooms.
func (g *Group) ViewRooms(f func(*waitroom.Rooms)) error {
	return g.fsm.View(func(m machine.Machine) { f(m.(*machine.Seats).Rooms) })
}

// ViewOffice is like View, for a shard group's box office, which also has the seats.
func (g *Group) ViewOffice(f func(*boxoffice.Office)) error {
	return g.fsm.View(func(m machine.Machine) { f(m.(*machine.Seats).Office) })
}

// LookUp is like ViewOffice, but f may also call the look-ups of the seats and the box office. Only one such call runs at a time.
func (g *Group) LookUp(f func(*boxoffice.Office)) error {
	return g.fsm.LookUp(func(m machine.Machine) { f(m.(*machine.Seats).Office) })
}

// ViewDirectory is like View, for the directory in group 0.
func (g *Group) ViewDirectory(f func(*directory.Directory)) error {
	return g.fsm.View(func(m machine.Machine) { f(m.(*machine.Directory).Dir) })
}

// AuditOutbox returns a copy of the outbox of a shard group.
func (g *Group) AuditOutbox() (outbox audit.Outbox, err error) {
	err = g.fsm.View(func(m machine.Machine) { outbox = m.(*machine.Seats).AuditOutbox() })
	return outbox, err
}

// HasRevocation reports whether this replica of a shard group has applied the revocation in the command c, such as that of an API key.
// It returns false if the replica has halted.
func (g *Group) HasRevocation(c command.Command) (has bool) {
	_ = g.fsm.View(func(m machine.Machine) { has = m.(*machine.Seats).HasRevocation(c) })
	return has
}

// Now returns the group's time in unix milliseconds, as this replica knows it.
func (g *Group) Now() int64 { return g.clock.Now() }

// Applied returns the index of the last command in the state that View shows. It never decreases. Of several replicas,
// the one with the highest index has every write that any of them has acknowledged.
func (g *Group) Applied() uint64 { return g.fsm.Applied() }

// Term returns the group's term, as this replica knows it.
func (g *Group) Term() uint64 { return g.raft.CurrentTerm() }

// Digest returns the state's digest and the index of the last entry in it.
func (g *Group) Digest() (index, digest uint64) { return g.fsm.Digest() }

// Check verifies every invariant of the group's state.
func (g *Group) Check() error { return g.fsm.Check() }

// Snapshot makes a snapshot now, or returns nil if there is nothing new in it.
func (g *Group) Snapshot() error {
	err := g.raft.Snapshot().Error()
	if errors.Is(err, raft.ErrNothingNewToSnapshot) {
		return nil
	}
	return err
}

// close must be called after stop. It waits for the group's goroutines, and closes the stores.
func (g *Group) close() error {
	g.node.cfg.Metrics.replicas.remove(g)
	err := g.shutdown().Error()
	g.wg.Wait()
	g.jobs.Close()
	if g.keeper != nil {
		err = errors.Join(err, unlessDiskFull(g.keeper.Close()))
	}
	err = errors.Join(err, g.closeStores())
	g.fsm.Release(machine.New(g.no, g.node.cfg.Groups))
	return err
}

func (g *Group) closeStores() error {
	var errs []error
	if g.trans != nil {
		errs = append(errs, g.trans.Close())
	}
	if g.aheadLog != nil {
		errs = append(errs, g.aheadLog.Close())
	}
	if g.watchedLog != nil {
		errs = append(errs, g.watchedLog.Close())
	}
	if g.stores != nil {
		errs = append(errs, g.stores.Close())
	}
	return errors.Join(errs...)
}

// Current reports whether this replica leads and shows the newest state. If it does, a read that follows sees everything that was
// decided before the call.
func (g *Group) Current() bool { return g.proposer.Current() }
