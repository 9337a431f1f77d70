package engine

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/usherhq/usher/engine/internal/boxoffice/erasures"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/objectstore"
	"github.com/usherhq/usher/raftfsm/backup/continuous"
)

// This file keeps a restore from giving access back to somebody who has lost it since the restored moment, the cut. Each store
// holds a continuous backup. Its directory at the end is compared with an earlier one, and the differences in access are repeated
// on the restored state.

// AccessReport says which later decisions about access a restore has repeated: changes of staff, rotations of the guest secret,
// changes and deletions of the venues' webhooks, and removals of their origins. The texts are for operators.
type AccessReport struct {
	Repeated []string `json:"repeated,omitempty"`
	// Unknown says what the backups could not tell, and so must be checked.
	Unknown []string `json:"unknown,omitempty"`
}

// laterAccess is what one store knows about the time after the restored cut.
type laterAccess struct {
	erasures.AccessHistory
	ends time.Time // the last moment that the store has
	own  bool      // the store belongs to the cluster whose data is restored
}

// compare orders stores for repeating their decisions: the restored cluster's own stores first, and otherwise by their ends. The
// clusters that succeeded it overrule it even if it has outlived them.
func (a laterAccess) compare(b laterAccess) int {
	switch {
	case a.own == b.own:
		return a.ends.Compare(b.ends)
	case a.own:
		return -1
	}
	return 1
}

// repeatAccess applies the later decisions of the stores to s. A store whose end is unreadable only gives a warning, because that
// may be the very reason for restoring an earlier moment.
func (from BackupSource) repeatAccess(ctx context.Context, s *continuous.State, stores []objectstore.Store) (r AccessReport, _ error) {
	// Load what each store knows about the time after the cut.
	var all []laterAccess
	for _, store := range stores {
		src := continuous.Source{Store: store, Decrypt: from.Decrypt}
		end, err := continuous.LoadDirectory(ctx, src)
		if err != nil {
			r.noteUnreadable(err)
			continue
		}
		if end.IsIsolated() && !s.Directory().IsIsolated() {
			return r, input.Invalid("ErasuresFrom", "has the backup of an isolated copy, whose changes were only rehearsed")
		}
		if end.Partial {
			r.noteCorruptAfter(end.Cut)
		}
		if end.Now() < s.Directory().Now() {
			continue
		}
		later, err := loadLaterAccess(ctx, src, s, end)
		if err != nil {
			r.noteUnreadable(err)
		}
		all = append(all, later)
	}

	// Repeat the decisions, so that the last store wins.
	slices.SortStableFunc(all, laterAccess.compare)
	for _, later := range all {
		repeated, unknown := erasures.RepeatAccess(s.Machines, later.AccessHistory)
		r.Repeated = append(r.Repeated, repeated...)
		r.Unknown = append(r.Unknown, unknown...)
	}
	return r, ctx.Err()
}

// loadLaterAccess returns the two states between which a store's decisions lie. After is the store's end. Before is the restored
// state for the cluster's own store, and otherwise the store's state at the restored time. After an error both are the end.
func loadLaterAccess(ctx context.Context, src continuous.Source, s *continuous.State, end *continuous.DirectoryCut) (later laterAccess, _ error) {
	restored := s.Directory()
	later.After = end.Access()
	later.ends = end.Cut
	later.own = restored.Names().Overlap(end.Names())
	if later.own {
		later.Before = restored.Access()
		return later, nil
	}
	src.At = time.UnixMilli(restored.Now())
	begin, err := continuous.LoadDirectory(ctx, src)
	if err != nil {
		later.Before = later.After
		return later, err
	}
	later.Before = begin.Access()
	return later, nil
}

const unknownAccess = "changes of staff, the guest secret, webhooks and origins"

func (r *AccessReport) noteUnreadable(err error) {
	r.Unknown = append(r.Unknown, fmt.Sprintf("later %s may be missing, because a backup cannot be read (%v)", unknownAccess, err))
}

func (r *AccessReport) noteCorruptAfter(cut time.Time) {
	r.Unknown = append(r.Unknown, fmt.Sprintf("%s after %s are not known, because a backup is corrupt there", unknownAccess, cut.UTC().Format(time.RFC3339)))
}
