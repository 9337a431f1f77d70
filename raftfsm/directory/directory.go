package directory

import (
	"bytes"
	"iter"
	"maps"
	"math"
	"slices"
	"sync/atomic"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
	"github.com/usherhq/usher/shard/table"
)

// Directory is the state of group 0. Methods that change nothing may run concurrently.
type Directory struct {
	nodes  Membership
	groups int   // without group 0
	time   int64 // of the last entry, in unix ms

	charts shard.Charts
	names  []ChartVersion    // all versions, in order of naming; the last of an id is current
	byName map[string][]int  // by chart id: indexes in names
	drafts map[string]*Draft // by chart id

	events    []*Listed // in order of creation
	byID      map[string]int
	load      []int               // by group: the number of events; [0] stays 0
	removed   []uint32            // by group: the number of deleted events
	series    map[string][]string // event ids, in order of creation
	byVenue   map[string][]string // event ids, in order of creation
	quotas    map[string]Amounts  // by venue; only those with a limit of their own
	deletions []Deletion          // recent deletions, the oldest first; never changed in place

	era      Era
	ring     keyring
	sessions sessions
	audit    auditLog
	erasures erasures
	requests requests

	integrations Integrations
	guestSecret  *GuestSecret // nil until needed
	profiles     []*Profile   // sorted by venue; never changed in place
	staff        []*Staff     // in order of creation; never changed in place
	formerStaff  []string     // the ids of the last MaxStaff who were removed; never changed in place
	creations    []Creation   // never changed in place

	chartLists chartLists

	// These fields are derived, so that creating an event needs no scan. Snapshots do not store them.
	totals    map[string]Amounts // by venue: how much of each quota its events use
	named     map[[32]byte]bool  // the sums in names
	eventsSum uint64
	changes   *table.Changes[string]
	// sharedLen is the length of the slice that Events last returned, which callers may still read. replace copies d.events
	// before it writes below this index.
	sharedLen atomic.Int64
}

// New returns the empty directory of a cluster with the given number of shard groups.
func New(groups int) *Directory {
	return &Directory{
		groups: groups, byName: make(map[string][]int), drafts: make(map[string]*Draft), byID: make(map[string]int),
		load: make([]int, groups+1), removed: make([]uint32, groups+1),
		series: make(map[string][]string), byVenue: make(map[string][]string), quotas: make(map[string]Amounts),
		totals: make(map[string]Amounts), named: make(map[[32]byte]bool), changes: new(table.Changes[string]),
	}
}

// PlaceEvent takes an event's id and chooses its group. Once that group has created the event, ActivateEvent follows.
type PlaceEvent struct {
	Series  string // events of one series share a group; empty: none
	ChartID string
	Create  shard.CreateEvent
	By      Scope
	// SeriesNo tells series of one name apart. The directory chooses it, see [Directory.Series].
	SeriesNo uint32
	// Avoid has bit n−1 set if group n has halted. The event goes there only if its series is there, or all groups have halted.
	Avoid uint64
}

var (
	opPlaceEvent = opcode.Define[PlaceEvent](opcode.Op{Number: 33, Since: 1})
	opPlaceRuled = opcode.Define[PlaceEvent](opcode.Op{Number: 35, Since: 1})
	opPlaceUntil = opcode.Define[PlaceEvent](opcode.Op{Number: 45, Since: 6})
	opPlaceBy    = opcode.Define[PlaceEvent](opcode.Op{Number: 81, Since: shard.IsolationVersion})
	opPlaceAvoid = opcode.Define[PlaceEvent](opcode.Op{Number: 104, Since: shard.RecoveryVersion})
)

func (c *PlaceEvent) Op() *opcode.Op {
	switch {
	case c.Avoid != 0:
		return opPlaceAvoid
	case len(c.By) > 0 || c.SeriesNo != 0:
		return opPlaceBy
	case c.Create.OffsaleAt != 0:
		return opPlaceUntil
	case c.Create.HasRules():
		return opPlaceRuled
	}
	return opPlaceEvent
}

// Fields encodes or decodes the command.
func (c *PlaceEvent) Fields(f *fields.Fields) {
	fields.Blob(f, fields.Len8, &c.Series, math.MaxUint8)
	fields.Blob(f, fields.Len8, &c.ChartID, math.MaxUint8)

	withRules := f.Variant() != opPlaceEvent.Number
	withOffsale := f.Variant() == opPlaceUntil.Number
	c.Create.FieldsUpTo(f, withRules, withOffsale)
	if f.Variant() == opPlaceBy.Number || f.Variant() == opPlaceAvoid.Number {
		fields.Fixed64(f, &c.Create.OffsaleAt)
		c.By.list(f)
		fields.Fixed32(f, &c.SeriesNo)
		if f.Variant() == opPlaceAvoid.Number {
			fields.Fixed64(f, &c.Avoid)
		}
		f.Require(c.Op().Number == f.Variant(), "it has no venues, number of a series or groups to avoid")
	}
}

// ActivateEvent notes that the event exists in its group.
type ActivateEvent struct {
	EventID   string
	Placement [16]byte // the event's nonce; zero matches any
}

var (
	opActivateEvent  = opcode.Define[ActivateEvent](opcode.Op{Number: 34, Since: 1})
	opActivatePlaced = opcode.Define[ActivateEvent](opcode.Op{Number: 125, Since: shard.IsolationVersion})
)

func (c *ActivateEvent) Op() *opcode.Op {
	if c.Placement != [16]byte{} {
		return opActivatePlaced
	}
	return opActivateEvent
}

func (c *ActivateEvent) Fields(f *fields.Fields) {
	fields.Blob(f, fields.Len8, &c.EventID, math.MaxUint8)
	if f.Variant() == opActivatePlaced.Number {
		f.Array(c.Placement[:])
		f.Require(c.Placement != [16]byte{}, "the placement is all zeros")
	}
}

// Placement is an event's entry in the directory. It is replaced, never changed.
type Placement struct {
	PlaceEvent
	Group    uint16 // 1…groups
	Active   bool   // its group has created the event
	PlacedAt int64  // unix ms of log time
}

// Placement returns an event's entry, or nil.
func (d *Directory) Placement(eventID string) *Placement {
	if i, ok := d.byID[eventID]; ok {
		return d.events[i].mustPlacement()
	}
	return nil
}

// Listed returns an event's summary, or nil. It never reads the disk.
func (d *Directory) Listed(eventID string) *Listed {
	if i, ok := d.byID[eventID]; ok {
		return d.events[i]
	}
	return nil
}

// Events returns all events in order of creation. The slice must not be written to. Later changes do not affect it.
func (d *Directory) Events() []*Listed {
	d.sharedLen.Store(int64(len(d.events)))
	return slices.Clip(d.events)
}

// Len returns the number of events.
func (d *Directory) Len() int { return len(d.events) }

// EventsIn returns how many events a group has. placed also counts the deleted ones, as shard.MaxEvents does.
func (d *Directory) EventsIn(group int) (events, placed int) { return d.load[group], d.placed(group) }

// Changes lists the ids of the events whose entries were added, replaced or removed. It is for caches.
func (d *Directory) Changes() *table.Changes[string] { return d.changes }

// Venues returns the venues that have an event, in no order.
func (d *Directory) Venues() iter.Seq[string] { return maps.Keys(d.byVenue) }

// EventsAt returns the ids of a venue's events in order of creation. The slice must not be written to, and is valid until the next change.
func (d *Directory) EventsAt(venue string) []string { return d.byVenue[venue] }

// apply returns the event's group in out.Number. Create.Epoch follows from the request, so it tells a retry from another
// creation. Errors: shard.ErrEventExists, shard.ErrEventDeleted, ErrUnknownChart, ErrGroupFull, ErrQuotaExceeded.
func (c *PlaceEvent) apply(d *Directory, now int64, out *shard.Result) {
	if c.Create.ID == "" || len(c.Create.Meta) > inventory.MaxMetaLen {
		out.Err = inventory.ErrBadRequest
		return
	}

	if d.wasDeleted(now, &c.Create) {
		out.Err = shard.ErrEventDeleted
		return
	}
	if placement := d.Placement(c.Create.ID); placement != nil {
		out.Number = uint32(placement.Group)
		out.Replayed = true
		switch {
		case placement.Create.Epoch != c.Create.Epoch:
			out.Err = shard.ErrEventExists
		case !bytes.Equal(placement.Create.Meta, c.Create.Meta):
			out.Err = inventory.ErrIdempotencyMismatch
		}
		return
	}
	if d.Chart(c.Create.Chart) == nil {
		out.Err = ErrUnknownChart
		return
	}

	// Choose the series' group, or else the emptiest. Avoid matters only for this choice, so it is not stored.
	placement := &Placement{PlaceEvent: *c, Group: d.emptiestGroup(c.Avoid), PlacedAt: now}
	placement.Create.Meta = bytes.Clone(c.Create.Meta)
	placement.By = slices.Clone(c.By)
	placement.Avoid = 0
	var first *Listed
	first, placement.SeriesNo = d.FirstOfSeries(c.Series, venueOf(c.Create.ID), c.By)
	if first != nil {
		placement.Group = first.Group
	}

	// Check the limit only once the group has deleted an event. Releases that could not delete events had no such check, and
	// their logs must replay with the same results.
	if d.removed[placement.Group] > 0 && d.placed(int(placement.Group)) >= shard.MaxEvents {
		out.Err = ErrGroupFull
		return
	}

	summary := d.listed(placement)
	refuse(out, d.refuseGrowth(summary.Venue(), c.By, growth{event: summary}))
	if out.Err == nil {
		d.add(summary)
		out.Number = uint32(placement.Group)
	}
}

func (d *Directory) placed(group int) int { return d.load[group] + int(d.removed[group]) }

func (d *Directory) emptiestGroup(avoid uint64) uint16 {
	best := 0
	for g := 1; g <= d.groups; g++ {
		if isAvoided := avoid>>(g-1)&1 != 0; isAvoided {
			continue
		}
		if best == 0 || d.placed(g) < d.placed(best) {
			best = g
		}
	}
	if best == 0 {
		return d.emptiestGroup(0)
	}
	return uint16(best)
}

func (d *Directory) add(event *Listed) {
	d.eventsSum += event.placement.sum() + event.sum()
	d.changes.Add(event.ID)
	d.byID[event.ID] = len(d.events)
	d.events = append(d.events, event)
	d.load[event.Group]++
	count(d.totals, event, 1)
	d.byVenue[event.Venue()] = append(d.byVenue[event.Venue()], event.ID)
	if event.Series != "" {
		d.series[event.Series] = append(d.series[event.Series], event.ID)
	}
}

func (d *Directory) replace(changed ...*Listed) {
	for _, event := range changed {
		at := d.byID[event.ID]
		if int64(at) < d.sharedLen.Load() {
			d.events = slices.Clone(d.events)
			d.sharedLen.Store(0)
		}
		count(d.totals, d.events[at], -1)
		count(d.totals, event, 1)
		d.eventsSum += event.sum() - d.events[at].sum()
		d.changes.Add(event.ID)
		d.events[at] = event
	}
}

// apply is idempotent, and leaves a later event with the same id alone. Errors: shard.ErrUnknownEvent, and shard.ErrEventDeleted
// after a WithdrawEvent.
func (c *ActivateEvent) apply(d *Directory, _ int64, out *shard.Result) {
	l := d.Listed(c.EventID)
	if l == nil || !c.isFor(l) {
		out.Err = shard.ErrUnknownEvent
		return
	}
	if l.Withdrawn {
		out.Err = shard.ErrEventDeleted
		return
	}
	if !l.Active {
		d.setActive(l, true)
	}
}

func (c *ActivateEvent) isFor(l *Listed) bool {
	return c.Placement == [16]byte{} || c.Placement == l.Nonce
}

// setActive replaces an event's summary and placement. An evicted placement is in memory again afterwards.
func (d *Directory) setActive(l *Listed, active bool) {
	p := *l.mustPlacement()
	next := *l
	p.Active = active
	next.Active = active
	next.placement = &p
	next.stored = nil
	d.replace(&next)
}

// Now returns the time of the last entry, in unix milliseconds of log time.
func (d *Directory) Now() int64 { return d.time }

// Advance moves the time forward to that of an entry, and returns it. The time never goes back.
func (d *Directory) Advance(stamp int64) int64 {
	d.time = max(d.time, stamp)
	return d.time
}

// Groups returns the number of groups, group 0 not included.
func (d *Directory) Groups() int { return d.groups }

// Charts returns the number of documents: charts, plans and those of drafts, incomplete ones included.
func (d *Directory) Charts() int { return d.charts.Len() }

// Empty reports whether the directory has no named charts, drafts or events.
func (d *Directory) Empty() bool {
	return len(d.names) == 0 && len(d.drafts) == 0 && len(d.events) == 0
}

// Deactivate notes that the event does not exist in its group any more.
func (d *Directory) Deactivate(eventID string) {
	if l := d.Listed(eventID); l != nil {
		d.setActive(l, false)
	}
}
