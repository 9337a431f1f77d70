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
	if err := e.replicas.Reader(0).ViewDirectory(func(d *directory.Directory) {
		for group := 1; group <= d.Groups(); group++ {
			_, placed := d.EventsIn(group)
			c.GroupEvents = append(c.GroupEvents, placed)
		}
	}); err != nil {
		return c, err
	}
	for group := 1; group < e.replicas.Groups(); group++ {
		_ = txn.Group(e.replicas, group, func(s *shard.State) { c.Evicted += s.CountArchived() }) // a halted replica has none
	}

	// Find the past events that are still on sale.
	now := e.cfg.Clock.Wall()
	past, err := e.catalog.List(catalog.Filter{To: now.AddDate(0, 0, -neverEndingAfter-1).Format(time.DateOnly)})
	if err != nil {
		return c, err
	}
	caller := identityFrom(ctx)
	for l := range past {
		isStandalone := !slices.ContainsFunc(l.Charts, func(u directory.ChartUse) bool { return u.ChartID != "" })
		stillOnSale := l.Active && (l.Offsale == 0 || l.Offsale > now.UnixMilli())
		if !l.Halted && stillOnSale && !isStandalone && caller.IsStaffOf(l.ID) {
			c.NeverEnding = append(c.NeverEnding, l.ID)
		}
	}
	return c, nil
}
