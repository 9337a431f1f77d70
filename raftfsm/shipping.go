package raftfsm

import (
	"context"
	"crypto/rand"
	"errors"
	"io"
	"time"

	"github.com/hashicorp/raft"

	"github.com/usherhq/usher/raftfsm/clock"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/directory"
)

// Causes returns the vector clock of the node's process: the last entry of each group that it knows to be committed. Each entry
// records it, so that a backup can merge the logs of all groups in a consistent order.
func (n *Node) Causes() *command.VectorClock { return n.cfg.Causes }

func (g *Group) position() command.Position {
	index := g.Applied()
	return command.Position{Index: index, Term: g.Term()} // the term is read last, so that it is not older than the entry's
}

// followCauses makes the vector clock include what this replica applies. Raft must have started.
func (g *Group) followCauses() {
	g.node.cfg.Causes.Follow(g.no, g.position)
	// When Raft installs a snapshot, it clears only a monotonic log store. Any other may still have uncommitted entries below a
	// snapshot that was installed before this start.
	if !g.aheadLog.IsMonotonic() && !g.node.cfg.isAlone() {
		g.installedUpTo.CompareAndSwap(0, g.snapshotIndex())
	}
}

// noteInstall is called before a leader's snapshot is installed. The snapshot's state becomes visible before Applied rises, so
// the vector clock must learn of it now. ReadEntry must hide the entries below the snapshot, where Raft may keep even entries
// that the leader had overwritten.
func (g *Group) noteInstall(req *raft.InstallSnapshotRequest) {
	g.node.cfg.Causes.Learn(g.no, command.Position{Index: req.LastLogIndex, Term: req.Term})
	g.installedUpTo.Store(max(g.installedUpTo.Load(), req.LastLogIndex))
}

// followInstall raises Applied to the end of an installed snapshot. In a quiet group no later entry would raise it, and a backup
// could not begin at that snapshot.
func (g *Group) followInstall() {
	if g.installedUpTo.Load() > g.Applied() && !g.Halted() {
		g.appliedBySnapshot()
	}
}

// CommitIndex returns the last entry that this replica knows to be committed.
func (g *Group) CommitIndex() uint64 { return g.raft.CommitIndex() }

// ReadEntry reads and verifies an entry of this replica's log. The error is raft.ErrLogNotFound if the log does not have it, or no longer.
func (g *Group) ReadEntry(index uint64, l *raft.Log) error {
	if err := g.sealedLog.Read(index, l); err != nil {
		return err
	}
	if index <= g.installedUpTo.Load() { // the entry may never have been committed: see noteInstall
		return raft.ErrLogNotFound
	}
	return nil
}

// OpenSnapshot returns the newest snapshot, as raft stores it, and its last entry. If that is before the entry atLeast, it first tries
// to take a new one. Without a snapshot it returns 0 and nil.
func (g *Group) OpenSnapshot(atLeast uint64) (index uint64, in io.ReadCloser, err error) {
	var snapshotErr error
	if g.snapshotIndex() < atLeast {
		snapshotErr = g.Snapshot()
	}
	metas, err := g.snapshots.List()
	if err != nil || len(metas) == 0 {
		return 0, nil, err
	}
	meta, in, err := g.snapshots.Open(metas[0].ID)
	if err != nil {
		return 0, nil, errors.Join(err, snapshotErr)
	}
	return meta.Index, in, nil
}

const backupIDPoll = 5 * time.Millisecond

// BackupID returns the random ID under which the cluster owns its backup location. It creates one if the directory has none.
func (n *Node) BackupID(ctx context.Context) (id directory.ID128, err error) {
	if err := n.Group(directoryGroup).CheckBarrier(); err != nil {
		return id, err
	}
	readID := func() error {
		return n.Group(directoryGroup).ViewDirectory(func(d *directory.Directory) { id = d.BackupID() })
	}
	if err := readID(); err != nil || !id.IsZero() {
		return id, err
	}

	rand.Read(id[:])
	if err := n.ProposeDirectory(ctx, &directory.SetBackupID{ID: id}); err != nil {
		return directory.ID128{}, err
	}
	for {
		if err := readID(); err != nil || !id.IsZero() {
			return id, err
		}
		if !clock.Sleep(ctx, backupIDPoll) {
			return directory.ID128{}, ctx.Err()
		}
	}
}

// BeforePurge sets the function that waits until the backup has all committed entries. A purge calls it before it cuts the logs.
func (n *Node) BeforePurge(flush func(context.Context) error) { n.flushBackup.Store(&flush) }

type backupCall struct{ Probe bool }

// AnswerBackupProgress sets the handler for AskBackupProgress calls of other nodes. Call it once.
func (n *Node) AnswerBackupProgress(progress func(ctx context.Context, probe bool) any) {
	n.calls.Handle(callBackup, membersOnly, jsonHandler(func(ctx context.Context, _ string, q backupCall) (any, error) { return progress(ctx, q.Probe), nil }))
}

// AskBackupProgress asks another node how far the backup is, and with probe whether it can write to the store. A node without a
// continuous backup rejects the call.
func (n *Node) AskBackupProgress(ctx context.Context, id string, probe bool, progress any) error {
	return n.ask(ctx, id, callBackup, backupCall{probe}, progress)
}
