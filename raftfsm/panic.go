package raftfsm

import (
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/usherhq/usher/raftfsm/clock"
	"github.com/usherhq/usher/raftfsm/machine"
	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/raftfsm/store"
)

// A panic halts a shard group's state machine, but not its Raft. So the replica still votes and stores entries: all others learn
// that the entry is committed and halt too, nodes can be added and removed, and an operator can log an entry that skips the
// command (skip.go). docs/internals/design.md#panics has the reasoning.

const (
	superviseEvery = time.Second
	// rebuildTries allows for a snapshot in progress, which may compact the log during a rebuild.
	rebuildTries = 3
)

// recovery implements machine.Recovery: it records a panic on disk, rebuilds the state when an operator skips the command, and
// meanwhile looks for a healthy replica that could lead.
type recovery struct {
	// Unapplied records on disk which entries this replica has certainly never applied. Only a command in such an entry may be skipped.
	*store.Unapplied
	g     *Group
	dir   string
	snaps raft.SnapshotStore
	wake  chan struct{}
	// happened is set by the first panic. From then on the node counts as ready without this replica, even while the replica
	// resumes.
	happened atomic.Bool
}

// openRecovery sets and returns g.recovery. The directory has none, because a node cannot serve any group without its directory.
func (g *Group) openRecovery(dir string, snaps raft.SnapshotStore) (machine.Recovery, error) {
	if g.no == directoryGroup {
		return nil, nil
	}
	var end raft.Log
	last, err := g.sealedLog.LastIndex()
	if err == nil && last > 0 {
		err = g.sealedLog.Read(last, &end)
	}
	if err != nil {
		return nil, asDamaged(err)
	}
	r := &recovery{g: g, dir: dir, snaps: snaps, wake: make(chan struct{}, 1)}
	if g.node.cfg.InMemory {
		dir = ""
	}
	r.Unapplied, err = store.OpenUnapplied(dir, last, end.Term)
	if err != nil {
		return nil, err
	}
	g.recovery = r
	return r, nil
}

// Panic returns why this replica has halted if its state machine has panicked, and otherwise nil. The replica may resume.
func (g *Group) Panic() *machine.Panic { return g.fsm.Panic() }

// hasStarted reports whether the replica has replayed its log, or as much of it as a panic allows.
func (g *Group) hasStarted() bool {
	if g.ready.Load() {
		return true
	}
	return g.recovery != nil && g.recovery.happened.Load()
}

func (r *recovery) NewMachine() machine.Machine { return r.g.newMachine(r.dir) }

// Panicked may be called while raft is still starting.
func (r *recovery) Panicked(p *machine.Panic) {
	r.g.node.cfg.Logger.Error("usher: the state machine of a group panicked: its events are not sold until it resumes, see docs/operations/troubleshooting.md",
		"group", p.Group, "entry", p.Index, "command", p.Position, "commands", p.Commands, "type", p.Command, "cause", p.Cause, "stack", p.Stack)
	if p.Index > r.g.Applied() {
		r.warnUnrecorded(r.Unapplied.Panicked(p.Index, p.Term))
	}
	r.happened.Store(true)
	r.signal()
}

func (r *recovery) warnUnrecorded(err error) {
	if err != nil {
		r.g.warn("could not record a panic in the data directory: after a restart its command may not be skippable", err)
	}
}

func (r *recovery) Resumed() {
	r.g.node.cfg.Logger.Info("usher: a group that had halted has resumed", "group", r.g.no)
	r.signal()
}

func (r *recovery) signal() {
	select {
	case r.wake <- struct{}{}:
	default:
	}
}

func (r *recovery) Rebuild(index uint64) (m machine.Machine, err error) {
	r.g.node.cfg.Logger.Warn("usher: a command is skipped: the state of its group is rebuilt from the log", "group", r.g.no, "skip_entry", index)
	for range rebuildTries {
		m, err = r.rebuildOnce(index)
		if !errors.Is(err, raft.ErrLogNotFound) {
			break
		}
	}
	if r.g.ctx.Err() != nil {
		return nil, outcome.ErrClosed
	}
	return m, err
}

// rebuildOnce replays the log up to index, starting from the newest usable snapshot or else the empty state. A snapshot is
// unusable if it includes a skipped command, or if the entries after it are gone.
func (r *recovery) rebuildOnce(index uint64) (machine.Machine, error) {
	snapshots, err := r.snaps.List()
	if err != nil {
		return nil, err
	}
	var snapshotErrs error
	for _, snapshot := range append(snapshots, &raft.SnapshotMeta{}) { // the last one stands for the empty state
		if snapshot.Index >= index {
			continue // raft is installing this snapshot, which is beyond the target
		}
		m := r.NewMachine()
		if err := r.load(snapshot, m); err != nil {
			snapshotErrs = errors.Join(snapshotErrs, err)
			continue
		}
		_, err := machine.Replay(r.g.ctx, r.g.no, m, snapshot.Index, index, r.g.sealedLog.Read)
		isUnusable := errors.Is(err, outcome.ErrDiverged) || errors.Is(err, raft.ErrLogNotFound)
		if !isUnusable {
			return m, err
		}
		snapshotErrs = errors.Join(snapshotErrs, err)
	}
	return nil, snapshotErrs
}

func (r *recovery) load(s *raft.SnapshotMeta, m machine.Machine) error {
	if s.ID == "" {
		return nil
	}
	_, in, err := r.snaps.Open(s.ID)
	if err != nil {
		return err
	}
	defer in.Close()
	return machine.Load(in, m)
}

func (r *recovery) supervise() {
	g := r.g
	for {
		select {
		case <-g.ctx.Done():
			return
		case <-r.wake:
		}
		if g.Panic() != nil && g.IsLeader() {
			// Log a barrier, because followers learn only with the next entry that the panicking entry is committed. One that
			// restarts before it has panicked may be unable to tell whether it has applied the entry, and would object to a skip.
			g.raft.Barrier(proposeTimeout)
		}
		for !r.superviseOnce() {
			if !clock.Sleep(g.ctx, superviseEvery) {
				break
			}
		}
	}
}

// superviseOnce returns true if nothing is left to do.
func (r *recovery) superviseOnce() bool {
	g := r.g
	if p := g.Panic(); p != nil {
		r.findSurvivor(p)
		return false
	}
	if g.fsm.HaltedErr() != nil {
		return true
	}

	// The replica has resumed. A snapshot spares a restart the entry that panics. A command in a snapshot can no longer be
	// skipped, so first apply everything committed, including any further skips.
	return g.awaitCommitted() == nil && g.Snapshot() == nil
}

// findSurvivor looks for replicas that have applied the entry of the panic, for example with a fixed binary. A survivor rules out
// a skip, so it is recorded on disk. A halted leader hands over to a healthy survivor.
func (r *recovery) findSurvivor(p *machine.Panic) {
	g := r.g
	replicas := g.servers()
	for id, status := range g.askReplicas(g.ctx, replicas) {
		survived := status != nil && status.FSM >= p.Index
		if !survived || id == g.node.cfg.NodeID {
			continue
		}
		if p.Index > 0 {
			r.warnUnrecorded(r.Witness(id, status.FSM))
		}
		isHealthyVoter := status.Problem == "" && slices.Contains(replicas.voters, id)
		if isHealthyVoter && g.IsLeader() && g.Panic() == p {
			if err := g.transfer(g.ctx, id); err != nil {
				g.warn("the leadership of a halted group could not be transferred to a node that has not halted", err)
			}
		}
	}
}

// PanicStatus is a replica's report of a panic.
type PanicStatus struct {
	machine.Panic
	// Objection is why this replica does not let the command be skipped, worded to follow "this node", as in "has applied the
	// entry". It is "" if the replica has no objection.
	Objection string `json:"objection,omitempty"`
}

// panicStatus returns nil unless the replica has halted at a panic. A skip needs a command to name (Position counts from 1), and
// the certainty that the entry was never applied, in earlier runs or by a survivor, which Doubt checks.
func (g *Group) panicStatus() *PanicStatus {
	p := g.Panic()
	if p == nil {
		return nil
	}
	s := &PanicStatus{Panic: *p}
	switch {
	case p.Position == 0:
		s.Objection = "has not panicked in a command"
	case p.Index <= g.Applied():
		s.Objection = "has applied the entry"
	default:
		s.Objection = g.recovery.Doubt(p.Index)
	}
	return s
}

func (n *Node) panicWarnings() (all []string) {
	for _, g := range n.groups {
		s := g.panicStatus()
		if s == nil {
			continue
		}
		remedy := fmt.Sprintf("Deploy a fixed binary, or run: usher cluster skip --group %d --entry %d --command %d", g.no, s.Index, s.Position)
		if s.Objection != "" {
			remedy = fmt.Sprintf("Deploy a fixed binary. No command can be skipped, because this node %s.", s.Objection)
		}
		all = append(all, fmt.Sprintf("Group %d has halted, and its events are not sold: it panicked %s: %s. %s", g.no, s.Location(), s.Cause, remedy))
	}
	return all
}
