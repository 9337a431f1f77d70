package backup

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/hashicorp/raft"

	"github.com/usherhq/usher/raftfsm/clock"
	"github.com/usherhq/usher/raftfsm/disk"
	"github.com/usherhq/usher/raftfsm/inspect"
	"github.com/usherhq/usher/raftfsm/internal/raftnet"
	"github.com/usherhq/usher/raftfsm/machine"
	"github.com/usherhq/usher/raftfsm/store"
	"github.com/usherhq/usher/raftfsm/telemetry"
)

// write creates the data directory. writeGroups must write group 0 as well as the shard groups.
func (f *NewFolder) write(shardGroups int, writeGroups func() error) (err error) {
	// Another process may have written to the directory before the lock, so check again.
	lock, err := disk.LockDir(f.Dir)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, lock.Close()) }()
	if err := f.checkEmpty(); err != nil {
		return err
	}

	// Nodes refuse to open the directory while the mark is there, as after a crash.
	mark := filepath.Join(f.Dir, inspect.UnfinishedFile)
	if err := disk.ReplaceFile(mark, []byte("usher restore was not finished here\n"), durable); err != nil {
		return err
	}

	if err := disk.MakeDir(filepath.Join(f.Dir, "groups")); err != nil {
		return err
	}
	if err := writeGroups(); err != nil {
		return err
	}
	if f.Finish != nil {
		if err := f.Finish(shardGroups, f.LogStore); err != nil {
			return err
		}
	}

	if err := disk.Remove(mark); err != nil {
		return err
	}
	return disk.SyncDir(f.Dir)
}

const durable = true

// restoredTerm is the term of all restored groups, in which nobody has voted yet.
const restoredTerm = 1

// writeGroup gives a group a snapshot at the entry index and an empty log, as if its only voter had just compacted the log and stopped.
func (f *NewFolder) writeGroup(group int, index uint64, state machine.Machine) error {
	if f.Visit != nil {
		f.Visit(group, state)
	}

	dir := store.GroupDir(f.Dir, group)
	stores, err := openForWriting(dir, f.LogStore)
	if err != nil {
		return err
	}
	termErr := stores.Stable.SetUint64([]byte(store.TermKey), restoredTerm)
	if err := errors.Join(termErr, stores.Close()); err != nil {
		return err
	}

	if err := f.writeSnapshot(dir, index, state); err != nil {
		return err
	}
	return f.writeClock(dir, index, state.Now())
}

func (f *NewFolder) writeSnapshot(dir string, index uint64, state machine.Machine) error {
	snapshots, err := store.OpenSnapshots(dir, telemetry.RaftLogger(nil, "restore"), func(error) {})
	if err != nil {
		return err
	}

	const configurationIndex = 1
	_, transport := raft.NewInmemTransport(raft.ServerAddress(f.NodeID)) // Create needs a transport only to encode the address
	sink, err := snapshots.Create(raft.SnapshotVersionMax, index, restoredTerm, soleVoter(f.NodeID), configurationIndex, transport)
	if err != nil {
		return errors.Join(err, transport.Close())
	}
	return errors.Join(machine.Persist(sink, state), transport.Close())
}

// writeClock writes the group's time. A node that opens the directory adds the wall time that has passed since, as after any stop.
func (f *NewFolder) writeClock(dir string, index uint64, groupTime int64) error {
	raw, err := clock.File{Index: index, Logical: groupTime, Wall: groupTime}.Encode()
	if err != nil {
		return err
	}
	return disk.ReplaceFile(filepath.Join(dir, clock.FileName), raw, durable)
}

func openForWriting(dir string, kind store.Kind) (*store.Stores, error) {
	const (
		defaultSegmentBytes = 0
		readOnly            = false
	)
	return store.Open(dir, kind, defaultSegmentBytes, readOnly)
}

func soleVoter(nodeID string) raft.Configuration {
	return raft.Configuration{Servers: []raft.Server{raftnet.Server(nodeID, raft.Voter)}}
}

// ErrFolderInUse is returned if the directory to be created is not empty.
var ErrFolderInUse = errors.New("usher: the directory is not empty")

// Check returns an error if a field is missing or invalid, or if the directory is not empty. It also gives an empty LogStore its
// default.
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

// checkEmpty tolerates the lock file, and the lost+found of a file system's root.
func (f *NewFolder) checkEmpty() error {
	entries, err := os.ReadDir(f.Dir)
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("usher: %w", err)
	}
	for _, entry := range entries {
		if name := entry.Name(); name != disk.LockFile && name != "lost+found" {
			return fmt.Errorf("%w: %s contains %s", ErrFolderInUse, f.Dir, name)
		}
	}
	return nil
}
