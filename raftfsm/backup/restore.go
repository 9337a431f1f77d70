package backup

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/hashicorp/raft"

	"github.com/usherhq/usher/raftfsm/clock"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/disk"
	"github.com/usherhq/usher/raftfsm/inspect"
	"github.com/usherhq/usher/raftfsm/internal/raftnet"
	"github.com/usherhq/usher/raftfsm/machine"
	"github.com/usherhq/usher/raftfsm/store"
	"github.com/usherhq/usher/raftfsm/telemetry"
)

// NewFolder describes a data directory that Restore or Recover will create.
type NewFolder struct {
	// Dir is the path of the directory. It must not exist, or be empty.
	Dir string
	// NodeID is the only voter of all groups.
	NodeID string
	// LogStore is the kind of store for the logs. Empty means WAL for Restore, and the old directory's kind for Recover.
	LogStore store.Kind
	// Seed must be random and new for each restore. Later epochs and ids are derived from it.
	Seed [32]byte
	// At is the time of the restore. New fencing tokens are higher than those of an earlier
	// restore of the same backup, if that was at least 20 minutes before.
	At time.Time
	// Replace says that the new cluster replaces the one whose data it gets. Otherwise it is a copy: see directory.Lineage.
	Replace bool
	// Isolated makes a copy that contacts nobody: see directory.Era.
	Isolated bool
	// Amend may change the states that Recover has read. Visit gets each state before it is written. Both may be nil.
	Amend func([]machine.Machine) error
	Visit func(group int, m machine.Machine)
	// Finish writes further files into the directory. It is called after the groups are written, while nodes still refuse
	// to open the directory. groups is the number of shard groups. It may be nil.
	Finish func(groups int, store store.Kind) error
}

// Restore creates a data directory from a backup, for a cluster of one node. It verifies the backup before it writes
// anything: every checksum, and the invariants of what is not evicted. The restored state begins a new era, with new epochs, ids and fencing tokens: see shard.State.BeginEra. If the restore
// fails or the machine crashes meanwhile, nodes refuse to open the directory. Errors: ErrBadBackup, *disk.DirInUseError,
// ErrFolderInUse.
func (f NewFolder) Restore(ctx context.Context, file io.ReadSeeker) (*Report, error) {
	if err := f.Check(); err != nil {
		return nil, err
	}
	in := &ctxReader{ctx, file}
	if _, err := file.Seek(0, io.SeekStart); err != nil {
		return nil, fmt.Errorf("usher: backup: %w", err)
	}
	rep, err := verify(in, f.beginEra)
	if err != nil {
		return nil, err
	}
	if _, err := file.Seek(0, io.SeekStart); err != nil {
		return nil, fmt.Errorf("usher: backup: %w", err)
	}
	return rep, f.write(len(rep.Groups)-1, func() error {
		_, err := readStates(in, func(g machine.GroupManifest, m machine.Machine) error {
			if err := f.beginEra(m); err != nil {
				return err
			}
			return f.writeGroup(g.Group, g.Index, m)
		})
		return err
	})
}

// Create creates a data directory from the states of all groups, which begin a new era. indexes has the last entry in each.
// Errors: *disk.DirInUseError, ErrFolderInUse.
func (f NewFolder) Create(ctx context.Context, states []machine.Machine, indexes []uint64) error {
	if err := f.Check(); err != nil {
		return err
	}
	if err := f.BeginEras(states); err != nil {
		return err
	}
	return f.write(len(states)-1, func() error {
		for i, m := range states {
			if err := ctx.Err(); err != nil {
				return err
			}
			if err := f.writeGroup(i, max(indexes[i], 1), m); err != nil {
				return fmt.Errorf("group %d: %w", i, err)
			}
		}
		return nil
	})
}

// BeginEras does to the states what Create does, and writes nothing.
func (f NewFolder) BeginEras(states []machine.Machine) error {
	for i, m := range states {
		if err := f.beginEra(m); err != nil {
			return fmt.Errorf("group %d: %w", i, err)
		}
	}
	return nil
}

type ctxReader struct {
	ctx context.Context
	r   io.Reader
}

func (r *ctxReader) Read(b []byte) (int, error) {
	if err := r.ctx.Err(); err != nil {
		return 0, err
	}
	return r.r.Read(b)
}

// ErrFolderInUse is returned if the directory to be created is not empty.
var ErrFolderInUse = errors.New("usher: the directory is not empty")

// Check sets LogStore if it is empty. It returns an error if a field is missing or invalid, or if the directory is not
// empty.
func (f *NewFolder) Check() error {
	switch {
	case f.Dir == "":
		return errors.New("usher: no data directory given")
	case f.NodeID == "":
		return errors.New("usher: no node id given")
	case f.LogStore == "":
		f.LogStore = store.WAL
	case f.LogStore != store.WAL && f.LogStore != store.Bolt:
		return fmt.Errorf("usher: unknown log store %q: use %q or %q", f.LogStore, store.WAL, store.Bolt)
	}
	return f.checkEmpty()
}

// checkEmpty returns an error if the directory has anything but a lock file, and lost+found, which is in the root of a
// file system.
func (f *NewFolder) checkEmpty() error {
	list, err := os.ReadDir(f.Dir)
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("usher: %w", err)
	}
	for _, e := range list {
		if !slices.Contains([]string{disk.LockFile, "lost+found"}, e.Name()) {
			return fmt.Errorf("%w: %s contains %s", ErrFolderInUse, f.Dir, e.Name())
		}
	}
	return nil
}

// write creates the data directory. writeGroups writes the groups, including group 0; groups is the number of shard groups.
func (f *NewFolder) write(groups int, writeGroups func() error) (err error) {
	lock, err := disk.LockDir(f.Dir)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, lock.Close()) }()
	if err := f.checkEmpty(); err != nil { // again, because another process may have written to it before the lock
		return err
	}
	mark := filepath.Join(f.Dir, inspect.UnfinishedFile)
	if err := disk.ReplaceFile(mark, []byte("usher restore was not finished here\n"), true); err != nil {
		return err
	}
	if err := disk.MakeDir(filepath.Join(f.Dir, "groups")); err != nil {
		return err
	}
	if err := writeGroups(); err != nil {
		return err
	}
	if f.Finish != nil {
		if err := f.Finish(groups, f.LogStore); err != nil {
			return err
		}
	}
	if err := disk.Remove(mark); err != nil {
		return err
	}
	return disk.SyncDir(f.Dir)
}

// beginEra begins a new era of a group's state, so that new holds and bookings cannot be mistaken for those of the old cluster.
func (f *NewFolder) beginEra(m machine.Machine) error {
	if m, ok := m.(*machine.Directory); ok {
		if err := f.setOrigin(m.Dir); err != nil {
			return err
		}
	}
	if err := m.BeginEra(f.Seed, f.At.UnixMilli()); err != nil {
		return err
	}
	if err := m.CheckLive(); err != nil {
		return fmt.Errorf("in the new era: %w", err)
	}
	return nil
}

// ErrIsolatedData is returned for NewFolder.Replace if the data is that of an isolated copy.
var ErrIsolatedData = errors.New("the data is that of an isolated copy, which cannot replace a cluster")

// setOrigin records how the new cluster relates to the one whose data it gets.
func (f *NewFolder) setOrigin(d *directory.Directory) error {
	if f.Isolated {
		d.Isolate()
	}
	if d.IsIsolated() && f.Replace {
		return ErrIsolatedData
	}
	if f.Replace {
		d.RestoreAncestry(d.Ancestry().Replacement(d.Names(), f.At.UnixMilli()))
	} else {
		d.RestoreAncestry(d.Ancestry().Copy(d.Names()))
	}
	return nil
}

// writeGroup writes a group's directory: an empty log, a term, and a snapshot of the state with NodeID as the only
// voter.
func (f *NewFolder) writeGroup(no int, index uint64, m machine.Machine) error {
	if f.Visit != nil {
		f.Visit(no, m)
	}
	dir := store.GroupDir(f.Dir, no)
	s, err := store.Open(dir, f.LogStore, 0, false)
	if err != nil {
		return err
	}
	if err := errors.Join(s.Stable.SetUint64([]byte(store.TermKey), restoredTerm), s.Close()); err != nil {
		return err
	}
	if err := f.writeSnapshot(dir, index, m); err != nil {
		return err
	}
	return f.writeClock(dir, index, m.Now())
}

// restoredTerm is the term of all restored groups, in which nobody has voted yet.
const restoredTerm = 1

func (f *NewFolder) writeSnapshot(dir string, index uint64, m machine.Machine) error {
	snaps, err := store.OpenSnapshots(dir, telemetry.RaftLogger(nil, "restore"), func(error) {})
	if err != nil {
		return err
	}
	soleVoter := raft.Configuration{Servers: []raft.Server{raftnet.Server(f.NodeID, raft.Voter)}}
	_, trans := raft.NewInmemTransport(raft.ServerAddress(f.NodeID)) // Create needs a transport only to encode the address
	sink, err := snaps.Create(raft.SnapshotVersionMax, index, restoredTerm, soleVoter, 1, trans)
	if err != nil {
		return errors.Join(err, trans.Close())
	}
	return errors.Join(machine.Persist(sink, m), trans.Close())
}

// writeClock writes the group's time. When a node opens the directory, the group's clock continues from there and adds
// the time that has passed on the wall clock, as after any stop.
func (f *NewFolder) writeClock(dir string, index uint64, logical int64) error {
	raw, err := clock.File{Index: index, Logical: logical, Wall: logical}.Encode()
	if err != nil {
		return err
	}
	return disk.ReplaceFile(filepath.Join(dir, clock.FileName), raw, true)
}
