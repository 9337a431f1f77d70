package shard

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/inventory"
)

// This file has the part of the feed that is in archived events. The feed's order has only the bookings in memory.

// LastArchivedChange returns the highest feed position of an archived event's bookings, without reading the archive. ok is false
// if the event is in memory. Read-only.
func (s *State) LastArchivedChange(no uint32) (seq uint64, ok bool) {
	if a := s.archive.get(no); a != nil {
		return a.last, true
	}
	return 0, false
}

// PastChanges has the changes of archived events for one page of the feed. It lets a reader parse these events without the group's
// lock: call Prepare under the lock, Load without it if Prepare returns false, and then Prepare again. The zero value is ready.
type PastChanges struct {
	page    pastPage
	sources []pastSource // for Load
	found   []inventory.FeedEntry
	err     *frame.ArchiveError
}

// pastPage identifies a page, and the archived events that it is of.
type pastPage struct {
	state   *Writes // a restored state has new ones
	changes uint64  // archive.changes
	seq     uint64
	limit   int
}

type pastSource struct {
	*archivedEvent
	no    uint32
	parse func([]byte) (*inventory.Event, error)
}

// Prepare reports whether p has what State.FeedWith needs for these arguments. events must be the same in all calls, but may grow.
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
		defer from.body.Pin(parse)()
		return from.body.Parsed(parse)
	})
}

// collect finds the first changes of the page, in order.
func (p *PastChanges) collect(load func(pastSource) (any, error)) {
	sources := p.sources
	limit := p.page.limit
	p.sources = nil
	slices.SortFunc(sources, func(x, y pastSource) int { return cmp.Compare(x.first, y.first) })
	for _, from := range sources {
		before := uint64(math.MaxUint64)
		if len(p.found) == limit {
			before = p.found[limit-1].Seq
		}
		if from.first > before {
			return // all changes of this event and the next ones come later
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
		slices.SortFunc(p.found, func(x, y inventory.FeedEntry) int { return cmp.Compare(x.Seq, y.Seq) })
		p.found = p.found[:min(len(p.found), limit)]
	}
}

// entries returns the first changes after seq of archived bookings, at most limit, in order. It parses what Load has not.
func (p *PastChanges) entries(s *State, events EventSet, seq uint64, limit int) []inventory.FeedEntry {
	if !p.Prepare(s, events, seq, limit) {
		p.collect(func(from pastSource) (any, error) { return s.load(from.no), nil })
	}
	if p.err != nil {
		panic(p.err)
	}
	return p.found
}

// insertPositions adds the bookings of an event that comes back from the archive to the order.
func (f *feed) insertPositions(e *inventory.Event) {
	positions := make([]feedPosition, e.Bookings())
	for n := range e.Bookings() {
		positions[n] = feedPosition{e.Booking(n + 1).Seq, e.No(), n + 1}
	}
	slices.SortFunc(positions, func(x, y feedPosition) int { return cmp.Compare(x.seq, y.seq) })

	// Merge from the end, so that each position moves only once.
	unmoved := len(f.order)
	f.order = append(f.order, positions...)
	for i, p := range slices.Backward(positions) {
		later := positionsAfter(f.order[:unmoved], p.seq)
		unmoved -= len(later)
		copy(f.order[unmoved+i+1:], later)
		f.order[unmoved+i] = p
	}
}
