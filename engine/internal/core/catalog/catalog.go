// Package catalog finds events, and caches what follows from their settings: chart, prices and the keys of their ids.
// Every operation on an event begins here, with a [Target], and continues with numbers in place of names.
//
// A [ChartStore] keeps the charts in the log, and [FloorPlan] derives from a chart what the log needs to search for seats. A
// [Warmer] builds large charts before their sales open.
package catalog

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/heat"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/publicid"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// This file loads events and caches them. Events are spread over groups, each with a Raft log of its own. The directory, group 0,
// has each event's placement: its group, and whether its creation is complete. Within its group an event has a number. An Event is
// a snapshot of one version of the settings, so the cache drops it when they change.

// Catalog finds and caches events. Set its exported fields before the first call.
type Catalog struct {
	Replicas *replicas.Set
	Charts   *ChartStore
	Heat     *heat.Heat
	Logger   *slog.Logger
	Ready    func() error                                      // returns nil once the replicas have caught up
	Finish   func(context.Context, *directory.Placement) error // completes an event whose creation was interrupted
	Identity func(context.Context) *access.Identity            // of the caller

	CollectedByShop func(method string) bool // whether the shop itself collects and refunds the payments of a method

	// TellGroups sends the state of a bundle, a reservation over several groups, to the groups that lack it, and also to those in
	// again.
	TellGroups func(ctx context.Context, home int, bundle uint32, again ...int)

	events sync.Map // event id → *Event
	byNo   sync.Map // Key → *Event

	searchLocks sync.Map // by series: see Package.LockSearch

	listed  atomic.Pointer[index] // nil until the first list
	indexer indexer
}

// Key identifies an event by its group and its number there.
type Key struct {
	Group int
	No    uint32
}

// Forget clears all caches.
func (c *Catalog) Forget() {
	c.events.Clear()
	c.byNo.Clear()
	c.forgetIndex()
	c.Charts.Forget()
}

// SettingsChanged forgets the events of a group whose settings have changed, or all its events if events is nil. It is called while
// no entry is applied, and does not block.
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

// Reload returns the current version of an Event that the caller has found to be stale. The catalog itself is notified of
// changes only at the end of a batch of entries. The error for a deleted event is shard.ErrUnknownEvent, even if its id is in use again.
func (c *Catalog) Reload(ctx context.Context, old *Event) (*Event, error) {
	c.events.CompareAndDelete(old.ID, old)
	c.byNo.CompareAndDelete(Key{old.Group, old.No}, old)
	return c.ByNumber(ctx, old.Group, old.No)
}

// A catalog with more than manyCached events forgets the idle ones with up to smallChart seats. Such an event takes a third less
// memory then, and is read again in a tenth of a millisecond. With fewer events, that would slow reports to save a few megabytes.
const (
	manyCached = 4096
	smallChart = 4096
)

// Prune forgets the archived and the idle events, and the charts that nothing needs any more. It also brings the index up to date, if there
// is one, while the replicas can still tell what has changed.
func (c *Catalog) Prune() {
	if c.listed.Load() != nil {
		_, _ = c.index() // the next list reports the error
	}

	// Forget the events that are not needed, and note the charts of the others.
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
		isIdle := ref.prunedAt.Swap(version+1) == version+1 // no seat has changed since the last Prune
		if archived || isIdle && cached > manyCached && ref.Chart.Len() <= smallChart {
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

// Current returns an event with the settings that its group's leader has, once this replica has caught up.
func (c *Catalog) Current(ctx context.Context, ref *Event) (*Event, error) {
	if err := c.Replicas.CatchUp(ctx, ref.Group, replicas.Linearizable); err != nil {
		return nil, err
	}
	return c.Local(ctx, ref)
}

// Local returns an event with the settings that this replica has.
func (c *Catalog) Local(ctx context.Context, ref *Event) (*Event, error) {
	version := ref.Version
	if err := c.Replicas.Reader(ref.Group).ViewOffice(func(o *boxoffice.Office) { version = o.SettingsVersion(ref.No) }); err != nil || version == ref.Version {
		return ref, err
	}
	return c.Reload(ctx, ref)
}

// Cached returns an event if it is in the cache, and otherwise nil.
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
	var ref *Event
	err := c.Replicas.RetryAfterCatchUp(ctx, 0, func() (err error) { // also if the event is deleted: there may be a new one with its id
		ref, err = c.loadPlaced(ctx, id)
		return err
	})
	return ref, err
}

// loadPlaced loads the event that this replica of the directory (group 0) has under an id.
func (c *Catalog) loadPlaced(ctx context.Context, id string) (*Event, error) {
	var p *directory.Placement
	if err := c.Replicas.Reader(0).ViewDirectory(func(d *directory.Directory) { p = d.Placement(id) }); err != nil {
		return nil, err
	}
	if p == nil {
		return nil, unknownEvent(id)
	}
	if !p.Active {
		if err := c.Finish(replicas.WithoutCaller(ctx), p); errors.Is(err, shard.ErrEventDeleted) {
			return nil, unknownEvent(id)
		} else if err != nil {
			return nil, err
		}
		// The commits have given up the call's turn, and loading takes work for each seat.
		if err := replicas.Resume(ctx); err != nil {
			return nil, err
		}
	}
	return c.load(ctx, p)
}

func unknownEvent(id string) error { return fmt.Errorf("%w: %s", shard.ErrUnknownEvent, id) }

// All returns all events in the directory, also those not yet completely created.
func (c *Catalog) All() (all []*directory.Listed, err error) {
	viewErr := c.Replicas.Reader(0).ViewDirectory(func(d *directory.Directory) { all = d.Events() })
	return all, viewErr
}

// ByNumber finds an event by its group and number. The ids of holds and bookings contain both.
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
	if err != nil || ref.Group == group && ref.No == no {
		return ref, err
	}
	// The id was reused after a deletion, which one of the two replicas has not applied yet.
	if err := c.Replicas.CatchUp(ctx, 0, replicas.Linearizable); err != nil {
		return nil, err
	}
	if err := c.Replicas.CatchUp(ctx, ref.Group, replicas.Linearizable); err != nil {
		return nil, err
	}
	c.SettingsChanged(ref.Group, []uint32{ref.No})
	ref, err = c.Event(ctx, id)
	if err == nil && (ref.Group != group || ref.No != no) {
		return nil, unknownEvent(id)
	}
	return ref, err
}

// IDOf returns the id of the event with a number in a group, and whether the event was deleted. It does not load the event.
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

// load reads an active event from its group and caches it. It starts again if the event's settings change meanwhile.
func (c *Catalog) load(ctx context.Context, p *directory.Placement) (*Event, error) {
	for {
		ref := &Event{Replicas: c.Replicas, Catalog: c, ID: p.Create.ID, Group: int(p.Group), Nonce: p.Nonce(), SeriesNo: p.SeriesNo}
		loaded, err := c.loadOnce(ctx, ref)
		if err == nil {
			ref = loaded
		}
		if ref.Version == 0 || !ref.Stale() { // a stale event is retried even after an error: the change may have freed its chart
			return loaded, err
		}
		c.SettingsChanged(ref.Group, []uint32{ref.No}) // the change came before ref was in the cache
	}
}

// loadOnce fills in ref, which has only its placement so far, and caches it. If another goroutine has cached the event first, it
// returns that Event.
func (c *Catalog) loadOnce(ctx context.Context, ref *Event) (*Event, error) {
	// Read the settings from the group.
	var secret [32]byte
	var eras []inventory.Era
	if err := c.Replicas.RetryAfterCatchUp(ctx, ref.Group, func() error { return ref.readFromGroup(&secret, &eras) }); err != nil {
		return nil, err
	}
	if err := ref.findOverrides(); err != nil {
		return nil, err
	}

	// Derive what operations need: the ciphers of the event's ids, its chart and its prices.
	ref.Gated = ref.Settings.Rules().Gated
	var err error
	ref.Ciphers, err = publicid.NewCiphers(secret, eras)
	if err != nil {
		return nil, err
	}
	ref.Chart, err = c.Charts.Numbered(ref.Group, ref.ChartSum, ref.PlanSum)
	if err != nil {
		return nil, err
	}
	ref.Shape, err = c.Charts.Shape(ref.Chart.Shown())
	if err != nil {
		return nil, err
	}
	ref.Scale = c.Charts.Scale(ref.Chart.Shown())
	ref.Attempts = c.Heat.Counter(ref.HeatKey(), ref.Shape)
	ref.Prices = newPriceList(&ref.Settings, ref.Chart)

	// Older holds keep the settings that they were made with, so those charts are needed too.
	ref.pastLists = make(pastPrices, len(ref.past))
	ref.pastCharts = make([]*chart.Index, len(ref.past))
	for i := range ref.past {
		ref.pastCharts[i], err = c.Charts.Numbered(ref.Group, ref.past[i].Chart, ref.past[i].Plan)
		if err != nil {
			return nil, err
		}
	}

	// Publish the event.
	actual, _ := c.events.LoadOrStore(ref.ID, ref)
	ref = actual.(*Event)
	c.byNo.Store(Key{ref.Group, ref.No}, ref)
	if err := c.Ready(); err != nil { // the engine may have called Forget in the meantime
		c.Forget()
		return nil, err
	}
	return ref, nil
}

// readFromGroup reads the event's settings and constants from its group. It sets secret and eras, which make the event's ciphers.
func (ref *Event) readFromGroup(secret *[32]byte, eras *[]inventory.Era) error {
	found := false
	deleted := false
	var meta []byte
	if err := ref.Replicas.Reader(ref.Group).ViewOffice(func(o *boxoffice.Office) {
		s := o.Seats()
		_, deleted = s.FindDeleted(ref.ID, ref.Nonce)
		if deleted {
			return
		}
		ref.No, found = s.Find(ref.ID)
		if found {
			ev := s.Head(ref.No)
			ref.Evicted = o.Archived(ref.No)
			ref.hasVoucherList = o.VoucherEntries(ref.No) > 0
			meta = ev.Meta()
			ref.Version = o.SettingsVersion(ref.No)
			ref.past = o.PastSettings(ref.No)
			ref.RawEpoch = ev.Epoch()
			ref.ChartSum = ev.Chart()
			ref.PlanSum = ev.PlanSum()
			ref.Created = ev.CreatedAt()
			ref.Offsale = ev.OffsaleAt()
			*secret = ev.Secret()
			*eras = ev.Eras()
		}
	}); err != nil {
		return err
	}

	if deleted {
		return unknownEvent(ref.ID)
	}
	if !found {
		return fmt.Errorf("%w: %s", replicas.ErrNotHere, ref.ID)
	}
	ref.Epoch, ref.ChartSHA = hex.EncodeToString(ref.RawEpoch[:]), hex.EncodeToString(ref.ChartSum[:])
	var err error
	ref.Settings, err = settings.Read(ref.ID, meta)
	return err
}

// findOverrides sets OverridesVouchers if a voucher code in the event's settings is also in its separate list of vouchers.
func (ref *Event) findOverrides() error {
	if len(ref.Settings.Vouchers) == 0 || !ref.hasVoucherList {
		return nil
	}
	g := ref.Replicas.Reader(ref.Group)
	defer g.Pin(ref.No)()
	return g.ViewOffice(func(o *boxoffice.Office) {
		for code := range ref.Settings.Vouchers {
			_, ref.OverridesVouchers = o.Voucher(ref.No, code)
			if ref.OverridesVouchers {
				return
			}
		}
	})
}

// ChartSum returns the SHA-256 of a chart, found by its id and, if given, its hash in hex.
func (c *Catalog) ChartSum(ctx context.Context, chartID, hexSum string) (sum [32]byte, err error) {
	if err := c.Ready(); err != nil {
		return sum, err
	}
	return c.Charts.Find(ctx, chartID, hexSum)
}
