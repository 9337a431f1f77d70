package directory

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
)

var (
	// ErrUnknownChart means that the directory does not have the chart, or has only some of its chunks.
	ErrUnknownChart = errors.New("usher: no such chart")
	// ErrForeignChart means that the chart's id belongs to a venue that the caller does not have.
	ErrForeignChart = errors.New("usher: the chart belongs to another venue")
	// ErrChartInUse means that an event is on the chart.
	ErrChartInUse = errors.New("usher: an event is on the chart")
	// ErrChartReplaced means that the chart's current version is not the one that a command is to replace.
	ErrChartReplaced = errors.New("usher: the chart was stored or deleted by another request")
)

// ChartVersion is a chart document that has, or once had, a chart id. Documents are stored by their sum, a SHA-256.
type ChartVersion struct {
	ChartID string
	Sum     [32]byte
	Venue   string // empty if a caller with all venues or an older release stored it
	// StoredAt is in unix ms of log time. It is 0 unless the NameChart was Dated.
	StoredAt int64
}

var opChartVersion = opcode.Define[ChartVersion](opcode.Op{Number: 204, Since: shard.DesignerVersion, SnapshotOnly: true})

func (*ChartVersion) Op() *opcode.Op { return opChartVersion }

// Fields encodes or decodes the command.
func (v *ChartVersion) Fields(f *fields.Fields) {
	f.Text(&v.ChartID, math.MaxUint8)
	f.Raw(v.Sum[:])
	f.Text(&v.Venue, math.MaxUint8)
	f.I64(&v.StoredAt)
}

// Chart returns a chart's document, or nil if it is missing or incomplete.
func (d *Directory) Chart(sum [32]byte) *shard.Chart {
	if c := d.charts.Get(sum); c != nil && c.Complete() {
		return c
	}
	return nil
}

// Document returns a document even if it is incomplete, or nil if there is none.
func (d *Directory) Document(sum [32]byte) *shard.Chart { return d.charts.Get(sum) }

// ChartNamed returns the sum of the chart that has the id now.
func (d *Directory) ChartNamed(chartID string) (sum [32]byte, ok bool) {
	at := d.byName[chartID]
	if len(at) == 0 {
		return sum, false
	}
	return d.names[at[len(at)-1]].Sum, true
}

// ChartVersions returns the distinct versions of a chart, the latest first. Errors: ErrForeignChart, ErrUnknownChart. Read-only.
func (d *Directory) ChartVersions(chartID string, by Scope) (versions []ChartVersion, err error) {
	if _, err := d.ownChart(chartID, by); err != nil {
		return nil, err
	}
	seen := make(map[[32]byte]bool)
	for _, i := range slices.Backward(d.byName[chartID]) {
		if v := d.names[i]; !seen[v.Sum] {
			seen[v.Sum] = true
			versions = append(versions, v)
		}
	}
	if len(versions) == 0 {
		return nil, fmt.Errorf("%w: %s", ErrUnknownChart, chartID)
	}
	return versions, nil
}

// HasChartVersion reports whether sum is a version of chartID, even a deleted one that an event still uses.
func (d *Directory) HasChartVersion(chartID string, sum [32]byte) bool {
	if slices.ContainsFunc(d.byName[chartID], func(i int) bool { return d.names[i].Sum == sum }) {
		return true
	}
	return d.Chart(sum) != nil && slices.ContainsFunc(d.events, func(l *Listed) bool {
		return slices.ContainsFunc(l.Charts, func(u ChartUse) bool { return u.ChartID == chartID && u.Sum == sum })
	})
}

// chartOwners is the set of venues with a dot in their ids. A chart id belongs to the longest venue that equals it, or precedes a
// dot in it, regardless of the order in which they appeared. So "arena.berlin.seated" belongs to arena.berlin if there is such a
// venue, and otherwise to arena.
type chartOwners map[string]bool

func (d *Directory) chartOwners(by Scope) chartOwners {
	owners := make(chartOwners)
	add := func(venues ...string) {
		for _, v := range venues {
			if strings.Contains(v, ".") {
				owners[v] = true
			}
		}
	}
	add(by...)
	for _, k := range d.ring.keys {
		add(k.Venues...)
	}
	for i := range d.names {
		add(d.names[i].Venue)
	}
	for _, r := range d.drafts {
		add(r.Venue)
	}
	for venue := range d.byVenue {
		add(venue)
	}
	for venue := range d.quotas {
		add(venue)
	}
	return owners
}

func (o chartOwners) of(chartID string) string {
	for {
		dot := strings.LastIndexByte(chartID, '.')
		if dot < 0 || o[chartID] {
			return chartID
		}
		chartID = chartID[:dot]
	}
}

// OwnsChart reports whether a chart's id belongs to one of a caller's venues. Read-only.
func (d *Directory) OwnsChart(chartID string, by Scope) bool {
	return by.has(d.chartOwners(by).of(chartID))
}

// OwnedCharts returns the current versions of the charts that a caller's venues own, in no order. Read-only.
func (d *Directory) OwnedCharts(by Scope) (current []ChartVersion) {
	owners := d.chartOwners(by)
	for id, at := range d.byName {
		if len(at) > 0 && by.has(owners.of(id)) {
			current = append(current, d.names[at[len(at)-1]])
		}
	}
	return current
}

func (d *Directory) ownChart(chartID string, by Scope) (venue string, err error) {
	venue = d.chartOwners(by).of(chartID)
	if !by.has(venue) {
		return "", fmt.Errorf("%w: %s is a chart id of the venue %s", ErrForeignChart, chartID, venue)
	}
	return venue, nil
}

// NameChart makes a document the current version of a chart id. Events keep the chart they were made with.
type NameChart struct {
	ChartID string
	Sum     [32]byte
	By      Scope
	Dated   bool // record the time in ChartVersion.StoredAt
	// Conditional makes it a compare-and-swap: the id's current sum must be If (zero: the id is unused), or already Sum.
	Conditional bool
	If          [32]byte
}

var (
	opNameChart   = opcode.Define[NameChart](opcode.Op{Number: 32, Since: 1})
	opNameChartBy = opcode.Define[NameChart](opcode.Op{Number: 80, Since: shard.IsolationVersion})
	opNameChartIf = opcode.Define[NameChart](opcode.Op{Number: 203, Since: shard.DesignerVersion})
)

// Op returns the oldest op that can carry the fields that are set.
func (c *NameChart) Op() *opcode.Op {
	switch {
	case c.Dated || c.Conditional:
		return opNameChartIf
	case len(c.By) > 0:
		return opNameChartBy
	}
	return opNameChart
}

func (c *NameChart) Fields(f *fields.Fields) {
	fields.Blob(f, fields.Len8, &c.ChartID, math.MaxUint8)
	f.Array(c.Sum[:])
	switch f.Variant() {
	case opNameChartBy.Number:
		c.By.list(f)
		f.Require(len(c.By) > 0, "the caller has no venues")
	case opNameChartIf.Number:
		c.By.list(f)
		f.Flags(&c.Dated, &c.Conditional)
		f.Array(c.If[:])
		f.Require(c.Dated || c.Conditional, "it is neither dated nor conditional")
	}
}

// apply sets out.Count to 1, unless the chart had the id already.
func (c *NameChart) apply(d *Directory, now int64, out *shard.Result) {
	if c.ChartID == "" {
		out.Err = inventory.ErrBadRequest
		return
	}
	if d.Chart(c.Sum) == nil {
		out.Err = ErrUnknownChart
		return
	}

	venue, err := d.RefuseChart(c, d.chartBytes(c.Sum))
	if err != nil {
		refuse(out, err)
		return
	}
	if current, isNamed := d.ChartNamed(c.ChartID); isNamed && current == c.Sum {
		return
	}

	v := ChartVersion{ChartID: c.ChartID, Sum: c.Sum}
	if c.Dated {
		v.StoredAt = now
	}
	if len(c.By) > 0 {
		v.Venue = venue
		if sameSum := func(i int) bool { return d.names[i].Sum == c.Sum }; slices.ContainsFunc(d.byName[c.ChartID], sameSum) {
			d.removeNames(func(old ChartVersion) bool { return old.ChartID == c.ChartID && old.Sum == c.Sum }) // it moves to the end
		}
	}
	d.addName(v)
	out.Count = 1
}

// RefuseChart returns why c would be rejected for a chart of this size, or else the chart's venue. Callers ask before they send
// the document. Errors: ErrForeignChart, ErrChartReplaced, *QuotaError. Read-only.
func (d *Directory) RefuseChart(c *NameChart, bytes int64) (venue string, err error) {
	if len(c.By) == 0 && len(d.quotas) == 0 && !c.Conditional {
		return "", nil
	}
	venue, err = d.ownChart(c.ChartID, c.By)
	if err != nil {
		return "", err
	}
	if current, _ := d.ChartNamed(c.ChartID); c.Conditional && current != c.If && current != c.Sum {
		return "", ErrChartReplaced
	}
	return venue, d.refuseGrowth(venue, c.By, growth{chart: &ChartVersion{ChartID: c.ChartID, Sum: c.Sum}, chartBytes: bytes})
}

// Command returns the command that stands for a version in a snapshot.
func (v *ChartVersion) Command() opcode.Command {
	if v.StoredAt != 0 {
		return v
	}
	c := &NameChart{ChartID: v.ChartID, Sum: v.Sum}
	if v.Venue != "" {
		c.By = Scope{v.Venue}
	}
	return c
}

// RestoreName is like RestoreVersion, for a version without a time.
func (d *Directory) RestoreName(c *NameChart) bool {
	return len(c.By) <= 1 && d.RestoreVersion(ChartVersion{ChartID: c.ChartID, Sum: c.Sum, Venue: strings.Join(c.By, "")})
}

// RestoreVersion adds a version from a snapshot, or returns false if it is invalid.
func (d *Directory) RestoreVersion(v ChartVersion) bool {
	if v.ChartID == "" || d.Chart(v.Sum) == nil {
		return false
	}
	d.addName(v)
	return true
}

func (d *Directory) addName(v ChartVersion) {
	d.byName[v.ChartID] = append(d.byName[v.ChartID], len(d.names))
	d.names = append(d.names, v)
	d.named[v.Sum] = true
}

// removeNames makes a new list, because a snapshot in progress may still read the old one.
func (d *Directory) removeNames(remove func(ChartVersion) bool) {
	old := d.names
	d.names = make([]ChartVersion, 0, len(old))
	clear(d.byName)
	clear(d.named)
	for _, v := range old {
		if !remove(v) {
			d.addName(v)
		}
	}
}

// DeleteChart removes all versions of a chart and its draft, and frees its id.
type DeleteChart struct {
	ChartID string
	By      Scope
	// OldVersions keeps the draft, the current version, and those that events are on.
	OldVersions bool
	Key         [16]byte // hash of the request's idempotency key; zero: none
}

var opDeleteChart = opcode.Define[DeleteChart](opcode.Op{Number: 82, Since: shard.IsolationVersion})

func (*DeleteChart) Op() *opcode.Op { return opDeleteChart }

func (c *DeleteChart) Fields(f *fields.Fields) {
	fields.Blob(f, fields.Len8, &c.ChartID, math.MaxUint8)
	c.By.list(f)
	f.Flags(&c.OldVersions)
	f.Array(c.Key[:])
}

// apply deletes the chart. Another organizer's event does not block the deletion, or that organizer could keep the caller from
// freeing quota. The document then stays for that event, and counts towards its venue's quota. Errors: ErrForeignChart,
// ErrUnknownChart, ErrChartInUse.
func (c *DeleteChart) apply(d *Directory, now int64, out *shard.Result) {
	out.Replayed = d.HasDeleted(now, c.Key)
	if out.Replayed {
		return
	}

	venue, err := d.ownChart(c.ChartID, c.By)
	if err != nil {
		out.Err = err
		return
	}
	current, exists := d.ChartNamed(c.ChartID)
	var draft *Draft
	if !c.OldVersions {
		draft = d.drafts[c.ChartID]
	}
	if !exists && draft == nil {
		out.Err = fmt.Errorf("%w: %s", ErrUnknownChart, c.ChartID)
		return
	}
	keep, err := c.versionsToKeep(d, current)
	if err != nil {
		out.Err = err
		return
	}

	var removedSums shard.Sums
	d.removeNames(func(v ChartVersion) bool {
		if v.ChartID != c.ChartID || keep[v.Sum] {
			return false
		}
		removedSums = append(removedSums, v.Sum)
		return true
	})
	deletion := Deletion{Venue: venue, Key: c.Key, At: now}
	if draft != nil {
		delete(d.drafts, c.ChartID)
		removedSums = append(removedSums, draft.sums()...)
		deletion.Epoch = draft.Origin // so that a late retry of the draft's first save does not bring it back
	}
	d.charts.Drop(d.unused(removedSums)...)
	// Recording a deletion that removes nothing would let a caller add records without limit.
	if len(removedSums) > 0 {
		d.addDeletion(deletion)
	}
}

func (c *DeleteChart) versionsToKeep(d *Directory, current [32]byte) (map[[32]byte]bool, error) {
	keep := make(map[[32]byte]bool)
	if c.OldVersions {
		keep[current] = true
	}
	for _, event := range d.events {
		for _, use := range event.Charts {
			if use.ChartID != c.ChartID || !c.By.has(event.Venue()) {
				continue
			}
			if !c.OldVersions {
				return nil, fmt.Errorf("%w: %s", ErrChartInUse, event.ID)
			}
			keep[use.Sum] = true
		}
	}
	return keep, nil
}

// DropCharts removes the documents that failed uploads, saves and creations have left, unless they are in use.
type DropCharts struct{ Sums shard.Sums }

var opDropCharts = opcode.Define[DropCharts](opcode.Op{Number: 83, Since: shard.IsolationVersion})

func (*DropCharts) Op() *opcode.Op            { return opDropCharts }
func (c *DropCharts) Fields(f *fields.Fields) { c.Sums.Fields(f) }

func (c *DropCharts) apply(d *Directory, _ int64, _ *shard.Result) {
	d.charts.Drop(d.unused(slices.Clone(c.Sums))...)
}

// UnusedCharts returns the documents that no id, event or draft needs, including fresh uploads that a command may be about to
// use. Read-only.
func (d *Directory) UnusedCharts() shard.Sums { return d.unused(d.charts.Sums()) }

func (d *Directory) unused(sums shard.Sums) shard.Sums {
	free := make(map[[32]byte]bool, len(sums))
	for _, sum := range sums {
		free[sum] = !d.named[sum]
	}
	for _, draft := range d.drafts {
		delete(free, draft.Design.Sum)
		delete(free, draft.Pictures.Sum)
	}
	for _, event := range d.events {
		for _, use := range event.Charts {
			delete(free, use.Sum)
			delete(free, use.Plan)
		}
	}
	return slices.DeleteFunc(sums, func(sum [32]byte) bool { return !free[sum] })
}
