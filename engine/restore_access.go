package engine

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/usherhq/usher/engine/internal/boxoffice/erasures"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/objectstore"
	"github.com/usherhq/usher/raftfsm/backup/continuous"
)

// A restore must not give access back to somebody who has lost it since the cut. The directory at the end of each store is
// compared with an earlier one, and the differences in access are repeated on the restored state.

// AccessReport says which later decisions about access a restore has repeated: changes of staff, rotations of the guest secret,
// changes and deletions of the venues' webhooks, removals of their origins, and removals of order details. The texts are for
// operators.
type AccessReport struct {
	Repeated []string `json:"repeated,omitempty"`
	// Unknown says what the backups could not tell, and so must be checked.
	Unknown []string `json:"unknown,omitempty"`
}

type laterAccess struct {
	erasures.AccessHistory
	ends time.Time
	own  bool // the store is of the cluster whose data is restored
}

// compare orders the stores so that the last one wins. The restored cluster's own come first, so a successor's decision wins even
// if the old cluster ran for longer.
func (a laterAccess) compare(b laterAccess) int {
	switch {
	case a.own == b.own:
		return a.ends.Compare(b.ends)
	case a.own:
		return -1
	}
	return 1
}

// repeatAccess applies the stores' later decisions to state. A store whose end is unreadable gives a warning, and is accepted as
// refuseUnknown says: it may be the very reason for restoring an earlier moment.
func (from BackupSource) repeatAccess(ctx context.Context, state *continuous.State, stores []objectstore.Store) (report AccessReport, _ error) {
	var all []laterAccess
	for _, store := range stores {
		src := continuous.Source{Store: store, Decrypt: from.Decrypt}
		end, err := continuous.LoadDirectory(ctx, src)
		if err != nil {
			report.noteUnreadable(err)
			continue
		}
		if end.IsIsolated() && !state.Directory().IsIsolated() {
			return report, input.Invalid("ErasuresFrom", "has the backup of an isolated copy, whose changes were only rehearsed")
		}
		if end.Partial {
			report.noteCorruptAfter(end.Cut)
		}
		report.repeatRemovals(ctx, src, state, end)
		if end.Now() < state.Directory().LiveUntil() {
			continue
		}
		later, err := loadLaterAccess(ctx, src, state, end)
		if err != nil {
			report.noteUnreadable(err)
		}
		all = append(all, later)
	}

	if err := cmp.Or(ctx.Err(), from.refuseUnknown(report.Unknown)); err != nil {
		return report, err
	}

	slices.SortStableFunc(all, laterAccess.compare)
	for _, later := range all {
		repeated, unknown := erasures.RepeatAccess(state.Machines, later.AccessHistory)
		report.Repeated = append(report.Repeated, repeated...)
		report.Unknown = append(report.Unknown, unknown...)
	}
	return report, ctx.Err()
}

// loadLaterAccess loads the access at a store's end (After) and at the cut (Before). If the latter cannot be read, the two are equal.
func loadLaterAccess(ctx context.Context, src continuous.Source, state *continuous.State, end *continuous.DirectoryCut) (later laterAccess, _ error) {
	restored := state.Directory()
	later.After = end.Access()
	later.ends = end.Cut
	later.own = restored.Names().Overlap(end.Names())
	if later.own {
		later.Before = restored.Access()
		return later, nil
	}
	src.At = time.UnixMilli(restored.LiveUntil())
	begin, err := continuous.LoadDirectory(ctx, src)
	if err != nil {
		later.Before = later.After
		return later, err
	}
	later.Before = begin.Access()
	return later, nil
}

func (r *AccessReport) repeatRemovals(ctx context.Context, src continuous.Source, state *continuous.State, end *continuous.DirectoryCut) {
	own := state.Directory().Names().Overlap(end.Names())
	bookings, err := removeLaterDetails(ctx, src, state, own)
	if bookings > 0 {
		r.Repeated = append(r.Repeated, fmt.Sprintf("order details were removed from %d of the bookings", bookings))
	}
	if err != nil && !end.Partial { // a partial end has been noted
		r.Unknown = append(r.Unknown, fmt.Sprintf("order details that were removed later may be back, because a backup cannot be read (%v)", err))
	}
}

const unknownAccess = "changes of staff, the guest secret, webhooks, origins and order details"

func (r *AccessReport) noteUnreadable(err error) {
	r.Unknown = append(r.Unknown, fmt.Sprintf("later %s may be missing, because a backup cannot be read (%v)", unknownAccess, err))
}

func (r *AccessReport) noteCorruptAfter(cut time.Time) {
	r.Unknown = append(r.Unknown, fmt.Sprintf("%s after %s are not known, because a backup is corrupt there", unknownAccess, cut.UTC().Format(time.RFC3339)))
}
