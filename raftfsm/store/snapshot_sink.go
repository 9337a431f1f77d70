package store

import (
	"bufio"
	"errors"
	"fmt"
	"hash"
	"hash/crc64"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/hashicorp/raft"

	"github.com/usherhq/usher/raftfsm/disk"
)

// syncEvery is small because the Raft log is on the same disk, and its next fsync waits for a snapshot's unsynced bytes.
const syncEvery = 512 << 10

// snapshotSink gives its directory the final name only when everything is on the disk, so no later process finds a snapshot whose
// write or fsync has failed.
type snapshotSink struct {
	store    *SnapshotStore
	snapshot Snapshot
	file     *os.File
	buffer   *bufio.Writer // it keeps the first error of a write
	sum      hash.Hash64
	ended    bool // the state machine and raft both call Close or Cancel
}

// Create begins a snapshot that ends with the entry at index. configIndex is the entry that set the configuration c.
func (s *SnapshotStore) Create(v raft.SnapshotVersion, index, term uint64, c raft.Configuration, configIndex uint64, _ raft.Transport) (raft.SnapshotSink, error) {
	id := fmt.Sprintf(snapshotIDFormat, term, index, time.Now().UnixMilli())
	sink := &snapshotSink{store: s, sum: crc64.New(snapshotCRC), snapshot: Snapshot{
		SnapshotMeta: raft.SnapshotMeta{Version: v, ID: id, Index: index, Term: term, Configuration: c, ConfigurationIndex: configIndex},
		dir:          filepath.Join(s.dir, id+unfinishedSnapshot),
	}}
	if err := sink.open(); err != nil {
		s.onResult(err)
		return nil, err
	}
	return sink, nil
}

func (s *snapshotSink) open() error {
	if err := os.Mkdir(s.snapshot.dir, 0o700); err != nil {
		return err
	}
	f, err := os.OpenFile(s.snapshot.StatePath(), os.O_WRONLY|os.O_CREATE, 0o600)
	if err != nil {
		return errors.Join(err, os.RemoveAll(s.snapshot.dir))
	}
	s.file = f
	s.buffer = bufio.NewWriter(&syncingWriter{file: f})
	return nil
}

func (s *snapshotSink) ID() string { return s.snapshot.ID }

// Write appends to the snapshot. After an error it can only be cancelled.
func (s *snapshotSink) Write(b []byte) (int, error) {
	n, err := s.buffer.Write(b)
	s.sum.Write(b[:n])
	s.snapshot.Size += int64(n)
	if err != nil {
		s.store.onResult(err)
	}
	return n, err
}

func (s *snapshotSink) Close() error {
	if s.ended {
		return nil
	}
	s.ended = true
	err := s.commit()
	if err != nil {
		err = errors.Join(err, os.RemoveAll(s.snapshot.dir))
	} else {
		s.store.removeStale()
	}
	s.store.onResult(err)
	return err
}

func (s *snapshotSink) commit() error {
	if err := errors.Join(s.buffer.Flush(), s.file.Sync(), s.file.Close()); err != nil {
		return err
	}
	s.snapshot.CRC = s.sum.Sum(nil)
	if err := disk.WriteJSON(s.snapshot.metaPath(), &s.snapshot); err != nil { // this also syncs the name of state.bin
		return err
	}
	if err := disk.Rename(s.snapshot.dir, filepath.Join(s.store.dir, s.ID())); err != nil {
		return err
	}
	return disk.SyncDir(s.store.dir) // raft next deletes the entries that the snapshot covers
}

func (s *snapshotSink) Cancel() error {
	if s.ended {
		return nil
	}
	s.ended = true
	_ = s.file.Close()
	return os.RemoveAll(s.snapshot.dir)
}

type syncingWriter struct {
	file interface {
		io.Writer
		Sync() error
	}
	unsynced int
}

func (w *syncingWriter) Write(b []byte) (int, error) {
	n, err := w.file.Write(b)
	w.unsynced += n
	if err != nil || w.unsynced < syncEvery {
		return n, err
	}
	w.unsynced = 0
	return n, w.file.Sync()
}
