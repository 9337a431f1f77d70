package engine

import (
	"context"
	"slices"
	"time"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/shard"
)

// This file reports the limits that a cluster approaches as events accumulate. Events are spread over groups 1 and up, each with a
// Raft log of its own. Group 0 is the directory, which lists all events.

// MaxGroupEvents is how many events one group can be given in its lifetime, deleted ones included.
const MaxGroupEvents = shard.MaxEvents

// Capacity says how near a cluster is to the limits that come with its age.
type Capacity struct {
	// GroupEvents holds, for each group from 1 on, how much of MaxGroupEvents the group has used. A group is a set of events that
	// share one Raft log.
	GroupEvents []int
	// Evicted counts the events that this node has evicted from memory: see Config.ArchiveAfter.
	Evicted int
	// NeverEnding lists the ids of the events that took place more than 30 days ago, but whose sale has not ended. They stay in
	// memory until it has. Standalone waiting rooms are left out, since they are meant to stay open.
	NeverEnding []string
}

// neverEndingAfter is how many days after its date an event belongs in Capacity.NeverEnding.
const neverEndingAfter = 30

// Capacity reads this node's replicas, and loads no event. It names only the caller's own events, and none of a halted group.
// Errors: read errors.
func (eng *Engine) Capacity(ctx context.Context) (c Capacity, _ error) {
	e := instanceOf(eng)
	if err := e.checkReady(ctx); err != nil {
		return c, err
	}

	// Count the events that each group has ever been given, and the events that this node has evicted.
	const directoryGroup = 0
	if err := e.replicas.Reader(directoryGroup).ViewDirectory(func(d *directory.Directory) {
		for group := 1; group <= d.Groups(); group++ {
			_, assigned := d.EventsIn(group)
			c.GroupEvents = append(c.GroupEvents, assigned)
		}
	}); err != nil {
		return c, err
	}
	for group := 1; group < e.replicas.Groups(); group++ {
		_ = txn.Group(e.replicas, group, func(s *shard.State) { c.Evicted += s.CountArchived() }) // a halted replica has none
	}

	// Find the past events that are still on sale. The filter's last date is inclusive, so it is one more day back.
	now := e.cfg.Clock.Wall()
	past, err := e.catalog.List(catalog.Filter{To: now.AddDate(0, 0, -neverEndingAfter-1).Format(time.DateOnly)})
	if err != nil {
		return c, err
	}
	caller := identityFrom(ctx)
	for event := range past {
		if isStillSelling(event, now) && caller.IsStaffOf(event.ID) {
			c.NeverEnding = append(c.NeverEnding, event.ID)
		}
	}
	return c, nil
}

// isStillSelling reports whether an event has a chart, and its sale has not ended at now. It is false for an event of a halted group.
func isStillSelling(event *catalog.Listing, now time.Time) bool {
	if event.Halted || !event.Active {
		return false
	}
	hasChart := slices.ContainsFunc(event.Charts, func(u directory.ChartUse) bool { return u.ChartID != "" })
	if !hasChart { // The event is a standalone waiting room.
		return false
	}

	// Offsale is the end of the sale in unix ms, or 0 if it has none.
	return event.Offsale == 0 || event.Offsale > now.UnixMilli()
}
