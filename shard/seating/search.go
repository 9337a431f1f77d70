package seating

import (
	"math"
	"sort"
)

// search is one search for the best seats. It narrows bit sets first (groups.go), and compares the distances of only the
// remaining groups.
type search struct {
	*Buffers
	plan    *Plan
	request *Best
	orphans Orphans
	spans   *spans
	near    centre

	// If a piece has the same size as the last, groups and clean are still valid, except within the window in the field changed.
	longest uint32 // no further piece can be larger, because taking seats only shortens groups
	last    uint32 // the size of the last piece, or 0 if groups and clean are not valid for any size
	changed window
}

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

func (p *Plan) reference(q *Best) point {
	switch {
	case q.NearSeat > 0:
		return p.positions[q.NearSeat-1]
	case q.NearPoint:
		return point{q.X, q.Y}
	}
	return p.focal
}

func (f *search) takeGroup(size, accessible, companion uint16) bool {
	f.qualify(accessible, companion)
	n := uint32(size)
	return f.findGroups(n, f.wholePlan()) && f.keepExact(n, accessible, companion) && f.takeBest(n, f.wholePlan())
}

func (f *search) takePieces() bool {
	f.plan.removeWhole(f.free)

	special := f.request.Accessible + f.request.Companion
	if special > 0 && !f.takeGroup(special, f.request.Accessible, f.request.Companion) {
		return false
	}

	f.qualify(0, 0)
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

// takeLargest takes the best of the largest groups of at most size, and returns its size, or 0.
//
// Even if orphans are forbidden, the loop ends after a few sizes: if a piece would leave one seat of a run free, the next smaller
// piece leaves two.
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

// takeBest moves the best group that findGroups has found to f.taken, or returns false if none is allowed. Only groups within the
// window may have changed since the last call.
func (f *search) takeBest(n uint32, in window) bool {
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

type closest struct {
	first    uint32
	distance int64
}

// mayLoseTo reports whether a group that is at least this far away, and begins at first or later, could beat b.
func (b *closest) mayLoseTo(distance int64, first uint32) bool {
	if distance == b.distance {
		return first < b.first
	}
	return distance < b.distance
}

// nearest returns the first seat of the nearest group. It begins with the nearest tract that has a group, because it can then
// skip most other tracts.
func (f *search) nearest(groups SeatSet, n uint32) (first uint32, ok bool) {
	best := closest{distance: math.MaxInt64}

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

	f.compareInTract(groups, nearestTract, n, &best)
	for t := range f.spans.tracts {
		if t != nearestTract && best.mayLoseTo(f.spans.tracts[t].distance(f.near), f.spans.first[t*tractSpans]) {
			f.compareInTract(groups, t, n, &best)
		}
	}
	return best.first, true
}

func (f *search) compareInTract(groups SeatSet, tract int, n uint32, best *closest) {
	from, to := f.spans.tract(tract)
	spanStart := f.spans.first
	span := tract * tractSpans

	// Skip to the span of the next group, because most spans have none when few seats are left.
	for group := groups.next(from, to); group < to; group = groups.next(spanStart[span+1], to) {
		for spanStart[span+1] <= group {
			span++
		}
		if best.mayLoseTo(f.spans.box[span].distance(f.near), spanStart[span]) {
			f.compareGroups(groups, group, spanStart[span+1], n, best)
		}
	}
}

func (f *search) compareGroups(groups SeatSet, from, to, n uint32, best *closest) {
	coordinates := f.plan.positions
	for i := groups.next(from, to); i < to; i = groups.next(i+1, to) {
		away := coordinates[i].middle(coordinates[i+n-1]).distance(f.near)
		if best.mayLoseTo(away, i) {
			*best = closest{i, away}
		}
	}
}
