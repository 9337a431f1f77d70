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

// RenameVoter makes nodeID the only voter of all groups in the directory of a stopped one-node cluster, by appending a
// configuration entry to each log. Raft records its voters by name, so a renamed node would otherwise not vote. groups is the
// number of shard groups. The caller must hold the directory's lock. After a crash, it is safe to call RenameVoter again.
func RenameVoter(dir string, groups int, kind store.Kind, nodeID string) error {
	for g := range groups + 1 {
		if err := renameVoter(store.GroupDir(dir, g), kind, nodeID); err != nil {
			return fmt.Errorf("group %d: %w", g, err)
		}
	}
	return nil
}

func renameVoter(dir string, kind store.Kind, nodeID string) (err error) {
	hasState, err := store.HasState(dir)
	if err != nil {
		return err
	}
	if !hasState {
		return nil
	}
	stores, err := openForWriting(dir, kind)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, stores.Close()) }()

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

	entry := &raft.Log{Index: last + 1, Term: term, Type: raft.LogConfiguration, Data: raft.EncodeConfiguration(soleVoter(nodeID))}
	return store.NewSealedLog(stores.Log, command.CheckEntry, nil).StoreLog(entry)
}

// lastEntry returns 0 if the group has neither entries nor a snapshot.
func lastEntry(dir string, stores *store.Stores) (uint64, error) {
	snapshotStore, err := store.OpenSnapshots(dir, telemetry.RaftLogger(nil, "rename"), func(error) {})
	if err != nil {
		return 0, err
	}
	lastInLog, err := stores.Log.LastIndex()
	if err != nil {
		return 0, err
	}
	snapshots, err := snapshotStore.List()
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
