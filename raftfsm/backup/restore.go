package backup

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/machine"
	"github.com/usherhq/usher/raftfsm/store"
)

// NewFolder describes a data directory that Restore or Recover will create. The old cluster may have gone on selling, so every
// state begins a new era, whose epochs, ids and fencing tokens cannot be mistaken for the old cluster's (see
// shard.State.BeginEra).
type NewFolder struct {
	// Dir must be absent or empty.
	Dir string
	// NodeID is the only voter of all groups.
	NodeID string
	// LogStore is the kind of store for the logs. Empty means WAL for Restore, and the old directory's kind for Recover.
	LogStore store.Kind
	// Seed must be random and new for each restore. Later epochs and ids are derived from it.
	Seed [32]byte
	// At is the time of the restore. Fencing tokens depend on it: if one backup is restored twice, at least 20 minutes apart, the later
	// restore gives out higher tokens.
	At time.Time
	// Replace says that the new cluster replaces the one whose data it gets. The old cluster's nodes then stop
	// selling when they learn of it. Otherwise the new cluster is a copy, which never displaces the original.
	Replace bool
	// Live makes a copy that contacts buyers, shops and providers. Without Live and Replace, the result is isolated.
	Live bool
	// Isolated makes the isolation permanent. Otherwise a later restore with Live or Replace ends it.
	Isolated bool

	// AllowPartial lets Recover leave out the corrupt end of a log.
	AllowPartial bool
	// Amend may change the states that Recover has read. It may be nil.
	Amend func([]machine.Machine) error
	// Visit is called with each state before the state is written. It may be nil.
	Visit func(group int, m machine.Machine)
	// Finish writes further files into the directory. It is called after the groups are written, while nodes still refuse
	// to open the directory. groups is the number of shard groups. It may be nil.
	Finish func(groups int, store store.Kind) error
}

// Restore creates a data directory from a backup. If the restore fails or the machine crashes meanwhile, nodes refuse to open the
// directory. Errors: ErrBadBackup, *disk.DirInUseError, ErrFolderInUse.
func (f NewFolder) Restore(ctx context.Context, file io.ReadSeeker) (*Report, error) {
	if err := f.Check(); err != nil {
		return nil, err
	}
	in := &ctxReader{ctx, file}

	// Before anything is written, verify the backup (except for evicted events) and that each state can begin its new era.
	if err := rewind(file); err != nil {
		return nil, err
	}
	report, err := verify(in, f.beginEra)
	if err != nil {
		return nil, err
	}

	// Read it again, writing each group as it comes, so that only one state is in memory at a time.
	if err := rewind(file); err != nil {
		return nil, err
	}
	restoreGroup := func(group machine.GroupManifest, state machine.Machine) error {
		if err := f.beginEra(state); err != nil {
			return err
		}
		return f.writeGroup(group.Group, group.Index, state)
	}
	shardGroups := len(report.Groups) - 1
	return report, f.write(shardGroups, func() error {
		_, err := readStates(in, restoreGroup)
		return err
	})
}

func rewind(file io.Seeker) error {
	if _, err := file.Seek(0, io.SeekStart); err != nil {
		return fmt.Errorf("usher: backup: %w", err)
	}
	return nil
}

// Create creates a data directory from the states of all groups, which are already in memory, and begins their new era. indexes
// holds the last log entry of each state. Errors: *disk.DirInUseError, ErrFolderInUse.
func (f NewFolder) Create(ctx context.Context, states []machine.Machine, indexes []uint64) error {
	if err := f.Check(); err != nil {
		return err
	}
	if err := f.BeginEras(states); err != nil {
		return err
	}

	shardGroups := len(states) - 1
	return f.write(shardGroups, func() error {
		for group, state := range states {
			if err := ctx.Err(); err != nil {
				return err
			}
			index := max(indexes[group], 1) // raft counts entries from 1
			if err := f.writeGroup(group, index, state); err != nil {
				return fmt.Errorf("group %d: %w", group, err)
			}
		}
		return nil
	})
}

// BeginEras begins the new era of the states of all groups, in memory. It writes nothing.
func (f NewFolder) BeginEras(states []machine.Machine) error {
	for i, m := range states {
		if err := f.beginEra(m); err != nil {
			return fmt.Errorf("group %d: %w", i, err)
		}
	}
	return nil
}

func (f *NewFolder) beginEra(state machine.Machine) error {
	if group0, ok := state.(*machine.Directory); ok {
		if err := f.setIsolation(group0.Dir); err != nil {
			return err
		}
		f.setOrigin(group0.Dir)
	}
	if err := state.BeginEra(f.Seed, f.At.UnixMilli()); err != nil {
		return err
	}
	if err := state.CheckLive(); err != nil {
		return fmt.Errorf("in the new era: %w", err)
	}
	return nil
}

// ErrIsolatedData is returned for NewFolder.Replace and NewFolder.Live if the data is permanently isolated.
var ErrIsolatedData = errors.New("the data is that of an isolated copy that was made for rehearsals, and can never go live")

func (f *NewFolder) setIsolation(d *directory.Directory) error {
	permanent := f.Isolated || d.IsIsolated() && !d.IsProvisional()
	goesLive := f.Replace || f.Live
	switch {
	case goesLive && permanent:
		return ErrIsolatedData
	case goesLive:
		d.EndIsolation()
	case permanent:
		d.Isolate(directory.Isolate{})
	default:
		d.Isolate(directory.Isolate{Provisional: true, CopiedAt: d.LiveUntil()})
	}
	return nil
}

// setOrigin records whether the new cluster replaces the old one or is a copy. A copy does not keep the secrets among the old
// cluster's names, so it can never prove that it replaces the original.
func (f *NewFolder) setOrigin(d *directory.Directory) {
	if f.Replace {
		d.RestoreAncestry(d.Ancestry().Replacement(d.Names(), f.At.UnixMilli()))
	} else {
		d.RestoreAncestry(d.Ancestry().Copy(d.Names()))
	}
}
