package shard

import (
	"bytes"
	"cmp"
	"iter"
	"math"
	"slices"
	"unique"

	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
)

// Events that no longer change are evicted: their frames, as in a snapshot, go to an Archive, and an archivedEvent of a
// few hundred bytes stays. Reads load the event from there, and the first command that changes it reloads it
// permanently. So no result, digest or snapshot depends on what is archived, and each replica decides for itself.

// archiveVersion is the version of the frames in an archive. A state with archived events is written in it, too: its feed has
// begun, and some of its sales have an end.
const archiveVersion = 7

// archivedEvent is what stays in memory of an archived event. It never changes.
type archivedEvent struct {
	EventFacts
	charts      unique.Handle[[2][32]byte] // the hashes of its chart and plan, interned because many events share them
	digest      uint64
	stored      frame.Stored
	meta        frame.Stored // its Meta once more, for lists of events
	first, last uint64       // the lowest and highest feed position of its bookings; 0: it has none
	linked      bool         // see frame.Linked
}

// EventFacts are in memory for all events.
type EventFacts struct {
	ID        string
	Epoch     [16]byte
	Version   uint64
	OffsaleAt int64 // unix ms; 0: its sale has no end
	Deleted   bool
}

func factsOf(e *inventory.Event) EventFacts {
	return EventFacts{e.ID(), e.Epoch(), e.Version(), e.OffsaleAt(), e.Deleted()}
}

func chartsOf(e *inventory.Event) [2][32]byte { return [2][32]byte{e.Chart(), e.PlanSum()} }

// ChartsOf returns the sums of the chart and the plan of event no, which must exist, without reading the archive.
func (s *State) ChartsOf(no uint32) [2][32]byte {
	if a := s.archive.get(no); a != nil {
		return a.charts.Value()
	}
	return chartsOf(s.events[no])
}

// Facts returns what is known of event no, which must exist, without reading the archive.
func (s *State) Facts(no uint32) EventFacts {
	if a := s.archive.get(no); a != nil {
		return a.EventFacts
	}
	return factsOf(s.events[no])
}

// DigestOf returns the digest of event no, which must exist, without reading the archive.
func (s *State) DigestOf(no uint32) uint64 {
	if a := s.archive.get(no); a != nil {
		return a.digest
	}
	return s.events[no].Digest()
}

// Meta returns the Meta of event no, which must exist. It does not read the rest of an archived event.
func (s *State) Meta(no uint32) []byte {
	if a := s.archive.get(no); a != nil {
		return frame.Load(a.meta, a.ID)
	}
	return s.events[no].Meta()
}

// Archived reports whether event no is archived. Then its sale is over, it has no holds, and nothing is scheduled for
// it.
func (s *State) Archived(no uint32) bool { return s.archive.get(no) != nil }

// ArchivedEvents returns the numbers of all archived events.
func (s *State) ArchivedEvents() []uint32 {
	list := make([]uint32, 0, s.archive.count)
	for no, a := range s.archive.events {
		if a != nil {
			list = append(list, uint32(no))
		}
	}
	return list
}

// archive is a state's part that is not in memory.
type archive struct {
	to     frame.Archive
	events []*archivedEvent // by number; nil for those in memory; it may be shorter than State.events
	count  int
	last   uint64 // no archived booking has a later place in the feed

	watched map[uint32]struct{} // events for which WatchFreed was called, archived or not

	restoring bool // set by Restore
}

func (a *archive) get(no uint32) *archivedEvent {
	if int(no) < len(a.events) {
		return a.events[no]
	}
	return nil
}

// grow makes room for this many events.
func (a *archive) grow(events int) {
	a.events = append(a.events, make([]*archivedEvent, events-len(a.events))...)
}

// at returns an event that exists, for reading.
func (s *State) at(no uint32) *inventory.Event {
	if e := s.events[no]; e != nil {
		return e
	}
	return s.load(no)
}

// load returns archived event no for reading.
func (s *State) load(no uint32) *inventory.Event {
	from := s.archive.get(no)
	return frame.Parsed(from.stored, from.ID, s.parser(no, from))
}

// Preload returns a function that parses event no for the reads that follow, and needs no lock; nil if the event is in memory. Read-only.
func (s *State) Preload(no uint32) func() {
	if from := s.archive.get(no); from != nil {
		return frame.Preload(from.stored, s.parser(no, from))
	}
	return nil
}

// IsLinked reports whether event no is archived, and has multi-event bookings.
func (s *State) IsLinked(no uint32) bool { return s.Archived(no) && s.archive.get(no).linked }

func (s *State) parser(no uint32, from *archivedEvent) func([]byte) (*inventory.Event, error) {
	plan := s.plans[from.charts.Value()[1]]
	return func(data []byte) (*inventory.Event, error) {
		f := frame.NewReader(bytes.NewReader(data), maxFrame, ErrBadSnapshot)
		f.Version = archiveVersion
		if f.Read() != inventory.FrameEvent {
			f.Fail("it does not begin with an event")
		}
		// Generation 0 is below that of any state, so that a command copies what it changes.
		e, _ := inventory.Read(f, no, 0, func([32]byte, uint32) (*seating.Plan, error) { return plan, nil })
		if f.Err == nil && e.Digest() != from.digest {
			f.Fail("the digest is %016x, recomputed %016x", from.digest, e.Digest())
		}
		return e, f.Err
	}
}

// all returns all events for a check. While a state is restored, archived ones are left out:
// they were checked when they were read.
func (s *State) all() iter.Seq2[uint32, *inventory.Event] {
	return func(yield func(uint32, *inventory.Event) bool) {
		for no, e := range s.events {
			if e == nil && s.archive.restoring {
				continue
			}
			if e == nil {
				e = s.load(uint32(no))
			}
			if !yield(uint32(no), e) {
				return
			}
		}
	}
}

// feedToCheck returns the first changes of the events that all returns.
func (s *State) feedToCheck(limit int) []inventory.FeedEntry {
	if s.archive.restoring {
		defer func(last uint64) { s.archive.last = last }(s.archive.last)
		s.archive.last = 0
	}
	return s.Feed(0, limit, nil)
}

// reload makes an archived event one in memory again, for a command that changes it.
func (s *State) reload(no uint32) *inventory.Event {
	e := s.load(no)
	s.events[no] = e
	e.WatchHolds(s.holdEnded)
	if _, ok := s.archive.watched[no]; ok {
		e.WatchFreed(&s.freed)
	}
	s.archive.events = slices.Clone(s.archive.events) // a Frozen may still read them
	s.archive.events[no] = nil
	s.archive.count--
	var places []feedPlace
	for n := uint32(1); n <= e.Bookings(); n++ {
		places = append(places, feedPlace{e.Booking(n).Seq, no, n})
	}
	if len(places) > 0 {
		s.feed.order = append(s.feed.order, places...)
		slices.SortFunc(s.feed.order, func(x, y feedPlace) int { return cmp.Compare(x.seq, y.seq) })
	}
	return e
}

// watchFreed is Event.WatchFreed for an event that may be archived, now or later.
func (s *State) watchFreed(no uint32) {
	if s.archive.watched == nil {
		s.archive.watched = make(map[uint32]struct{})
	}
	s.archive.watched[no] = struct{}{}
	if e := s.events[no]; e != nil {
		e.WatchFreed(&s.freed)
	}
}

// SetArchive sets where events go. It must be called before anything is archived; without an archive, all events stay in memory.
func (s *State) SetArchive(to frame.Archive) { s.archive.to = to }

// ArchiveTo returns what SetArchive has set.
func (s *State) ArchiveTo() frame.Archive { return s.archive.to }

// Eviction is an event that may be archived, as it was when EvictableEvents returned it.
type Eviction struct {
	was  *inventory.Event
	into *archivedEvent
}

// EvictableEvents returns up to limit events whose sales ended before endedBefore (unix ms), and for which nothing is
// left to do. It counts as a write. Store them, which may run concurrently with commands, and then call Evict.
func (s *State) EvictableEvents(endedBefore int64, limit int) (list []Eviction) {
	if s.archive.to == nil || !s.feed.begun {
		return nil
	}
	endedBefore = min(endedBefore, s.now) // commands must find the sale over, and the replica's clock may be ahead of the log
	for _, e := range s.events {
		if len(list) == limit {
			break
		}
		if e != nil && evictable(e, endedBefore) {
			list = append(list, Eviction{was: e})
		}
	}
	if len(list) > 0 {
		s.gen++ // so that commands copy what they change of these events
	}
	return list
}

// evictable reports whether nothing is scheduled or pending for an event.
func evictable(e *inventory.Event, endedBefore int64) bool {
	if at := e.OffsaleAt(); at == 0 || at > endedBefore || e.Due() != never || e.ActiveHolds() > 0 {
		return false
	}
	for n := uint32(1); n <= e.Bookings(); n++ {
		if m := e.Booking(n).Money; m == inventory.MoneyReserved || m == inventory.MoneyReturning {
			return false
		}
	}
	return true
}

// Store writes the event to an archive.
func (l *Eviction) Store(to frame.Archive) error {
	stored, err := frame.StoreFrames(to, frameTrailer, func(f *frame.Writer) {
		f.Version = archiveVersion
		l.was.Write(f)
	})
	if err != nil {
		return err
	}
	meta, err := to.Store(l.was.Meta())
	if err != nil {
		return err
	}
	l.into = &archivedEvent{EventFacts: factsOf(l.was), charts: unique.Make(chartsOf(l.was)), digest: l.was.Digest(), stored: stored, meta: meta, linked: l.was.IsLinked()}
	for n := uint32(1); n <= l.was.Bookings(); n++ {
		seq := l.was.Booking(n).Seq
		l.into.last = max(l.into.last, seq)
		if l.into.first == 0 || seq < l.into.first {
			l.into.first = seq
		}
	}
	return nil
}

// Evict removes stored events from memory, except for those that have changed since EvictableEvents returned them. It returns how many
// it removed.
func (s *State) Evict(list []Eviction) (done int) {
	a := &s.archive
	a.events = slices.Clone(a.events) // a Frozen may still read them
	a.grow(len(s.events))
	for _, l := range list {
		if no := l.was.No(); l.into != nil && int(no) < len(s.events) && s.events[no] == l.was {
			s.evict(no, l.into)
			done++
		}
	}
	if done > 0 {
		s.feed.notifications.list = slices.Clone(slices.Collect(s.feed.notifications.live(s.feed.notifications.list))) // without room to spare
		s.feed.order = slices.Clone(slices.DeleteFunc(s.feed.order, func(p feedPlace) bool { return s.events[p.event] == nil }))
	}
	return done
}

// evict replaces an event in memory by what stays of it.
func (s *State) evict(no uint32, into *archivedEvent) {
	s.archive.events[no], s.events[no] = into, nil
	s.archive.count++
	s.archive.last = max(s.archive.last, into.last)
}

// archivedEntries returns the first changes after seq of archived bookings, at most limit, in order.
func (s *State) archivedEntries(events EventSet, seq uint64, limit int) (found []inventory.FeedEntry) {
	if seq >= s.archive.last || s.archive.count == 0 || limit <= 0 {
		return nil
	}
	var from []uint32
	for no, a := range s.archive.events {
		if a != nil && a.last > seq && events.has(uint32(no)) {
			from = append(from, uint32(no))
		}
	}
	slices.SortFunc(from, func(x, y uint32) int { return cmp.Compare(s.archive.events[x].first, s.archive.events[y].first) })
	for _, no := range from {
		if len(found) == limit && s.archive.events[no].first > found[limit-1].Seq {
			break // all changes of this event and the next ones come later
		}
		before := uint64(math.MaxUint64)
		if len(found) == limit {
			before = found[limit-1].Seq
		}
		e := s.load(no)
		for n := uint32(1); n <= e.Bookings(); n++ {
			if b := e.Booking(n); b.Seq > seq && b.Seq < before {
				found = append(found, b.Entry(no, n))
			}
		}
		slices.SortFunc(found, func(x, y inventory.FeedEntry) int { return cmp.Compare(x.Seq, y.Seq) })
		found = found[:min(len(found), limit)]
	}
	return found
}

// AppendStored appends what the state still needs of its archive. Read-only.
func (s *State) AppendStored(list []frame.Stored) []frame.Stored {
	for _, a := range s.archive.events {
		if a != nil {
			list = append(list, a.stored, a.meta)
		}
	}
	return list
}
