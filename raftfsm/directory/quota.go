package directory

import (
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/klauspost/compress/zstd"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/opcode"
)

// This file enforces the quotas of venues. A limit that an admin has set for a venue applies to every caller. The default applies
// only to callers who are limited to some venues, and all these venues share it: a key of a hundred venues gets no more memory
// than a key of one. Throughout, by lists the caller's venues, and is empty for a caller who has all of them.
//
// A chart is stored under its sum, a hash of its document. A chart id names a sequence of such documents, its versions.

// Resource is what a quota limits. The numbers are in the log.
type Resource uint8

// The resources. The first three leave out archived events, which have been moved from memory to disk.
const (
	Events Resource = iota
	Seats
	SettingsBytes
	Charts     // versions and drafts
	ChartBytes // of canonical JSON, and of drafts' documents
	Deletions  // in the last 24 hours. Each leaves a small record, so at this limit nothing new is accepted
	Resources  // the number of resources
)

var resourceNames = [Resources]string{"events", "seats", "settings_bytes", "charts", "chart_bytes", "deletions"}

// String returns the resource's name in the API.
func (r Resource) String() string { return resourceNames[r] }

// Amounts holds a number for each resource.
type Amounts [Resources]int64

// Defaults are the limits of a venue without its own. Replicas must agree on them, so a change needs a new cluster version.
var Defaults = Amounts{Events: 5_000, Seats: 10_000_000, SettingsBytes: 32 << 20, Charts: 2_000, ChartBytes: 128 << 20, Deletions: 10_000}

// Special values of a limit: Default selects the one in Defaults, and Unchanged makes SetQuota keep the present one.
const (
	Default   = -1
	Unchanged = -2
)

var allDefault = Amounts{Default, Default, Default, Default, Default, Default}

// ErrQuotaExceeded is wrapped by a *QuotaError.
var ErrQuotaExceeded = errors.New("usher: a quota is exceeded")

// QuotaError says which quota a command would exceed.
type QuotaError struct {
	Resource     Resource
	Limit, Total int64 // Total is what there would be after the command
}

func (e *QuotaError) Error() string {
	return fmt.Sprintf("%v: %s would be %d, and the limit is %d", ErrQuotaExceeded, e.Resource, e.Total, e.Limit)
}

func (*QuotaError) Unwrap() error { return ErrQuotaExceeded }

// refuse writes an error, which may be nil, to a command's result. The numbers of a QuotaError travel in three fields of the
// result that reach other nodes. QuotaErrorOf reads them back.
func refuse(out *shard.Result, err error) {
	out.Err = err
	if e, ok := errors.AsType[*QuotaError](err); ok {
		out.Number = uint32(e.Resource)
		out.Token = uint64(e.Limit)
		out.Version = uint64(e.Total)
	}
}

// QuotaErrorOf returns the error of a command that was rejected with ErrQuotaExceeded, perhaps on another node.
func QuotaErrorOf(res *shard.Result) *QuotaError {
	return &QuotaError{Resource(res.Number), int64(res.Token), int64(res.Version)}
}

// SetQuota sets the limits of a venue. What the venue has already stays, even if it is more.
type SetQuota struct {
	Venue  string
	Limits Amounts
}

var opSetQuota = opcode.Define[SetQuota](opcode.Op{Number: 89, Since: shard.IsolationVersion})

func (*SetQuota) Op() *opcode.Op { return opSetQuota }

// Fields encodes the command for the log, or decodes it, depending on f.
func (c *SetQuota) Fields(f *fields.Fields) {
	fields.Blob(f, fields.Len8, &c.Venue, math.MaxUint8)
	for r := range c.Limits {
		f.I64(&c.Limits[r])
		f.Require(c.Limits[r] >= Unchanged, "a limit is negative")
	}
}

// apply sets the venue's limits. It is idempotent.
func (c *SetQuota) apply(d *Directory, _ int64, _ *shard.Result) {
	limits := d.Limits(c.Venue)
	for r, limit := range c.Limits {
		if limit != Unchanged {
			limits[r] = limit
		}
	}
	d.quotas[c.Venue] = limits
	if limits == allDefault {
		delete(d.quotas, c.Venue)
	}
}

// Limits returns the limits that were set for a venue, and Default for the others.
func (d *Directory) Limits(venue string) Amounts {
	if limits, ok := d.quotas[venue]; ok {
		return limits
	}
	return allDefault
}

// Limited reports whether any quota binds a caller at a venue.
func (d *Directory) Limited(venue string, by Scope) bool {
	return len(by) > 0 || d.Limits(venue) != allDefault
}

func (d *Directory) freezeQuotas() (all []SetQuota) {
	for _, venue := range slices.Sorted(maps.Keys(d.quotas)) {
		all = append(all, SetQuota{venue, d.quotas[venue]})
	}
	return all
}

// Usage returns two amounts: own is what the venue itself uses, and counted is what is compared with its limits. The venues of a
// caller share the default limits, so counted can include the use of the caller's other venues. Read-only.
func (d *Directory) Usage(venue string, by Scope) (own, counted Amounts) {
	const withCharts = true
	return d.usage(venue, by, growth{}, withCharts)
}

// growth is what a command would add. A *Listed is the directory's summary of an event.
type growth struct {
	event      *Listed       // a new event, or a replacement of the event with its id
	chart      *ChartVersion // a new chart version
	chartBytes int64         // the size of that chart
	draft      *Draft        // a new draft, or a replacement of the draft with its chart id
}

// refuseGrowth returns a *QuotaError if something would grow beyond its limit.
func (d *Directory) refuseGrowth(venue string, by Scope, g growth) error {
	if !d.Limited(venue, by) {
		return nil
	}

	// Compute the usage without and with the growth.
	withCharts := d.mayAddCharts(g)
	_, before := d.usage(venue, by, growth{}, withCharts)
	_, after := d.usage(venue, by, g, withCharts)
	if after[Events] > before[Events] || after[Charts] > before[Charts] {
		after[Deletions]++ // reserve room for the record of its later deletion
	}

	// Only a resource that grows can be refused, so a venue that is over one limit can still use the others.
	for r, limit := range d.Limits(venue) {
		if limit == Default && len(by) > 0 {
			limit = Defaults[r]
		}
		if limit != Default && after[r] > before[r] && after[r] > limit {
			return &QuotaError{Resource(r), limit, after[r]}
		}
	}
	return nil
}

// mayAddCharts reports whether a growth can raise Charts or ChartBytes. If it cannot, the costly count of charts is skipped.
//
// An event's charts count against the quota in two cases. One is a chart that the event has switched to after its creation
// (Changed). The other is a chart that no longer has an id (it is missing from d.named), and stays in memory only for events. So a
// new event adds nothing unless one of its charts is of these kinds. An update of an event adds nothing if the event has never
// switched charts, and does not do so now.
func (d *Directory) mayAddCharts(g growth) bool {
	if g.event == nil {
		return true
	}
	if old := d.Listed(g.event.ID); old != nil {
		return !slices.Equal(old.Charts, g.event.Charts) || slices.ContainsFunc(old.Charts, func(u ChartUse) bool { return u.Changed })
	}
	return slices.ContainsFunc(g.event.Charts, func(u ChartUse) bool { return u.Changed || !d.named[u.Sum] })
}

// count adds an event to its venue's totals, or with the sign −1 removes it.
func count(totals map[string]Amounts, l *Listed, sign int64) {
	sum := totals[l.Venue()]
	sum.addEvent(l, sign)
	totals[l.Venue()] = sum
	if sum == (Amounts{}) {
		delete(totals, l.Venue())
	}
}

// addEvent adds an event's amounts, or with the sign −1 subtracts them. An archived or nil event counts for nothing.
func (a *Amounts) addEvent(l *Listed, sign int64) {
	if l != nil && !l.Archived {
		a[Events] += sign
		a[Seats] += sign * int64(l.Seats)
		a[SettingsBytes] += sign * int64(l.Settings)
	}
}

// usage returns what a venue would use after the growth g, and what would count against its limits. It counts Charts and
// ChartBytes only if withCharts is true, since that takes a walk through all charts and the venues' events.
func (d *Directory) usage(venue string, by Scope, g growth, withCharts bool) (own, counted Amounts) {
	// Tally the venue, and each of the caller's venues.
	tallies := map[string]*tally{venue: {Amounts: d.totals[venue]}}
	for _, v := range by {
		tallies[v] = &tally{Amounts: d.totals[v]}
	}
	if g.event != nil {
		tallies[venue].addEvent(d.Listed(g.event.ID), -1) // the event that is replaced, if any
		tallies[venue].addEvent(g.event, 1)
	}
	if withCharts {
		d.tallyCharts(tallies, by, g)
		d.tallyEventCharts(tallies, g)
	}
	for _, r := range d.recentDeletions(d.time) {
		if t := tallies[r.Venue]; t != nil {
			t.Amounts[Deletions]++
		}
	}

	// Another venue counts towards a resource if both venues have the default limit for it.
	limits := d.Limits(venue)
	own = tallies[venue].Amounts
	for v, t := range tallies {
		for r, limit := range d.Limits(v) {
			sharesDefault := limit == Default && limits[r] == Default
			if v == venue || sharesDefault {
				counted[r] += t.Amounts[r]
			}
		}
	}
	return own, counted
}

// tally adds up what one venue uses.
type tally struct {
	Amounts
	seen map[tallied]bool
}

// tallied is something that counts once for a venue: a version by its id and sum, or the bytes of a chart or a plan by its sum.
type tallied struct {
	chartID string
	sum     [32]byte
}

// addOnce adds n to a resource, unless what has been counted already.
func (t *tally) addOnce(what tallied, r Resource, n int64) {
	if t.seen == nil {
		t.seen = make(map[tallied]bool)
	}
	if !t.seen[what] {
		t.seen[what] = true
		t.Amounts[r] += n
	}
}

// tallyCharts counts the charts and drafts that the venues own.
func (d *Directory) tallyCharts(tallies map[string]*tally, by Scope, g growth) {
	// A chart id belongs to the longest known venue that it begins with, so make the tallied venues known too.
	owners := d.chartOwners(by)
	for v := range tallies {
		owners[v] = owners[v] || strings.Contains(v, ".")
	}

	// Count the chart versions, including a new one.
	add := func(v *ChartVersion, bytes func() int64) {
		if t := tallies[owners.of(v.ChartID)]; t != nil {
			t.addOnce(tallied{v.ChartID, v.Sum}, Charts, 1)
			t.addOnce(tallied{sum: v.Sum}, ChartBytes, bytes())
		}
	}
	for i := range d.names {
		add(&d.names[i], func() int64 { return d.chartBytes(d.names[i].Sum) })
	}
	if g.chart != nil {
		add(g.chart, func() int64 { return g.chartBytes })
	}

	// Count the drafts. A new draft takes over from the one that it replaces.
	addDraft := func(r *Draft) {
		if t := tallies[owners.of(r.ChartID)]; t != nil {
			t.Amounts[Charts]++
			t.Amounts[ChartBytes] += r.bytes()
		}
	}
	for id, r := range d.drafts {
		if g.draft == nil || id != g.draft.ChartID {
			addDraft(r)
		}
	}
	if g.draft != nil {
		addDraft(g.draft)
	}
}

// tallyEventCharts counts the charts that are in memory only for the sake of the venues' events.
func (d *Directory) tallyEventCharts(tallies map[string]*tally, g growth) {
	for v, t := range tallies {
		for _, id := range d.byVenue[v] {
			if g.event == nil || id != g.event.ID {
				t.addChartsOf(d, d.Listed(id), g)
			}
		}
	}
	if g.event != nil {
		tallies[g.event.Venue()].addChartsOf(d, g.event, g)
	}
}

// addChartsOf counts the memory that an event's charts take beyond what tallyCharts has counted. A chart without an id counts here,
// unless the growth g is about to give it one. A chart that the event has moved to needs an index of its own, which counts as much
// as the chart, once for each seating plan.
func (t *tally) addChartsOf(d *Directory, l *Listed, g growth) {
	for _, use := range l.Charts {
		isAboutToBeNamed := g.chart != nil && g.chart.Sum == use.Sum
		if !d.named[use.Sum] && !isAboutToBeNamed {
			t.addOnce(tallied{sum: use.Sum}, ChartBytes, d.chartBytes(use.Sum))
		}
		if use.Changed && !l.Archived {
			t.addOnce(tallied{sum: use.Plan}, ChartBytes, d.chartBytes(use.Sum))
		}
	}
}

// chartBytes returns the size of a chart's canonical JSON, to which its memory is proportional. The size is read from
// the zstd header of the document.
func (d *Directory) chartBytes(sum [32]byte) int64 {
	c := d.Chart(sum)
	if c == nil {
		return 0
	}
	var h zstd.Header
	if h.Decode(c.Data) != nil || !h.HasFCS { // FCS is the frame content size: the size before compression
		return int64(c.Size)
	}
	return int64(min(h.FrameContentSize, math.MaxInt32))
}
