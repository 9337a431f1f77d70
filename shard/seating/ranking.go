package seating

import (
	"fmt"
	"math"
	"math/bits"
	"slices"
)

// A ranking keeps the best group for one kind of request up to date while seats are sold and freed. A group is a run of adjacent
// free seats for one party, and is represented by its first seat. An orphan is a free seat that a sale would leave without a free
// neighbour. Sets of seats are bit sets, and are processed in words of 64 seats.

// maxRankedSize is the size of the largest group that is ranked. A group and the two seats after it must span at most two words.
const maxRankedSize = 62

// criteria are the fields of a request that decide which groups qualify, and their order.
type criteria struct {
	among                       uint64
	near                        point
	size, accessible, companion uint16
	category, section           uint16
	orphans                     Orphans
	acrossAisle                 bool
	noWhole                     bool // rows that are sold whole are left out
}

func (p *Plan) criteriaOf(q *Best, o Orphans) criteria {
	request := p.nearPosition(q)
	return criteria{
		near: p.reference(&request), size: q.Quantity, accessible: q.Accessible, companion: q.Companion,
		category: q.Category, among: q.Among, section: q.Section, orphans: o, acrossAisle: q.AcrossAisle,
	}
}

// piece returns the criteria for one piece of a party that is split up.
func (p *Plan) piece(c criteria, size, accessible, companion uint16) criteria {
	c.size = size
	c.accessible = accessible
	c.companion = companion
	c.noWhole = p.HasWhole()
	return c
}

// rank orders groups, the best lowest: first the groups that leave no orphan, then by distance, then by first seat. It is
// distance·MaxSeats + first seat, plus the flag leavesOrphan. The sum is below the flag, because a squared distance is at most 2^43.
type rank uint64

const (
	leavesOrphan rank = 1 << 63
	noGroup      rank = math.MaxUint64
)

// fanOut is the number of children of a node in a ranking's tree: one cache line of ranks.
const fanOut = 8

// ranking knows the best group for some criteria. It is a tournament tree with a leaf for each word of 64 seats, which holds the
// rank of the best group that begins there. A change of seats only marks leaves as stale, and the next search recomputes them. It
// takes 17 bytes for each word, from the first to the last word in which a group can begin.
type ranking struct {
	criteria
	from     int     // the word of leaf 0
	stale    SeatSet // a bit for each leaf
	possible SeatSet // for each leaf, the first seats of groups if all seats were free
	tree     []rank  // node i has the lowest rank of nodes fanOut·i+1 … fanOut·i+fanOut
	inner    int     // number of nodes before leaf 0

	used        uint64 // Finder.searches at the last search
	exhaustedAt uint64 // Finder.freed when a search last found no group at all, or 0
}

// newRanking returns a ranking whose leaves are all stale.
func newRanking(p *Plan, c criteria, s *Buffers) *ranking {
	r := &ranking{criteria: c}

	// Leave out the words at both ends in which no group can ever begin.
	groups := p.possibleGroups(c, s)
	for len(groups) > 0 && groups[0] == 0 {
		groups = groups[1:]
		r.from++
	}
	for len(groups) > 0 && groups[len(groups)-1] == 0 {
		groups = groups[:len(groups)-1]
	}
	r.possible = slices.Clone(groups)
	r.stale = fullSet(nil, uint32(len(groups)))
	r.inner = (len(groups) + fanOut - 3) / (fanOut - 1) // the fewest inner nodes with room for all leaves
	r.tree = slices.Repeat([]rank{noGroup}, r.inner*fanOut+1)
	return r
}

// possibleGroups returns, in the memory of s, the first seats of all groups in a plan whose seats are all free.
func (p *Plan) possibleGroups(c criteria, s *Buffers) SeatSet {
	s.free = fullSet(s.free, p.Seats())
	f := p.search(&Best{Category: c.category, Among: c.among, Section: c.section, AcrossAisle: c.acrossAisle}, s.free, c.orphans, s)
	n := uint32(c.size)
	if c.noWhole {
		p.removeWhole(f.free)
	} else {
		f.removeUnfilled(n)
	}
	f.qualify(c.accessible, c.companion)
	f.findGroups(n, f.wholePlan())
	f.keepExact(n, c.accessible, c.companion)
	return f.groups
}

func (r *ranking) bytes() int { return 256 + 8*(len(r.stale)+len(r.possible)+len(r.tree)) }

// invalidate marks the leaves that depend on seats first…last. A group depends on its own seats and, because of orphans, on two
// more at each end.
func (r *ranking) invalidate(first, last int) {
	from := (first-int(r.size)-1)>>6 - r.from
	to := (last+2)>>6 - r.from
	for leaf := max(from, 0); leaf <= min(to, len(r.possible)-1); leaf++ {
		r.stale.Add(uint32(leaf))
	}
}

// best returns the first seat of the best group that the orphan policy allows.
func (r *ranking) best(p *Plan, free SeatSet) (first uint32, ok bool) {
	// Recompute the stale leaves. The root then holds the best rank.
	for i, stale := range r.stale {
		for ; stale != 0; stale &= stale - 1 {
			leaf := i<<6 + bits.TrailingZeros64(stale)
			r.put(leaf, r.bestInLeaf(p, free, leaf))
		}
		r.stale[i] = 0
	}
	top := r.tree[0]
	if top == noGroup || top >= leavesOrphan && r.orphans == OrphansForbid {
		return 0, false
	}
	return uint32(top &^ leavesOrphan % MaxSeats), true
}

// put sets a leaf, and updates its ancestors for as long as their lowest rank changes.
func (r *ranking) put(leaf int, to rank) {
	for i := r.inner + leaf; r.tree[i] != to; {
		was := r.tree[i]
		r.tree[i] = to
		if i == 0 {
			return
		}
		i = (i - 1) / fanOut
		switch {
		case to < r.tree[i]: // the child has become the lowest
		case was == r.tree[i]: // the child was the lowest, and another may be now
			to = r.lowestChild(i)
		default:
			return
		}
	}
}

func (r *ranking) lowestChild(node int) rank {
	c := (*[fanOut]rank)(r.tree[node*fanOut+1:])
	return min(c[0], c[1], c[2], c[3], c[4], c[5], c[6], c[7])
}

// bestInLeaf returns the rank of the best group that begins in a leaf's word, or noGroup.
func (r *ranking) bestInLeaf(p *Plan, free SeatSet, leaf int) rank {
	// Find the groups whose seats are all free.
	w := r.from + leaf
	n := uint32(r.size)
	groups := r.possible[leaf] & free[w]
	for i := uint32(1); i < n && groups != 0; i++ {
		groups &= free.ahead(w, i)
	}
	if groups == 0 {
		return noGroup
	}

	// Prefer the groups that leave no orphan.
	class := rank(0)
	if r.orphans != OrphansAllow {
		if clean := groups &^ p.leaveOrphan(free, w, n); clean != 0 {
			groups = clean
		} else {
			class = leavesOrphan
		}
	}
	distance, i := nearestInWord(groups, p.positions[w<<6:], p.positions[w<<6+int(n)-1:], r.near.doubled())
	return class | rank(distance*MaxSeats+uint64(w<<6+i))
}

// nearestInWord returns the distance and the index of the nearest of up to 64 groups. Group i reaches from firsts[i] to lasts[i]. A
// sale by best available spends most of its time here. Inlined, the loop would not keep its variables in registers.
//
//go:noinline
func nearestInWord(groups uint64, firsts, lasts []point, near centre) (distance uint64, i int) {
	firsts = firsts[:len(lasts)]
	best := uint64(math.MaxUint64) // the distance, with the index in the low six bits
	for ; groups != 0; groups &= groups - 1 {
		i := bits.TrailingZeros64(groups)
		best = min(best, uint64(firsts[i].middle(lasts[i]).distance(near))<<6|uint64(i))
	}
	return best >> 6, int(best & 63)
}

// leaveOrphan returns the seats of word w at which a group of n would leave a new orphan: the seat before it or the seat after it
// is free, and has no other free neighbour.
func (p *Plan) leaveOrphan(free SeatSet, w int, n uint32) uint64 {
	starts := p.stretches.starts
	before := free.back(w, 1) &^ starts[w] &^ (free.back(w, 2) &^ starts.back(w, 1))
	after := free.ahead(w, n) &^ starts.ahead(w, n) &^ (free.ahead(w, n+1) &^ starts.ahead(w, n+1))
	return before | after
}

// check verifies all nodes except stale leaves. If exhausted, there must be no group at all.
func (r *ranking) check(p *Plan, free SeatSet, exhausted bool) error {
	for leaf := range r.possible {
		want := r.bestInLeaf(p, free, leaf)
		got := r.tree[r.inner+leaf]
		if got != want && !r.stale.Has(uint32(leaf)) {
			return fmt.Errorf("leaf %d has rank %d, recomputed %d", leaf, got, want)
		}
		if exhausted && want != noGroup {
			return fmt.Errorf("it is marked as exhausted, but leaf %d has a group", leaf)
		}
	}
	for node := range r.inner {
		if got, want := r.tree[node], r.lowestChild(node); got != want {
			return fmt.Errorf("node %d has rank %d, its lowest child %d", node, got, want)
		}
	}
	return nil
}
