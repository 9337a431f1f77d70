// Package catalog finds events, and caches what follows from their settings: chart, prices and the keys of their ids. Every
// operation on an event begins here, with a [Target], and continues with numbers in place of names.
//
// A [ChartStore] keeps the charts in the log, and [FloorPlan] derives from a chart what the log needs to search for seats. A
// [Warmer] builds large charts before their sales open.
//
// A variable named ref is a cached [Event]. A "halted" group cannot be read on this node, and an "archived" event was evicted
// from memory to disk.
package catalog

import (
	"context"
	"fmt"
	"log/slog"
	"sync/atomic"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/heat"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/syncmap"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
)

const directoryGroup = 0

// Catalog finds and caches events. Set its exported fields before the first call.
type Catalog struct {
	Replicas *replicas.Set
	Charts   *ChartStore
	Heat     *heat.Heat
	Logger   *slog.Logger
	Ready    func() error                                      // returns nil once the replicas have caught up
	Finish   func(context.Context, *directory.Placement) error // completes an event whose creation was interrupted
	Identity func(context.Context) *access.Identity

	CollectedByShop func(method string) bool // whether the shop itself collects and refunds the payments of a method

	// TellGroups sends the state of a bundle from its home to the groups that lack that state. The groups in again are told even
	// if they have it.
	TellGroups func(ctx context.Context, home int, bundle uint32, again ...int)

	events syncmap.Map // event id → *Event
	byNo   syncmap.Map // Key → *Event

	searchLocks syncmap.Map // series → the lock that serializes searches for a package's best seats

	listed  atomic.Pointer[index] // nil until the first list
	indexer indexer

	finishing syncmap.Map // by event id: a channel that is closed when finishInTurn returns
}

type Key struct {
	Group int
	No    uint32
}

func (c *Catalog) Forget() {
	c.events.Clear()
	c.byNo.Clear()
	c.forgetIndex()
	c.Charts.Forget()
}

// SettingsChanged forgets these events of a group, or all of them if events is nil. It is called while no entry is applied, and
// does not block.
func (c *Catalog) SettingsChanged(group int, events []uint32) {
	for _, no := range events {
		if ref, ok := c.byNo.LoadAndDelete(Key{group, no}); ok {
			c.events.Delete(ref.(*Event).ID)
		}
	}
	if events != nil {
		return
	}
	c.byNo.Range(func(k, ref any) bool {
		if k.(Key).Group == group {
			c.byNo.Delete(k)
			c.events.Delete(ref.(*Event).ID)
		}
		return true
	})
}

// Reload replaces a stale Event: the catalog itself is notified of changes only at the end of a batch of entries. The error for a
// deleted event is shard.ErrUnknownEvent, even if its id is in use again.
func (c *Catalog) Reload(ctx context.Context, old *Event) (*Event, error) {
	c.events.CompareAndDelete(old.ID, old)
	c.byNo.CompareAndDelete(Key{old.Group, old.No}, old)
	return c.ByNumber(ctx, old.Group, old.No)
}

// If more than manyCached events are cached, Prune forgets the idle events that have at most smallChart seats. That saves a third of
// such an event's memory, and loading it again takes a tenth of a millisecond. With fewer events, it would slow reports down to save
// only a few megabytes.
const (
	manyCached = 4096
	smallChart = 4096
)

// Prune forgets the archived and the idle events, and the charts that nothing needs. It also updates the index, which would have
// to be rebuilt if it fell behind the recent changes that the replicas remember.
func (c *Catalog) Prune() {
	if c.listed.Load() != nil {
		_, _ = c.index() // the next list reports the error
	}

	cached := 0
	for range c.events.Range {
		cached++
	}
	inUse := make(map[*chart.Index]bool)
	for _, entry := range c.events.Range {
		ref := entry.(*Event)
		archived := false
		version := uint64(0)
		_ = c.Replicas.Reader(ref.Group).View(func(s *shard.State) { // a halted replica is skipped
			if int(ref.No) < s.Events() { // the state may have been replaced
				archived = s.Archived(ref.No)
				version = s.Facts(ref.No).Version
			}
		})

		isIdle := ref.prunedAt.Swap(version+1) == version+1
		isWorthForgetting := isIdle && cached > manyCached && ref.Chart.Len() <= smallChart
		if archived || isWorthForgetting {
			c.SettingsChanged(ref.Group, []uint32{ref.No})
			continue
		}
		inUse[ref.Chart] = true
		for _, x := range ref.pastCharts {
			inUse[x] = true
		}
	}

	c.Charts.Prune(inUse)
}

// Current returns the newest version of ref in the cluster.
func (c *Catalog) Current(ctx context.Context, ref *Event) (*Event, error) {
	if err := c.Replicas.CatchUp(ctx, ref.Group, replicas.Linearizable); err != nil {
		return nil, err
	}
	return c.Local(ctx, ref)
}

// Local returns the newest version of ref on this node, which may be behind the leader.
func (c *Catalog) Local(ctx context.Context, ref *Event) (*Event, error) {
	stale := false
	if err := c.Replicas.Reader(ref.Group).ViewOffice(func(o *boxoffice.Office) { stale = ref.IsStaleIn(o) }); err != nil || !stale {
		return ref, err
	}
	return c.Reload(ctx, ref)
}

func (c *Catalog) Cached(id string) *Event {
	known, _ := c.events.Load(id)
	ref, _ := known.(*Event)
	return ref
}

// Event finds an event by its id. If the event's creation was interrupted, Event completes it.
func (c *Catalog) Event(ctx context.Context, id string) (*Event, error) {
	if ref := c.Cached(id); ref != nil {
		return ref, nil
	}
	if id == "" {
		return nil, input.Missing("event_id", shard.ErrUnknownEvent)
	}
	// Only a ready engine puts events into the cache.
	if err := c.Ready(); err != nil {
		return nil, err
	}

	// A deleted event counts as unknown and is retried too, since its id may be in use again.
	var ref *Event
	err := c.Replicas.RetryAfterCatchUp(ctx, directoryGroup, func() (err error) {
		ref, err = c.loadPlaced(ctx, id)
		return err
	})
	return ref, err
}

func unknownEvent(id string) error { return fmt.Errorf("%w: %s", shard.ErrUnknownEvent, id) }

// All includes the events that are not yet completely created.
func (c *Catalog) All() (all []*directory.Listed, err error) {
	viewErr := c.Replicas.Reader(directoryGroup).ViewDirectory(func(d *directory.Directory) { all = d.Events() })
	return all, viewErr
}

func (c *Catalog) ByNumber(ctx context.Context, group int, no uint32) (*Event, error) {
	if ref, ok := c.byNo.Load(Key{group, no}); ok {
		return ref.(*Event), nil
	}
	if err := c.Ready(); err != nil {
		return nil, err
	}
	if !c.Replicas.Has(group) {
		return nil, shard.ErrUnknownEvent
	}
	id, deleted, err := c.IDOf(ctx, group, no)
	if err != nil {
		return nil, err
	}
	if deleted {
		return nil, unknownEvent(id)
	}
	ref, err := c.Event(ctx, id)
	isWanted := func(ref *Event) bool { return ref.Group == group && ref.No == no }
	if err != nil || isWanted(ref) {
		return ref, err
	}

	// The id was reused after a deletion that this node's replica of either the directory or the group has not applied yet.
	if err := c.Replicas.CatchUp(ctx, directoryGroup, replicas.Linearizable); err != nil {
		return nil, err
	}
	if err := c.Replicas.CatchUp(ctx, ref.Group, replicas.Linearizable); err != nil {
		return nil, err
	}
	c.SettingsChanged(ref.Group, []uint32{ref.No})
	ref, err = c.Event(ctx, id)
	if err == nil && !isWanted(ref) {
		return nil, unknownEvent(id)
	}
	return ref, err
}

// IDOf returns the id of an event without loading the event.
func (c *Catalog) IDOf(ctx context.Context, group int, no uint32) (id string, deleted bool, err error) {
	if ref, ok := c.byNo.Load(Key{group, no}); ok {
		return ref.(*Event).ID, false, nil
	}
	err = c.Replicas.RetryAfterCatchUp(ctx, group, func() error {
		if err := c.Replicas.Reader(group).View(func(s *shard.State) {
			if int(no) < s.Events() {
				id = s.Facts(no).ID
				deleted = s.Deleted(no)
			}
		}); err != nil || id != "" {
			return err
		}
		return shard.ErrUnknownEvent
	})
	return id, deleted, err
}

// ChartSum is [ChartStore.Find] for a ready engine.
func (c *Catalog) ChartSum(ctx context.Context, chartID, hexSum string) (sum [32]byte, err error) {
	if err := c.Ready(); err != nil {
		return sum, err
	}
	return c.Charts.Find(ctx, chartID, hexSum)
}

func (c *Catalog) InGroup(ctx context.Context, group int, numbers []uint32) ([]*Event, error) {
	events := make([]*Event, len(numbers))
	for i, no := range numbers {
		ref, err := c.ByNumber(ctx, group, no)
		if err != nil {
			return nil, err
		}
		events[i], err = c.Local(ctx, ref)
		if err != nil {
			return nil, err
		}
	}
	return events, nil
}
