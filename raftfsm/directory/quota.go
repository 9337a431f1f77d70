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

// Resource is what a quota limits. The numbers are in the log.
type Resource uint8

// The resources. The first three leave out archived events.
const (
	Events Resource = iota
	Seats
	SettingsBytes
	Charts     // versions and drafts
	ChartBytes // of canonical JSON, and of drafts' documents
	Deletions  // in the last 24 hours. Each leaves a small record, so at this limit nothing new is accepted
	Resources
)

var resourceNames = [Resources]string{"events", "seats", "settings_bytes", "charts", "chart_bytes", "deletions"}

func (r Resource) String() string { return resourceNames[r] }

// Amounts holds a number for each resource.
type Amounts [Resources]int64

// Defaults are the limits of a venue without its own, and bind only callers with a Scope. A caller's venues share them, so that a
// key of a hundred venues gets no more memory than a key of one. Replicas must agree on them, so a change needs a new cluster
// version.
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

// refuse writes err, which may be nil, to out. The numbers of a QuotaError travel in fields that reach other nodes: see QuotaErrorOf.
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

// SetQuota sets the limits of a venue, which bind every caller. What the venue has already stays, even if it is more.
type SetQuota struct {
	Venue  string
	Limits Amounts
}

var opSetQuota = opcode.Define[SetQuota](opcode.Op{Number: 89, Since: shard.IsolationVersion})

func (*SetQuota) Op() *opcode.Op { return opSetQuota }

// Fields encodes or decodes the command.
func (c *SetQuota) Fields(f *fields.Fields) {
	fields.Blob(f, fields.Len8, &c.Venue, math.MaxUint8)
	for r := range c.Limits {
		f.I64(&c.Limits[r])
		f.Require(c.Limits[r] >= Unchanged, "a limit is negative")
	}
}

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

// Usage returns what the venue itself uses, and what counts against its limits, which can include the caller's other venues: see
// Defaults. Read-only.
func (d *Directory) Usage(venue string, by Scope) (own, counted Amounts) {
	const withCharts = true
	return d.usage(venue, by, growth{}, withCharts)
}

// growth is what a command would add. An event or a draft replaces the one with its id.
type growth struct {
	event      *Listed
	chart      *ChartVersion
	chartBytes int64
	draft      *Draft
}

func (d *Directory) refuseGrowth(venue string, by Scope, g growth) error {
	if !d.Limited(venue, by) {
		return nil
	}

	withCharts := d.mayAddCharts(g)
	_, before := d.usage(venue, by, growth{}, withCharts)
	_, after := d.usage(venue, by, g, withCharts)
	if after[Events] > before[Events] || after[Charts] > before[Charts] {
		after[Deletions]++ // reserve room for the record of its later deletion
	}

	// Only a resource that grows is refused, so a venue that is over one limit can still use the others.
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

// mayAddCharts reports whether g can raise Charts or ChartBytes, which are costly to count. An event's chart counts only if the
// event has switched to it, or if it has no id any more.
func (d *Directory) mayAddCharts(g growth) bool {
	if g.event == nil {
		return true
	}
	if old := d.Listed(g.event.ID); old != nil {
		return !slices.Equal(old.Charts, g.event.Charts) || slices.ContainsFunc(old.Charts, func(u ChartUse) bool { return u.Changed })
	}
	return slices.ContainsFunc(g.event.Charts, func(u ChartUse) bool { return u.Changed || !d.named[u.Sum] })
}

func count(totals map[string]Amounts, l *Listed, sign int64) {
	sum := totals[l.Venue()]
	sum.addEvent(l, sign)
	totals[l.Venue()] = sum
	if sum == (Amounts{}) {
		delete(totals, l.Venue())
	}
}

func (a *Amounts) addEvent(l *Listed, sign int64) {
	if l != nil && !l.Archived {
		a[Events] += sign
		a[Seats] += sign * int64(l.Seats)
		a[SettingsBytes] += sign * int64(l.Settings)
	}
}

// usage is like Usage, after the growth g. It leaves out Charts and ChartBytes unless withCharts is true.
func (d *Directory) usage(venue string, by Scope, g growth, withCharts bool) (own, counted Amounts) {
	tallies := map[string]*tally{venue: {Amounts: d.totals[venue]}}
	for _, v := range by {
		tallies[v] = &tally{Amounts: d.totals[v]}
	}
	if g.event != nil {
		tallies[venue].addEvent(d.Listed(g.event.ID), -1)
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

type tally struct {
	Amounts
	seen map[tallied]bool
}

// tallied is something that counts once for a venue: a version by its id and sum, or the bytes of a chart or a plan by its sum.
type tallied struct {
	chartID string
	sum     [32]byte
}

func (t *tally) addOnce(what tallied, r Resource, n int64) {
	if t.seen == nil {
		t.seen = make(map[tallied]bool)
	}
	if !t.seen[what] {
		t.seen[what] = true
		t.Amounts[r] += n
	}
}

func (d *Directory) tallyCharts(tallies map[string]*tally, by Scope, g growth) {
	// The tallied venues may own chart ids too.
	owners := d.chartOwners(by)
	for v := range tallies {
		owners[v] = owners[v] || strings.Contains(v, ".")
	}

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

// tallyEventCharts counts the charts that are in memory only for events.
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

// addChartsOf counts what tallyCharts has not. A chart that the event has moved to needs an index of its own, which counts as
// much as the chart, once for each seating plan.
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

// chartBytes returns the size of a chart's canonical JSON, to which its memory is proportional.
func (d *Directory) chartBytes(sum [32]byte) int64 {
	c := d.Chart(sum)
	if c == nil {
		return 0
	}
	var h zstd.Header
	if h.Decode(c.Data) != nil || !h.HasFCS {
		return int64(c.Size)
	}
	return int64(min(h.FrameContentSize, math.MaxInt32))
}
