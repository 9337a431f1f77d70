package shard

import (
	"github.com/usherhq/usher/shard/dispute"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
)

// State is the replicated state of one group. The zero value is not usable: see [New]. Fields marked "derived" are not in snapshots.
type State struct {
	gen uint64 // the copy-on-write generation, which each snapshot raises
	now int64  // unix milliseconds; never goes back

	Charts Charts
	events []*inventory.Event // by number; nil if archived
	byID   map[string]uint32  // without deleted events
	dirty  []uint32           // the events written since TakeDirty, each once
	writes *Writes

	deleted map[incarnation]uint32 // derived

	version  uint32 // the cluster version whose rules the group follows
	removals uint64

	archive archive

	indexes indexes // derived

	allowances Allowances                  // may be nil
	tours      Tours                       // may be nil
	office     Office                      // never nil
	amended    func(event, booking uint32) // may be nil
	watchSales bool
	sales      []Sale   // the sales since TakeSales
	freed      []uint32 // watched events with seats that have come back on sale since TakeFreed

	bundles   bundles
	checkouts checkouts
	extra     extraPayments
	endings   endingTable
	disputes  dispute.Table
	feed      feed
	changes   changeLog

	failedRefunds failedRefunds

	plans   map[[32]byte]*seating.Plan // by checksum; derived
	scratch inventory.Scratch          // what searches keep for later searches; derived

	// These buffers are used only while a command runs, and are kept to avoid allocations.
	search     seating.Buffers
	freeOnOne  seating.SeatSet
	freeBeside [maxAdjacent]seating.SeatSet
	nights     seating.Nights
	picks      []pick

	grants       slab[inventory.Granted]
	grantedSeats slab[uint32]
}

// New returns an empty state.
func New() *State {
	s := &State{
		gen:       1,
		writes:    new(Writes),
		byID:      make(map[string]uint32),
		bundles:   newBundles(),
		checkouts: newCheckouts(),
		endings:   endingTable{Due: never},
		disputes:  dispute.New(),
		office:    noOffice{},
	}
	s.failedRefunds.records.Due = never
	s.initIndexes()
	return s
}

// Allowances says how many seats single holders may have. It is replicated by the same log as the state, and locked with
// it. Commands and reads call it.
type Allowances interface {
	// SeatsAllowed returns the maximum number of seats and places that a holder may have in an event, or 0 if the holder has no
	// limit of their own.
	SeatsAllowed(event uint32, holder []byte) uint32
}

// SetAllowances sets the source of per-holder limits. It is consulted only for events that are gated and have Rules.PerHolder.
func (s *State) SetAllowances(a Allowances) { s.allowances = a }

// allowed returns a holder's own limit on seats, or 0 if there is none.
func (s *State) allowed(e *inventory.Event, holder []byte) uint32 {
	if r := e.Rules(); r.PerHolder == 0 || !r.Gated || s.allowances == nil {
		return 0
	}
	return s.allowances.SeatsAllowed(e.No(), holder)
}

// Now returns the time of the last command, in unix milliseconds.
func (s *State) Now() int64 { return s.now }

// Advance moves the state's time forward to stamp (unix milliseconds, at most maxStamp), never back. It
// returns the time for the commands of this log entry.
func (s *State) Advance(stamp int64) int64 {
	s.now = max(s.now, min(stamp, maxStamp))
	return s.now
}

// Events returns the number of events. They are numbered 0…Events()-1, deleted ones included.
func (s *State) Events() int { return len(s.events) }

// Event returns the event with number no for reading, or nil if there is none. For a deleted event it returns a tombstone: an empty
// event under the same number.
func (s *State) Event(no uint32) *inventory.Event {
	if int(no) >= len(s.events) {
		return nil
	}
	return s.at(no)
}

// Find returns the number of the event with this id.
func (s *State) Find(id string) (uint32, bool) {
	no, ok := s.byID[id]
	return no, ok
}

// own returns event no for writing. It may reload or copy the event, so pointers from before the call may be stale.
func (s *State) own(no uint32) *inventory.Event {
	e := s.events[no]
	if e == nil {
		e = s.reload(no)
	}
	if writable := e.Own(s.gen); writable != e {
		e = writable
		s.events[no] = e
	}
	s.writes.Note(no)
	if e.MarkDirty() {
		s.dirty = append(s.dirty, no)
	}
	return e
}

// Writes returns the counts of writes to events. The group's waiting rooms and office add theirs.
func (s *State) Writes() *Writes { return s.writes }

// TakeDirty appends the numbers of the events written since the last call, each once, and clears the list.
func (s *State) TakeDirty(buf []uint32) []uint32 {
	for _, no := range s.dirty {
		s.events[no].ClearDirty()
	}
	buf = append(buf, s.dirty...)
	s.dirty = s.dirty[:0]
	return buf
}

// PutChart adds a chunk of a chart's document.
func (s *State) PutChart(c *ChartChunk) error { return s.Charts.Put(c) }
