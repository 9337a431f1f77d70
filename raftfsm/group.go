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
)

const (
	// trailingLogs lets a follower that was briefly away catch up from the log. It is generous, because installing a snapshot has
	// bugs of its own (hashicorp/raft #697).
	trailingLogs = 4096
	// Growth of the log by either amount causes a snapshot. See also snapshotThreshold.
	snapshotEntries = 16384
	snapshotBytes   = 256 << 20
	// Raft checks snapshotEntries every snapshotInterval, plus a random time of up to as much again.
	snapshotInterval = 30 * time.Second
	// logCache is how many entries are kept in memory for followers that are nearly caught up.
	logCache = 32

	// A failed write is reported as a problem until the next write has a result, or at most for these periods. The group's time
	// is written every second, and raft retries a snapshot after 30 to 60 s.
	timeFailureStays     = 5 * time.Second
	snapshotFailureStays = 5 * time.Minute
)

// Group is this node's replica of one group.
type Group struct {
	no      int
	node    *Node
	opened  time.Time
	metrics *groupMetrics

	groupState
	replica  Replica
	clock    *clock.Logical
	keeper   *clock.Keeper // nil with Config.InMemory
	recovery *recovery     // nil for the directory
	skipping sync.Mutex    // held while an operator skips a command

	// Each log wraps the one before it.
	stores            *store.Stores
	sealedLog         *store.SealedLog
	watchedLog        *store.WatchedLog
	aheadLog          *store.AheadLog
	snapshots         raft.SnapshotStore
	snapshotResult    atomic.Pointer[error]
	installedUpTo     atomic.Uint64 // the last entry of the newest snapshot received from a leader
	lastSnapshotCheck atomic.Int64

	trans    *raftnet.Transport
	raft     *raft.Raft
	proposer *propose.Proposer
	shutdown func() raft.Future // shares the first future, because later ones would not wait
	abandon  chan struct{}      // closed by stop, to end every wait for a future of raft

	ready       atomic.Bool // has applied all that was committed at its start, and passed the barrier
	pastBarrier atomic.Bool // caches the success of CheckBarrier
	inherited   uint32      // see Inherited
	settled     atomic.Bool // this replica leads, and the group's voters match the directory's plan
	lag         atomic.Uint64

	// These fields belong to the goroutine of maintain.
	leadership    jobs.Leadership
	wasLeader     bool
	leaderChanges leaderChanges

	jobs   *jobs.Runner
	ctx    context.Context // ends with stop
	cancel context.CancelFunc
	wg     sync.WaitGroup
}

func openGroup(n *Node, no int) (*Group, error) {
	g := &Group{no: no, node: n, metrics: n.cfg.Metrics.group(no), opened: time.Now(), abandon: make(chan struct{})}
	g.ctx, g.cancel = context.WithCancel(context.Background())
	if err := g.open(store.GroupDir(n.cfg.Dir, no)); err != nil {
		g.cancel()
		g.closeStores()
		return nil, fmt.Errorf("group %d: %w", no, err)
	}
	g.replica = Replica{g.groupState, g}
	if n.cfg.isAlone() && raftnet.IsOnlyVoter(g.raft, n.cfg.NodeID) {
		// A sole voter need not wait for the timeout. It must stand before anything is proposed: if the timeout has already
		// elected it, the new term would interrupt the commands in flight.
		g.trans.Stand()
	}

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

func (g *Group) open(dir string) error {
	cfg := &g.node.cfg
	snaps, err := g.openStores(dir)
	if err != nil {
		return err
	}
	g.snapshots = snaps

	// Wrap the log in the layers that verify entries, watch the disk, and let replication overlap with fsync.
	log := g.stores.Log
	if cfg.wrapLog != nil {
		log = cfg.wrapLog(log)
	}
	if files, ok := snaps.(*store.SnapshotStore); ok {
		log = store.NewGapLog(log, files.Newest) // lets the log continue after a snapshot from the leader
	}

	// Both callbacks stop the node, but g.fence first cuts off the corrupt replica.
	g.sealedLog = store.NewSealedLog(log, command.CheckEntry, g.fence)
	g.watchedLog = store.NewWatchedLog(g.sealedLog, g.fail, store.OnFail(g.fail), store.OnStored(g.metrics.stored))
	var running atomic.Pointer[raft.Raft] // nil until raft has started
	g.aheadLog = store.NewAheadLog(g.watchedLog, func() bool { return raftnet.LeadsOthers(running.Load()) })

	// Check that no acknowledged entry is lost or corrupt, and resume the clock.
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

	// Create the state machine, which hands results to the proposer, and the transport.
	results := machine.NewResultTable(g.node.origin)
	fsmConfig := g.fsmConfig(dir, results)
	fsmConfig.Recovery, err = g.openRecovery(dir, snaps)
	if err != nil {
		return err
	}
	g.fsm = machine.NewFSM(fsmConfig)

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

	// Start raft. A leader with a healthy disk may keep entries for followers that are catching up.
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

	g.followCauses()

	// Start saving the group's time, and accepting commands.
	if !cfg.InMemory {
		g.keeper = clock.NewKeeper(timePath, cfg.Clock, g.clock, g.raft.AppliedIndex, g.timeNotWritten)
	}
	g.proposer = propose.New(propose.Config{
		Raft: g.raft, FSM: g.fsm, Abandon: g.abandon, Results: results, Causes: cfg.Causes,
		Clock: g.clock, Boot: clock.NewBoot(cfg.Clock), VoteHold: cfg.voteHold(), Limit: cfg.MaxPending, Observer: g.metrics,
	})
	return nil
}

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

// checkLength returns ErrDamaged if acknowledged entries are lost, between the newest snapshot and the log or at the log's end.
func (g *Group) checkLength(timePath string) error {
	first, firstErr := g.sealedLog.FirstIndex()
	last, lastErr := g.sealedLog.LastIndex()
	snapshot, snapshotErr := g.snapshotFiles().Newest()
	if err := errors.Join(firstErr, lastErr, snapshotErr); err != nil {
		return err
	}

	if first > snapshot+1 {
		return disk.Damaged(g.stores.LogPath, fmt.Errorf("the log begins at entry %d, but no snapshot goes beyond entry %d", first, snapshot))
	}

	// The time file records the last applied entry.
	timeFile, err := clock.ReadFile(timePath)
	if errors.Is(err, os.ErrNotExist) || errors.Is(err, disk.ErrDamaged) {
		return nil // a power loss may tear the file, and the last applied entry is then unknown
	}
	if err != nil {
		return err
	}
	if end := max(last, snapshot); end < timeFile.Index {
		lost := fmt.Errorf("log and snapshots end at entry %d, but entry %d had been applied. %s", end, timeFile.Index, store.LostEndRemedy)
		return disk.Damaged(g.stores.LogPath, lost)
	}
	return nil
}

func (g *Group) startRaft(log raft.LogStore, snaps raft.SnapshotStore) error {
	cfg := &g.node.cfg
	raftConfig := raft.DefaultConfig()
	raftConfig.LocalID = raft.ServerID(cfg.NodeID)
	raftConfig.ShutdownOnRemove = false // a removed node learns it from the directory
	raftConfig.HeartbeatTimeout = cfg.Heartbeat
	raftConfig.ElectionTimeout = cfg.Heartbeat
	// Raft's default, half the heartbeat, makes a leader step down too easily when all cores are busy.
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

func (g *Group) bootstrapIfNew(raftConfig *raft.Config, stable raft.StableStore, snaps raft.SnapshotStore) error {
	hasState, err := raft.HasExistingState(g.aheadLog, g.stores.Stable, snaps)
	if err != nil {
		return asDamaged(err)
	}
	initial := g.voters()
	if len(initial.Servers) == 0 {
		return nil
	}

	// A crash may have interrupted the bootstrap.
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

// wasBootstrapped returns false if a crash ended raft.BootstrapCluster after it had stored term 1 and before it had stored the
// voters. It then removes the term, so that BootstrapCluster can run again. That is safe, because nobody votes in term 1.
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

// voters returns the configuration of a new group. It is empty for a node that joined later, which the group's leader adds.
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

// unlessDiskFull drops the error of the last write of time.json on a full disk: that has been reported, and the previous file is
// good enough.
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

// FailHolds fails all requests of b with err, for claims that have failed with err after ProposeHolds.
func (g *Group) FailHolds(b *propose.Batch, err error) {
	b.Failed = g.node.cfg.Metrics.forwards.CountUnknown
	b.Fail(b.Requests, err)
}

// EarlyCheck returns the check for claims that have already lost. If it returns false, the caller must propose all claims.
func (g *Group) EarlyCheck() (propose.EarlyCheck, bool) { return g.proposer.EarlyCheck() }

// Now returns the group's time in unix milliseconds, as this replica knows it.
func (g *Group) Now() int64 { return g.clock.Now() }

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

// close must be called after stop.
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
