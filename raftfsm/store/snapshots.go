package store

import (
	"bufio"
	"errors"
	"io"
	"os"
	"path/filepath"
	"sync/atomic"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"github.com/usherhq/usher/raftfsm/disk"
)

// SnapshotsKept is how many snapshots of a group are kept.
const SnapshotsKept = 2

// SnapshotStore keeps a group's snapshots in the format of raft's FileSnapshotStore. That store cannot be used itself: it trusts a
// meta.json without a checksum, even to choose the snapshots that it deletes. It also leaves unfinished snapshots on a full disk,
// and does not sync the directories that it creates.
type SnapshotStore struct {
	dir      string
	onResult func(error)
	verified atomic.Pointer[string] // the directory that OpenSnapshots has verified, until the first Open
}

// OpenSnapshots opens or creates a group's snapshots. onResult gets the outcome of each one written later, because raft only logs
// a failure.
//
// The error is disk.ErrDamaged if the newest snapshot is corrupt. Raft would start from an older one, although the entries in
// between may be gone.
func OpenSnapshots(groupDir string, logger hclog.Logger, onResult func(error)) (*SnapshotStore, error) {
	s := &SnapshotStore{dir: filepath.Join(groupDir, snapshotsDirName), onResult: onResult}
	if err := errors.Join(disk.MakeDir(s.dir), s.removeUnfinished()); err != nil {
		return nil, err
	}
	dirs, err := s.finished()
	if err != nil {
		return nil, err
	}

	for i, dir := range dirs {
		isNewest := i == 0
		err := adoptSnapshot(dir, isNewest)
		if !isNewest {
			if err != nil {
				logger.Warn("an older snapshot cannot be used", "error", err)
			}
			continue
		}
		if errors.Is(err, os.ErrNotExist) {
			return nil, disk.Damaged(dir, err)
		}
		if err != nil {
			return nil, err
		}
		s.verified.Store(&dir)
	}
	return s, nil
}

// adoptSnapshot verifies a snapshot, and adds the checksum to a meta.json of an earlier release. It reads the large state file
// only before that upgrade, and for the newest snapshot, from which the node starts.
func adoptSnapshot(dir string, isNewest bool) error {
	snapshot, err := ReadSnapshot(dir)
	if err != nil {
		return err
	}
	needsUpgrade := !snapshot.hasChecksum
	if isNewest || needsUpgrade {
		if err := snapshot.VerifyState(); err != nil {
			return err
		}
	}
	if !needsUpgrade {
		return nil
	}
	return disk.WriteJSON(snapshot.metaPath(), snapshot)
}

func (s *SnapshotStore) finished() ([]string, error) { return SnapshotDirs(filepath.Dir(s.dir)) }

// List returns the snapshots, newest first. It fails if the newest one cannot be read, and leaves out an older one that cannot.
func (s *SnapshotStore) List() (metas []*raft.SnapshotMeta, err error) {
	dirs, err := s.finished()
	if err != nil {
		return nil, err
	}
	for i, dir := range dirs[:min(len(dirs), SnapshotsKept)] {
		snapshot, err := ReadSnapshot(dir)
		if err == nil {
			metas = append(metas, &snapshot.SnapshotMeta)
		} else if i == 0 {
			return nil, err
		}
	}
	return metas, nil
}

// Newest returns the last entry of the newest snapshot; 0 if there is none.
func (s *SnapshotStore) Newest() (newest uint64, err error) {
	dirs, err := s.finished()
	for _, dir := range dirs {
		_, index, _ := snapshotPosition(dir)
		newest = max(newest, index)
	}
	return newest, err
}

// Open verifies a snapshot, and returns a reader of its state.
func (s *SnapshotStore) Open(id string) (*raft.SnapshotMeta, io.ReadCloser, error) {
	snapshot, err := ReadSnapshot(filepath.Join(s.dir, id))
	if err != nil {
		return nil, nil, err
	}
	f, err := os.Open(snapshot.StatePath())
	if err != nil {
		return nil, nil, err
	}

	if verified := s.verified.Swap(nil); verified == nil || *verified != snapshot.dir {
		if err := snapshot.VerifyState(); err != nil {
			return nil, nil, errors.Join(err, f.Close())
		}
	}
	return &snapshot.SnapshotMeta, bufferedFile{bufio.NewReader(f), f}, nil
}

type bufferedFile struct {
	io.Reader
	io.Closer
}

// RemoveBefore removes the snapshots that end before an entry, including those that are corrupt or unfinished.
func (s *SnapshotStore) RemoveBefore(index uint64) error {
	err := s.removeIf(func(name string) bool {
		_, last, ok := snapshotPosition(name)
		return ok && last < index
	})
	return errors.Join(err, disk.SyncDir(s.dir))
}

func (s *SnapshotStore) removeUnfinished() error {
	return s.removeIf(func(name string) bool { return filepath.Ext(name) == unfinishedSnapshot })
}

func (s *SnapshotStore) removeIf(matches func(name string) bool) error {
	entries, err := os.ReadDir(s.dir)
	for _, e := range entries {
		if matches(e.Name()) {
			err = errors.Join(err, os.RemoveAll(filepath.Join(s.dir, e.Name())))
		}
	}
	return err
}

// removeStale ignores errors, because Windows removes no file that is being sent or backed up, and the next snapshot tries again.
func (s *SnapshotStore) removeStale() {
	dirs, _ := s.finished()
	for _, dir := range dirs[min(len(dirs), SnapshotsKept):] {
		_ = os.RemoveAll(dir)
	}
}
