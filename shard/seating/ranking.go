package seating

import (
	"fmt"
	"math"
	"math/bits"
	"slices"
)

// ranking keeps the best group for some criteria up to date. It is a tournament tree with a leaf for each word of 64 seats, which
// holds the rank of the best group that begins there. A change only marks leaves as stale, and the next search recomputes them.
// It takes 17 bytes a leaf.
type ranking struct {
	criteria
	from     int     // leaf i stands for word from+i of the plan
	stale    SeatSet // a bit for each leaf, not for each seat
	possible SeatSet // a word for each leaf: the seats that would begin a group if all seats were free
	tree     []rank  // the root is node 0, and node i holds the lowest rank of its children fanOut*i+1 … fanOut*i+fanOut
	inner    int     // the number of inner nodes; leaf i is node inner+i

	used        uint64 // Finder.searches at the last use
	exhaustedAt uint64 // Finder.freed when a search last found no group at all, or 0
}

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
	noWhole                     bool
}

func (p *Plan) criteriaOf(q *Best, o Orphans) criteria {
	request := p.nearPosition(q)
	return criteria{
		near: p.reference(&request), size: q.Quantity, accessible: q.Accessible, companion: q.Companion,
		category: q.Category, among: q.Among, section: q.Section, orphans: o, acrossAisle: q.AcrossAisle,
	}
}

func (p *Plan) piece(c criteria, size, accessible, companion uint16) criteria {
	c.size = size
	c.accessible = accessible
	c.companion = companion
	c.noWhole = p.HasWhole()
	return c
}

// rank orders groups, and lower is better. It is distance*MaxSeats + first seat, with the top bit set if the group leaves an
// orphan. The sum never reaches that bit, because a squared distance is at most 2^43.
type rank uint64

const (
	leavesOrphan rank = 1 << 63
	noGroup      rank = math.MaxUint64
)

// fanOut makes a node's children fill one cache line.
const fanOut = 8

func newRanking(p *Plan, c criteria, buffers *Buffers) *ranking {
	r := &ranking{criteria: c}

	// Leave out the words at both ends in which no group can ever begin.
	groups := p.possibleGroups(c, buffers)
	for len(groups) > 0 && groups[0] == 0 {
		groups = groups[1:]
		r.from++
	}
	for len(groups) > 0 && groups[len(groups)-1] == 0 {
		groups = groups[:len(groups)-1]
	}
	r.possible = slices.Clone(groups)
	r.stale = fullSet(nil, uint32(len(groups)))

	// Each inner node makes room for fanOut−1 more leaves, so the tree needs ⌈(leaves−1) / (fanOut−1)⌉ of them.
	r.inner = (len(groups) - 1 + fanOut - 2) / (fanOut - 1)
	r.tree = slices.Repeat([]rank{noGroup}, r.inner*fanOut+1)
	return r
}

// possibleGroups returns, in the memory of buffers, the groups that there would be if all seats were free.
func (p *Plan) possibleGroups(c criteria, buffers *Buffers) SeatSet {
	buffers.free = fullSet(buffers.free, p.Seats())
	finding := p.search(&Best{Category: c.category, Among: c.among, Section: c.section, AcrossAisle: c.acrossAisle}, buffers.free, c.orphans, buffers)
	n := uint32(c.size)
	if c.noWhole {
		p.removeWhole(finding.free)
	} else {
		finding.removeUnfilled(n)
	}
	finding.qualify(c.accessible, c.companion)
	finding.findGroups(n, finding.wholePlan())
	finding.keepExact(n, c.accessible, c.companion)
	return finding.groups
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
	for i, stale := range r.stale {
		for ; stale != 0; stale &= stale - 1 {
			leaf := i<<6 + bits.TrailingZeros64(stale)
			r.put(leaf, r.bestInLeaf(p, free, leaf))
		}
		r.stale[i] = 0
	}
	top := r.tree[0]
	forbidden := top >= leavesOrphan && r.orphans == OrphansForbid
	if top == noGroup || forbidden {
		return 0, false
	}
	return uint32((top &^ leavesOrphan) % MaxSeats), true
}

func (r *ranking) put(leaf int, newRank rank) {
	for node := r.inner + leaf; r.tree[node] != newRank; {
		oldRank := r.tree[node]
		r.tree[node] = newRank
		if node == 0 {
			return
		}
		node = (node - 1) / fanOut
		switch {
		case newRank < r.tree[node]:
		case oldRank == r.tree[node]: // the child was the lowest, and another may be now
			newRank = r.lowestChild(node)
		default:
			return
		}
	}
}

func (r *ranking) lowestChild(node int) rank {
	c := (*[fanOut]rank)(r.tree[node*fanOut+1:])
	return min(c[0], c[1], c[2], c[3], c[4], c[5], c[6], c[7])
}

func (r *ranking) bestInLeaf(p *Plan, free SeatSet, leaf int) rank {
	w := r.from + leaf
	n := uint32(r.size)
	groups := r.possible[leaf] & free[w]
	for i := uint32(1); i < n && groups != 0; i++ {
		groups &= free.ahead(w, i)
	}
	if groups == 0 {
		return noGroup
	}

	orphanFlag := rank(0)
	if r.orphans != OrphansAllow {
		if clean := groups &^ p.leaveOrphan(free, w, n); clean != 0 {
			groups = clean
		} else {
			orphanFlag = leavesOrphan
		}
	}

	wordStart := w << 6
	distance, i := nearestInWord(groups, p.positions[wordStart:], p.positions[wordStart+int(n)-1:], r.near.doubled())
	return orphanFlag | rank(distance*MaxSeats+uint64(wordStart+i))
}

// nearestInWord returns the nearest of up to 64 groups, of which group i reaches from firsts[i] to lasts[i]. A sale by best
// available spends most of its time here. Inlined, the loop would not keep its variables in registers.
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

// leaveOrphan returns the seats of word w at which a group of n would leave a new orphan.
func (p *Plan) leaveOrphan(free SeatSet, w int, n uint32) uint64 {
	starts := p.stretches.starts

	freeBefore := free.back(w, 1) &^ starts[w]
	secondFreeBefore := free.back(w, 2) &^ starts.back(w, 1)
	freeAfter := free.ahead(w, n) &^ starts.ahead(w, n)
	secondFreeAfter := free.ahead(w, n+1) &^ starts.ahead(w, n+1)
	return (freeBefore &^ secondFreeBefore) | (freeAfter &^ secondFreeAfter)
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
