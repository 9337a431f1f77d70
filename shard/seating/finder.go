package seating

import (
	"cmp"
	"fmt"
	"math/bits"
	"slices"
)

// Limits of a Finder. They decide what a search costs, never what it finds.
const (
	maxRankings     = 1024    // enough for each party size in each section of a stadium
	maxRankingBytes = 4 << 20 // of all rankings together
	maxCounted      = 2048
	maxFailures     = 64

	// maxRankedApart is the largest party that is split with the help of rankings. It needs one for each size of a piece, and all
	// must fit into maxRankingBytes, even for MaxSeats.
	maxRankedApart = 12

	// Building a ranking costs several plain searches, which does not pay for a rare request. In a plan of up to smallPlan seats,
	// both take only microseconds.
	searchesBeforeRanking = 3
	smallPlan             = 1024

	// searchesBetweenRankings keeps requests that become frequent together from building all their rankings in one log entry.
	searchesBetweenRankings = 12
)

// Finder searches a set of free seats that changes little from one search to the next. Its results are exactly those of
// [Plan.FindBest] and [Plan.Substitute]. It keeps a ranking for each frequent kind of request, so a search's cost depends on the
// changes since the last of its kind, and not on the size of the plan.
//
// Only the methods that are marked read-only may run concurrently, with each other.
type Finder struct {
	plan *Plan
	free SeatSet

	// changed marks the seats of word changedWord whose changes the rankings have not been told yet.
	changedWord int
	changed     uint64

	rankings   []*ranking
	byCriteria map[criteria]*ranking
	bytes      int
	counted    map[criteria]uint8 // plain searches so far, for criteria without a ranking
	searches   uint64             // the clock of LRU eviction

	// freed starts at 1, and grows whenever seats become free. A ranking whose exhaustedAt equals it still has no group.
	freed uint64

	taken    []uint32
	failures []failure // failed plain searches since the last change of a seat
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

// FindBest returns the best of the finder's free seats, by the rules of [Best]. The seats stay free. The result is valid until the
// finder's next search.
func (f *Finder) FindBest(request *Best, orphans Orphans, buffers *Buffers) ([]uint32, bool) {
	if !request.Fits(f.plan) {
		return nil, false
	}
	c := f.plan.criteriaOf(request, orphans)
	if !f.worthRanking(c, request.Apart, buffers) {
		return f.searchPlainly(request, c, buffers)
	}

	// Pieces need a ranking for each size. While one is missing, a plain search finds the same seats.
	f.taken = f.taken[:0]
	if !f.takeGroup(c, buffers) {
		if !request.Apart {
			return nil, false
		}
		if ranked := f.rankPieces(c, buffers); !ranked {
			return f.searchPlainly(request, c, buffers)
		}
		if !f.takePieces(c, buffers) {
			return nil, false
		}
	}
	f.plan.toNumbers(f.taken)
	return f.taken, true
}

// worthRanking counts a search, and reports whether it should use a ranking.
func (f *Finder) worthRanking(c criteria, apart bool, buffers *Buffers) bool {
	switch {
	case c.size > maxRankedSize:
		return false
	case apart && c.size > maxRankedApart:
		return false
	case f.plan.Seats() <= smallPlan || f.byCriteria[c] != nil:
		return true
	case f.counted[c] == searchesBeforeRanking && buffers.plainSearches > 0:
		return false
	case f.counted[c] == searchesBeforeRanking:
		delete(f.counted, c)
		return true
	case len(f.counted) == maxCounted:
		clear(f.counted) // to bound the memory
	}
	f.counted[c]++
	return false
}

// searchPlainly searches without rankings. It remembers failures, because many waiting buyers' requests fail alike when only
// scattered seats are left.
func (f *Finder) searchPlainly(request *Best, c criteria, buffers *Buffers) ([]uint32, bool) {
	buffers.plainSearches = max(buffers.plainSearches-1, 0)
	search := failure{c, request.Apart}
	if slices.Contains(f.failures, search) {
		return nil, false
	}
	seats, ok := f.plan.findBestByPosition(request, f.free, c.orphans, buffers)
	if !ok && len(f.failures) < maxFailures {
		f.failures = append(f.failures, search)
	}
	return seats, ok
}

// Plan returns the finder's plan. Read-only.
func (f *Finder) Plan() *Plan { return f.plan }

// Bytes estimates the finder's memory. Read-only.
func (f *Finder) Bytes() int {
	const fixedBytes, wordBytes, countBytes, failureBytes = 512, 8, 64, 48
	return fixedBytes + wordBytes*len(f.free) + countBytes*len(f.counted) + failureBytes*cap(f.failures) + f.bytes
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
	for w, word := range f.plan.positionSet(free) {
		if word&^f.free[w] != 0 {
			f.freed++
		}
		if word != f.free[w] {
			f.flipInWord(w, word^f.free[w])
			f.failures = f.failures[:0]
		}
	}
}

func (f *Finder) flip(position uint32) { f.flipInWord(int(position>>6), 1<<(position&63)) }

func (f *Finder) flipInWord(w int, positions uint64) {
	if w != f.changedWord {
		f.forwardChanges()
	}
	f.free[w] ^= positions
	f.changedWord = w
	f.changed |= positions
}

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
func (f *Finder) Substitute(wanted []uint32, orphans Orphans, buffers *Buffers) ([]uint32, bool) {
	return f.plan.substituteByPosition(wanted, f.free, orphans, buffers)
}

// Exhausted reports whether earlier searches show that FindBest would fail, and will go on failing until a seat becomes free. If it
// returns false, the search may still fail. The request must fit the plan. Read-only.
func (f *Finder) Exhausted(request *Best, orphans Orphans) bool {
	c := f.plan.criteriaOf(request, orphans)
	if !f.exhausted(c) {
		return false
	}
	if !request.Apart {
		return true
	}

	// A party that may sit apart is certain to fail only if it needs an ordinary seat, and none is left.
	needsOrdinarySeat := c.size > c.accessible+c.companion
	return needsOrdinarySeat && f.exhausted(f.plan.piece(c, 1, 0, 0))
}

func (f *Finder) exhausted(c criteria) bool {
	r := f.byCriteria[c]
	return r != nil && r.exhaustedAt == f.freed
}

func (f *Finder) takeGroup(c criteria, buffers *Buffers) bool {
	f.forwardChanges()
	r := f.ranking(c, buffers)
	first, ok := r.best(f.plan, f.free)
	if !ok {
		// Two kinds of failure may end before a seat is freed, and so do not count as exhaustion. Earlier pieces of this search
		// may be in the way. Or every group leaves an orphan, which another sale can change; r.tree[0] includes such groups.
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

// rankPieces reports whether takePieces can run without delay. If not, it builds at most one missing ranking: a waiting room's
// offer may search 64 times, and building all at once would make it several times slower.
func (f *Finder) rankPieces(c criteria, buffers *Buffers) bool {
	if f.plan.Seats() <= smallPlan {
		return true
	}
	ordinarySeats := c.size - c.accessible - c.companion
	for size := uint16(1); size <= ordinarySeats; size++ {
		if piece := f.plan.piece(c, size, 0, 0); f.byCriteria[piece] == nil {
			if buffers.plainSearches == 0 {
				f.ranking(piece, buffers).best(f.plan, f.free) // a new ranking is computed by its first search
			}
			return false
		}
	}
	return true
}

func (f *Finder) takePieces(c criteria, buffers *Buffers) bool {
	// Earlier pieces are removed from f.free, so that no seat is chosen twice.
	removed := 0
	take := func(size, accessible, companion uint16) bool {
		for ; removed < len(f.taken); removed++ {
			f.flip(f.taken[removed])
		}
		return f.takeGroup(f.plan.piece(c, size, accessible, companion), buffers)
	}

	special := c.accessible + c.companion
	ok := special == 0 || take(special, c.accessible, c.companion)
	for ok && len(f.taken) < int(c.size) {
		size := c.size - uint16(len(f.taken))
		for size > 0 && !take(size, 0, 0) {
			size--
		}
		ok = size > 0
	}

	// A search must leave the free seats as they were.
	for _, position := range f.taken[:removed] {
		f.flip(position)
	}
	slices.Sort(f.taken)
	return ok
}

func (f *Finder) ranking(c criteria, buffers *Buffers) *ranking {
	r := f.byCriteria[c]
	if r == nil {
		r = newRanking(f.plan, c, buffers)
		if f.plan.Seats() > smallPlan {
			buffers.plainSearches = searchesBetweenRankings
		}
		f.bytes += r.bytes()
		for len(f.rankings) == maxRankings || f.bytes > maxRankingBytes {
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

	// Check must not write, so it forwards the pending changes to copies of the rankings.
	shadow := Finder{changedWord: f.changedWord, changed: f.changed}
	for _, r := range f.rankings {
		copied := *r
		copied.stale = slices.Clone(r.stale)
		shadow.rankings = append(shadow.rankings, &copied)
	}
	shadow.forwardChanges()
	for _, r := range shadow.rankings {
		if err := r.check(f.plan, f.free, r.exhaustedAt == f.freed); err != nil {
			return fmt.Errorf("ranking for %+v: %w", r.criteria, err)
		}
	}
	return nil
}
