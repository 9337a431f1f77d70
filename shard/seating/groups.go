package seating

// These steps of a search find groups, which are n adjacent seats for one party. They work on bit sets, a word of 64 seats at a
// time. A group is represented by its first seat, and lies within one "span": a row, or its run between aisles. Each step narrows
// the result of the step before: qualify fills f.fit, findGroups and keepExact fill f.groups, and findClean fills f.clean.

// qualify sets f.fit to the free seats that may be in a group with these numbers of accessible and companion seats.
func (f *search) qualify(accessible, companion uint16) {
	// Keep the seats of the requested section and categories.
	p := f.plan
	from := f.free
	if f.request.Section > 0 {
		p.inSection.keepClass(f.spare, from, f.request.Section-1)
		from = f.spare
	}
	if f.request.Category > 0 {
		p.inCategory.keepClass(f.fit, from, f.request.Category-1)
	} else if f.request.Among != 0 {
		p.inCategory.keepClasses(f.fit, from, f.request.Among)
	} else {
		copy(f.fit, from)
	}

	// Drop the accessible and companion seats, unless the party asks for them.
	fit := f.fit
	plain := p.plain[:len(f.fit)]
	if accessible == 0 && companion == 0 {
		fit.And(plain)
		return
	}
	for w, kinds := range plain {
		if accessible > 0 {
			kinds |= p.accessible.SeatSet[w]
		}
		if companion > 0 {
			kinds |= p.companion.SeatSet[w]
		}
		fit[w] &= kinds
	}
}

// window is a range of words, from ≤ w < to, in which to look for groups.
type window struct{ from, to int }

func (f *search) wholePlan() window { return window{0, len(f.fit)} }

// changedAround returns the words in which groups of n may have changed after the n seats from first on were taken.
// Such groups begin at most n+1 seats away.
func (f *search) changedAround(first, n uint32) window {
	return window{int(first-min(first, n+1)) >> 6, min(int(first+n+1)>>6+1, len(f.fit))}
}

// reach returns the end of the range of words that the window's groups of n extend into, but at most words.
func (w window) reach(n uint32, words int) int { return min(w.to+int(n>>6)+1, words) }

// findGroups finds the first seats of all groups of n within the window: each is a qualifying seat, followed by n−1 qualifying seats
// that begin no span. It reports whether there are any groups, inside or outside the window.
func (f *search) findGroups(n uint32, in window) bool {
	groups := f.groups[in.from:in.to]
	copy(groups, f.fit[in.from:])
	if n > 1 {
		follow := f.spare[in.from:in.reach(n, len(f.fit))]
		fit := f.fit[in.from:]
		starts := f.spans.starts[in.from:]
		for w := range follow {
			follow[w] = fit[w] &^ starts[w]
		}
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
	if accessible > 0 {
		f.keepTouching(f.plan.accessible.SeatSet, n)
	}
	if companion > 0 {
		f.keepTouching(f.plan.companion.SeatSet, n)
	}
	for i, end := uint32(0), f.plan.Seats(); ; i++ {
		i = f.groups.next(i, end)
		if i == end {
			return f.groups.notEmpty()
		}
		if f.plan.accessible.countBetween(i, i+n-1) != int(accessible) || f.plan.companion.countBetween(i, i+n-1) != int(companion) {
			f.groups.Remove(i)
		}
	}
}

// keepTouching keeps the groups of n with at least one seat of the set, so that keepExact has fewer groups to check.
func (f *search) keepTouching(set SeatSet, n uint32) {
	copy(f.spare, set)
	f.spare.dilate(n)
	f.groups.And(f.spare)
}

// findClean finds the groups of n within the window that leave no new orphan (a free seat without a free neighbour). A group can
// leave only two: the free seat before it, if that is the first of its run, and the free seat after it, if that is the last.
// findClean reports whether there are any such groups, inside or outside the window.
func (f *search) findClean(n uint32, in window) bool {
	clean := f.clean[in.from:in.to]
	for i, groups := range f.groups[in.from:in.to] {
		if groups != 0 {
			groups &^= f.plan.leaveOrphan(f.free, in.from+i, n)
		}
		clean[i] = groups
	}
	return f.clean.notEmpty()
}
