package store

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync/atomic"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"
	"github.com/hashicorp/raft-wal/types"

	"github.com/usherhq/usher/raftfsm/disk"
)

// Deleting entries does not remove their bytes: raft-wal keeps a segment's file until its last entry is deleted, and bbolt only
// marks pages as free. This file removes the bytes too, so that erased personal data leaves the disk.
//
// There is a Purger for each of the two log stores. walLog uses raft-wal, which keeps the log in a series of files, the segments.
// It appends to the last segment, the tail, until that is sealed. A segment can be removed only as a whole, and only once it is
// sealed. boltLog keeps the log in one bbolt file, which it replaces by a copy.

// Purger removes the bytes of old entries from a log's files. Its methods may run together with those of the log.
type Purger interface {
	// Boundary returns the entry up to which the log must be deleted before Purge can remove the entries up to index. It returns
	// false if those entries are in the file that is still being appended to. The next append then ends that file, and the caller
	// must ask again.
	Boundary(index uint64) (uint64, bool)
	// Purge removes the bytes of the deleted entries up to index. It returns an error if some may be left.
	Purge(index uint64) error
}

// Boundary returns the last entry of the last segment that has entries up to index. If that segment is the tail, Boundary asks its
// sealingWriter (see below) to seal it at the next append, and returns false.
func (l *walLog) Boundary(index uint64) (end uint64, ok bool) {
	for _, s := range *l.meta.segments.Load() {
		switch {
		case s.BaseIndex > index: // the segment has only later entries
		case s.SealTime.IsZero(): // the segment is still being appended to
			l.filer.sealBelow.Store(s.ID + 1) // makes its next append seal it
			return 0, false
		default:
			end = s.MaxIndex
		}
	}
	return end, true
}

// Purge only checks that the segments are gone. raft-wal removes a segment's file once its last reader is done, and only logs a failure.
func (l *walLog) Purge(index uint64) error {
	files, err := l.filer.List()
	for _, first := range files {
		if first <= index {
			return fmt.Errorf("the log segment that begins with entry %d has not been removed yet", first)
		}
	}
	return err
}

// RecoverTail opens the tail, and wraps its writer so that Boundary can have it sealed early. A walFiler is what raft-wal calls to
// create, open and delete the files of segments.
func (f *walFiler) RecoverTail(info types.SegmentInfo) (types.SegmentWriter, error) {
	w, err := f.Filer.RecoverTail(info)
	if err != nil {
		return nil, err
	}
	return &sealingWriter{w, info.ID, &f.sealBelow}, nil
}

// sealingWriter can seal its segment before it is full. raft-wal has no call for that, but begins a new segment whenever an
// append leaves the tail sealed.
type sealingWriter struct {
	types.SegmentWriter
	id        uint64
	sealBelow *atomic.Uint64 // an append seals the segment if its id is lower than this value
}

func (w *sealingWriter) Append(entries []types.LogEntry) error {
	err := w.SegmentWriter.Append(entries)
	if err == nil && w.id < w.sealBelow.Load() {
		_, err = w.ForceSeal()
	}
	return err
}

// Boundary returns index itself, because a copy can begin at any entry.
func (*boltLog) Boundary(index uint64) (uint64, bool) { return index, true }

// Purge implements Purger. It copies the remaining entries to a new file, and appends wait meanwhile. Call it soon after a snapshot,
// when there are few.
func (l *boltLog) Purge(uint64) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if err := errors.Join(l.failed.get(), verifyBolt(l.path, logSchema)); err != nil { // a copy would hide that entries are missing
		return err
	}

	// Copy the entries to a new file.
	path := l.path + ".new"
	if err := os.Remove(path); err != nil && !errors.Is(err, os.ErrNotExist) { // a crash may have left it
		return err
	}
	next, err := raftboltdb.New(raftboltdb.Options{Path: path, BoltOptions: boltOptions(false)})
	if err != nil {
		return err
	}
	if err := copyLog(next, l.db); err != nil {
		return errors.Join(err, next.Close(), disk.Remove(path))
	}

	// Replace the old file with the copy.
	if os.Rename(path, l.path) != nil {
		return l.replaceClosed(next, path) // on Windows, the files must be closed first
	}
	old := l.db
	l.db = next
	if err := disk.SyncDir(filepath.Dir(l.path)); err != nil {
		// A crash could bring the old file back, without later entries. So appends must fail.
		return errors.Join(l.failed.set(err), old.Close())
	}
	return old.Close()
}

// replaceClosed renames the file of next over the log's while both are closed, since Windows renames no open file. Purge tries a
// plain rename first, because this way is riskier: if the log cannot be opened again, it stays closed and appends fail. The caller
// holds l.mu.
func (l *boltLog) replaceClosed(next *raftboltdb.BoltStore, path string) error {
	if err := next.Close(); err != nil {
		return errors.Join(err, disk.Remove(path))
	}

	// Close the old file, and rename the copy over it.
	err := l.db.Close()
	if err == nil {
		err = disk.Rename(path, l.path)
	}
	if err != nil {
		err = errors.Join(err, disk.Remove(path)) // and go on with the old file
	} else if err := disk.SyncDir(filepath.Dir(l.path)); err != nil {
		return l.failed.set(err) // a crash could bring the old file back, without later entries
	}

	// Open whichever file now has the log's name.
	db, openErr := raftboltdb.New(raftboltdb.Options{Path: l.path, BoltOptions: boltOptions(false)})
	if openErr == nil {
		l.db = db
	}
	return errors.Join(err, boltOpenError(l.path, openErr))
}

// copyBytes is how much data copyLog writes in one transaction, unless an entry is larger.
const copyBytes = 16 << 20

// copyLog copies all entries of a log, in batches of about copyBytes.
func copyLog(to, from raft.LogStore) error {
	first, firstErr := from.FirstIndex()
	last, lastErr := from.LastIndex()
	if err := errors.Join(firstErr, lastErr); err != nil {
		return err
	}
	var batch []*raft.Log
	size := 0 // the bytes of data in batch
	for index := max(first, 1); index <= last; index++ {
		l := new(raft.Log)
		if err := from.GetLog(index, l); errors.Is(err, raft.ErrLogNotFound) {
			continue // a gap behind an installed snapshot
		} else if err != nil {
			return err
		}
		batch = append(batch, l)
		size += len(l.Data)
		if size >= copyBytes {
			if err := to.StoreLogs(batch); err != nil {
				return err
			}
			batch = nil
			size = 0
		}
	}
	return to.StoreLogs(batch)
}
