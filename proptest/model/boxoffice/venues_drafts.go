package boxoffice

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

type draft struct {
	first, last *directory.SaveDraft // the save that created the draft, and the latest save
	pictures    directory.DraftDocument
}

// draftDocument returns one of a few documents, so that saves share them and return to earlier ones. The model keeps n in
// DraftDocument.Bytes, where 0 means no document.
func draftDocument(n uint32) *shard.ChartChunk {
	data := fmt.Append(nil, "draft ", n)
	sum := sha256.Sum256(data)
	return &shard.ChartChunk{Sum: sum, Blob: sum, Size: uint32(len(data)), Data: data}
}

func (w *Venues) pickDocument() directory.DraftDocument {
	n := uint32(1 + w.Roll(4))
	return directory.DraftDocument{Sum: draftDocument(n).Sum, Bytes: n}
}

func (w *Venues) pickRevision(id string) uint64 {
	switch r := w.drafts[id]; {
	case property.OneIn(w, 4):
		return uint64(w.Roll(len(w.saves) + 1))
	case r != nil:
		return r.last.Revision
	}
	return 0
}

// saveDraft makes a save whose revision and name are unique, so that it cannot be mistaken for a retry.
func (w *Venues) saveDraft() error {
	by, id, _ := w.pickChart()
	n := len(w.saves) + 1
	c := &directory.SaveDraft{ChartID: id, By: by, Revision: uint64(n), IfRevision: w.pickRevision(id), Key: [16]byte{byte(n), byte(n >> 8)}}
	c.Name = fmt.Sprint(n)
	c.Design = w.pickDocument()
	c.KeepPictures = property.OneIn(w, 2)
	if !c.KeepPictures && !property.OneIn(w, 3) {
		c.Pictures = w.pickDocument()
	}
	w.saves = append(w.saves, c)
	return w.save(c)
}

// saveAgain retries a recent save, unless it created a draft whose deletion the directory has forgotten. That would create the
// draft again and reuse its revision, which a real retry does not do.
func (w *Venues) saveAgain() error {
	if len(w.saves) == 0 {
		return nil
	}
	c := property.Pick(w, w.saves[max(0, len(w.saves)-8):]...)
	if at := w.discarded[c]; at != 0 && at+inventory.Retention <= w.now {
		return nil
	}
	return w.save(c)
}

// save expects a retry of the latest save to succeed. A retry of the first save must fail once the draft is deleted, or it would
// bring the draft back.
func (w *Venues) save(c *directory.SaveDraft) error {
	var want error
	old := w.drafts[c.ChartID]
	venue := chartVenues[c.ChartID]
	switch {
	case !inScope(c.By, venue):
		want = directory.ErrForeignChart
	case old != nil && old.last == c:
		w.Seen["retry of the latest save"]++
	case old == nil && w.discarded[c] != 0:
		w.Seen["late first save"]++
		want = directory.ErrDraftChanged
	case old == nil && c.IfRevision != 0, old != nil && c.IfRevision != old.last.Revision:
		want = directory.ErrDraftChanged
	case old == nil:
		want = w.exceeds(venue, c.By, directory.Charts, 1)
	}
	for _, doc := range []directory.DraftDocument{c.Design, c.Pictures} {
		if doc.Bytes > 0 && want == nil { // a node sends nothing for a save that would be rejected
			if _, err := w.expect(directoryGroup, nil, draftDocument(doc.Bytes)); err != nil {
				return err
			}
		}
	}
	out, err := w.expect(directoryGroup, want, c)
	if err != nil || want != nil {
		return err
	}
	if out.Token != c.Revision {
		return fmt.Errorf("save %d returns revision %d", c.Revision, out.Token)
	}
	next := cmp.Or(old, &draft{first: c})
	w.drafts[c.ChartID] = next
	next.last = c
	if !c.KeepPictures {
		next.pictures = c.Pictures
	}
	return nil
}

func (w *Venues) deleteDraft() error {
	by, id, want := w.pickChart()
	c := &directory.DeleteDraft{ChartID: id, By: by, IfRevision: w.pickRevision(id)}
	switch r := w.drafts[id]; {
	case want != nil: // the chart is not the caller's
	case r == nil && c.IfRevision != 0: // a conditional deletion of a missing draft succeeds
	case r == nil:
		want = directory.ErrUnknownDraft
	case c.IfRevision != 0 && c.IfRevision != r.last.Revision:
		want = directory.ErrDraftChanged
	default:
		w.discard(id)
	}
	_, err := w.expect(directoryGroup, want, c)
	return err
}

func (w *Venues) discard(id string) {
	if r := w.drafts[id]; r != nil {
		w.discarded[r.first] = w.now
		delete(w.drafts, id)
	}
}

// sweep asks the directory to drop all documents of drafts, as a leader might that has found them unused a moment ago.
func (w *Venues) sweep() error {
	c := new(directory.DropCharts)
	for n := range uint32(4) {
		c.Sums = append(c.Sums, draftDocument(n+1).Sum)
	}
	_, err := w.expect(directoryGroup, nil, c)
	return err
}

func (w *Venues) verifyDrafts() error {
	d := w.directory()
	needed := make(map[uint32]bool)
	for _, by := range callerScopes {
		var got []string
		for _, r := range d.OwnedDrafts(by) {
			got = append(got, r.ChartID)
		}
		want := slices.DeleteFunc(slices.Sorted(maps.Keys(w.drafts)), func(id string) bool { return !inScope(by, chartVenues[id]) })
		if !slices.Equal(got, want) {
			return fmt.Errorf("%v has the drafts %v, and the model says %v", by, got, want)
		}
	}
	for id, r := range w.drafts {
		got, err := d.Draft(id, nil)
		if err != nil || got.Revision != r.last.Revision || got.Design != r.last.Design || got.Pictures != r.pictures {
			return fmt.Errorf("the draft of %s is %+v (%v), and the model says %+v with %v", id, got, err, r.last, r.pictures)
		}
		needed[r.last.Design.Bytes] = true
		needed[r.pictures.Bytes] = true
	}
	for n := uint32(1); n <= 4; n++ {
		if kept := d.Chart(draftDocument(n).Sum) != nil; kept != needed[n] {
			return fmt.Errorf("document %d is kept: %v", n, kept)
		}
	}
	return nil
}
