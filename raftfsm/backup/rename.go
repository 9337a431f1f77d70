package backup

import (
	"errors"
	"fmt"

	"github.com/hashicorp/raft"

	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/disk"
	"github.com/usherhq/usher/raftfsm/store"
	"github.com/usherhq/usher/raftfsm/telemetry"
)

// This file changes the name of the only node of a stopped cluster. Raft records its voters by name in each group's log, so a node
// that simply started under a new name would not be a voter of its own groups.

// RenameVoter makes nodeID the only voter of all groups in a directory of a one-node cluster. It appends a
// configuration entry to the log of each group, as if the leader had changed the configuration. groups is the number of
// shard groups. The caller must hold the directory's lock. After a crash, call RenameVoter again: it does no harm to
// groups that were already renamed.
func RenameVoter(dir string, groups int, kind store.Kind, nodeID string) error {
	for g := range groups + 1 { // group 0, and the shard groups, which hold the events
		if err := renameVoter(store.GroupDir(dir, g), kind, nodeID); err != nil {
			return fmt.Errorf("group %d: %w", g, err)
		}
	}
	return nil
}

// renameVoter makes nodeID the only voter of the group whose files are in dir.
func renameVoter(dir string, kind store.Kind, nodeID string) (err error) {
	hasState, err := store.HasState(dir)
	if err != nil {
		return err
	}
	if !hasState {
		return nil // the group was never opened, so there is nothing to rename
	}
	stores, err := openForWriting(dir, kind)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, stores.Close()) }()

	// Find where the group's history ends.
	last, err := lastEntry(dir, stores)
	if err != nil {
		return err
	}
	if last == 0 {
		return nil // an empty group will start with the new name
	}
	term, err := stores.Stable.GetUint64([]byte(store.TermKey))
	if err != nil {
		return err
	}

	// Append the new configuration there, in the current term.
	entry := &raft.Log{Index: last + 1, Term: term, Type: raft.LogConfiguration, Data: raft.EncodeConfiguration(soleVoter(nodeID))}
	return store.NewSealedLog(stores.Log, command.CheckEntry, nil).StoreLog(entry)
}

// lastEntry returns the index of a group's last entry: that of its log, or of its newest snapshot if the log is empty. It returns 0
// if the group has neither.
func lastEntry(dir string, stores *store.Stores) (uint64, error) {
	snapshotStore, err := store.OpenSnapshots(dir, telemetry.RaftLogger(nil, "rename"), func(error) {})
	if err != nil {
		return 0, err
	}
	lastInLog, err := stores.Log.LastIndex()
	if err != nil {
		return 0, err
	}
	snapshots, err := snapshotStore.List() // the newest first
	if err != nil {
		return 0, err
	}
	if len(snapshots) == 0 {
		return lastInLog, nil
	}

	lastInSnapshot := snapshots[0].Index
	switch {
	case lastInLog == 0:
		return lastInSnapshot, nil
	case lastInLog < lastInSnapshot:
		return 0, fmt.Errorf("%w: the log ends at entry %d, but a snapshot has entry %d", disk.ErrDamaged, lastInLog, lastInSnapshot)
	}
	return lastInLog, nil
}
