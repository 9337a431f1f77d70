package engine

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/shard"
)

// Groups relates events to the Raft groups that [Admin.Status] describes, and compares the replicas of a group.
type Groups struct {
	eng *Engine
}

// Groups returns the engine's Raft groups.
//
//go:noinline
func (eng *Engine) Groups() *Groups { return &Groups{eng} }

// Of returns the number of the group that has an event. Errors: ErrUnknownEvent, and read errors.
func (g *Groups) Of(ctx context.Context, eventID string) (int, error) {
	event, _, err := instanceOf(g.eng).find(ctx, catalog.EventID(eventID))
	if err != nil {
		return 0, err
	}
	return event.Group, nil
}

// RecordChecksum commits a log entry at which every replica of a group records a checksum of its state. Each node shows its own in
// [ReplicaStatus].Checksum once it has applied the entry. Leaders also do this by themselves, about once a minute.
//
// Call it on the node that leads the group. Errors: ErrNoQuorum on any other, *InvalidError, and consensus errors.
func (g *Groups) RecordChecksum(ctx context.Context, group int) error {
	e := instanceOf(g.eng)
	if err := e.check(ctx); err != nil {
		return err
	}
	if err := input.InRange("group", group, 1, e.replicas.Groups()-1); err != nil {
		return err
	}
	if e.replicas.Leader(group) == nil {
		return replicas.NotApplied(fmt.Errorf("%w: this node does not lead group %d", ErrNoQuorum, group))
	}
	_, err := e.replicas.Commit(ctx, group, &shard.Checksum{})
	return err
}

// SplitReplicas prepares a data directory to run as a cluster of several nodes on one machine, as in usher demo. dir is new, or was
// used with that number of [Config].Replicas. It returns the nodes' ids. Open each node with its subdirectory of that name as
// Config.Dir, and with a Config.Cluster that has the addresses of all nodes in Join. Later calls return the same ids.
//
// Errors: *InvalidError if dir has another number of replicas, *DirInUseError, ErrDamaged.
func SplitReplicas(dir string, nodes int) (nodeIDs []string, err error) {
	if nodes != 3 && nodes != 5 {
		return nil, input.Invalid("nodes", "must be 3 or 5, not %d", nodes)
	}
	nodeIDs, err = replicas.Split(dir, nodes)
	if err != nil {
		return nil, ownError(err)
	}
	return nodeIDs, nil
}

// MaxGroupEvents is how many events one group can be given in its lifetime, deleted ones included.
const MaxGroupEvents = shard.MaxEvents

// Capacity says how near a cluster is to the limits that come with its age.
type Capacity struct {
	// GroupEvents holds, for each group from 1 on, how much of MaxGroupEvents it has used.
	GroupEvents []int
	// Evicted counts the events that this node has evicted from memory: see Config.ArchiveAfter.
	Evicted int
	// NeverEnding lists the ids of the events that took place more than 30 days ago, but whose sale has not ended. They stay in
	// memory until it has. Standalone waiting rooms are left out, since they are meant to stay open.
	NeverEnding []string
}

const neverEndingAfter = 30

// Capacity reads this node's replicas, and loads no event. It names only the caller's own events, and none of a halted group.
// Errors: read errors.
func (eng *Engine) Capacity(ctx context.Context) (c Capacity, _ error) {
	e := instanceOf(eng)
	if err := e.checkReady(ctx); err != nil {
		return c, err
	}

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

	// The filter's last date is inclusive, so it is one more day back.
	now := e.cfg.Clock.Wall()
	past, err := e.catalog.List(catalog.Filter{To: now.UTC().AddDate(0, 0, -neverEndingAfter-1).Format(time.DateOnly)})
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

func isStillSelling(event *catalog.Listing, now time.Time) bool {
	if event.Halted || !event.Active {
		return false
	}
	hasChart := slices.ContainsFunc(event.Charts, func(u directory.ChartUse) bool { return u.ChartID != "" })
	if !hasChart { // The event is a standalone waiting room.
		return false
	}

	// Offsale is 0 if the sale has no end.
	return event.Offsale == 0 || event.Offsale > now.UnixMilli()
}
