package boxoffice

import (
	"bytes"
	"errors"
	"fmt"
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/inventory"
)

// When an event is evicted, its file (all box office records about it) is archived too. Reads load it from there, and the first
// command that changes it reloads it permanently. So no result, digest or snapshot depends on what is archived.

// archivedFile is what stays in memory of an archived file: enough for the questions that are asked about all events. It never
// changes.
type archivedFile struct {
	stored     frame.Stored
	words      frame.Stored // of its orders, see wordList; nil: it has none
	digest     uint64
	version    uint32 // of the settings
	cancelled  bool
	pastCharts shard.Sums    // of its past settings, with their plans, except for the present ones
	hasExtras  bool          // some of the event's booking records are extra payments
	linked     bool          // see frame.Linked
	issued     []uint32      // see TicketsIssued
	inSeries   *archivedUses // nil: no voucher of a series was used
}

// load returns an archived file for reading.
func (o *Office) load(event uint32, a *archivedFile) *file {
	return frame.Parsed(a.stored, o.seats.Facts(event).ID, a.parse)
}

// Preload is shard.State.Preload for an event's file.
func (o *Office) Preload(event uint32) func() {
	if a := o.slot(event).archived; a != nil {
		return frame.Preload(a.stored, a.parse)
	}
	return nil
}

// IsLinked implements frame.Linked.
func (f *file) IsLinked() bool { return f.linked }

func (a *archivedFile) parse(data []byte) (*file, error) {
	r := frame.NewReader(bytes.NewReader(data), maxFrame, ErrBadSnapshot)
	if r.Read() != frameFile {
		r.Fail("it does not begin with a file")
	}
	f, _ := readFile(r, 0) // generation 0 is below that of any office, so that a command copies what it changes
	if r.Err == nil && f.digest() != a.digest {
		r.Fail("the digest is %016x, recomputed %016x", a.digest, f.digest())
	}
	f.linked = a.linked
	return f, r.Err
}

// evictable reports whether a file's event was evicted, and nothing is scheduled for the file.
func (o *Office) evictable(f *file) bool {
	if !o.seats.Archived(f.event) || f.due() != never || len(f.resale.awaiting) > 0 {
		return false
	}
	return !slices.ContainsFunc(f.header.cancellation.Elsewhere, func(n uint32) bool {
		return o.seats.Event(f.event).Booking(n).State == inventory.BookingBooked
	})
}

// Eviction is a file that may be archived, as it was when EvictableFiles returned it.
type Eviction struct {
	was   *frozenFile
	words wordList
	into  archivedFile
}

// EvictableFiles returns up to limit files that can follow their events to the archive. It counts as a write. Store
// them, which may run concurrently with commands, and then call Evict.
func (o *Office) EvictableFiles(limit int) (list []Eviction) {
	for f := range o.inMemory() {
		if len(list) == limit {
			break
		}
		if o.evictable(f) {
			list = append(list, o.newEviction(f))
		}
	}
	if len(list) > 0 {
		o.gen++ // so that commands copy what they change of these files
	}
	return list
}

func (o *Office) newEviction(f *file) Eviction {
	present := o.seats.ChartsOf(f.event)
	past := slices.DeleteFunc(f.header.settings.appendCharts(nil), func(sum [32]byte) bool { return slices.Contains(present[:], sum) })
	return Eviction{was: f.freeze(), words: f.orders.words.list(), into: archivedFile{
		digest: f.digest(), version: f.header.settings.version(), cancelled: f.cancelled(), hasExtras: len(f.paid.byPayment) > 0,
		linked:     o.seats.IsLinked(f.event),
		pastCharts: append(shard.Sums(nil), past...), // nil for most events
	}}
}

// Store writes the file to an archive.
func (l *Eviction) Store(to frame.Archive) error {
	var wordsErr error
	if len(l.words) > 0 {
		l.into.words, wordsErr = to.Store(l.words.sorted())
	}
	stored, err := frame.StoreFrames(to, frameTrailer, l.was.write)
	if err = errors.Join(wordsErr, err); err != nil {
		return fmt.Errorf("the file of event %d: %w", l.was.event, err)
	}
	l.into.stored = stored
	return nil
}

// Evict removes stored files from memory, except for those that have changed since EvictableFiles returned them. It returns how many
// it removed.
func (o *Office) Evict(list []Eviction) (done int) {
	for _, l := range list {
		if f := o.slot(l.was.event).file; f != nil && l.into.stored != nil && f.digest() == l.into.digest && o.seats.Archived(f.event) {
			into := l.into // a copy, which does not keep the frozen file in memory
			into.issued, into.inSeries = f.issued.totals(), o.archiveUses(f)
			o.slots[f.event] = slot{archived: &into}
			done++
		}
	}
	return done
}

// AppendStored appends what the office still needs of the archive. Some elements may be nil. Read-only.
func (o *Office) AppendStored(list []frame.Stored) []frame.Stored {
	for _, s := range o.slots {
		if s.archived != nil {
			list = append(list, s.archived.stored, s.archived.words)
		}
	}
	return list
}
