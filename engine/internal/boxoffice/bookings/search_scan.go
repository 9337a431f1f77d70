package bookings

import (
	"cmp"
	"container/heap"
	"context"
	"math"
	"sort"

	"github.com/usherhq/usher/engine/internal/core/records"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/lookup"
)

// This file scans the bookings of events for Search, newest first. A rank is a booking's sort key in the results. highest is the entry
// point: it takes the most promising events from a heap of "sources", and scans each from its newest booking downwards.
//
// An archived event is one that has been evicted from memory, except for its indexes. A multi-event booking has a "part" in each
// event, and callers are "shown" only its first part. The payment for a move is stored as a booking record too, and is never a result.

// copiedAtOnce is how many bookings or events are copied under one lock, which takes about 50 µs.
const copiedAtOnce = 512

// source is an event to scan. Its rank holds the event's location, and is an upper bound for the ranks of the event's remaining
// results.
type source struct{ rank }

// sourceOf returns the source for an event none of whose bookings has a sort time after newest.
func sourceOf(group int, event uint32, newest int64) *source {
	return &source{rank{at: newest, location: location{group, event, math.MaxUint32}}}
}

// sources is a max-heap by rank, so that a page scans only the events that can contribute to it.
type sources []*source

func (h sources) Len() int           { return len(h) }
func (h sources) Less(i, j int) bool { return h[i].compare(h[j].rank) > 0 }
func (h sources) Swap(i, j int)      { h[i], h[j] = h[j], h[i] }
func (h *sources) Push(src any)      { *h = append(*h, src.(*source)) }

func (h *sources) Pop() any {
	last := (*h)[len(*h)-1]
	*h = (*h)[:len(*h)-1]
	return last
}

// highest returns the highest ranks that are lower than below, at most want of them. below must not rise from one call to the next. A
// shorter result means that there are no more.
func (s *searcher) highest(ctx context.Context, below rank, want int) ([]rank, error) {
	found := &topRanks{want: want}
	for _, r := range s.exact {
		if r.compare(below) < 0 {
			found.ranks = append(found.ranks, r)
		}
	}
	found.trim()

	// Scan the events with the highest bounds, until no other event can improve the results. Events with more results go back on the
	// heap afterwards.
	var unfinished []*source
	for len(s.sources) > 0 && !found.excludes(s.sources[0].rank) {
		src := heap.Pop(&s.sources).(*source)
		bound, err := s.scan(ctx, src, below, found)

		// A halted group is skipped, unless it has the only event of the search.
		if s.onlyEvent == nil {
			err = replicas.SkipHalted(err, &s.partial)
		}
		if err != nil {
			return nil, err
		}
		if bound != (rank{}) {
			unfinished = append(unfinished, src)
			src.rank = bound
		}
	}
	for _, src := range unfinished {
		heap.Push(&s.sources, src)
	}
	return found.ranks, nil
}

// search returns the search that excludes bookings without the query's holder or, if it has none, without its text.
func (s *searcher) search(o *boxoffice.Office) lookup.Search {
	if s.HolderID != "" {
		return o.Seats().SearchBookings(s.HolderID)
	}
	withLaterParts := s.onlyEvent != nil // see matchesFilters
	return o.SearchTexts(s.words.joined(), withLaterParts)
}

// addSources adds the events of a group that can have results.
func (s *searcher) addSources(group int) error {
	g := s.catalog.Replicas.Reader(group)
	var archived []*source // archived events whose indexes must be tested first
	canUseIndexes := s.Text != "" || s.HolderID != ""

	var events lookup.Events
	if err := g.LookUp(func(o *boxoffice.Office) { events = s.search(o).Events() }); err != nil {
		return err
	}

	// Read the events in batches, and release the group's lock in between.
	for no, more := events.From(0), true; more; {
		if err := g.View(func(state *shard.State) {
			for left := copiedAtOnce; left > 0 && no < uint32(state.Events()); left-- {
				switch facts := state.Facts(no); {
				case facts.Deleted || !s.Scope.Reaches(facts.ID): // the caller cannot see it
				case state.Archived(no) && state.HolderIndex(no) == nil: // it has no bookings
				case state.Archived(no) && canUseIndexes:
					archived = append(archived, sourceOf(group, no, maxSortTime(facts)))
				case state.Archived(no):
					s.sources = append(s.sources, sourceOf(group, no, maxSortTime(facts)))
				case state.Event(no).Bookings() > 0:
					ev := state.Event(no)
					newest := ev.Booking(ev.Bookings())
					s.sources = append(s.sources, sourceOf(group, no, sortTime(facts, newest.BookedAt)))
				}
				no = events.From(no + 1)
			}
			more = no < uint32(state.Events())
		}); err != nil {
			return err
		}
	}
	return s.addArchived(g, archived)
}

// addArchived adds the archived events among candidates whose indexes contain the holder, and the whole words of the text. Loading
// every archived event would take too long.
func (s *searcher) addArchived(g *raftfsm.Group, candidates []*source) error {
	sieve := boxoffice.NewSieve(s.HolderID, &boxoffice.OrderQuery{Name: s.Text}, s.Scope.Reaches)
	for len(candidates) > 0 {
		sieve.Load()
		if err := g.ViewOffice(func(o *boxoffice.Office) {
			for left := copiedAtOnce; left > 0 && len(candidates) > 0; left-- {
				switch sieve.TestIndexes(o, candidates[0].event) {
				case boxoffice.Wait: // the sieve must load an index, which it does without the lock
					return
				case boxoffice.Visit: // the event may have a match
					s.sources = append(s.sources, candidates[0])
				}
				candidates = candidates[1:]
			}
		}); err != nil {
			return err
		}
	}
	return nil
}

// searchCandidate is a booking that has passed the filters, and has yet to be compared with the text.
type searchCandidate struct {
	rank
	order  boxoffice.Order
	isPart bool // it is a later part of a multi-event booking, whose order is stored with the first event
}

// scan adds one event's matching bookings to found, newest first. It skips those that rank at or above the parameter below. The result
// is an upper bound for the ranks of the event's remaining matches, including those just added. It is the zero rank if the event has
// none.
func (s *searcher) scan(ctx context.Context, src *source, below rank, found *topRanks) (first rank, _ error) {
	defer s.catalog.Replicas.Reader(src.group).Pin(src.event)()
	var excluded rank                                // the rank at which the scan stopped, because found had enough higher ranks
	for next := uint32(math.MaxUint32); next != 0; { // next is a booking number, which counts down
		// Under the lock, copy a batch of the bookings that pass the filters.
		batch := s.buf[:0]
		copyBatch := func(o *boxoffice.Office) {
			facts := o.Seats().Facts(src.event)
			ev := o.Seats().Event(src.event)
			rankOf := func(n uint32) rank {
				return rank{at: sortTime(facts, ev.Booking(n).BookedAt), location: location{src.group, src.event, n}}
			}
			if next > ev.Bookings() { // the scan begins, or the state was replaced between two locks
				// Begin at the newest booking that ranks lower than below. Bookings are numbered from 1.
				next = uint32(sort.Search(int(ev.Bookings()), func(i int) bool { return rankOf(uint32(i)+1).compare(below) >= 0 }))
			}
			budget := records.ScanAtOnce
			for n := range s.search(o).Before(src.event, &next, &budget) {
				c := searchCandidate{rank: rankOf(n)}
				if found.excludes(c.rank) {
					excluded = c.rank
					next = 0
					return
				}
				if s.matchesFilters(o, ev, &c) {
					batch = append(batch, c)
				}
				if len(batch) == copiedAtOnce {
					return
				}
			}
		}
		// replicas.Use is called only to make a long scan wait for its turn. The scan has no memory to report to it.
		const keptBytes = 0
		if err := cmp.Or(ctx.Err(), replicas.Use(ctx, keptBytes), s.catalog.Replicas.Reader(src.group).LookUp(copyBatch)); err != nil {
			return first, err
		}
		s.buf = batch

		// Compare the batch with the text without the lock.
		firstOfBatch, err := s.addMatches(ctx, batch, found)
		first = cmp.Or(first, firstOfBatch)
		if err != nil {
			return first, err
		}
	}
	return cmp.Or(first, excluded), nil
}

// addMatches adds the bookings of a batch that match the text to found. It returns the rank of the first of them, or the zero rank if
// there is none.
func (s *searcher) addMatches(ctx context.Context, batch []searchCandidate, found *topRanks) (first rank, _ error) {
	had := len(found.ranks)
	for i := range batch {
		matches, err := s.matches(ctx, &batch[i])
		if err := replicas.SkipHalted(ignoreUnknown(err), &s.partial); err != nil {
			return first, err
		}
		if matches {
			found.ranks = append(found.ranks, batch[i].rank)
			first = cmp.Or(first, batch[i].rank)
		}
	}
	if len(found.ranks) > had {
		found.trim()
	}
	return first, nil
}

// matchesFilters applies the filters to a booking, and completes its candidate.
func (s *searcher) matchesFilters(o *boxoffice.Office, ev *inventory.Event, c *searchCandidate) bool {
	if !s.HasHolderAndState(ev, c.number) {
		return false
	}

	c.isPart = !o.Seats().BookingIsShown(c.event, c.number)
	if c.isPart && s.onlyEvent == nil { // a later part stands for its booking only in a search of one event
		return false
	}
	if c.isPart && o.PaidFor(c.event, c.number) != 0 { // the record is the payment for a move
		return false
	}
	if s.Owed && !mayOwe(o, ev, c.number) {
		return false
	}
	if s.Text != "" {
		c.order = o.Order(c.event, c.number).Order
	}
	return true
}

// mayOwe reports whether a booking could owe a refund. Most bookings have never had a refund, and this saves building their ledgers.
func mayOwe(o *boxoffice.Office, ev *inventory.Event, booking uint32) bool {
	for range o.Journal(ev.No(), booking) {
		return true // the booking's journal of money is not empty
	}
	b := ev.Booking(booking)
	return b.State != inventory.BookingBooked || b.Refunded > 0 || len(o.PaymentsOf(ev.No(), booking)) > 0
}

// matches reports whether a booking's order contains the text. It returns false for an exact match, which highest has already ranked.
func (s *searcher) matches(ctx context.Context, c *searchCandidate) (bool, error) {
	if s.Text == "" {
		return true, nil
	}
	orderAt := c.location
	if c.isPart {
		whole, err := records.WholeBooking(ctx, records.Ref{Event: s.onlyEvent, Number: c.number})
		if err != nil {
			return false, err
		}
		orderAt = locationOf(whole)
		whole.Event.Preload()
		if err := s.catalog.Replicas.Reader(orderAt.group).ViewOffice(func(o *boxoffice.Office) { c.order = o.Order(orderAt.event, orderAt.number).Order }); err != nil {
			return false, err
		}
	}
	_, isExact := s.exact[orderAt]
	return !isExact && s.words.areIn(&c.order), nil
}
