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
// Reads load the event from the archive, and the first command that changes the event brings it back into memory. No result or
// digest depends on what is archived, so each replica decides for itself what to evict.
//
// archive_evict.go evicts events, and archive_snapshot.go copies their blocks to snapshots and back.

// archiveVersion is the snapshot version of the frames in an archive. A state with archived events needs at least this version,
// because its feed has begun and some of its sales have an end time.
const archiveVersion = 7

// archivedEvent is what stays in memory of an archived event. It never changes.
type archivedEvent struct {
	eventSummary
	head    frame.Stored // see inventory.Head
	body    frame.Stored
	holders frame.Stored // a frame.Index of its bookings' holders, see HolderHash; nil if it has no bookings
}

// eventSummary is what an archivedEvent says about its event.
type eventSummary struct {
	EventFacts
	charts      unique.Handle[[2][32]byte] // the hashes of its chart and plan, interned because many events share them
	digest      uint64
	first, last uint64 // the lowest and highest feed position of its bookings; 0 if it has none
	cancelled   uint32 // how many of its bookings are cancelled
	linked      bool   // whether it has multi-event bookings; see frame.Linked
}

func summarize(e *inventory.Event) eventSummary {
	a := eventSummary{EventFacts: factsOf(e), charts: unique.Make(chartsOf(e)), digest: e.Digest(), cancelled: countCancelled(e), linked: e.IsLinked()}
	for n := uint32(1); n <= e.Bookings(); n++ {
		seq := e.Booking(n).Seq
		a.last = max(a.last, seq)
		if a.first == 0 || seq < a.first {
			a.first = seq
		}
	}
	return a
}

func countCancelled(e *inventory.Event) (count uint32) {
	for n := uint32(1); n <= e.Bookings(); n++ {
		if e.Booking(n).State == inventory.BookingCancelled {
			count++
		}
	}
	return count
}

// HolderHash returns the hash of a holder in the result of HolderIndex. It is in snapshots, and never changes.
func HolderHash(holder []byte) uint32 { return uint32(frame.MixBytes(0, holder)) }

// indexHolders builds the index that finds an event's bookings by the hash of their holder.
func indexHolders(e *inventory.Event) frame.Index {
	hashes := make([]uint32, e.Bookings())
	for n := range e.Bookings() {
		hashes[n] = HolderHash(e.BookingHolder(n + 1))
	}
	return frame.NewIndex(hashes)
}

// HolderIndex returns the frame.Index of the holders of an archived event's bookings; nil if it has no bookings.
func (s *State) HolderIndex(no uint32) frame.Stored { return s.archive.get(no).holders }

// EventFacts are the properties of an event that stay in memory even while the event is archived.
type EventFacts struct {
	ID        string
	Epoch     [16]byte
	Version   uint64
	OffsaleAt int64 // unix ms; 0 if its sale has no end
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

// CancelledBookings counts the cancelled bookings of event no, which must exist, without reading the archive.
func (s *State) CancelledBookings(no uint32) uint32 {
	if a := s.archive.get(no); a != nil {
		return a.cancelled
	}
	return countCancelled(s.events[no])
}

// Head returns the settings and totals of event no, which must exist. For an archived event, it reads about a kilobyte.
func (s *State) Head(no uint32) inventory.Head {
	if e := s.events[no]; e != nil {
		return e
	}
	return s.loadHead(no)
}

// Meta returns the metadata of event no, which must exist. It reads only the event's head.
func (s *State) Meta(no uint32) []byte { return s.Head(no).Meta() }

// Archived reports whether event no is archived. Then its sale is over, it has no holds, and nothing is scheduled for
// it.
func (s *State) Archived(no uint32) bool { return s.archive.get(no) != nil }

// CountArchived returns how many events are archived.
func (s *State) CountArchived() int { return s.archive.count }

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

// archive keeps track of a state's evicted events.
type archive struct {
	to     frame.Archive
	events []*archivedEvent // by event number, and nil for an event in memory; it may be shorter than State.events
	count  int
	last   uint64 // no archived booking has a later position in the feed

	watched map[uint32]struct{} // events for which WatchFreed was called, archived or not

	changes  uint64 // counts the events that were evicted or reloaded
	reloaded uint64 // see ReloadedBookings
}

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

// load returns archived event no for reading.
func (s *State) load(no uint32) *inventory.Event {
	from := s.archive.get(no)
	return frame.Parsed(from.body, from.ID, s.parser(no, from))
}

// loadHead returns the result of inventory.ReadHead for archived event no. The caller owns it.
func (s *State) loadHead(no uint32) *inventory.Event {
	from := s.archive.get(no)
	f := archiveReader(bytes.NewReader(frame.Load(from.head, from.ID)))
	head := inventory.ReadHead(f, no, s.planOf(from))
	from.wantDigest(f, head)
	frame.Must(f.Err, from.ID)
	return head
}

// Loader returns the loader of event no; nil if the event is in memory. Read-only.
func (s *State) Loader(no uint32) frame.Loader {
	if from := s.archive.get(no); from != nil {
		return frame.NewLoader(from.body, s.parser(no, from))
	}
	return nil
}

// IsLinked reports whether event no is archived, and has multi-event bookings.
func (s *State) IsLinked(no uint32) bool { return s.Archived(no) && s.archive.get(no).linked }

// parser returns the function that parses the body of an archived event. That function does not read the state.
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
		// Generation 0 is below that of any state, so that a command copies what it changes.
		e, _ := inventory.Read(f, no, 0, plan)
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

// reload brings an archived event back into memory, for a command that changes it.
func (s *State) reload(no uint32) *inventory.Event {
	e := s.load(no)
	s.events[no] = e
	e.WatchHolds(s.holdEnded)
	e.WatchBookings(s.bookingAmended)
	if _, ok := s.archive.watched[no]; ok {
		e.WatchFreed(&s.freed)
	}
	s.archive.events = slices.Clone(s.archive.events) // a Frozen may still read them
	s.archive.events[no] = nil
	s.archive.count--
	s.archive.changes++
	s.archive.reloaded += uint64(e.Bookings())
	s.feed.insertPositions(e)
	return e
}

// ReloadedBookings counts the bookings that commands have brought back from the archive, on this replica.
func (s *State) ReloadedBookings() uint64 { return s.archive.reloaded }

// changeHead changes the head of archived event no. No Frozen may share s.archive.events.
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
	return list
}
