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

// This file writes the files of a new data directory, from states that were restored or recovered. Each Raft group gets a snapshot
// of its state and an empty log, as if its only voter had just compacted the log and stopped.
//
// The methods belong to NewFolder, which describes the directory to be created. Group 0 holds the state of the cluster as a whole;
// the other groups, the shard groups, hold the events.

// write creates the data directory. writeGroups must write all groups, including group 0. shardGroups is the number of the others.
func (f *NewFolder) write(shardGroups int, writeGroups func() error) (err error) {
	// Lock the directory, and check again that it is empty, because another process may have written to it before the lock.
	lock, err := disk.LockDir(f.Dir)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, lock.Close()) }()
	if err := f.checkEmpty(); err != nil {
		return err
	}

	// Mark the directory as unfinished. Nodes refuse to open it while the mark is there, for example after a crash.
	mark := filepath.Join(f.Dir, inspect.UnfinishedFile)
	if err := disk.ReplaceFile(mark, []byte("usher restore was not finished here\n"), durable); err != nil {
		return err
	}

	// Write the groups, and then the caller's own files.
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

	// Removing the mark makes the directory usable.
	if err := disk.Remove(mark); err != nil {
		return err
	}
	return disk.SyncDir(f.Dir)
}

// durable makes disk.ReplaceFile return only when the file would survive a power loss.
const durable = true

// restoredTerm is the term of all restored groups, in which nobody has voted yet.
const restoredTerm = 1

// writeGroup writes the directory of one group. index is the last log entry that state includes.
func (f *NewFolder) writeGroup(group int, index uint64, state machine.Machine) error {
	if f.Visit != nil {
		f.Visit(group, state)
	}

	// Create the empty log, and store raft's term.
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

// writeSnapshot stores a state as raft's snapshot at the entry index, with NodeID as the only voter.
func (f *NewFolder) writeSnapshot(dir string, index uint64, state machine.Machine) error {
	snapshots, err := store.OpenSnapshots(dir, telemetry.RaftLogger(nil, "restore"), func(error) {})
	if err != nil {
		return err
	}

	const configurationIndex = 1                                         // the entry at which the voters are said to have been set
	_, transport := raft.NewInmemTransport(raft.ServerAddress(f.NodeID)) // Create needs a transport only to encode the address
	sink, err := snapshots.Create(raft.SnapshotVersionMax, index, restoredTerm, soleVoter(f.NodeID), configurationIndex, transport)
	if err != nil {
		return errors.Join(err, transport.Close())
	}
	return errors.Join(machine.Persist(sink, state), transport.Close())
}

// writeClock writes the group's time. When a node opens the directory, the group's clock continues from there and adds
// the time that has passed on the wall clock, as after any stop.
func (f *NewFolder) writeClock(dir string, index uint64, groupTime int64) error {
	raw, err := clock.File{Index: index, Logical: groupTime, Wall: groupTime}.Encode()
	if err != nil {
		return err
	}
	return disk.ReplaceFile(filepath.Join(dir, clock.FileName), raw, durable)
}

// openForWriting opens the log and the stable store of the group in dir, and creates them if necessary.
func openForWriting(dir string, kind store.Kind) (*store.Stores, error) {
	const (
		defaultSegmentBytes = 0
		readOnly            = false
	)
	return store.Open(dir, kind, defaultSegmentBytes, readOnly)
}

// soleVoter returns the Raft configuration of a group that has only this node.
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

// checkEmpty returns an error if the directory exists and contains anything. It tolerates the lock file, and lost+found, which is
// in the root of a file system.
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
