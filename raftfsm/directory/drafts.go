package directory

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
)

// The errors of commands about drafts.
var (
	ErrUnknownDraft = errors.New("usher: no such draft")
	ErrDraftChanged = errors.New("usher: the draft was saved or deleted by another request")
)

// MaxDraftText bounds DraftContent.Name and DraftContent.SavedBy, in bytes.
const MaxDraftText = 1000

// DraftDocument refers to a document that is stored like a chart, and sent before the command that needs it. The zero value
// stands for none.
type DraftDocument struct {
	Sum   [32]byte
	Bytes uint32 // before compression
}

// DraftContent is what the chart designer saves of an unfinished chart. The directory interprets only Design and Pictures.
type DraftContent struct {
	Base             [32]byte // the version of the chart that the design began from; zero: none
	Name             string
	Seats            uint32
	Edited           bool
	SavedBy          string
	Design, Pictures DraftDocument
}

func (c *DraftContent) list(f *fields.Fields) {
	f.Raw(c.Base[:])
	f.Text(&c.Name, MaxDraftText)
	f.U32(&c.Seats)
	f.Bool(&c.Edited)
	f.Text(&c.SavedBy, MaxDraftText)
	for _, doc := range []*DraftDocument{&c.Design, &c.Pictures} {
		f.Raw(doc.Sum[:])
		f.U32(&doc.Bytes)
	}
}

func (c *DraftContent) sums() shard.Sums { return shard.Sums{c.Design.Sum, c.Pictures.Sum} }

func (c *DraftContent) bytes() int64 { return int64(c.Design.Bytes) + int64(c.Pictures.Bytes) }

func (d *Directory) hasDocuments(c *DraftContent) bool {
	if d.Chart(c.Design.Sum) == nil {
		return false
	}
	return c.Pictures == DraftDocument{} || d.Chart(c.Pictures.Sum) != nil
}

// Draft is unfinished work on a chart. The chart id need not have a version yet. A Draft is replaced, never changed.
type Draft struct {
	ChartID string
	Venue   string // empty if only callers with all venues have saved it
	// Revision is random and never 0, so none is reused, even after a deletion or a restore.
	Revision uint64
	Replaced uint64   // the revision before it; 0: none
	Origin   [16]byte // identifies the request that first saved the draft
	SavedAt  int64    // unix ms of log time
	DraftContent
}

var opDraft = opcode.Define[Draft](opcode.Op{Number: 202, Since: shard.DesignerVersion, SnapshotOnly: true})

func (*Draft) Op() *opcode.Op { return opDraft }

// Fields encodes or decodes the command.
func (r *Draft) Fields(f *fields.Fields) {
	f.Text(&r.ChartID, math.MaxUint8)
	f.Text(&r.Venue, math.MaxUint8)
	f.U64(&r.Revision)
	f.U64(&r.Replaced)
	f.Raw(r.Origin[:])
	f.I64(&r.SavedAt)
	r.DraftContent.list(f)
}

// Draft returns the draft of a chart id, or ErrForeignChart or ErrUnknownDraft. Read-only.
func (d *Directory) Draft(chartID string, by Scope) (*Draft, error) {
	if _, err := d.ownChart(chartID, by); err != nil {
		return nil, err
	}
	if r := d.drafts[chartID]; r != nil {
		return r, nil
	}
	return nil, fmt.Errorf("%w: %s", ErrUnknownDraft, chartID)
}

// OwnedDrafts returns the drafts that a caller's venues own, by chart id. Read-only.
func (d *Directory) OwnedDrafts(by Scope) []*Draft {
	owners := d.chartOwners(by)
	return slices.DeleteFunc(d.sortedDrafts(), func(r *Draft) bool { return !by.has(owners.of(r.ChartID)) })
}

func (d *Directory) sortedDrafts() []*Draft {
	return slices.SortedFunc(maps.Values(d.drafts), func(a, b *Draft) int { return strings.Compare(a.ChartID, b.ChartID) })
}

// RestoreDraft adds a draft from a snapshot. It returns false if the chart id has one already.
func (d *Directory) RestoreDraft(r Draft) bool {
	if d.drafts[r.ChartID] != nil {
		return false
	}
	d.drafts[r.ChartID] = &r
	return true
}

func (d *Directory) checkDrafts() error {
	for _, r := range d.sortedDrafts() {
		if r.ChartID == "" || r.Revision == 0 || !d.hasDocuments(&r.DraftContent) {
			return fmt.Errorf("the draft of %q is invalid, or lacks a document", r.ChartID)
		}
	}
	return nil
}

// SaveDraft creates or replaces a draft. It names the revision that it replaces, so that two editors cannot overwrite each other.
type SaveDraft struct {
	ChartID    string
	By         Scope
	Revision   uint64   // the new one
	IfRevision uint64   // 0: there must be no draft
	Key        [16]byte // hash of the request's idempotency key, or random
	// KeepPictures keeps the old draft's pictures, and ignores Pictures.
	KeepPictures bool
	DraftContent
}

var opSaveDraft = opcode.Define[SaveDraft](opcode.Op{Number: 200, Since: shard.DesignerVersion})

func (*SaveDraft) Op() *opcode.Op { return opSaveDraft }

func (c *SaveDraft) Fields(f *fields.Fields) {
	f.Text(&c.ChartID, math.MaxUint8)
	c.By.list(f)
	f.U64(&c.Revision)
	f.U64(&c.IfRevision)
	f.Raw(c.Key[:])
	f.Bool(&c.KeepPictures)
	c.DraftContent.list(f)
}

// DraftAfter returns the draft that c would produce, or why c would be rejected. For a retry of the latest save, that is the
// present draft. Callers ask before they send the documents. Errors: ErrForeignChart, ErrDraftChanged, *QuotaError. Read-only.
func (d *Directory) DraftAfter(c *SaveDraft) (*Draft, error) {
	venue, err := d.ownChart(c.ChartID, c.By)
	if err != nil {
		return nil, err
	}

	old := d.drafts[c.ChartID]
	next := &Draft{ChartID: c.ChartID, Revision: c.Revision, Replaced: c.IfRevision, Origin: c.Key, SavedAt: d.time, DraftContent: c.DraftContent}
	if len(c.By) > 0 {
		next.Venue = venue
	}
	if old != nil {
		next.Origin = old.Origin
		next.Venue = cmp.Or(next.Venue, old.Venue)
		if c.KeepPictures {
			next.Pictures = old.Pictures
		}
	}

	switch {
	case old == nil:
		if c.IfRevision != 0 || d.wasDiscarded(c.Key) { // the draft has been deleted
			return nil, ErrDraftChanged
		}
	case old.Replaced == c.IfRevision && old.DraftContent == next.DraftContent: // a retry of the latest save
		return old, nil
	case old.Revision != c.IfRevision:
		return nil, ErrDraftChanged
	}
	return next, d.refuseGrowth(venue, c.By, growth{draft: next})
}

// apply returns the revision in out.Token, and the time of the save in out.Expires. Errors: those of DraftAfter, and
// ErrUnknownChart for a missing document.
func (c *SaveDraft) apply(d *Directory, _ int64, out *shard.Result) {
	if c.ChartID == "" || c.Revision == 0 {
		out.Err = inventory.ErrBadRequest
		return
	}
	next, err := d.DraftAfter(c)
	if err == nil && !d.hasDocuments(&next.DraftContent) {
		err = ErrUnknownChart
	}
	refuse(out, err)
	if err != nil {
		return
	}

	old := d.drafts[c.ChartID]
	d.drafts[c.ChartID] = next
	if old != nil {
		d.charts.Drop(d.unused(old.sums())...)
	}
	out.Token = next.Revision
	out.Expires = next.SavedAt
	out.Replayed = next == old
}

// wasDiscarded reports whether a save with this key created a draft that has since been deleted.
func (d *Directory) wasDiscarded(key [16]byte) bool {
	return key != [16]byte{} && slices.ContainsFunc(d.recentDeletions(d.time), func(r Deletion) bool { return r.Epoch == key && r.EventID == "" })
}

// DeleteDraft removes a draft.
type DeleteDraft struct {
	ChartID    string
	By         Scope
	IfRevision uint64   // 0: any
	Key        [16]byte // hash of the request's idempotency key; zero if it has none
}

var opDeleteDraft = opcode.Define[DeleteDraft](opcode.Op{Number: 201, Since: shard.DesignerVersion})

func (*DeleteDraft) Op() *opcode.Op { return opDeleteDraft }

func (c *DeleteDraft) Fields(f *fields.Fields) {
	f.Text(&c.ChartID, math.MaxUint8)
	c.By.list(f)
	f.U64(&c.IfRevision)
	f.Raw(c.Key[:])
}

// apply is idempotent with IfRevision, even without a key. Errors: ErrForeignChart, ErrUnknownDraft, ErrDraftChanged.
func (c *DeleteDraft) apply(d *Directory, now int64, out *shard.Result) {
	out.Replayed = d.HasDeleted(now, c.Key)
	if out.Replayed {
		return
	}
	switch draft, err := d.Draft(c.ChartID, c.By); {
	case errors.Is(err, ErrUnknownDraft) && c.IfRevision != 0:
		out.Replayed = true
	case err != nil:
		out.Err = err
	case c.IfRevision != 0 && c.IfRevision != draft.Revision:
		out.Err = ErrDraftChanged
	default:
		delete(d.drafts, c.ChartID)
		d.charts.Drop(d.unused(draft.sums())...)
		d.addDeletion(Deletion{Venue: d.chartOwners(c.By).of(c.ChartID), Key: c.Key, At: now, Epoch: draft.Origin})
	}
}
