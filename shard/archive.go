package shard

import (
	"bytes"
	"io"
	"slices"
	"unique"

	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
)

// An event that no longer changes is evicted, or "archived": its frames go to a frame.Archive, and only an archivedEvent stays in
// memory. Reads load the event, and the first command that changes it brings it back. Neither a command's result nor the digest
// depends on what is archived, so each replica decides for itself what to evict.

// archive keeps track of evicted events. Their bookings keep their positions in the feed.
type archive struct {
	to     frame.Archive    // nil if all events stay in memory
	events []*archivedEvent // by event number, nil if in memory; may be shorter than State.events
	count  int
	last   uint64 // no archived booking has a later position in the feed

	runs    map[uint32][]positionRun // the evicted feed positions of events in memory, by event number
	runsEnd uint64                   // no run has a later position

	watched map[uint32]struct{} // the events that report when seats come back on sale, archived or not

	changes  uint64 // counts the events that were evicted or reloaded
	reloaded uint64 // counts the bookings of the reloaded events
}

func (a *archive) get(no uint32) *archivedEvent {
	if int(no) < len(a.events) {
		return a.events[no]
	}
	return nil
}

func (a *archive) grow(events int) {
	a.events = append(a.events, make([]*archivedEvent, events-len(a.events))...)
}

// at returns event no, which must exist, for reading.
func (s *State) at(no uint32) *inventory.Event {
	if e := s.events[no]; e != nil {
		return e
	}
	return s.load(no)
}

// load returns an event for reading, perhaps from a cache. The event stays archived.
func (s *State) load(no uint32) *inventory.Event {
	from := s.archive.get(no)
	return frame.Parsed(from.body, from.ID, s.parser(no, from))
}

func (s *State) reload(no uint32) *inventory.Event {
	e := s.load(no)
	s.events[no] = e

	e.WatchHolds(s.holdEnded)
	e.WatchBookings(s.bookingAmended)
	e.WatchHolders(s.indexes.holds, s.indexes.bookings)
	if _, ok := s.archive.watched[no]; ok {
		e.WatchFreed(&s.freed)
	}

	// A snapshot may still read the old list.
	s.archive.events = slices.Clone(s.archive.events)
	s.archive.events[no] = nil
	s.archive.count--
	s.archive.changes++
	s.archive.reloaded += uint64(e.Bookings())
	s.feed.insertPositions(e)
	return e
}

// archiveVersion is the snapshot format of an archive's frames. Archiving never raises a snapshot's version: it requires a sale
// with an end and a feed in use, which already need version 7.
const archiveVersion = 7

// archivedEvent is what stays in memory of an archived event. It never changes.
type archivedEvent struct {
	eventSummary
	head    frame.Stored // the event's settings and totals
	body    frame.Stored
	holders frame.Stored // a frame.Index of the bookings by HolderHash; nil without bookings
}

type eventSummary struct {
	EventFacts
	charts      unique.Handle[[2][32]byte] // the checksums of its chart and seating plan
	digest      uint64                     // verified when the event is loaded
	first, last uint64                     // the lowest and highest feed position of its bookings; 0 if it has none
	cancelled   uint32
	linked      bool // whether it has multi-event bookings
}

func summarize(e *inventory.Event) eventSummary {
	summary := eventSummary{
		EventFacts: factsOf(e),
		charts:     unique.Make(chartsOf(e)),
		digest:     e.Digest(),
		cancelled:  countCancelled(e),
		linked:     e.IsLinked(),
	}
	for n := uint32(1); n <= e.Bookings(); n++ {
		seq := e.Booking(n).Seq
		summary.last = max(summary.last, seq)
		if summary.first == 0 || seq < summary.first {
			summary.first = seq
		}
	}
	return summary
}

func countCancelled(e *inventory.Event) (count uint32) {
	for n := uint32(1); n <= e.Bookings(); n++ {
		if e.Booking(n).State == inventory.BookingCancelled {
			count++
		}
	}
	return count
}

// loadHead returns an event with only its settings and totals, which the caller owns. It panics if the archive cannot be read.
func (s *State) loadHead(no uint32) *inventory.Event {
	from := s.archive.get(no)
	f := archiveReader(bytes.NewReader(frame.Load(from.head, from.ID)))
	head := inventory.ReadHead(f, no, s.planOf(from))
	from.wantDigest(f, head)
	frame.Must(f.Err, from.ID)
	return head
}

// Loader returns a function that parses event no into the archive's cache, so that the caller can do this slow work without the
// state's lock. It returns nil if the event is in memory. Read-only.
func (s *State) Loader(no uint32) frame.Loader {
	if from := s.archive.get(no); from != nil {
		return frame.NewLoader(from.body, s.parser(no, from))
	}
	return nil
}

// parser returns a function that parses an archived event's body without reading the state.
func (s *State) parser(no uint32, from *archivedEvent) func([]byte) (*inventory.Event, error) {
	plan := s.planOf(from)
	return func(body []byte) (*inventory.Event, error) {
		head, err := from.head.Load()
		if err != nil {
			return nil, err
		}

		f := archiveReader(io.MultiReader(bytes.NewReader(frame.First(head)), bytes.NewReader(body)))
		if f.Read() != inventory.FrameEvent {
			f.Fail("it does not begin with an event")
		}

		// Readers share the parsed event. Generation 0 is older than every state's, and so makes a command copy before it writes.
		const oldestGeneration = 0
		e, _ := inventory.Read(f, no, oldestGeneration, plan)
		from.wantDigest(f, e)
		return e, f.Err
	}
}

func archiveReader(r io.Reader) *frame.Reader {
	f := frame.NewReader(r, maxFrame, ErrBadSnapshot)
	f.Version = archiveVersion
	return f
}

func (s *State) planOf(a *archivedEvent) inventory.PlanFinder {
	plan := s.plans[a.charts.Value()[1]]
	return func([32]byte, uint32) (*seating.Plan, error) { return plan, nil }
}

func (a *archivedEvent) wantDigest(f *frame.Reader, e *inventory.Event) {
	if f.Err == nil && e.Digest() != a.digest {
		f.Fail("the digest is %016x, recomputed %016x", a.digest, e.Digest())
	}
}

// ReloadedBookings counts the bookings that commands have brought back from the archive, on this replica.
func (s *State) ReloadedBookings() uint64 { return s.archive.reloaded }

// changeHead changes and stores the head of an archived event, in memory if the archive fails. The caller must have copied
// s.archive.events, which a snapshot may be reading.
func (s *State) changeHead(no uint32, change func(*inventory.Event)) {
	head := s.loadHead(no)
	change(head)
	data := encodeFrames(head.WriteHead)
	stored, err := s.archive.to.Store(data)
	if err != nil {
		stored, _ = s.archive.to.InMemory().Store(data)
	}
	next := *s.archive.events[no]
	next.EventFacts = factsOf(head)
	next.digest = head.Digest()
	next.head = stored
	s.archive.events[no] = &next
	s.archive.to.ForgetParsed() // the cache may have the event with its old head
}

// watchFreed makes an event report its freed seats to s.freed, even after eviction and reload.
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

// AppendStored appends the archive's blocks that the state still refers to. Some elements may be nil. Read-only.
func (s *State) AppendStored(list []frame.Stored) []frame.Stored {
	for _, a := range s.archive.events {
		if a != nil {
			list = append(list, a.head, a.body, a.holders)
		}
	}
	return s.appendStoredPages(list)
}
