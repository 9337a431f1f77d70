package store

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
	wal "github.com/hashicorp/raft-wal"
	"github.com/hashicorp/raft-wal/fs"
	"github.com/hashicorp/raft-wal/metadb"
	"github.com/hashicorp/raft-wal/segment"
	"github.com/hashicorp/raft-wal/types"
	"go.etcd.io/bbolt"

	"github.com/usherhq/usher/raftfsm/disk"
)

const walMetaName = metadb.FileName

var errNoStable = errors.New("raft-wal's stable store is not used")

func (s *Stores) openWAL(dir string, segmentBytes int, readOnly bool, cfg storeConfig) error {
	meta := &walMeta{storeConfig: cfg, segmentBytes: segmentBytes, readOnly: readOnly}
	files := &trackingFS{VFS: segmentFS{fs.New()}}
	if readOnly {
		files.VFS = readOnlyFS{fs.New(), &meta.intactTail}
	} else if err := disk.MakeDir(dir); err != nil {
		return err
	}
	meta.files = files
	filer := &walFiler{Filer: segment.NewFiler(dir, files), marker: &marker{dir: dir}, failed: &meta.failed, logger: cfg.logger}
	w, err := wal.Open(dir, wal.WithMetaStore(meta), wal.WithSegmentFiler(filer), wal.WithSegmentSize(segmentBytes), wal.WithLogger(cfg.logger))
	files.endTracking(err != nil)
	if err != nil {
		return errors.Join(err, meta.Close())
	}
	s.Log = &walLog{w, dir, meta, filer}
	s.closers = append(s.closers, filer.marker.Close, meta.Close, w.Close) // the log first, then its metadata
	return nil
}

// walMeta keeps raft-wal's list of segments, the files of the log, in a bbolt file of the library's own format. It verifies the
// files before the library uses them. The library's own store opens the file without a timeout (v0.4.0's also left it locked),
// and a rotation that a crash interrupted must be completed before the library reads the list.
//
// raft-wal calls CommitState from one goroutine at a time, never together with Load.
type walMeta struct {
	storeConfig
	segmentBytes int
	readOnly     bool
	intactTail   []byte // if read-only: the tail without its torn or corrupt end; nil if it has no such end
	files        types.VFS
	db           *bbolt.DB
	failed       firstError                          // the first failure of CommitState or of creating a segment
	segments     atomic.Pointer[[]types.SegmentInfo] // oldest first
}

var _ types.MetaStore = (*walMeta)(nil)

// walMetaSchema verifies only keys. The list of segments is verified when it is decoded.
var walMetaSchema = boltSchema{metadb.StableBucket: noKeys, metadb.MetaBucket: func(key, value []byte) error {
	if string(key) != metadb.MetaKey {
		return noKeys(key, value)
	}
	return nil
}}

// Load verifies the segments, and repairs their list unless the log is read-only. An earlier release stored the list without a
// checksum.
func (m *walMeta) Load(dir string) (types.PersistentState, error) {
	if err := m.open(filepath.Join(dir, walMetaName)); err != nil {
		return types.PersistentState{}, err
	}
	state, hasChecksum, err := m.read()
	if err != nil {
		return state, disk.Damaged(m.db.Path(), err)
	}
	m.segments.Store(new(slices.Clone(state.Segments)))
	if err := m.verifySegments(dir, state); err != nil {
		return state, err
	}
	if m.readOnly {
		return state, nil
	}
	if !hasChecksum && len(state.Segments) > 0 {
		if err := m.CommitState(state); err != nil {
			return state, err
		}
	}
	return m.finishRotation(dir, state)
}

func (m *walMeta) read() (state types.PersistentState, hasChecksum bool, err error) {
	err = m.db.View(func(tx *bbolt.Tx) (err error) {
		b := tx.Bucket([]byte(metadb.MetaBucket))
		if b == nil {
			return fmt.Errorf("bucket %q is missing", metadb.MetaBucket)
		}
		if raw := b.Get([]byte(metadb.MetaKey)); raw != nil { // a log that was never opened has no list
			hasChecksum, err = disk.DecodeJSON(raw, &state)
		}
		return err
	})
	return state, hasChecksum, err
}

func (m *walMeta) verifySegments(dir string, state types.PersistentState) error {
	files, err := segment.NewFiler(dir, m.files).List()
	if err != nil {
		return err
	}
	if err := checkSegmentList(state, files); err != nil {
		return disk.Damaged(m.db.Path(), err)
	}
	for _, info := range state.Segments {
		if err := m.verifySegment(dir, info); err != nil {
			return err
		}
	}
	return nil
}

func (m *walMeta) open(path string) error {
	if m.db != nil {
		return nil
	}
	if !m.readOnly {
		if err := disk.CreateAtomically(path, createWALMeta); err != nil {
			return err
		}
	}
	if err := verifyBolt(path, walMetaSchema); err != nil {
		return err
	}
	db, err := bbolt.Open(path, 0o600, boltOptions(m.readOnly))
	if err != nil {
		return boltOpenError(path, err)
	}
	m.db = db
	return nil
}

// createWALMeta creates the buckets that raft-wal's own tools look for.
func createWALMeta(path string) error {
	db, err := bbolt.Open(path, 0o600, boltOptions(false))
	if err != nil {
		return err
	}
	err = db.Update(func(tx *bbolt.Tx) error {
		if _, err := tx.CreateBucket([]byte(metadb.MetaBucket)); err != nil {
			return err
		}
		_, err := tx.CreateBucket([]byte(metadb.StableBucket))
		return err
	})
	return errors.Join(err, db.Close())
}

// finishRotation completes a rotation that a crash interrupted: the last append sealed the
// tail segment in its file, but the metadata still calls it the tail. raft-wal (v0.4.0 to v0.4.2)
// opens such a log and then refuses every append with "sealed", at every start.
func (m *walMeta) finishRotation(dir string, state types.PersistentState) (types.PersistentState, error) {
	n := len(state.Segments)
	if n == 0 || !state.Segments[n-1].SealTime.IsZero() {
		return state, nil
	}

	tail := &state.Segments[n-1]
	w, err := segment.NewFiler(dir, m.files).RecoverTail(*tail)
	if errors.Is(err, os.ErrNotExist) {
		return state, nil // raft-wal creates it
	}
	if err != nil {
		return state, err
	}
	sealed, indexStart, err := w.Sealed()
	last := w.LastIndex()
	if err := errors.Join(err, w.Close()); err != nil {
		return state, err
	}
	if !sealed {
		return state, nil
	}

	tail.SealTime = time.Now()
	tail.MaxIndex = last
	tail.IndexStart = indexStart
	state.Segments = append(state.Segments, types.SegmentInfo{
		ID: state.NextSegmentID, BaseIndex: last + 1, MinIndex: last + 1,
		SizeLimit: uint32(m.segmentBytes), Codec: tail.Codec, CreateTime: time.Now(),
	})
	state.NextSegmentID++
	return state, m.CommitState(state)
}

// CommitState does nothing if the log is read-only. raft-wal calls it on such a log only when the log is empty.
func (m *walMeta) CommitState(state types.PersistentState) error {
	if m.readOnly {
		return nil
	}
	if m.db == nil {
		return metadb.ErrUnintialized
	}
	if err := m.failed.get(); err != nil { // raft-wal's list may differ from the stored one since then
		return err
	}
	if err := onlyCorruption(verifyBolt(m.db.Path(), walMetaSchema)); err != nil {
		return m.failed.set(err)
	}
	raw, err := disk.EncodeJSON(state)
	if err != nil {
		return err
	}
	err = m.db.Update(func(tx *bbolt.Tx) error {
		return tx.Bucket([]byte(metadb.MetaBucket)).Put([]byte(metadb.MetaKey), raw)
	})
	if err == nil {
		m.segments.Store(new(slices.Clone(state.Segments)))
	}
	return m.failed.set(err)
}

// GetStable and SetStable are never called: term and vote live in stable.db.
func (m *walMeta) GetStable([]byte) ([]byte, error) { return nil, errNoStable }

func (m *walMeta) SetStable(_, _ []byte) error { return errNoStable }

// Close may be called twice.
func (m *walMeta) Close() error {
	if m.db == nil {
		return nil
	}
	db := m.db
	m.db = nil
	return db.Close()
}

// walLog is raft-wal's log, but returns the cause of a failed rotation, in which a full segment is sealed and the next is
// created. raft-wal only logs the cause, and fails the next append with "segment is sealed".
type walLog struct {
	*wal.WAL
	dir   string
	meta  *walMeta
	filer *walFiler
}

func (l *walLog) StoreLog(log *raft.Log) error { return l.StoreLogs([]*raft.Log{log}) }

// StoreLogs fails after a failed change to the list of segments, even if raft-wal reports success, because the list on the disk
// may lack the segment that got the entries.
func (l *walLog) StoreLogs(logs []*raft.Log) error {
	err := l.WAL.StoreLogs(logs)
	if cause := l.meta.failed.get(); cause != nil {
		return fmt.Errorf("the log's segments could not be changed: %w", cause)
	}
	return err
}

// DeleteRange removes files only after raft-wal has released the lock that appends need, because removing one can take tens of
// milliseconds.
func (l *walLog) DeleteRange(minIndex, maxIndex uint64) error {
	l.filer.postponeDeletes()
	defer l.filer.deletePostponed()
	return l.WAL.DeleteRange(minIndex, maxIndex)
}

type firstError struct{ atomic.Pointer[error] }

func (e *firstError) set(err error) error {
	if err != nil {
		e.CompareAndSwap(nil, &err)
	}
	return err
}

func (e *firstError) get() error {
	if p := e.Load(); p != nil {
		return *p
	}
	return nil
}
