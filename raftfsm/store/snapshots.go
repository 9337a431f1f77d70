package store

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
)

// SnapshotsKept is how many snapshots of a group are kept.
const SnapshotsKept = 2

// File names of raft's FileSnapshotStore.
const (
	snapshotsDirName   = "snapshots"
	unfinishedSnapshot = ".tmp"
	snapshotDataName   = "state.bin"
)

// SnapshotStore is raft's file store, with two additions. It removes unfinished snapshots, which raft never cleans up
// after a full disk or a crash, so that each attempt would fill the disk further. And it passes the result of each
// snapshot to wrote, because raft only logs it.
type SnapshotStore struct {
	*raft.FileSnapshotStore
	dir   string // the directory of the snapshots
	wrote func(error)
}

// OpenSnapshots opens or creates the snapshots in a group's directory. wrote gets the result of each later one.
func OpenSnapshots(groupDir string, logger hclog.Logger, wrote func(error)) (*SnapshotStore, error) {
	s := &SnapshotStore{dir: filepath.Join(groupDir, snapshotsDirName), wrote: wrote}
	if err := s.remove("*"); err != nil {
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
	if err != nil {
		err = errors.Join(err, s.remove(fmt.Sprintf("%d-%d-*", term, index)))
		s.wrote(err)
		return nil, err
	}
	return &snapshotSink{SnapshotSink: sink, store: s}, nil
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
		s.store.wrote(err)
	}
	return n, err
}

// Close makes the snapshot durable, or removes it if that fails.
func (s *snapshotSink) Close() error {
	err := s.SnapshotSink.Close()
	if err != nil {
		err = errors.Join(err, s.store.remove(s.ID()))
	}
	s.store.wrote(err)
	return err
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
