package boxoffice

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/inventory"
)

// Reads load an archived file from disk, and the first command that changes it brings it back into memory. So no result or digest
// depends on what is archived.
//
// Eviction has three steps, so that the disk is written without the group's lock: EvictableFiles, Eviction.Store and Evict.

// archivedFile is what stays in memory of an archived file. It never changes.
type archivedFile struct {
	fileSummary
	stored frame.Stored
	header frame.Stored // a copy of the header, for cheap reads; nil without past settings or a cancellation
	words  frame.Stored // a frame.Index of its orders' words; nil if there are none
}

// fileSummary holds enough of a file to answer the queries that visit all events.
type fileSummary struct {
	digest     uint64
	version    uint32 // of the settings
	vouchers   uint32
	cancelled  bool
	hasExtras  bool // the event has extra payments
	hasParties bool
	linked     bool // the event has bundles, which a cache must load together; not stored in snapshots
	*rareSummary
}

type rareSummary struct {
	pastCharts shard.Sums // charts that only earlier settings of the event use
	issued     []uint32
	inSeries   *archivedUses // nil if no voucher that counts over a series was used
}

var noRareSummary = new(rareSummary)

// shared returns noRareSummary in place of an empty r, to save memory.
func (r *rareSummary) shared() *rareSummary {
	if r.pastCharts == nil && r.issued == nil && r.inSeries == nil {
		return noRareSummary
	}
	return r
}

func (o *Office) summarize(f *file) fileSummary {
	summary := fileSummary{
		digest: f.digest(), version: f.header.settings.version(), vouchers: uint32(len(f.vouchers.byCode)),
		cancelled: f.cancelled(), hasExtras: len(f.paid.byPayment) > 0, hasParties: f.waitlist.last() > 0,
		rareSummary: &rareSummary{issued: f.issued.totals(), inSeries: o.archiveUses(f)},
	}
	present := o.seats.ChartsOf(f.event)
	for _, sum := range f.header.settings.appendCharts(nil) {
		if !slices.Contains(present[:], sum) { // so that the list is nil for most events
			summary.pastCharts = append(summary.pastCharts, sum)
		}
	}
	return summary
}

func (o *Office) load(event uint32, a *archivedFile) *file {
	return frame.Parsed(a.stored, o.seats.Facts(event).ID, a.parse)
}

// headerOf reads only the header of an archived file.
func (o *Office) headerOf(event uint32) *header {
	archived := o.slot(event).archived
	if archived == nil {
		return &o.read(event).header
	}
	if archived.header == nil {
		return &header{settings: settings{Changes: archived.version - 1}} // such a header holds only the number of changes
	}
	h := new(header)
	id := o.seats.Facts(event).ID
	frame.Must(fields.Read(frame.Load(archived.header, id), h), id)
	return h
}

// Loaders returns functions that load an event's seats and its file into the archive's cache, if they are archived. The event
// must exist. Read-only.
func (o *Office) Loaders(event uint32) (list []frame.Loader) {
	if seats := o.seats.Loader(event); seats != nil {
		list = append(list, seats)
	}
	if a := o.slot(event).archived; a != nil {
		list = append(list, frame.NewLoader(a.stored, a.parse))
	}
	return list
}

// Archived reports whether an event or its file is archived. Read-only.
func (o *Office) Archived(event uint32) bool {
	return o.seats.Archived(event) || o.slot(event).archived != nil
}

func (f *file) IsLinked() bool { return f.linked }

func (a *archivedFile) parse(data []byte) (*file, error) {
	r := frame.NewReader(bytes.NewReader(data), maxFrame, ErrBadSnapshot)
	if r.Read() != frameFile {
		r.Fail("it does not begin with a file")
	}

	// Generation 0 is older than any office's, so a command copies a page before changing it.
	f, _ := readFile(r, 0, func(uint32) *inventory.Event { return nil })
	if r.Err == nil && f.digest() != a.digest {
		r.Fail("the digest is %016x, recomputed %016x", a.digest, f.digest())
	}
	f.linked = a.linked
	return f, r.Err
}

func (o *Office) evictable(f *file) bool {
	if !o.seats.Archived(f.event) || f.isBusy() {
		return false
	}

	// Another group may have yet to cancel one of the event's bookings.
	return !slices.ContainsFunc(f.header.cancellation.Elsewhere, func(n uint32) bool {
		return o.seats.Event(f.event).Booking(n).State == inventory.BookingBooked
	})
}

func (f *file) isBusy() bool { return f.due() != never || len(f.resale.awaiting) > 0 }

// Eviction is a file that may be archived, as it was when EvictableFiles returned it.
type Eviction struct {
	was   *frozenFile
	into  archivedFile
	event frame.Loader // set if Evict will read the file's event
}

// EvictableFiles returns up to limit files that can follow their events to the archive. It counts as a write. Store
// them, which may run concurrently with commands, and then call Evict.
func (o *Office) EvictableFiles(limit int) (list []Eviction) {
	for f := range o.inMemory() {
		if !o.evictable(f) {
			continue
		}
		eviction := Eviction{was: f.freeze()}
		if len(f.terms.inSeries) > 0 { // Evict needs the event to list the uses of series vouchers
			eviction.event = o.seats.Loader(f.event)
		}
		list = append(list, eviction)
		if len(list) == limit || eviction.event != nil { // the archive's cache has room for few events
			break
		}
	}
	if len(list) > 0 {
		o.gen++ // so that commands leave the frozen pages unchanged
	}
	return list
}

// Store writes the file to an archive.
func (l *Eviction) Store(to frame.Archive) error {
	var headerErr error
	if h := &l.was.header; len(h.settings.Past) > 0 || h.cancellation.At != 0 {
		l.into.header, headerErr = to.Store(fields.Append(nil, h))
	}
	words, wordsErr := l.was.words().Store(to)
	stored, err := to.Store(frame.Encode(frameTrailer, l.was.write))
	if err = cmp.Or(headerErr, wordsErr, err); err != nil {
		return fmt.Errorf("the file of event %d: %w", l.was.event, err)
	}
	l.into.words = words
	l.into.stored = stored

	// Cache the event now, so that Evict need not read the disk.
	if l.event != nil {
		release := l.event()
		release()
	}
	return nil
}

// Evict removes stored files from memory, and returns how many. It skips a file that Store has failed to write, that has changed
// since, or whose event is back in memory.
func (o *Office) Evict(list []Eviction) (done int) {
	for _, eviction := range list {
		f := o.slot(eviction.was.event).file
		if f == nil || eviction.into.stored == nil {
			continue
		}
		if f.digest() != eviction.was.digest || !o.seats.Archived(f.event) {
			continue
		}
		into := eviction.into // a copy, which does not keep the frozen file in memory
		into.fileSummary = o.summarize(f)
		into.rareSummary = into.shared()
		into.linked = o.seats.IsLinked(f.event)
		o.setSlot(f.event, slot{archived: &into})
		done++
	}
	return done
}

func (o *Office) evictNow(f *file) {
	if !o.evictable(f) {
		return
	}
	if l := (Eviction{was: f.freeze()}); l.Store(o.seats.ArchiveTo()) == nil {
		o.Evict([]Eviction{l})
	}
}

// AppendStored appends what the office still needs of the archive. Some elements may be nil. Read-only.
func (o *Office) AppendStored(list []frame.Stored) []frame.Stored {
	for _, s := range o.slots {
		if s.archived != nil {
			list = append(list, s.archived.stored, s.archived.header, s.archived.words)
		}
	}
	for f := range o.inMemory() {
		for _, records := range f.ledgers() {
			list = records.appendStored(list)
		}
	}
	return list
}
