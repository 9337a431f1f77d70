package boxoffice

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/spelling"
)

// If shard.State.CopiesHistory is true, a snapshot holds an archived file as its summary and up to three compressed blocks: the
// whole file, a copy of its header, and an index of the words in its orders. So writing and restoring only copy bytes.
// Office.Check verifies the blocks' contents.

func (o *Office) freezeFile(event uint32) func(*frame.Writer) {
	s := o.slots[event]
	id := o.seats.Facts(event).ID
	withBlocks := o.seats.CopiesHistory()
	switch f := s.file; {
	case f == nil && withBlocks:
		return func(w *frame.Writer) { s.archived.writeBlocks(w, event, id) }
	// The cluster version has no blocks in snapshots, so the file is decompressed.
	case f == nil:
		return func(w *frame.Writer) { frame.CopyFrames(w, s.archived.stored, id) }
	case !withBlocks || !o.isHistory(f):
		return f.freeze().write
	}

	// The file is so old that other replicas would evict it, so it is compressed while the snapshot is written.
	ended := Eviction{was: s.file.freeze(), into: archivedFile{fileSummary: o.summarize(s.file)}}
	scratch := o.seats.ArchiveTo().InMemory()
	return func(w *frame.Writer) {
		l := ended           // a copy, so that the blocks are freed once they are written
		_ = l.Store(scratch) // that archive never fails
		l.into.writeBlocks(w, event, id)
	}
}

// isHistory reports whether a file in memory is old enough to be written as blocks. It is false if the event is archived, because
// summarizing the file might load the event from disk.
func (o *Office) isHistory(f *file) bool {
	if o.seats.Archived(f.event) || !o.seats.IsHistory(f.event) {
		return false
	}

	return !f.isBusy() && len(f.header.cancellation.Elsewhere) == 0
}

func (a *archivedFile) writeBlocks(w *frame.Writer, event uint32, id string) {
	w.Begin(frameEvicted)
	w.U32(event)
	w.U64(wordsVersion)
	w.Str(fields.Append(nil, &a.fileSummary))
	w.End()
	w.Block(a.stored, id)
	w.Block(a.header, id)
	w.Block(a.words, id)
}

func (o *Office) readEvicted(r *frame.Reader) frame.Kind {
	a := &archivedFile{rareSummary: new(rareSummary)}
	event := r.U32()
	indexVersion := r.U64()
	err := fields.Read(r.Str(maxFrame), &a.fileSummary)
	r.Done()
	validSummary := err == nil && a.version != 0
	eventExists := int(event) < o.seats.Events() && !o.seats.Deleted(event)
	if !validSummary || !eventExists || !o.seats.CopiesHistory() {
		r.Fail("the evicted file of event %d is invalid, or must not be a block: %v", event, err)
	}
	o.wantNext(r, event)
	if r.Err != nil {
		return 0
	}

	// The blocks go to the archive only if the summary and the index of words are current.
	archive := o.seats.ArchiveTo()
	staysArchived := o.seats.Archived(event) && indexVersion == wordsVersion && !o.hasStaleUses(event, a)
	if !staysArchived {
		archive = archive.InMemory()
	}
	a.stored = r.Block(archive)
	a.header = r.Block(archive)
	a.words = r.Block(archive)
	if a.stored == nil {
		r.Fail("the file of event %d lacks its block", event)
		return 0
	}
	if staysArchived {
		a.rareSummary = a.shared()
		a.linked = o.seats.IsLinked(event)
		o.setSlot(event, slot{archived: a})
		return r.Read()
	}

	data, err := a.stored.Load()
	var f *file
	if err == nil {
		f, err = a.parse(data)
	}
	if err != nil {
		r.Fail("the file of event %d: %v", event, err)
		return 0
	}
	o.addRestored(r, f)
	return r.Read()
}

// hasStaleUses reports whether the event has changed since the summary listed its uses of series vouchers.
func (o *Office) hasStaleUses(event uint32, a *archivedFile) bool {
	return a.inSeries != nil && a.inSeries.digest != o.seats.DigestOf(event)
}

func (a *fileSummary) Fields(f *fields.Fields) {
	f.U64(&a.digest)
	f.U32(&a.version)
	f.U32(&a.vouchers)
	f.Bool(&a.cancelled)
	f.Bool(&a.hasExtras)
	f.Bool(&a.hasParties)
	fields.List(f, (*[][32]byte)(&a.pastCharts), 2*MaxPastSettings, func(f *fields.Fields, sum *[32]byte) { f.Raw(sum[:]) })
	f.U32s(&a.issued, maxRecord)

	stored := a.inSeries.stored()
	f.U64(&stored.digest)
	fields.List(f, &stored.vouchers, maxRecord, listStoredUses)
	if a.inSeries == nil && len(stored.vouchers) > 0 {
		a.inSeries = stored.archived()
	}
}

// storedUses is an archivedUses with sorted lists in place of maps, so that equal states give equal bytes.
type storedUses struct {
	digest   uint64
	vouchers []storedVoucher
}

type storedVoucher struct {
	seriesVoucher
	mostUses, mostTickets uint64
	uses                  []voucherUse
}

func listStoredUses(f *fields.Fields, v *storedVoucher) {
	f.U64(&v.series)
	f.Text(&v.code, maxRecord)
	f.U64(&v.mostUses)
	f.U64(&v.mostTickets)
	fields.List(f, &v.uses, maxFrame, func(f *fields.Fields, u *voucherUse) {
		f.U32(&u.hold)
		f.U32(&u.bundle)
		f.U32(&u.tickets)
	})
}

func (a *archivedUses) stored() (s storedUses) {
	if a == nil {
		return s
	}
	s.digest = a.digest
	inOrder := func(x, y seriesVoucher) int {
		return cmp.Or(cmp.Compare(x.series, y.series), cmp.Compare(x.code, y.code))
	}
	for _, v := range slices.SortedFunc(maps.Keys(a.bounds), inOrder) {
		s.vouchers = append(s.vouchers, storedVoucher{v, uint64(a.bounds[v].uses), uint64(a.bounds[v].tickets), a.uses[v]})
	}
	return s
}

func (s *storedUses) archived() *archivedUses {
	a := &archivedUses{make(map[seriesVoucher]seriesBound), make(map[seriesVoucher][]voucherUse), s.digest}
	for _, v := range s.vouchers {
		a.bounds[v.seriesVoucher] = seriesBound{int(v.mostUses), int(v.mostTickets)}
		a.uses[v.seriesVoucher] = v.uses
	}
	return a
}

func (o *Office) checkArchived(f *file, a *archivedFile) error {
	id := o.seats.Facts(f.event).ID
	want := o.summarize(f)
	want.issued = o.countIssued(f).totals()
	if o.hasStaleUses(f.event, a) && want.inSeries != nil {
		want.inSeries.digest = a.inSeries.digest // a change of the uses would have brought the file back into memory
	}
	switch {
	case f.isBusy():
		return fmt.Errorf("the file of event %s is evicted, but something is pending for it", id)
	case !bytes.Equal(fields.Append(nil, &a.fileSummary), fields.Append(nil, &want)):
		return fmt.Errorf("the evicted file of event %s has the summary %+v, recomputed %+v", id, a.fileSummary, want)
	case !bytes.Equal(fields.Append(nil, o.headerOf(f.event)), fields.Append(nil, &f.header)):
		return fmt.Errorf("the evicted file of event %s has two different headers", id)
	case !f.freeze().words().IsIn(a.words, id):
		return fmt.Errorf("the index of words of evicted event %s does not match its orders", id)
	}
	return nil
}

// wordsVersion identifies the function from an order to its words. A snapshot stores it with each index of words, and a release with
// another version rebuilds the index. Change the number whenever Order.words or package spelling yields other words.
var wordsVersion = frame.MixBytes(1, []byte(spelling.Tables))

func (z *frozenFile) words() frame.Index {
	var hashes []uint32
	for _, l := range z.ledgers {
		orders, ok := l.(ledger[orderRecord])
		if !ok {
			continue
		}
		for _, r := range orders.all() {
			for w := range r.Order.words {
				hashes = append(hashes, uint32(w))
			}
		}
	}
	return frame.NewIndex(hashes)
}
