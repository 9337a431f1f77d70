package seating

import (
	"math"
	"sort"
)

// search is one search for the best seats. A "group" is a run of adjacent free seats for the party, represented by its first seat. A
// party that may be split gets several smaller groups, or "pieces". An "orphan" is a free seat without a free neighbour.
//
// The search first works on bit sets, in words of 64 seats (groups.go): which seats qualify, which of them begin a group, and which
// groups leave no orphan. It then compares the distances of only the remaining groups.
type search struct {
	*Buffers
	plan    *Plan
	request *Best
	orphans Orphans
	spans   *spans // rows, or their runs between aisles; a group must lie within one span
	near    centre

	longest uint32 // no further piece can be larger, because taking seats only shortens groups
	last    uint32 // size of the last piece, if groups and clean are about that size; else 0
	changed window // if last is not 0: where groups and clean may have changed since
}

func (p *Plan) search(q *Best, free SeatSet, o Orphans, s *Buffers) search {
	f := search{Buffers: s, plan: p, request: q, orphans: o, spans: &p.stretches, near: p.reference(q).doubled()}
	if q.AcrossAisle {
		f.spans = &p.rows
	}
	words := wordsOf(p.Seats())
	s.free = append(s.free[:0], free...)
	s.fit = s.fit.Sized(words)
	s.groups = s.groups.Sized(words)
	s.clean = s.clean.Sized(words)
	s.spare = s.spare.Sized(words)
	s.taken = s.taken[:0]
	return f
}

// reference returns the point that the best seats are near to.
func (p *Plan) reference(q *Best) point {
	switch {
	case q.NearSeat > 0:
		return p.positions[q.NearSeat-1]
	case q.NearPoint:
		return point{q.X, q.Y}
	}
	return p.focal
}

// takeGroup takes the best group of this size, if there is one.
func (f *search) takeGroup(size, accessible, companion uint16) bool {
	f.qualify(accessible, companion)
	n := uint32(size)
	return f.findGroups(n, f.wholePlan()) && f.keepExact(n, accessible, companion) && f.takeBest(n, f.wholePlan())
}

// takePieces seats a party in several smaller groups, for Best.Apart.
func (f *search) takePieces() bool {
	f.plan.removeWhole(f.free) // a row that is sold whole cannot be split into pieces
	special := f.request.Accessible + f.request.Companion
	if special > 0 && !f.takeGroup(special, f.request.Accessible, f.request.Companion) {
		return false
	}

	// Find the largest group that exists by binary search, and seat the rest of the party in pieces that are as large as possible.
	f.qualify(0, 0)
	left := uint32(f.request.Quantity - special)
	f.longest = uint32(sort.Search(int(left), func(n int) bool { return !f.findGroups(uint32(n)+1, f.wholePlan()) }))
	for left > 0 {
		size := f.takeLargest(min(f.longest, left))
		if size == 0 {
			return false
		}
		left -= size
	}
	return true
}

// takeLargest takes the best group of the largest possible size, at most size, and returns its size, or 0 if there is none. If
// orphans are forbidden, all groups of a size may be ruled out. The loop still ends after a few sizes, because of two neighbouring
// seats at most one is a position where a piece must not end.
func (f *search) takeLargest(size uint32) uint32 {
	for ; size > 0; size-- {
		in := f.wholePlan()
		if size == f.last {
			in = f.changed
		}
		if !f.findGroups(size, in) {
			f.longest = size - 1
		} else if f.takeBest(size, in) {
			f.last = size
			return size
		}
		f.last = 0
	}
	return 0
}

// takeBest takes the best group of n. Only groups within the window may have changed since the last call.
func (f *search) takeBest(n uint32, in window) bool {
	groups := f.groups
	if f.orphans != OrphansAllow {
		if f.findClean(n, in) {
			groups = f.clean
		} else if f.orphans == OrphansForbid {
			return false
		}
	}
	first, ok := f.nearest(f.mostPreferred(groups, n), n)
	if !ok {
		return false
	}
	for seat := first; seat < first+n; seat++ {
		f.free.Remove(seat)
		f.fit.Remove(seat)
		f.taken = append(f.taken, seat)
	}
	f.changed = f.changedAround(first, n)
	return true
}

// closest is the best group found so far.
type closest struct {
	first    uint32
	distance int64 // squared distance of its centre, in doubled coordinates
}

// mayLoseTo reports whether b could be beaten by a group that is at least this far away, and begins at first or later.
func (b *closest) mayLoseTo(distance int64, first uint32) bool {
	return distance < b.distance || distance == b.distance && first < b.first
}

// nearest returns the first seat of the nearest group of n among groups. It begins with the nearest tract (a block of consecutive
// spans with a bounding box) that has a group, because it can then skip most other tracts.
func (f *search) nearest(groups SeatSet, n uint32) (first uint32, ok bool) {
	b := closest{distance: math.MaxInt64}
	start := 0
	least := int64(math.MaxInt64)
	for t := range f.spans.tracts {
		away := f.spans.tracts[t].distance(f.near)
		if from, to := f.spans.tract(t); away < least && groups.next(from, to) < to {
			start = t
			least = away
		}
	}
	if least == math.MaxInt64 {
		return 0, false
	}
	f.compareInTract(groups, start, n, &b)
	for t := range f.spans.tracts {
		if t != start && b.mayLoseTo(f.spans.tracts[t].distance(f.near), f.spans.first[t*tractSpans]) {
			f.compareInTract(groups, t, n, &b)
		}
	}
	return b.first, true
}

// compareInTract updates b with the groups of tract t. It skips the spans that are too far away to have a better group.
func (f *search) compareInTract(groups SeatSet, t int, n uint32, b *closest) {
	from, to := f.spans.tract(t)
	first := f.spans.first
	for s, group := t*tractSpans, groups.next(from, to); group < to; group = groups.next(first[s+1], to) {
		for first[s+1] <= group { // when few seats are left, most spans have no group
			s++
		}
		if b.mayLoseTo(f.spans.box[s].distance(f.near), first[s]) {
			f.compareGroups(groups, group, first[s+1], n, b)
		}
	}
}

// compareGroups compares the groups that begin at from ≤ seat < to with b.
func (f *search) compareGroups(groups SeatSet, from, to, n uint32, b *closest) {
	at := f.plan.positions
	for i := groups.next(from, to); i < to; i = groups.next(i+1, to) {
		away := at[i].middle(at[i+n-1]).distance(f.near)
		if away < b.distance || away == b.distance && i < b.first {
			*b = closest{i, away}
		}
	}
}
