package store

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"

	"github.com/usherhq/usher/raftfsm/disk"
)

// Purger removes the bytes of deleted entries from a log's files, so that erased personal data leaves the disk. raft-wal keeps a
// segment's file until it is sealed and its last entry is deleted, and bbolt only marks pages as free. The methods may run
// together with those of the log.
type Purger interface {
	// Boundary returns the entry up to which the log must be deleted before Purge can remove the entries up to index. It returns
	// false while they are in the file that is being appended to. The caller must then ask again after the next append.
	Boundary(index uint64) (uint64, bool)
	// Purge removes the bytes of the deleted entries up to index. It returns an error if some may be left.
	Purge(index uint64) error
}

// Boundary returns the end of the last segment that has entries up to index. If that is the tail, it returns false, and the next
// append seals the tail.
func (l *walLog) Boundary(index uint64) (end uint64, ok bool) {
	for _, s := range *l.meta.segments.Load() {
		switch {
		case s.BaseIndex > index:
		case s.SealTime.IsZero():
			l.filer.sealBelow.Store(s.ID + 1)
			return 0, false
		default:
			end = s.MaxIndex
		}
	}
	return end, true
}

// Purge removes the copies of torn appends, and checks that the segments are gone. raft-wal removes a segment's file once its last
// reader is done, and only logs a failure.
func (l *walLog) Purge(index uint64) error {
	if err := removeTorn(l.dir); err != nil {
		return err
	}
	files, err := l.filer.List()
	for _, first := range files {
		if first <= index {
			return fmt.Errorf("the log segment that begins with entry %d has not been removed yet", first)
		}
	}
	return err
}

func (*boltLog) Boundary(index uint64) (uint64, bool) { return index, true }

// Purge copies the remaining entries to a new file, and appends wait meanwhile. Call it soon after a snapshot, when there are few.
func (l *boltLog) Purge(uint64) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if err := errors.Join(l.failed.get(), verifyBolt(l.path, logSchema)); err != nil { // a copy would hide that entries are missing
		return err
	}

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

	if os.Rename(path, l.path) != nil {
		return l.replaceClosed(next, path)
	}
	old := l.db
	l.db = next
	if err := disk.SyncDir(filepath.Dir(l.path)); err != nil {
		// A crash could bring the old file back, without later entries. So appends must fail.
		return errors.Join(l.failed.set(err), old.Close())
	}
	return old.Close()
}

// replaceClosed renames with both files closed, since Windows renames no open file. That is riskier than a plain rename: if the
// log cannot be opened again, appends fail. The caller holds l.mu.
func (l *boltLog) replaceClosed(next *raftboltdb.BoltStore, path string) error {
	if err := next.Close(); err != nil {
		return errors.Join(err, disk.Remove(path))
	}

	err := l.db.Close()
	if err == nil {
		err = disk.Rename(path, l.path)
	}
	if err != nil {
		err = errors.Join(err, disk.Remove(path))
	} else if err := disk.SyncDir(filepath.Dir(l.path)); err != nil {
		return l.failed.set(err) // a crash could bring the old file back, without later entries
	}

	db, openErr := raftboltdb.New(raftboltdb.Options{Path: l.path, BoltOptions: boltOptions(false)})
	if openErr == nil {
		l.db = db
	}
	return errors.Join(err, boltOpenError(l.path, openErr))
}

const copyBytes = 16 << 20

func copyLog(to, from raft.LogStore) error {
	first, firstErr := from.FirstIndex()
	last, lastErr := from.LastIndex()
	if err := errors.Join(firstErr, lastErr); err != nil {
		return err
	}
	var batch []*raft.Log
	size := 0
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
