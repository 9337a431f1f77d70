package seating

// This file has the steps by which a search finds groups. A group is n adjacent seats for one party, and is represented by its
// first seat. It must lie within one span, which is a row, or the run of a row between aisles. Each step narrows the result of the
// step before:
//
// qualify fills f.fit with the free seats that suit the request. findGroups fills f.groups with the seats that begin a group, and
// keepExact removes the groups with the wrong number of accessible or companion seats. findClean fills f.clean with the groups that
// leave no single free seat. f.spare is temporary memory for all steps. f.free, the input, holds all free seats.
//
// All these sets are bit sets with 64 seats to a word, so seat>>6 is the index of a seat's word.

// qualify sets f.fit to the free seats that may be in a group with these numbers of accessible and companion seats.
func (f *search) qualify(accessible, companion uint16) {
	// Keep the seats of the requested section and categories. A request numbers both from 1, with 0 for any, and the plan numbers
	// them from 0. Among is a bit mask of several categories.
	p := f.plan
	candidates := f.free
	if f.request.Section > 0 {
		p.inSection.keepClass(f.spare, candidates, f.request.Section-1)
		candidates = f.spare
	}
	if f.request.Category > 0 {
		p.inCategory.keepClass(f.fit, candidates, f.request.Category-1)
	} else if f.request.Among != 0 {
		p.inCategory.keepClasses(f.fit, candidates, f.request.Among)
	} else {
		copy(f.fit, candidates)
	}

	// Drop the accessible and companion seats, unless the party asks for them. p.plain holds the seats that are of neither kind.
	fit := f.fit
	plain := p.plain[:len(f.fit)]
	if accessible == 0 && companion == 0 {
		fit.And(plain)
		return
	}
	for w, allowed := range plain {
		if accessible > 0 {
			allowed |= p.accessible.SeatSet[w]
		}
		if companion > 0 {
			allowed |= p.companion.SeatSet[w]
		}
		fit[w] &= allowed
	}
}

// window is a range of words, from ≤ w < to, in which to look for groups. A party that is split needs several groups of one size.
// After the first, only the window around the seats that were just taken is computed again.
type window struct{ from, to int }

// wholePlan returns the window that covers all seats.
func (f *search) wholePlan() window { return window{0, len(f.fit)} }

// changedAround returns the words in which groups of n may have changed after the n seats from first on were taken.
// Such groups begin at most n+1 seats away.
func (f *search) changedAround(first, n uint32) window {
	lowestSeat := first - min(first, n+1)
	highestSeat := first + n + 1
	return window{from: int(lowestSeat) >> 6, to: min(int(highestSeat)>>6+1, len(f.fit))}
}

// reach returns the index after the last word into which a group of n seats that begins in the window can extend. The result is at
// most words, the length of the sets.
func (w window) reach(n uint32, words int) int { return min(w.to+int(n>>6)+1, words) }

// findGroups finds the first seats of all groups of n within the window: each is a qualifying seat, followed by n−1 qualifying seats
// that begin no span. It reports whether there are any groups, inside or outside the window.
func (f *search) findGroups(n uint32, in window) bool {
	groups := f.groups[in.from:in.to]
	copy(groups, f.fit[in.from:])
	if n > 1 {
		// follow gets the qualifying seats that can continue a group, because they do not begin a span.
		follow := f.spare[in.from:in.reach(n, len(f.fit))]
		fit := f.fit[in.from:]
		starts := f.spans.starts[in.from:]
		for w := range follow {
			follow[w] = fit[w] &^ starts[w]
		}

		// Keep in follow only the seats that begin a run of n−1 such seats. A group begins directly before each of these runs. So
		// keepFollowed keeps the qualifying seats whose next seat is in follow.
		follow.erode(n - 1)
		groups.keepFollowed(follow, 1)
	}
	return f.groups.notEmpty()
}

// keepExact keeps the groups of n with exactly these numbers of accessible and companion seats, and reports
// whether any are left.
func (f *search) keepExact(n uint32, accessible, companion uint16) bool {
	if accessible == 0 && companion == 0 {
		return true
	}

	// First drop the groups without any seat of a wanted kind, which is cheap.
	if accessible > 0 {
		f.keepTouching(f.plan.accessible.SeatSet, n)
	}
	if companion > 0 {
		f.keepTouching(f.plan.companion.SeatSet, n)
	}

	// Then count the seats of both kinds in each remaining group.
	end := f.plan.Seats()
	for first := f.groups.next(0, end); first != end; first = f.groups.next(first+1, end) {
		last := first + n - 1
		exact := f.plan.accessible.countBetween(first, last) == int(accessible) && f.plan.companion.countBetween(first, last) == int(companion)
		if !exact {
			f.groups.Remove(first)
		}
	}
	return f.groups.notEmpty()
}

// keepTouching keeps the groups of n with at least one seat of the set, so that keepExact has fewer groups to check.
func (f *search) keepTouching(set SeatSet, n uint32) {
	copy(f.spare, set)
	f.spare.dilate(n) // adds the n−1 seats before each seat of the set
	f.groups.And(f.spare)
}

// findClean finds the groups of n within the window that leave no new orphan (a free seat without a free neighbour). A group can
// leave only two: the free seat before it, if that is the first of its run, and the free seat after it, if that is the last.
// findClean reports whether there are any such groups, inside or outside the window.
func (f *search) findClean(n uint32, in window) bool {
	clean := f.clean[in.from:in.to]
	for i, groups := range f.groups[in.from:in.to] {
		if groups != 0 {
			// leaveOrphan returns the seats of this word at which a group would leave an orphan.
			groups &^= f.plan.leaveOrphan(f.free, in.from+i, n)
		}
		clean[i] = groups
	}
	return f.clean.notEmpty()
}
