package directory

import (
	"math"
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
)

// Footprint is what an event takes of its venue's quota. Events change in their groups, so a change that makes one grow is
// preceded by a Reserve. The group's leader later reports the real size with Measure, which releases what a failed change has
// reserved.
type Footprint struct {
	// Version is the version of the event's settings that was measured or, for a reservation, the one before the change.
	Version  uint32
	Seats    uint32
	Settings uint32     // the size of the settings in bytes, including earlier prices
	Archived bool       // the event is not in memory
	Charts   []ChartUse // replaced, never changed
}

// ChartUse is a chart that an event needs.
type ChartUse struct {
	ChartID   string   // empty: the event has left the chart, and keeps it for the prices of earlier holds
	Sum, Plan [32]byte // hashes of the chart's document and of its seating plan
	Changed   bool     // the event has moved to the chart, so its seats have their own numbers and their own index
}

// chartLists lets events share equal values of Footprint.Charts, which consecutive events mostly have. Otherwise these lists
// would be a tenth of the memory that ended events take.
type chartLists struct {
	recent [32][]ChartUse
	next   int
}

func (c *chartLists) share(charts []ChartUse) []ChartUse {
	for _, known := range c.recent {
		if slices.Equal(known, charts) {
			return known
		}
	}
	charts = slices.Clone(charts)
	c.recent[c.next] = charts
	c.next = (c.next + 1) % len(c.recent)
	return charts
}

// maxChartUses is above boxoffice.MaxPastSettings, and keeps a Footprint within a command.
const maxChartUses = 1_200

func (p *Footprint) list(f *fields.Fields) {
	f.U32(&p.Version)
	f.U32(&p.Seats)
	f.U32(&p.Settings)
	fields.List(f, &p.Charts, maxChartUses, func(f *fields.Fields, u *ChartUse) {
		f.Text(&u.ChartID, math.MaxUint8)
		f.Raw(u.Sum[:])
		f.Raw(u.Plan[:])
		f.Bool(&u.Changed)
	})
	f.Bool(&p.Archived)
}

// Covers reports whether p has at least as much of everything as other, which must not be archived.
func (p *Footprint) Covers(other *Footprint) bool {
	if p.Archived {
		return false
	}
	return p.Seats >= other.Seats && p.Settings >= other.Settings && len(p.lacks(other)) == 0
}

func (p *Footprint) lacks(other *Footprint) []ChartUse {
	return slices.DeleteFunc(slices.Clone(other.Charts), func(u ChartUse) bool { return slices.Contains(p.Charts, u) })
}

// EventFootprint is the footprint of one event.
type EventFootprint struct {
	ID        string
	Placement [16]byte // the event's nonce
	Footprint
}

func (e *EventFootprint) list(f *fields.Fields) {
	f.Text(&e.ID, inventory.MaxEventIDLen)
	f.Raw(e.Placement[:])
	e.Footprint.list(f)
}

// Reserve raises an event's footprint to at least the given one, before a change of its settings or its chart.
type Reserve struct {
	EventFootprint
	By Scope
}

var opReserve = opcode.Define[Reserve](opcode.Op{Number: 86, Since: shard.IsolationVersion})

func (*Reserve) Op() *opcode.Op { return opReserve }

// Fields encodes or decodes the command.
func (c *Reserve) Fields(f *fields.Fields) {
	c.EventFootprint.list(f)
	c.By.list(f)
}

// maxReservations bounds the charts of changes that are in flight or have failed, for each event.
const maxReservations = 64

// apply is idempotent. Errors: shard.ErrUnknownEvent, ErrUnknownChart, ErrQuotaExceeded, and ErrConflict if too many changes are
// in flight.
func (c *Reserve) apply(d *Directory, now int64, out *shard.Result) {
	present := d.Listed(c.ID)
	if present == nil || present.Nonce != c.Placement {
		out.Err = shard.ErrUnknownEvent
		return
	}

	next := *present
	next.Footprint = Footprint{
		Version: max(present.Version, c.Version), Seats: max(present.Seats, c.Seats), Settings: max(present.Settings, c.Settings),
		Charts: slices.Concat(present.Charts, present.lacks(&c.Footprint)),
	}
	next.ReservedAt = now
	next.measured = true

	// Each unfinished change may have added a chart with an id, so only those count towards maxReservations.
	named := 0
	for _, u := range next.Charts {
		if u.ChartID != "" {
			named++
		}
	}
	switch {
	case slices.ContainsFunc(c.Charts, func(u ChartUse) bool { return d.Chart(u.Sum) == nil }):
		out.Err = ErrUnknownChart
	case named > maxReservations || len(next.Charts) > maxChartUses:
		out.Err = ErrConflict
	default:
		refuse(out, d.refuseGrowth(present.Venue(), c.By, growth{event: &next}))
	}
	if out.Err == nil {
		d.replace(&next)
	}
}

// ReservedFor is how long a reservation lasts if its change does not reach the event's group, in ms.
const ReservedFor = 60_000

// Accepts reports whether a footprint that was measured at a version of the event's settings should replace the present one.
func (l *Listed) Accepts(now int64, version uint32) bool {
	if version != l.Version {
		return version > l.Version
	}
	// The measurement may be from before the change, and must not undo its reservation.
	return l.ReservedAt == 0 || l.ReservedAt+ReservedFor <= now
}

// Measure sets the footprints of events to what their group has, whatever the quotas are.
type Measure struct{ Events []EventFootprint }

// MaxMeasured is how many events a Measure can have.
const MaxMeasured = 256

var opMeasure = opcode.Define[Measure](opcode.Op{Number: 87, Since: shard.IsolationVersion})

func (*Measure) Op() *opcode.Op { return opMeasure }

func (c *Measure) Fields(f *fields.Fields) {
	fields.List(f, &c.Events, MaxMeasured, func(f *fields.Fields, e *EventFootprint) { e.list(f) })
}

func (c *Measure) apply(d *Directory, now int64, _ *shard.Result) {
	var changed []*Listed
	for _, e := range c.Events {
		if event := d.Listed(e.ID); event != nil && event.Nonce == e.Placement && event.Accepts(now, e.Version) {
			next := *event
			next.Footprint = e.Footprint
			next.ReservedAt = 0
			next.measured = true
			next.Charts = d.chartLists.share(e.Charts)
			changed = append(changed, &next)
		}
	}
	d.replace(changed...)
}

// StoredFootprint stores in a snapshot a footprint other than the one that follows from the event's placement.
type StoredFootprint struct {
	EventFootprint
	ReservedAt int64
}

var opStoredFootprint = opcode.Define[StoredFootprint](opcode.Op{Number: 88, Since: shard.IsolationVersion, SnapshotOnly: true})

func (*StoredFootprint) Op() *opcode.Op { return opStoredFootprint }

func (r *StoredFootprint) Fields(f *fields.Fields) {
	r.EventFootprint.list(f)
	f.I64(&r.ReservedAt)
}

// StoredFootprint returns the event's record for a snapshot, or nil if it needs none.
func (l *Listed) StoredFootprint() *StoredFootprint {
	if !l.measured {
		return nil
	}
	return &StoredFootprint{EventFootprint{l.ID, l.Nonce, l.Footprint}, l.ReservedAt}
}

// RestoreFootprint sets a footprint from a snapshot. It returns false if there is no such event.
func (d *Directory) RestoreFootprint(r *StoredFootprint) bool {
	event := d.Listed(r.ID)
	if event == nil || event.Nonce != r.Placement {
		return false
	}

	count(d.totals, event, -1)
	d.eventsSum -= event.sum()
	// Nobody else refers to the summary yet, so it can be changed.
	event.Footprint = r.Footprint
	event.ReservedAt = r.ReservedAt
	event.measured = true
	event.Charts = d.chartLists.share(r.Charts)
	d.eventsSum += event.sum()
	count(d.totals, event, 1)
	return true
}
