package seating

import (
	"cmp"
	"fmt"
	"math/bits"
	"slices"
)

// This file speeds up repeated searches for the best seats during a sale. A "group" is a run of adjacent free seats for one party,
// and a party that may be split gets several smaller groups, or "pieces". A "ranking" keeps the best group for one kind of request
// up to date as seats change. A "plain" search reads the whole plan instead.

// Limits of a Finder. They decide what a search costs, never what it finds.
const (
	maxRankings     = 1024    // enough for each party size in each section of a stadium
	maxRankingBytes = 4 << 20 // of all rankings together
	maxCounted      = 2048    // criteria whose searches are counted
	maxFailures     = 64      // failed searches that are remembered

	// maxRankedApart is the largest party that may be split up with the help of rankings. It needs a ranking for each size of a
	// piece, and all of them must fit into maxRankingBytes, even for MaxSeats.
	maxRankedApart = 12

	// Building a ranking costs several plain searches, which does not pay for a request that comes only once or twice, such as a
	// request near a certain seat. In a plan of up to smallPlan seats, both take only microseconds.
	searchesBeforeRanking = 3
	smallPlan             = 1024

	// searchesBetweenRankings keeps requests that become frequent together from building all their rankings in one log entry.
	searchesBetweenRankings = 12
)

// Finder searches a set of free seats that changes little from one search to the next. Its results are exactly those of
// [Plan.FindBest] and [Plan.Substitute]. It keeps a ranking for each kind of request that comes often, so the cost of a search
// depends on the changes since the last search of its kind, and not on the size of the plan.
//
// Seats are named by their numbers. Only the methods that are marked read-only may run concurrently, with each other.
type Finder struct {
	plan *Plan
	free SeatSet // by position: a seat's index in the chart, see Numbers

	// Changes are forwarded to the rankings one 64-seat word at a time. changed marks the seats of changedWord that are still to be
	// forwarded.
	changedWord int
	changed     uint64

	rankings   []*ranking
	byCriteria map[criteria]*ranking
	bytes      int                // of the rankings
	counted    map[criteria]uint8 // plain searches so far, for criteria without a ranking
	searches   uint64             // the clock for ranking.used
	freed      uint64             // 1 + how often seats have become free
	taken      []uint32           // the result
	failures   []failure          // the plain searches that have failed since the last change of a seat
}

type failure struct {
	criteria
	apart bool
}

// NewFinder returns a finder in which no seat is free.
func (p *Plan) NewFinder() *Finder {
	return &Finder{
		plan: p, free: NewSeatSet(p.Seats()), freed: 1,
		byCriteria: make(map[criteria]*ranking), counted: make(map[criteria]uint8),
	}
}

// Plan returns the finder's plan. Read-only.
func (f *Finder) Plan() *Plan { return f.plan }

// Bytes estimates the finder's memory. Read-only.
func (f *Finder) Bytes() int {
	return 512 + 8*len(f.free) + 64*len(f.counted) + 48*cap(f.failures) + f.bytes
}

// Set says whether a seat is free.
func (f *Finder) Set(seat uint32, free bool) {
	if position, ok := f.plan.positionOf(seat); ok && f.free.Has(position) != free {
		f.flip(position)
		f.failures = f.failures[:0] // with orphans forbidden, even a sale can make room for a party
		if free {
			f.freed++
		}
	}
}

// SetAll replaces the free seats. Rankings remain valid where nothing has changed.
func (f *Finder) SetAll(free SeatSet) {
	for w, now := range f.plan.positionSet(free) {
		if now&^f.free[w] != 0 {
			f.freed++
		}
		if now != f.free[w] {
			f.flipInWord(w, now^f.free[w])
			f.failures = f.failures[:0]
		}
	}
}

func (f *Finder) flip(position uint32) { f.flipInWord(int(position>>6), 1<<(position&63)) }

// flipInWord toggles the seats of word w that are set in positions.
func (f *Finder) flipInWord(w int, positions uint64) {
	if w != f.changedWord {
		f.forwardChanges()
	}
	f.free[w] ^= positions
	f.changedWord = w
	f.changed |= positions
}

// forwardChanges tells all rankings which seats have changed.
func (f *Finder) forwardChanges() {
	if f.changed == 0 {
		return
	}
	first := f.changedWord<<6 + bits.TrailingZeros64(f.changed)
	last := f.changedWord<<6 + bits.Len64(f.changed) - 1
	for _, r := range f.rankings {
		r.invalidate(first, last)
	}
	f.changed = 0
}

// Substitute finds replacements for wanted seats among the finder's free seats, by the rules of [Plan.Substitute].
func (f *Finder) Substitute(wanted []uint32, o Orphans, s *Buffers) ([]uint32, bool) {
	return f.plan.substituteByPosition(wanted, f.free, o, s)
}

// FindBest returns the best of the finder's free seats, by the rules of [Best]. The seats stay free. The result is valid until the
// finder's next search.
func (f *Finder) FindBest(q *Best, o Orphans, s *Buffers) ([]uint32, bool) {
	if !q.Fits(f.plan) {
		return nil, false
	}
	c := f.plan.criteriaOf(q, o)
	if !f.worthRanking(c, q.Apart, s) {
		return f.searchPlainly(q, c, s)
	}

	// Try one group for the whole party, and then pieces, if they are allowed.
	f.taken = f.taken[:0]
	switch {
	case f.takeGroup(c, s):
	case q.Apart && !f.rankPieces(c, s):
		return f.searchPlainly(q, c, s)
	case !q.Apart || !f.takePieces(c, s):
		return nil, false
	}
	f.plan.toNumbers(f.taken)
	return f.taken, true
}

// searchPlainly searches without rankings, unless the same search has failed and no seat has changed since. When only scattered
// seats are left, many waiting buyers' requests fail in the same way.
func (f *Finder) searchPlainly(q *Best, c criteria, s *Buffers) ([]uint32, bool) {
	s.plainSearches = max(s.plainSearches-1, 0)
	search := failure{c, q.Apart}
	if slices.Contains(f.failures, search) {
		return nil, false
	}
	seats, ok := f.plan.findBestByPosition(q, f.free, c.orphans, s)
	if !ok && len(f.failures) < maxFailures {
		f.failures = append(f.failures, search)
	}
	return seats, ok
}

// Exhausted reports whether earlier searches show that FindBest would fail, and will go on failing until a seat becomes free.
// False promises nothing. The request must fit the plan. Read-only.
func (f *Finder) Exhausted(q *Best, o Orphans) bool {
	c := f.plan.criteriaOf(q, o)
	return f.exhausted(c) && (!q.Apart || c.size > c.accessible+c.companion && f.exhausted(f.plan.piece(c, 1, 0, 0)))
}

func (f *Finder) exhausted(c criteria) bool {
	r := f.byCriteria[c]
	return r != nil && r.exhaustedAt == f.freed
}

// takeGroup appends the best group to f.taken, if there is one.
func (f *Finder) takeGroup(c criteria, s *Buffers) bool {
	f.forwardChanges()
	r := f.ranking(c, s)
	first, ok := r.best(f.plan, f.free)
	if !ok {
		if len(f.taken) == 0 && r.tree[0] == noGroup {
			r.exhaustedAt = f.freed
		}
		return false
	}
	for position := first; position < first+uint32(c.size); position++ {
		f.taken = append(f.taken, position)
	}
	return true
}

// rankPieces reports whether all rankings exist that takePieces may need. If not, it may build one more. An offer may search 64
// times, and building all rankings at once would make it take several times as long.
func (f *Finder) rankPieces(c criteria, s *Buffers) bool {
	for size := uint16(1); f.plan.Seats() > smallPlan && size <= c.size-c.accessible-c.companion; size++ {
		if piece := f.plan.piece(c, size, 0, 0); f.byCriteria[piece] == nil {
			if s.plainSearches == 0 {
				f.ranking(piece, s).best(f.plan, f.free)
			}
			return false
		}
	}
	return true
}

// takePieces seats a party in several pieces, as [Best] describes.
func (f *Finder) takePieces(c criteria, s *Buffers) bool {
	removed := 0 // earlier pieces are out of f.free while later ones are searched
	take := func(size, accessible, companion uint16) bool {
		for ; removed < len(f.taken); removed++ {
			f.flip(f.taken[removed])
		}
		return f.takeGroup(f.plan.piece(c, size, accessible, companion), s)
	}

	// The accessible and companion seats form the first piece. Each further piece is as large as possible.
	special := c.accessible + c.companion
	ok := special == 0 || take(special, c.accessible, c.companion)
	for ok && len(f.taken) < int(c.size) {
		size := c.size - uint16(len(f.taken))
		for size > 0 && !take(size, 0, 0) {
			size--
		}
		ok = size > 0
	}

	// A search leaves the free seats as they were.
	for _, position := range f.taken[:removed] {
		f.flip(position)
	}
	slices.Sort(f.taken)
	return ok
}

// worthRanking counts a search, and reports whether it should use a ranking.
func (f *Finder) worthRanking(c criteria, apart bool, s *Buffers) bool {
	switch {
	case c.size > maxRankedSize || apart && c.size > maxRankedApart:
		return false
	case f.plan.Seats() <= smallPlan || f.byCriteria[c] != nil:
		return true
	case f.counted[c] == searchesBeforeRanking && s.plainSearches > 0:
		return false
	case f.counted[c] == searchesBeforeRanking:
		delete(f.counted, c)
		return true
	case len(f.counted) == maxCounted:
		clear(f.counted)
	}
	f.counted[c]++
	return false
}

// ranking returns the ranking for the criteria. To make room for a new one it evicts the least recently used.
func (f *Finder) ranking(c criteria, s *Buffers) *ranking {
	r := f.byCriteria[c]
	if r == nil {
		r = newRanking(f.plan, c, s)
		if f.plan.Seats() > smallPlan {
			s.plainSearches = searchesBetweenRankings
		}
		for f.bytes += r.bytes(); len(f.rankings) == maxRankings || f.bytes > maxRankingBytes; {
			f.evict(slices.MinFunc(f.rankings, func(a, b *ranking) int { return cmp.Compare(a.used, b.used) }))
		}
		f.rankings = append(f.rankings, r)
		f.byCriteria[c] = r
	}
	f.searches++
	r.used = f.searches
	return r
}

func (f *Finder) evict(r *ranking) {
	f.rankings = slices.DeleteFunc(f.rankings, func(other *ranking) bool { return other == r })
	delete(f.byCriteria, r.criteria)
	f.bytes -= r.bytes()
}

// Check verifies the rankings, and that the finder agrees with free. Seats in pending are left out of the comparison: the
// caller has yet to Set them. Read-only.
func (f *Finder) Check(free, pending SeatSet) error {
	skip := f.plan.positionSet(pending)
	for w, want := range f.plan.positionSet(free) {
		if (want^f.free[w])&^skip[w] != 0 {
			return fmt.Errorf("the free seats from place %d on are %016x, the finder has %016x", w<<6, want, f.free[w])
		}
	}

	// Check copies of the rankings that have seen the pending changes, because Check must not write.
	passedOn := Finder{changedWord: f.changedWord, changed: f.changed}
	for _, r := range f.rankings {
		c := *r
		c.stale = slices.Clone(r.stale)
		passedOn.rankings = append(passedOn.rankings, &c)
	}
	passedOn.forwardChanges()
	for _, r := range passedOn.rankings {
		if err := r.check(f.plan, f.free, r.exhaustedAt == f.freed); err != nil {
			return fmt.Errorf("ranking for %+v: %w", r.criteria, err)
		}
	}
	return nil
}
