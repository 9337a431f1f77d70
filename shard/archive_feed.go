package shard

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/inventory"
)

// LastArchivedChange returns the highest feed position of an archived event's bookings, without reading the archive. ok is false
// if the event is in memory. Read-only.
func (s *State) LastArchivedChange(no uint32) (seq uint64, ok bool) {
	if a := s.archive.get(no); a != nil {
		return a.last, true
	}
	return 0, false
}

// PastChanges collects the changes of archived events for one page of the feed, which feed.order does not cover. Call Prepare
// under the group's lock. If it returns false, call Load without the lock, and then Prepare again. The zero value is ready.
type PastChanges struct {
	page    pastPage
	sources []pastSource
	found   []inventory.FeedEntry // in the order of the feed
	err     *frame.ArchiveError
}

type pastPage struct {
	state   *Writes // identifies the State: a restored state has another pointer
	changes uint64  // archive.changes when the page was collected
	seq     uint64
	limit   int
}

type pastSource struct {
	*archivedEvent
	no    uint32
	parse func([]byte) (*inventory.Event, error)
}

// Prepare reports whether p holds the first limit archived changes of these events after seq. If not, it lists the events for
// Load to parse. The set of events may only grow between calls.
func (p *PastChanges) Prepare(s *State, events EventSet, seq uint64, limit int) (ready bool) {
	if page := (pastPage{s.writes, s.archive.changes, seq, limit}); p.page != page {
		*p = PastChanges{page: page, sources: s.pastSources(events, seq, limit)}
	}
	return len(p.sources) == 0
}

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
		release := from.body.Pin(parse) // keeps the event cached for Parsed
		defer release()
		return from.body.Parsed(parse)
	})
}

// collect leaves the earliest page of the sources' changes in p.found.
func (p *PastChanges) collect(load func(pastSource) (any, error)) {
	sources := p.sources
	limit := p.page.limit
	p.sources = nil

	// In this order, the remaining events can be skipped once the page is full.
	slices.SortFunc(sources, func(x, y pastSource) int { return cmp.Compare(x.first, y.first) })
	for _, from := range sources {
		before := endOfPage(p.found, limit)
		if from.first > before {
			return
		}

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

// endOfPage returns the position before which a change must lie to get on the page. found is ascending.
func endOfPage(found []inventory.FeedEntry, limit int) uint64 {
	if len(found) == limit {
		return found[limit-1].Seq
	}
	return math.MaxUint64
}

func firstChanges(changes []inventory.FeedEntry, limit int) []inventory.FeedEntry {
	slices.SortFunc(changes, func(x, y inventory.FeedEntry) int { return cmp.Compare(x.Seq, y.Seq) })
	return changes[:min(len(changes), limit)]
}

// entries returns the page's archived changes. It parses the events itself if Load has not, and panics with a *frame.ArchiveError
// if the archive cannot be read.
func (p *PastChanges) entries(s *State, events EventSet, seq uint64, limit int) []inventory.FeedEntry {
	if !p.Prepare(s, events, seq, limit) {
		p.collect(func(from pastSource) (any, error) { return s.load(from.no), nil })
	}
	if p.err != nil {
		panic(p.err)
	}
	return p.found
}

// insertPositions merges the bookings of a reloaded event into f.order.
func (f *feed) insertPositions(e *inventory.Event) {
	positions := make([]feedPosition, e.Bookings())
	for n := range e.Bookings() {
		positions[n] = feedPosition{e.Booking(n + 1).Seq, e.No(), n + 1}
	}
	slices.SortFunc(positions, func(x, y feedPosition) int { return cmp.Compare(x.seq, y.seq) })

	// Merge from the end, so that each position moves only once. The old positions after p move right by i+1, which leaves room
	// for p and the i new positions before it.
	unmoved := len(f.order)
	f.order = append(f.order, positions...)
	for i, p := range slices.Backward(positions) {
		later := positionsAfter(f.order[:unmoved], p.seq)
		unmoved -= len(later)
		copy(f.order[unmoved+i+1:], later)
		f.order[unmoved+i] = p
	}
}
