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

// Recover creates a data directory from the directory of one stopped node, which it does not modify. It is the last resort after
// a permanent loss of quorum.
//
// It replays the node's snapshots and its whole logs. Entries that other nodes acknowledged but this node never received are
// lost. So the new directory begins a new era: its epochs, ids and fencing tokens differ from the old cluster's. If the old
// directory is corrupt, Recover fails; use another node's directory or a backup. Errors: *disk.DirInUseError, disk.ErrDamaged,
// ErrFolderInUse.
func (f NewFolder) Recover(ctx context.Context, from string) (*RecoverReport, error) {
	keepLogStore := f.LogStore == "" // noted first, because Check fills in a default
	if err := f.Check(); err != nil {
		return nil, err
	}
	if isInside(from, f.Dir) || isInside(f.Dir, from) {
		return nil, fmt.Errorf("usher: %s and %s must not be inside each other", from, f.Dir)
	}

	replay := inspect.Replay
	if f.AllowPartial {
		replay = inspect.ReplayPartial
	}
	old, err := replay(ctx, from)
	if err != nil {
		return nil, err
	}
	defer old.Close()
	if len(old.Groups) < minGroups {
		return nil, fmt.Errorf("%w: %s has no group besides the directory", disk.ErrDamaged, from)
	}
	if keepLogStore {
		f.LogStore = old.Groups[0].LogStore
	}

	// The groups' logs may end at different moments, so make their states agree.
	report := describeRecovery(old)
	report.Warnings = append(report.Warnings, reconcile(old)...)
	if f.Amend != nil {
		if err := f.Amend(old.Machines); err != nil {
			return nil, err
		}
	}

	lastEntries := make([]uint64, len(old.Groups))
	for number, group := range old.Groups {
		lastEntries[number] = group.Applied
	}
	return report, f.Create(ctx, old.Machines, lastEntries)
}

// RecoverReport describes what Recover copied from a node's directory.
type RecoverReport struct {
	From     string
	LogStore store.Kind
	Voters   []string // of group 0, according to the data directory
	Groups   []RecoverGroup
	// Warnings lists what may be lost, and the bundles on whose state the groups disagree.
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

func describeRecovery(old *inspect.Folder) *RecoverReport {
	report := &RecoverReport{From: old.Dir, LogStore: old.Groups[0].LogStore, Voters: old.Groups[0].Voters, Warnings: []string{}}
	warn := func(format string, args ...any) {
		report.Warnings = append(report.Warnings, fmt.Sprintf(format, args...))
	}
	for _, group := range old.Groups {
		totals := GroupTotals{Group: group.Group, Index: group.Applied, Totals: group.Totals}
		report.Groups = append(report.Groups, RecoverGroup{GroupTotals: totals, Known: group.Known, Time: group.Time})
		if voters := len(group.Voters); voters > 1 {
			warn("group %d had %d voters: entries after %d that only the others have are lost", group.Group, voters, group.Applied)
		}
		if group.Applied > group.Known {
			warn("group %d: entries %d to %d may not have been committed; they were recovered too", group.Group, group.Known+1, group.Applied)
		}
	}
	report.Warnings = append(report.Warnings, old.Warnings...)
	return report
}

func reconcile(old *inspect.Folder) (warnings []string) {
	warnings = append(warnings, old.FinishDeletions()...)
	warnings = append(warnings, old.DropMissingEvents()...)
	for _, problem := range inspect.BundleProblems(old.Machines) {
		warnings = append(warnings, problem+"; it is possible that only a part of this reservation is held or booked")
	}
	return warnings
}

// isInside reports whether path is dir or lies below it. It returns false if the paths cannot be compared.
func isInside(path, dir string) bool {
	absPath, pathErr := filepath.Abs(path)
	absDir, dirErr := filepath.Abs(dir)
	relative, relErr := filepath.Rel(absDir, absPath)
	if errors.Join(pathErr, dirErr, relErr) != nil {
		return false
	}
	leavesDir := relative == ".." || strings.HasPrefix(relative, ".."+string(filepath.Separator))
	return !leavesDir
}
