package events

import (
	"log/slog"

	"github.com/usherhq/usher/engine/internal/core/localtime"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/jobs"
	"github.com/usherhq/usher/shard"
)

// LogInvalidValues warns operators of stored times after the year 9999, which older releases accepted. Responses show the nearest
// valid time. Archived events are skipped: they would have to be loaded.
func LogInvalidValues(term *jobs.Runner, log *slog.Logger, set *replicas.Set, group int) {
	term.Go(func() {
		for _, id := range endlessSales(set.Reader(group)) {
			log.Warn("usher: the sale of an event ends after the year 9999: change its event_date or offsale_at", "event", id)
		}
		if group != 1 || set.CatchUp(term.Context(), directoryGroup, replicas.Leader) != nil {
			return
		}
		for _, id := range endlessKeys(set.Reader(directoryGroup)) {
			log.Warn("usher: a key expires after the year 9999: replace it with one that has no expiry", "key", id)
		}
	})
}

func endlessSales(g *raftfsm.Replica) (ids []string) {
	_ = g.View(func(s *shard.State) {
		for no := range uint32(s.Events()) {
			if !s.Archived(no) && s.Event(no).OffsaleAt() > localtime.LastMilli {
				ids = append(ids, s.Event(no).ID())
			}
		}
	})
	return ids
}

func endlessKeys(g *raftfsm.Replica) (ids []string) {
	_ = g.ViewDirectory(func(d *directory.Directory) {
		for _, k := range d.Keys() {
			if k.Expires > localtime.LastMilli && k.Revoked == 0 {
				ids = append(ids, k.ID)
			}
		}
	})
	return ids
}
