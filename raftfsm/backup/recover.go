package backup

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strings"

	"github.com/usherhq/usher/raftfsm/disk"
	"github.com/usherhq/usher/raftfsm/inspect"
	"github.com/usherhq/usher/raftfsm/store"
)

// RecoverReport describes what Recover copied from a node's directory.
type RecoverReport struct {
	From     string
	LogStore store.Kind
	Voters   []string // of group 0, according to the data directory
	Groups   []RecoverGroup
	// Warnings lists what may be lost, and the multi-event reservations (bundles) on whose state the groups disagree.
	Warnings []string
}

// RecoverGroup describes one recovered group.
type RecoverGroup struct {
	GroupTotals
	// Known is the last entry that is known to be committed. Later entries were recovered too,
	// although they may never have been acknowledged.
	Known uint64
	Time  int64 // the group's time at its last entry, unix ms
}

// Recover creates a data directory from that of one stopped node, for a cluster that has permanently lost its quorum. It replays
// the snapshot and the whole log. Entries that other nodes acknowledged but this node never received are lost, so the new directory
// begins a new era: its epochs, ids and fencing tokens differ from the old cluster's. The old directory is not modified. If it is
// corrupt, Recover fails; use another node's directory or a backup. Errors: *disk.DirInUseError, disk.ErrDamaged, ErrFolderInUse.
func (f NewFolder) Recover(ctx context.Context, from string) (*RecoverReport, error) {
	requestedStore := f.LogStore
	if err := f.Check(); err != nil {
		return nil, err
	}
	if isInside(from, f.Dir) || isInside(f.Dir, from) {
		return nil, fmt.Errorf("usher: %s and %s must not be inside each other", from, f.Dir)
	}
	old, err := inspect.Replay(ctx, from)
	if err != nil {
		return nil, err
	}
	defer old.Close()
	if len(old.Groups) < 2 {
		return nil, fmt.Errorf("%w: %s has no group besides the directory", disk.ErrDamaged, from)
	}
	if requestedStore == "" {
		f.LogStore = old.Groups[0].LogStore
	}
	rep := recovered(old)
	if f.Amend != nil {
		if err := f.Amend(old.Machines); err != nil {
			return nil, err
		}
	}
	indexes := make([]uint64, len(old.Groups))
	for i, g := range old.Groups {
		indexes[i] = g.Applied
	}
	return rep, f.Create(ctx, old.Machines, indexes)
}

func isInside(a, b string) bool {
	a, err1 := filepath.Abs(a)
	b, err2 := filepath.Abs(b)
	rel, err3 := filepath.Rel(b, a)
	return errors.Join(err1, err2, err3) == nil && rel != ".." && !strings.HasPrefix(rel, ".."+string(filepath.Separator))
}

// recovered returns the report for the data directory old. It also deactivates lost events in its directory group.
func recovered(old *inspect.Folder) *RecoverReport {
	rep := &RecoverReport{From: old.Dir, LogStore: old.Groups[0].LogStore, Voters: old.Groups[0].Voters, Warnings: []string{}}
	for _, g := range old.Groups {
		rep.Groups = append(rep.Groups, RecoverGroup{GroupTotals{g.Group, g.Applied, g.Totals}, g.Known, g.Time})
		if n := len(g.Voters); n > 1 {
			rep.Warnings = append(rep.Warnings, fmt.Sprintf("group %d had %d voters: entries after %d that only the others have are lost", g.Group, n, g.Applied))
		}
		if g.Applied > g.Known {
			rep.Warnings = append(rep.Warnings, fmt.Sprintf("group %d: entries %d to %d may not have been committed; they were recovered too", g.Group, g.Known+1, g.Applied))
		}
	}
	rep.Warnings = append(rep.Warnings, old.Warnings...)
	rep.Warnings = append(rep.Warnings, old.FinishDeletions()...)
	rep.Warnings = append(rep.Warnings, old.DropMissingEvents()...)
	for _, p := range inspect.BundleProblems(old.Machines) {
		rep.Warnings = append(rep.Warnings, p+"; it is possible that only a part of this reservation is held or booked")
	}
	return rep
}
