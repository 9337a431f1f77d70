package backup

import (
	"errors"
	"fmt"

	"github.com/hashicorp/raft"

	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/disk"
	"github.com/usherhq/usher/raftfsm/internal/raftnet"
	"github.com/usherhq/usher/raftfsm/store"
	"github.com/usherhq/usher/raftfsm/telemetry"
)

// RenameVoter makes nodeID the only voter of all groups in a directory of a one-node cluster. It appends a
// configuration entry to the log of each group, as if the leader had changed the configuration. groups is the number of
// shard groups. The caller must hold the directory's lock. After a crash, call RenameVoter again: it does no harm to
// groups that were already renamed.
func RenameVoter(dir string, groups int, kind store.Kind, nodeID string) error {
	for g := range groups + 1 {
		if err := renameVoter(store.GroupDir(dir, g), kind, nodeID); err != nil {
			return fmt.Errorf("group %d: %w", g, err)
		}
	}
	return nil
}

func renameVoter(dir string, kind store.Kind, nodeID string) (err error) {
	if hasState, err := store.HasState(dir); err != nil || !hasState {
		return err // never opened, so there is nothing to rename
	}
	s, err := store.Open(dir, kind, 0, false)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, s.Close()) }()
	snaps, err := store.OpenSnapshots(dir, telemetry.RaftLogger(nil, "rename"), func(error) {})
	if err != nil {
		return err
	}
	last, err := s.Log.LastIndex()
	if err != nil {
		return err
	}
	metas, err := snaps.List()
	if err != nil {
		return err
	}
	switch {
	case len(metas) > 0 && last == 0:
		last = metas[0].Index
	case len(metas) > 0 && last < metas[0].Index:
		return fmt.Errorf("%w: the log ends at entry %d, but a snapshot has entry %d", disk.ErrDamaged, last, metas[0].Index)
	case last == 0:
		return nil // an empty group will start with the new name
	}
	term, err := s.Stable.GetUint64([]byte(store.TermKey))
	if err != nil {
		return err
	}
	soleVoter := raft.Configuration{Servers: []raft.Server{raftnet.Server(nodeID, raft.Voter)}}
	return store.NewSealedLog(s.Log, command.CheckEntry, nil).StoreLog(&raft.Log{Index: last + 1, Term: term, Type: raft.LogConfiguration, Data: raft.EncodeConfiguration(soleVoter)})
}
