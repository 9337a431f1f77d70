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

// copiedAtOnce is how many bookings or events are copied under one lock, which takes about 50 µs.
const copiedAtOnce = 512

// source is an event to scan. Its rank holds the event's location, and is an upper bound for the ranks of the event's remaining
// results.
type source struct{ rank }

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

	// Scan the events with the highest bounds, until no other can improve the results.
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

// search selects by the query's holder or, if it has none, by its text.
func (s *searcher) search(o *boxoffice.Office) lookup.Search {
	if s.HolderID != "" {
		return o.Seats().SearchBookings(s.HolderID)
	}
	withLaterParts := s.onlyEvent != nil // see matchesFilters
	return o.SearchTexts(s.words.joined(), withLaterParts)
}

func (s *searcher) addSources(group int) error {
	g := s.catalog.Replicas.Reader(group)
	var archived []*source
	canUseIndexes := s.Text != "" || s.HolderID != ""

	var events lookup.Events
	if err := g.LookUp(func(o *boxoffice.Office) { events = s.search(o).Events() }); err != nil {
		return err
	}

	for no, more := events.From(0), true; more; {
		if err := g.View(func(state *shard.State) {
			for left := copiedAtOnce; left > 0 && no < uint32(state.Events()); left-- {
				switch facts := state.Facts(no); {
				case facts.Deleted || !s.Scope.Reaches(facts.ID):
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

// addArchived adds the candidates whose indexes contain the holder, and the whole words of the text. Loading every archived event
// would take too long.
func (s *searcher) addArchived(g *raftfsm.Replica, candidates []*source) error {
	sieve := boxoffice.NewSieve(s.HolderID, &boxoffice.OrderQuery{Name: s.Text}, s.Scope.Reaches)
	for len(candidates) > 0 {
		sieve.Load()
		if err := g.ViewOffice(func(o *boxoffice.Office) {
			for left := copiedAtOnce; left > 0 && len(candidates) > 0; left-- {
				switch sieve.TestIndexes(o, candidates[0].event) {
				case boxoffice.Wait: // the sieve must load an index, which it does without the lock
					return
				case boxoffice.Visit:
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

// searchCandidate has passed the filters, and has yet to be compared with the text.
type searchCandidate struct {
	rank
	order  boxoffice.Order
	isPart bool // a later part of a bundle, whose order is stored with the first
}

// scan adds an event's matches that rank lower than below to found. It returns an upper bound for the ranks of the event's
// remaining matches, including those just added, or the zero rank if there are none.
func (s *searcher) scan(ctx context.Context, src *source, below rank, found *topRanks) (first rank, _ error) {
	defer s.catalog.Replicas.Reader(src.group).Pin(src.event)()
	var excluded rank // where the scan stopped because found had enough
	for next := uint32(math.MaxUint32); next != 0; {
		// Under the lock, copy a batch of the bookings that pass the filters.
		batch := s.buf[:0]
		copyBatch := func(o *boxoffice.Office) {
			facts := o.Seats().Facts(src.event)
			ev := o.Seats().Event(src.event)
			rankOf := func(n uint32) rank {
				return rank{at: sortTime(facts, ev.Booking(n).BookedAt), location: location{src.group, src.event, n}}
			}
			if next > ev.Bookings() { // the scan begins, or the state was replaced between two locks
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
		// replicas.Use only makes a long scan wait for its turn.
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

// addMatches adds a batch's matches to found. It returns the first one's rank, or the zero rank.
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

// mayOwe is a prefilter. It saves building the ledgers of most bookings, which have never had a refund.
func mayOwe(o *boxoffice.Office, ev *inventory.Event, booking uint32) bool {
	for range o.Journal(ev.No(), booking) {
		return true
	}
	b := ev.Booking(booking)
	return b.State != inventory.BookingBooked || b.Refunded > 0 || len(o.PaymentsOf(ev.No(), booking)) > 0
}

// matches reports whether a booking's order contains the text. It skips exact matches, which highest has already ranked.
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
