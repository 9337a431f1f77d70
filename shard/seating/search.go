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
//
// The bit sets are in the embedded Buffers: free has the seats that are still free, fit the free seats that suit the request,
// groups the first seats of groups, and clean the groups that leave no orphan. The chosen seats are appended to taken.
type search struct {
	*Buffers
	plan    *Plan
	request *Best
	orphans Orphans
	spans   *spans // rows, or their runs between aisles; a group must lie within one span
	near    centre // the best group is the nearest to this point

	// These fields save work from one piece to the next. If a piece has the same size as the last, the sets groups and clean are
	// still valid, except around the seats that the last piece took.
	longest uint32 // no further piece can be larger, because taking seats only shortens groups
	last    uint32 // the size of the last piece, or 0 if groups and clean are not valid for any size
	changed window // the range of words around the last piece
}

// search prepares a search in a copy of the set free.
func (p *Plan) search(request *Best, free SeatSet, orphans Orphans, buffers *Buffers) search {
	f := search{Buffers: buffers, plan: p, request: request, orphans: orphans, spans: &p.stretches, near: p.reference(request).doubled()}
	if request.AcrossAisle {
		f.spans = &p.rows
	}
	words := wordsOf(p.Seats())
	buffers.free = append(buffers.free[:0], free...)
	buffers.fit = buffers.fit.Sized(words)
	buffers.groups = buffers.groups.Sized(words)
	buffers.clean = buffers.clean.Sized(words)
	buffers.spare = buffers.spare.Sized(words)
	buffers.taken = buffers.taken[:0]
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

	// The accessible and companion seats form the first piece.
	special := f.request.Accessible + f.request.Companion
	if special > 0 && !f.takeGroup(special, f.request.Accessible, f.request.Companion) {
		return false
	}

	// Find the largest group that exists by binary search, and seat the rest of the party in pieces that are as large as possible.
	f.qualify(0, 0) // the remaining pieces have no accessible and no companion seats
	left := uint32(f.request.Quantity - special)
	noGroupLargerThan := func(n int) bool { return !f.findGroups(uint32(n)+1, f.wholePlan()) }
	f.longest = uint32(sort.Search(int(left), noGroupLargerThan))
	for left > 0 {
		size := f.takeLargest(min(f.longest, left))
		if size == 0 {
			return false
		}
		left -= size
	}
	return true
}

// takeLargest takes the best group of the largest possible size, at most size, and returns its size. It returns 0 if there is no
// group.
//
// If orphans are forbidden, all groups of a size may be ruled out. The loop still ends after a few sizes: if a piece would leave
// one seat of a run free, a piece that is one seat smaller leaves two.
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

// takeBest moves the best of the groups of n seats, which findGroups has found, from the free seats to f.taken. It returns false if
// no group is allowed. Only groups within the window may have changed since the last call.
func (f *search) takeBest(n uint32, in window) bool {
	// Prefer the groups that leave no orphan. If orphans are forbidden, no other group will do.
	groups := f.groups
	if f.nights != nil {
		groups = f.allowedByNights(n)
	} else if f.orphans != OrphansAllow {
		if f.findClean(n, in) {
			groups = f.clean
		} else if f.orphans == OrphansForbid {
			return false
		}
	}

	// Take the nearest group. A search for a stay of several nights first narrows the groups to the seats that it prefers.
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

// mayLoseTo reports whether the best group so far could be beaten by a group that is at least this far away, and begins at first or
// later. Of two groups at the same distance, the group with the lower seats wins.
func (b *closest) mayLoseTo(distance int64, first uint32) bool {
	if distance == b.distance {
		return first < b.first
	}
	return distance < b.distance
}

// nearest returns the first seat of the nearest group of n among groups. It begins with the nearest tract (a block of consecutive
// spans with a bounding box) that has a group, because it can then skip most other tracts.
func (f *search) nearest(groups SeatSet, n uint32) (first uint32, ok bool) {
	best := closest{distance: math.MaxInt64}

	// Find the nearest tract that has a group.
	nearestTract := 0
	leastDistance := int64(math.MaxInt64)
	for t := range f.spans.tracts {
		away := f.spans.tracts[t].distance(f.near)
		if from, to := f.spans.tract(t); away < leastDistance && groups.next(from, to) < to {
			nearestTract = t
			leastDistance = away
		}
	}
	if leastDistance == math.MaxInt64 {
		return 0, false
	}

	// Find the best group there, and then visit only the tracts that could have a better group.
	f.compareInTract(groups, nearestTract, n, &best)
	for t := range f.spans.tracts {
		if t != nearestTract && best.mayLoseTo(f.spans.tracts[t].distance(f.near), f.spans.first[t*tractSpans]) {
			f.compareInTract(groups, t, n, &best)
		}
	}
	return best.first, true
}

// compareInTract updates best with the groups of a tract. It skips the spans that are too far away to have a better group.
func (f *search) compareInTract(groups SeatSet, tract int, n uint32, best *closest) {
	from, to := f.spans.tract(tract)
	spanStart := f.spans.first
	span := tract * tractSpans

	// Each round handles the span that has the next group. When few seats are left, most spans have none.
	for group := groups.next(from, to); group < to; group = groups.next(spanStart[span+1], to) {
		for spanStart[span+1] <= group {
			span++
		}
		if best.mayLoseTo(f.spans.box[span].distance(f.near), spanStart[span]) {
			f.compareGroups(groups, group, spanStart[span+1], n, best)
		}
	}
}

// compareGroups updates best with the groups that begin at from ≤ seat < to. A group's distance is that of the middle between its
// first and its last seat.
func (f *search) compareGroups(groups SeatSet, from, to, n uint32, best *closest) {
	coordinates := f.plan.positions
	for i := groups.next(from, to); i < to; i = groups.next(i+1, to) {
		away := coordinates[i].middle(coordinates[i+n-1]).distance(f.near)
		if best.mayLoseTo(away, i) {
			*best = closest{i, away}
		}
	}
}
