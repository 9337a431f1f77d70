package store

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"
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

// openWAL opens raft-wal in dir.
func (s *Stores) openWAL(dir string, segmentBytes int, readOnly bool, logger hclog.Logger) error {
	meta := &walMeta{segmentBytes: segmentBytes, readOnly: readOnly}
	files := &trackingFS{VFS: segmentFS{fs.New()}}
	if readOnly {
		files.VFS = readOnlyFS{fs.New()}
	} else if err := disk.MakeDir(dir); err != nil {
		return err
	}
	meta.files = files
	filer := &walFiler{Filer: segment.NewFiler(dir, files)}
	w, err := wal.Open(dir, wal.WithMetaStore(meta), wal.WithSegmentFiler(filer), wal.WithSegmentSize(segmentBytes), wal.WithLogger(logger))
	files.endTracking(err != nil)
	if err != nil {
		return errors.Join(err, meta.Close())
	}
	s.Log = &walLog{w, meta, filer}
	s.closers = append(s.closers, meta.Close, w.Close) // the log first, then its metadata
	return nil
}

// walMeta keeps raft-wal's list of segments in a bbolt file, in the library's own format. The library's own
// store opens the file without a timeout (v0.4.0's also left it locked), and a rotation that a crash
// interrupted must be completed before the library reads the list.
//
// raft-wal calls CommitState from one goroutine at a time, never together with Load.
type walMeta struct {
	segmentBytes int
	readOnly     bool
	files        types.VFS
	db           *bbolt.DB
	failed       lastError                           // the last result of CommitState
	segments     atomic.Pointer[[]types.SegmentInfo] // as last loaded or committed, oldest first
}

var _ types.MetaStore = (*walMeta)(nil)

// Load returns the list of segments. Unless read-only, it first creates it or completes a rotation.
func (m *walMeta) Load(dir string) (types.PersistentState, error) {
	var state types.PersistentState
	if err := m.open(filepath.Join(dir, walMetaName)); err != nil {
		return state, err
	}
	err := m.db.View(func(tx *bbolt.Tx) error {
		b := tx.Bucket([]byte(metadb.MetaBucket))
		if b == nil {
			return fmt.Errorf("%w: %s has no bucket %q", disk.ErrDamaged, walMetaName, metadb.MetaBucket)
		}
		raw := b.Get([]byte(metadb.MetaKey))
		if raw == nil {
			return nil // a log that was never opened
		}
		if err := json.Unmarshal(raw, &state); err != nil {
			return fmt.Errorf("%w: %s: %w", disk.ErrDamaged, walMetaName, err)
		}
		return nil
	})
	if m.segments.Store(new(slices.Clone(state.Segments))); err != nil || m.readOnly {
		return state, err
	}
	return m.finishRotation(dir, state)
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
	if err := dropTornSeal(filepath.Join(dir, segment.FileName(*tail))); err != nil {
		return state, err
	}
	w, err := segment.NewFiler(dir, m.files).RecoverTail(*tail)
	if errors.Is(err, os.ErrNotExist) {
		return state, nil // raft-wal creates it
	}
	if err != nil {
		return state, err
	}
	sealed, indexStart, err := w.Sealed()
	last := w.LastIndex()
	if err := errors.Join(err, w.Close()); err != nil || !sealed {
		return state, err
	}
	tail.SealTime, tail.MaxIndex, tail.IndexStart = time.Now(), last, indexStart
	state.Segments = append(state.Segments, types.SegmentInfo{
		ID: state.NextSegmentID, BaseIndex: last + 1, MinIndex: last + 1,
		SizeLimit: uint32(m.segmentBytes), Codec: tail.Codec, CreateTime: time.Now(),
	})
	state.NextSegmentID++
	return state, m.CommitState(state)
}

// CommitState durably replaces the list of segments. In a read-only log it does nothing: raft-wal calls it
// there only if the log is empty and has nothing to read.
func (m *walMeta) CommitState(state types.PersistentState) error {
	if m.readOnly {
		return nil
	}
	if m.db == nil {
		return metadb.ErrUnintialized
	}
	raw, err := json.Marshal(state)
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

// SetStable is never called; see GetStable.
func (m *walMeta) SetStable(_, _ []byte) error { return errNoStable }

// Close closes the file and releases its lock. It may be called twice.
func (m *walMeta) Close() error {
	if m.db == nil {
		return nil
	}
	db := m.db
	m.db = nil
	return db.Close()
}

// walLog adds the cause to an error of raft-wal, which creates the next segment after the append that filled
// one. If that fails, it only logs the cause, and the next append fails with "segment is sealed".
type walLog struct {
	*wal.WAL
	meta  *walMeta
	filer *walFiler
}

func (l *walLog) StoreLog(log *raft.Log) error { return l.StoreLogs([]*raft.Log{log}) }

// StoreLogs stores entries. Its error says why there is no new segment.
func (l *walLog) StoreLogs(logs []*raft.Log) error {
	err := l.WAL.StoreLogs(logs)
	if errors.Is(err, types.ErrSealed) {
		return fmt.Errorf("no new segment could be made: %w", errors.Join(l.meta.failed.get(), l.filer.failed.get(), err))
	}
	return err
}

// walFiler remembers why a segment could not be created, and lets Boundary end a segment early.
type walFiler struct {
	*segment.Filer
	failed    lastError
	sealBelow atomic.Uint64 // a segment with a lower id is sealed by its next append
}

func (f *walFiler) Create(info types.SegmentInfo) (types.SegmentWriter, error) {
	w, err := f.Filer.Create(info)
	if f.failed.set(err) != nil {
		return nil, err
	}
	return &sealingWriter{w, info.ID, &f.sealBelow}, nil
}

// lastError is the result of the last attempt. Any goroutine may read it.
type lastError struct{ atomic.Pointer[error] }

func (e *lastError) set(err error) error {
	e.Store(&err)
	return err
}

func (e *lastError) get() error {
	if p := e.Load(); p != nil {
		return *p
	}
	return nil
}
