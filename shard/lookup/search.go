package lookup

import (
	"iter"
	"math"
	"math/bits"
)

// Query asks for the records that have at least one key of each element.
type Query [][]Key

// Search is a query of one index. Use it only while the state is locked. The zero value excludes nothing.
type Search struct {
	index *Index
	query Query
}

// Search returns the search for a query.
func (x *Index) Search(q Query) Search {
	if len(q) == 0 {
		return Search{}
	}
	return Search{x, q}
}

// These constants bound how far one call of Search.Events catches up, to about 100 µs each.
const (
	eventsAtOnce = 4096
	keysAtOnce   = 2048
	// eventCost is how many keys an event with records counts as. Each may take a filter, so a call allocates at most one block
	// for other callers' small events.
	eventCost = keysAtOnce / filtersInBlock
)

// Events returns the events that may have a match now. These include the archived events, and the events that are not completely
// indexed yet. The result belongs to the caller.
func (s Search) Events() Events {
	x := s.index
	if x == nil {
		return Events{}
	}

	// Catch up a little, so that events which this caller may not read are also excluded in the end.
	for event := range x.source.Written {
		x.behind.add(event)
	}
	budget := keysAtOnce
	event := x.behind.from(0)
	for visited := 0; event != noEvent && visited < eventsAtOnce && budget > 0; visited++ {
		if x.catchUp(event, &budget) != nil {
			budget -= eventCost
		}
		event = x.behind.from(event + 1)
	}

	found := x.behind.union(x.archived)
	for i := range x.filters.blocks {
		b := &x.filters.blocks[i]
		for columns := b.matches(s.query); columns != 0; columns &= columns - 1 {
			found.add(b.events[bits.TrailingZeros64(columns)])
		}
	}
	return Events{narrowed: true, only: found}
}

// After yields an event's records that may match, from *at+1 up to last, and advances *at. It stops early when the budget is used up,
// and a later call continues. A record that it yields costs 1, and so does a key that it must index first.
func (s Search) After(event uint32, at *uint32, last uint32, budget *int) iter.Seq[uint32] {
	return func(yield func(uint32) bool) {
		for *at < last && *budget > 0 {
			after, end := s.nextRun(event, *at, last, budget)
			for *at = after; *at < end && *budget > 0; {
				*at++
				*budget--
				if !yield(*at) {
					return
				}
			}
		}
	}
}

// nextRun returns the first records after+1…end above at that may match. If there are none, after and end both say how far it has
// looked.
func (s Search) nextRun(event, at, last uint32, budget *int) (after, end uint32) {
	x := s.index
	if x == nil {
		return at, last
	}

	// Use what is indexed before indexing more, so that a stream of new records cannot keep a scan from its old ones.
	e := x.events[event]
	if e == nil || at >= e.last {
		if x.catchUp(event, budget) == nil {
			return at, last
		}
		return at, at
	}
	first, _ := e.find(at / x.source.PageSize)
	if p, found := s.firstMatch(e.pages, first, +1); found {
		after, end = x.bounds(p.no, e.last)
		return max(after, at), end
	}
	looked := e.last
	x.catchUp(event, budget) // for the stale pages, if nothing else
	return looked, looked
}

// Before is like After, but yields the records from *at down to 1. *at is 0 once it has yielded them all.
func (s Search) Before(event uint32, at *uint32, budget *int) iter.Seq[uint32] {
	return func(yield func(uint32) bool) {
		for *at > 0 && *budget > 0 {
			after, end := s.previousRun(event, *at, budget)
			for *at = end; *at > after && *budget > 0; {
				*at--
				*budget--
				if !yield(*at + 1) {
					return
				}
			}
		}
	}
}

func (s Search) previousRun(event, at uint32, budget *int) (after, end uint32) {
	x := s.index
	if x == nil {
		return 0, at
	}
	e := x.events[event]
	if e == nil || at > e.last {
		if x.catchUp(event, budget) == nil {
			return 0, at
		}
		return at, at
	}
	above, _ := e.find((at-1)/x.source.PageSize + 1)
	if p, found := s.firstMatch(e.pages, above-1, -1); found {
		return x.bounds(p.no, at)
	}
	x.catchUp(event, budget) // for the stale pages, if nothing else
	return 0, 0
}

func (s Search) firstMatch(pages []page, i, step int) (p page, found bool) {
	var tested *block // adjacent pages are mostly in the same block
	var matches uint64
	for ; 0 <= i && i < len(pages); i += step {
		b, column := s.index.filters.locate(pages[i].filter)
		if b != tested {
			tested = b
			matches = b.matches(s.query)
		}
		if matches&column != 0 {
			return pages[i], true
		}
	}
	return page{}, false
}

// Events is a set of events. The zero value has all events.
type Events struct {
	narrowed bool
	only     eventBits
}

// From returns the set's first event that is not below the given one, or math.MaxUint32 if there is none.
func (s Events) From(event uint32) uint32 {
	if !s.narrowed {
		return event
	}
	return s.only.from(event)
}

type eventBits []uint64

const noEvent = math.MaxUint32

func (s *eventBits) add(event uint32) {
	for int(event/64) >= len(*s) {
		*s = append(*s, 0)
	}
	(*s)[event/64] |= 1 << (event % 64)
}

func (s *eventBits) set(event uint32, isIn bool) {
	if isIn {
		s.add(event)
	} else if int(event/64) < len(*s) {
		(*s)[event/64] &^= 1 << (event % 64)
	}
}

func (s eventBits) union(other eventBits) eventBits {
	both := make(eventBits, max(len(s), len(other)))
	copy(both, s)
	for i, word := range other {
		both[i] |= word
	}
	return both
}

func (s eventBits) from(event uint32) uint32 {
	for ; int(event/64) < len(s); event = (event/64 + 1) * 64 {
		if word := s[event/64] >> (event % 64); word != 0 {
			return event + uint32(bits.TrailingZeros64(word))
		}
	}
	return noEvent
}
