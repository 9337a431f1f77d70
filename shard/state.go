package shard

import (
	"github.com/usherhq/usher/shard/dispute"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
)

// State holds the events, bundles (reservations over several events), checkouts (payments) and feed of booking changes of one Raft
// group. Fields marked "derived" are not in snapshots. The zero value is not usable; see [New].
type State struct {
	gen    uint64 // the copy-on-write generation. A snapshot (Frozen) may read pages of a lower generation: copy them before writing
	now    int64  // unix milliseconds; never goes back
	Charts Charts
	events []*inventory.Event
	byID   map[string]uint32 // without deleted events
	dirty  []uint32          // numbers of the events that were written since TakeDirty, each once
	writes *Writes           // of this replica only

	deleted map[incarnation]uint32 // tombstones, by their epochs and by their secrets; derived

	version  uint32 // the cluster version; see Upgrade
	removals uint64 // see NoteRemoval

	archive archive // evicted events: they are nil in events

	allowances Allowances // nil if there are none
	tours      Tours      // nil if there are none
	office     Office
	amended    func(event, booking uint32) // see WatchBookings; may be nil
	watchSales bool                        // the box office wants to know of sales
	sales      []Sale                      // since TakeSales
	freed      []uint32                    // watched events with seats that have come back on sale since TakeFreed

	bundles    bundles // reservations over several events
	checkouts  checkouts
	extra      extraPayments
	endings    endingTable // audit records of EndPayment
	disputes   dispute.Table
	feed       feed
	changes    changeLog                    // of this replica only: in no snapshot and no digest
	plans      map[[32]byte]*seating.Plan   // decoded plans by their checksums; derived
	scratch    inventory.Scratch            // what searches keep for the next ones; derived
	search     seating.Buffers              // used only while a command runs, like the fields below
	freeOnOne  seating.SeatSet              // seats that are free on one event
	freeBeside [maxAdjacent]seating.SeatSet // seats that are free on the events beside a span
	freeOnAll  seating.SeatSet              // seats that are free on all events of a claim with Same
	picks      []pick

	grants       slab[inventory.Granted]
	grantedSeats slab[uint32]
}

// New returns an empty state.
func New() *State {
	return &State{gen: 1, writes: new(Writes), byID: make(map[string]uint32), bundles: newBundles(), checkouts: newCheckouts(), endings: endingTable{Due: never}, disputes: dispute.New(), office: noOffice{}}
}

// Allowances says how many seats single holders may have. It is replicated by the same log as the state, and locked with
// it. Commands and reads call it.
type Allowances interface {
	// SeatsAllowed returns the maximum number of seats and places that a holder may have in an event, or 0 if the holder has no
	// limit of their own.
	SeatsAllowed(event uint32, holder []byte) uint32
}

// SetAllowances sets the source of per-holder limits. It is consulted only for gated events with Rules.PerHolder.
func (s *State) SetAllowances(a Allowances) { s.allowances = a }

// allowed returns a holder's own limit on seats in an event, for inventory.Terms.MaxSeats. It returns 0 if there is none.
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

// Event returns the event with number no, for reading, or nil. For a deleted event it returns a tombstone.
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

// own returns event no for writing, copied first if a Frozen may still read it.
func (s *State) own(no uint32) *inventory.Event {
	e := s.events[no]
	if e == nil {
		e = s.reload(no)
	}
	if own := e.Own(s.gen); own != e {
		e = own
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

// changesKept is how many of the newest changes ChangedCheckouts can list one by one.
const changesKept = 4096

// changeLog counts the changes of checkouts and of the feed on this replica.
type changeLog struct {
	count uint64
	ring  []uint32 // ring[m % changesKept] is the checkout that change m was about, or feedChanged
	from  uint64   // the count at which the ring began; it lists only later changes

	retries uint64 // see RetryCount
}

// feedChanged stands in for a checkout's number in a changeLog when the feed has changed.
const feedChanged = 0

// add records a change of checkout n, or of the feed if n is feedChanged.
func (m *changeLog) add(n uint32) {
	if m.ring == nil {
		m.ring = make([]uint32, changesKept)
		m.from = m.count
	}
	m.count++
	m.ring[m.count%changesKept] = n
}

// restart sets the count far above any earlier count, after a restore. The digest's bits make the count differ, nearly always, from
// the count of another state with the same time.
func (m *changeLog) restart(now int64, digest uint64) {
	m.count = uint64(now)<<16 | digest&0xffff
	m.from = m.count
}

// ChangeCount counts the changes of checkouts, of the feed and of deliveries on this replica. A restored state
// begins far higher, so that ChangedCheckouts returns false for counts from before.
func (s *State) ChangeCount() uint64 { return s.changes.count }

// ChangedCheckouts appends the checkouts that have changed since an earlier result of ChangeCount, in the order of the changes, some
// perhaps repeatedly. It returns false if there are too many: the caller must then scan all checkouts.
func (s *State) ChangedCheckouts(since uint64, buf []uint32) ([]uint32, bool) {
	m := &s.changes
	switch {
	case since == m.count:
		return buf, true
	case since > m.count || since < m.from || m.count-since > changesKept:
		return buf, false
	}
	for at := since + 1; at <= m.count; at++ {
		if n := m.ring[at%changesKept]; n != feedChanged {
			buf = append(buf, n)
		}
	}
	return buf, true
}
