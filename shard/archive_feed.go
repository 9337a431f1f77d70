package shard

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/inventory"
)

// The feed lists a group's bookings in the order of their last change, and seq is a position in that list. The feed's own index,
// feed.order, covers only the bookings in memory. This file finds the changes of archived events, which have been evicted
// to disk and must be parsed.

// LastArchivedChange returns the highest feed position of an archived event's bookings, without reading the archive. ok is false
// if the event is in memory. Read-only.
func (s *State) LastArchivedChange(no uint32) (seq uint64, ok bool) {
	if a := s.archive.get(no); a != nil {
		return a.last, true
	}
	return 0, false
}

// PastChanges collects the changes of archived events for one page of the feed. It lets a reader parse these events without the
// group's lock: call Prepare under the lock, Load without the lock if Prepare returns false, and then Prepare again. The zero value
// is ready.
type PastChanges struct {
	page    pastPage              // the page that the other fields are for
	sources []pastSource          // the events that are still to be parsed
	found   []inventory.FeedEntry // the changes that were collected, in the order of the feed
	err     *frame.ArchiveError   // set if an event could not be read
}

// pastPage identifies a page of the feed, and the state of the archive for which the page was collected.
type pastPage struct {
	state   *Writes // identifies the State: a restored state has another pointer
	changes uint64  // how many events had been evicted or reloaded
	seq     uint64  // the page begins after this position
	limit   int     // the most changes on the page
}

// pastSource is an archived event that may have changes for the page.
type pastSource struct {
	*archivedEvent        // first and last are the lowest and highest position of its bookings
	no             uint32 // the event's number
	parse          func([]byte) (*inventory.Event, error)
}

// Prepare reports whether p holds the archived changes for a page of the feed: up to limit changes of these events after seq. If
// not, it lists the events for Load to parse. Every call must pass the same set of events, except that the set may grow between
// calls.
func (p *PastChanges) Prepare(s *State, events EventSet, seq uint64, limit int) (ready bool) {
	if page := (pastPage{s.writes, s.archive.changes, seq, limit}); p.page != page {
		*p = PastChanges{page: page, sources: s.pastSources(events, seq, limit)}
	}
	return len(p.sources) == 0
}

// pastSources returns the archived events that have changes after seq.
func (s *State) pastSources(events EventSet, seq uint64, limit int) (list []pastSource) {
	if seq >= s.archive.last || s.archive.count == 0 || limit <= 0 {
		return nil
	}
	for no, a := range s.archive.events {
		if a != nil && a.last > seq && events.has(uint32(no)) {
			list = append(list, pastSource{a, uint32(no), s.parser(uint32(no), a)})
		}
	}
	return list
}

// Load parses the events that Prepare has listed. It does not read the state.
func (p *PastChanges) Load() {
	p.collect(func(from pastSource) (any, error) {
		parse := func(data []byte) (any, error) { return from.parse(data) }
		release := from.body.Pin(parse) // parses the event, and keeps it cached for Parsed
		defer release()
		return from.body.Parsed(parse)
	})
}

// collect loads the listed events, and leaves their earliest changes in p.found, in order and at most one page of them.
func (p *PastChanges) collect(load func(pastSource) (any, error)) {
	sources := p.sources
	limit := p.page.limit
	p.sources = nil

	// Visit the events in the order of their earliest change, so that the rest can be skipped once the page is full.
	slices.SortFunc(sources, func(x, y pastSource) int { return cmp.Compare(x.first, y.first) })
	for _, from := range sources {
		before := endOfPage(p.found, limit)
		if from.first > before {
			return // all changes of this event and the next ones come later
		}

		// Add the event's changes that fall within the page, and cut the result to the page's size.
		parsed, err := load(from)
		if err != nil {
			p.err = &frame.ArchiveError{Err: fmt.Errorf("%s: %w", from.ID, err)}
			return
		}
		e := parsed.(*inventory.Event)
		for n := uint32(1); n <= e.Bookings(); n++ {
			if b := e.Booking(n); b.Seq > p.page.seq && b.Seq < before {
				p.found = append(p.found, b.Entry(from.no, n))
			}
		}
		p.found = firstChanges(p.found, limit)
	}
}

// endOfPage returns the position before which a change must lie to get on a page of limit changes that has the ascending changes in
// found.
func endOfPage(found []inventory.FeedEntry, limit int) uint64 {
	if len(found) == limit {
		return found[limit-1].Seq
	}
	return math.MaxUint64
}

// firstChanges sorts changes, and returns up to limit of the first.
func firstChanges(changes []inventory.FeedEntry, limit int) []inventory.FeedEntry {
	slices.SortFunc(changes, func(x, y inventory.FeedEntry) int { return cmp.Compare(x.Seq, y.Seq) })
	return changes[:min(len(changes), limit)]
}

// entries returns the first changes of archived bookings after seq, at most limit, in order. It parses the events itself if Load has
// not done so, and panics with a *frame.ArchiveError if the archive cannot be read.
func (p *PastChanges) entries(s *State, events EventSet, seq uint64, limit int) []inventory.FeedEntry {
	if !p.Prepare(s, events, seq, limit) {
		p.collect(func(from pastSource) (any, error) { return s.load(from.no), nil })
	}
	if p.err != nil {
		panic(p.err)
	}
	return p.found
}

// insertPositions adds the bookings of an event that comes back from the archive to f.order, which stays sorted.
func (f *feed) insertPositions(e *inventory.Event) {
	positions := make([]feedPosition, e.Bookings())
	for n := range e.Bookings() {
		positions[n] = feedPosition{e.Booking(n + 1).Seq, e.No(), n + 1}
	}
	slices.SortFunc(positions, func(x, y feedPosition) int { return cmp.Compare(x.seq, y.seq) })

	// Merge from the end, so that each position moves only once. f.order[:unmoved] are the old positions that have not moved yet.
	// Those later than the new position p move right by i+1, which leaves room for p and for the i new positions before it.
	unmoved := len(f.order)
	f.order = append(f.order, positions...)
	for i, p := range slices.Backward(positions) {
		later := positionsAfter(f.order[:unmoved], p.seq)
		unmoved -= len(later)
		copy(f.order[unmoved+i+1:], later)
		f.order[unmoved+i] = p
	}
}
