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

// Events that no longer change are evicted from memory. An evicted, or "archived", event is serialized into frames (the records of a
// snapshot), which a frame.Archive stores in compressed blocks: a head with the event's settings and totals, and a body with the
// rest. Only an archivedEvent of a few hundred bytes stays in memory.
//
// Reads load the event from the archive, and the first command that changes the event brings it back into memory. Neither a
// command's result nor the digest, the hash by which replicas compare their states, depends on what is archived. So each replica
// decides for itself what to evict.
//
// archive_evict.go evicts events, and archive_snapshot.go copies their blocks to snapshots and back. An event whose sale has no end
// stays in memory, and archive_pages.go evicts its old bookings.
//
// Events are known by their number, no, in their group (the events that share one Raft log).

// archive keeps track of a state's evicted events. Their bookings keep their positions in the feed, the list of a group's bookings
// in the order of their last change.
type archive struct {
	to     frame.Archive    // stores the blocks; nil if all events stay in memory
	events []*archivedEvent // by event number, and nil for an event in memory; it may be shorter than State.events
	count  int              // how many events are archived
	last   uint64           // no archived booking has a later position in the feed

	runs    map[uint32][]positionRun // the evicted feed positions of events in memory, by event number
	runsEnd uint64                   // no run has a later position

	watched map[uint32]struct{} // the events that report when seats come back on sale, archived or not

	changes  uint64 // counts the events that were evicted or reloaded
	reloaded uint64 // counts the bookings of the reloaded events
}

// get returns what stays in memory of event no, or nil if the event is not archived.
func (a *archive) get(no uint32) *archivedEvent {
	if int(no) < len(a.events) {
		return a.events[no]
	}
	return nil
}

// grow extends a.events to the given length.
func (a *archive) grow(events int) {
	a.events = append(a.events, make([]*archivedEvent, events-len(a.events))...)
}

// at returns event no, which must exist, for reading. It loads an archived event.
func (s *State) at(no uint32) *inventory.Event {
	if e := s.events[no]; e != nil {
		return e
	}
	return s.load(no)
}

// load returns archived event no for reading. The event stays archived, and the result may come from a cache.
func (s *State) load(no uint32) *inventory.Event {
	from := s.archive.get(no)
	return frame.Parsed(from.body, from.ID, s.parser(no, from))
}

// reload brings an archived event back into memory, for a command that changes it.
func (s *State) reload(no uint32) *inventory.Event {
	e := s.load(no)
	s.events[no] = e

	// A parsed event has no callbacks, so connect it to the state again.
	e.WatchHolds(s.holdEnded)
	e.WatchBookings(s.bookingAmended)
	e.WatchHolders(s.indexes.holds, s.indexes.bookings)
	if _, ok := s.archive.watched[no]; ok {
		e.WatchFreed(&s.freed)
	}

	// Take the event out of the archive's list, which a snapshot may still read, and put its bookings back into the feed's index.
	s.archive.events = slices.Clone(s.archive.events)
	s.archive.events[no] = nil
	s.archive.count--
	s.archive.changes++
	s.archive.reloaded += uint64(e.Bookings())
	s.feed.insertPositions(e)
	return e
}

// archiveVersion is the version of the snapshot format in which an archive's frames are written. Archiving never forces a snapshot
// into a newer version. It requires an event whose sale has an end time, and a feed that is in use, and these two already need
// version 7.
const archiveVersion = 7

// archivedEvent is what stays in memory of an archived event. It never changes.
type archivedEvent struct {
	eventSummary
	head    frame.Stored // the event's settings and totals
	body    frame.Stored // the rest of the event
	holders frame.Stored // a frame.Index that finds bookings by the HolderHash of their holder; nil without bookings
}

// eventSummary is what an archivedEvent says about its event.
type eventSummary struct {
	EventFacts
	charts      unique.Handle[[2][32]byte] // the checksums of its chart and seating plan, interned because many events share them
	digest      uint64                     // the event's digest, against which it is verified when it is loaded
	first, last uint64                     // the lowest and highest feed position of its bookings; 0 if it has none
	cancelled   uint32                     // how many of its bookings are cancelled
	linked      bool                       // whether it has multi-event bookings
}

// summarize computes the summary of an event that is in memory.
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

// loadHead parses only the head of archived event no, and returns an event that has just its settings and totals. The caller owns
// it. loadHead panics if the archive cannot be read.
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

// parser returns the function that parses the body of an archived event. That function does not read the state.
func (s *State) parser(no uint32, from *archivedEvent) func([]byte) (*inventory.Event, error) {
	plan := s.planOf(from)
	return func(body []byte) (*inventory.Event, error) {
		head, err := from.head.Load()
		if err != nil {
			return nil, err
		}

		// The event's frames are the first frame of the head, followed by the body.
		f := archiveReader(io.MultiReader(bytes.NewReader(frame.First(head)), bytes.NewReader(body)))
		if f.Read() != inventory.FrameEvent {
			f.Fail("it does not begin with an event")
		}

		// Readers share the parsed event, so a command must not change it in place. Commands copy any data whose copy-on-write
		// generation is older than the state's. Generation 0 is older than every state's, and so forces that copy.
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

// planOf returns a PlanFinder that always finds the seating plan of the archived event.
func (s *State) planOf(a *archivedEvent) inventory.PlanFinder {
	plan := s.plans[a.charts.Value()[1]]
	return func([32]byte, uint32) (*seating.Plan, error) { return plan, nil }
}

// wantDigest fails the reader if the parsed event's digest differs from the digest recorded at eviction.
func (a *archivedEvent) wantDigest(f *frame.Reader, e *inventory.Event) {
	if f.Err == nil && e.Digest() != a.digest {
		f.Fail("the digest is %016x, recomputed %016x", a.digest, e.Digest())
	}
}

// ReloadedBookings counts the bookings that commands have brought back from the archive, on this replica.
func (s *State) ReloadedBookings() uint64 { return s.archive.reloaded }

// changeHead applies change to the head of archived event no, and stores the new head. If the archive cannot store the head, the
// head is kept in memory. The caller must have copied s.archive.events, which a snapshot may be reading.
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

// watchFreed makes an event report its freed seats to s.freed. The choice is remembered, so that it survives eviction and reload.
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
