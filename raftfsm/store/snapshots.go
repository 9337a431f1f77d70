package store

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"github.com/usherhq/usher/raftfsm/disk"
	"github.com/usherhq/usher/raftfsm/syserr"
)

// SnapshotsKept is how many snapshots of a group are kept.
const SnapshotsKept = 2

// File names of raft's FileSnapshotStore.
const (
	snapshotsDirName   = "snapshots"
	unfinishedSnapshot = ".tmp"
	snapshotDataName   = "state.bin"
)

// SnapshotStore is raft's file store, with these additions. It removes unfinished snapshots, which raft never cleans up after a
// full disk or a crash, so that each attempt would fill the disk further. It syncs the directories that raft creates, without which
// a power loss could take the snapshot after the log was cut. And it passes the result of each snapshot to onResult, because raft
// only logs it. On Windows, a reader of an old snapshot does not fail a new one.
type SnapshotStore struct {
	*raft.FileSnapshotStore
	dir      string // the directory of the snapshots
	onResult func(error)
}

// OpenSnapshots opens or creates the snapshots in a group's directory. onResult gets the result of each later one.
func OpenSnapshots(groupDir string, logger hclog.Logger, onResult func(error)) (*SnapshotStore, error) {
	s := &SnapshotStore{dir: filepath.Join(groupDir, snapshotsDirName), onResult: onResult}
	if err := errors.Join(disk.MakeDir(s.dir), s.remove("*")); err != nil {
		return nil, err
	}
	var err error
	s.FileSnapshotStore, err = raft.NewFileSnapshotStoreWithLogger(groupDir, SnapshotsKept, logger)
	return s, err
}

// remove removes the unfinished snapshots whose ids match the glob pattern.
func (s *SnapshotStore) remove(ids string) error {
	found, err := filepath.Glob(filepath.Join(s.dir, ids+unfinishedSnapshot))
	for _, dir := range found {
		// Raft may still have the file open. Emptying the file frees its blocks at once.
		_ = os.Truncate(filepath.Join(dir, snapshotDataName), 0) // the file may be missing
		err = errors.Join(err, os.RemoveAll(dir))
	}
	return err
}

// Create begins a snapshot.
func (s *SnapshotStore) Create(v raft.SnapshotVersion, index, term uint64, c raft.Configuration, at uint64, t raft.Transport) (raft.SnapshotSink, error) {
	sink, err := s.FileSnapshotStore.Create(v, index, term, c, at, t)
	if err == nil { // both files exist by now
		if err = disk.SyncDir(filepath.Join(s.dir, sink.ID()+unfinishedSnapshot)); err != nil {
			_ = sink.Cancel() // it closes the file; remove reports what is left
		}
	}
	if err != nil {
		err = errors.Join(err, s.remove(fmt.Sprintf("%d-%d-*", term, index)))
		s.onResult(err)
		return nil, err
	}
	return &snapshotSink{SnapshotSink: sink, store: s}, nil
}

// Open also rejects a snapshot whose list of members is incomplete. Raft's checksum does not cover meta.json, where one flipped bit
// in the name of a field drops its value. A leader with such a list would never reach that member.
func (s *SnapshotStore) Open(id string) (*raft.SnapshotMeta, io.ReadCloser, error) {
	meta, data, err := s.FileSnapshotStore.Open(id)
	if err == nil && slices.ContainsFunc(meta.Configuration.Servers, func(m raft.Server) bool { return m.ID == "" || m.Address == "" }) {
		return nil, nil, errors.Join(fmt.Errorf("%w: snapshot %s has a member without an id or an address", disk.ErrDamaged, id), data.Close())
	}
	return meta, data, err
}

// snapshotSink is a snapshot that is being written.
type snapshotSink struct {
	raft.SnapshotSink
	store *SnapshotStore
}

// Write appends to the snapshot. After an error the snapshot can only be cancelled.
func (s *snapshotSink) Write(b []byte) (int, error) {
	n, err := s.SnapshotSink.Write(b)
	if err != nil {
		s.store.onResult(err)
	}
	return n, err
}

// Close makes the snapshot durable, or removes it if that fails.
func (s *snapshotSink) Close() error {
	err := s.SnapshotSink.Close()
	if syserr.FileInUse(err) && s.inPlace() {
		err = nil // raft could not remove an old snapshot that is being read; see removeStale
	}
	if err == nil {
		err = disk.SyncDir(s.store.dir) // raft does not on Windows, and cuts the log next
	}
	if err != nil {
		err = errors.Join(err, s.store.remove(s.ID()))
	} else {
		s.store.removeStale()
	}
	s.store.onResult(err)
	return err
}

// inPlace reports whether the snapshot is complete and has its final name.
func (s *snapshotSink) inPlace() bool {
	ok, _ := disk.Exists(filepath.Join(s.store.dir, s.ID()))
	return ok
}

// removeStale removes what is older than the snapshots that are kept. Windows removes no open file, so raft may have removed only
// the description of a snapshot that was being sent or backed up, and then never sees the rest again.
func (s *SnapshotStore) removeStale() {
	kept, _ := s.List()
	if len(kept) < SnapshotsKept {
		return
	}
	_ = s.removeBefore(min(kept[0].Index, kept[SnapshotsKept-1].Index), false) // the next snapshot tries again
}

// Cancel removes the unfinished snapshot. Raft's own Cancel stops at its first error, which on a full disk is the very
// error that caused the cancellation.
func (s *snapshotSink) Cancel() error {
	err := s.SnapshotSink.Cancel()
	if removeErr := s.store.remove(s.ID()); removeErr != nil {
		return errors.Join(err, removeErr)
	}
	return nil
}
