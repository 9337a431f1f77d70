package seating

// A search finds groups in steps, each of which narrows the result of the last: f.free to f.fit (qualify), to f.groups
// (findGroups, keepExact), to f.clean (findClean). Any step may overwrite f.spare. A group is represented by its first seat, and
// lies within one span: a row, or its run between aisles.

func (f *search) qualify(accessible, companion uint16) {
	// A request numbers sections and categories from 1, and the plan from 0.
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

// window is a range of words, from ≤ w < to. After one piece of a party is taken, only the window around it is computed again.
type window struct{ from, to int }

func (f *search) wholePlan() window { return window{0, len(f.fit)} }

// changedAround returns the words in which groups of n may have changed after the n seats from first on were taken.
// Such groups begin at most n+1 seats away.
func (f *search) changedAround(first, n uint32) window {
	lowestSeat := first - min(first, n+1)
	highestSeat := first + n + 1
	return window{from: int(lowestSeat) >> 6, to: min(int(highestSeat)>>6+1, len(f.fit))}
}

// reach returns the end of the words into which a group of n that begins in the window can extend.
func (w window) reach(n uint32, words int) int { return min(w.to+int(n>>6)+1, words) }

// findGroups updates f.groups within the window, and reports whether there are any groups, inside or outside it.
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

		// A group is a qualifying seat, followed by n−1 qualifying seats that begin no span.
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

	// Dropping the groups without any seat of a wanted kind is cheaper than counting.
	if accessible > 0 {
		f.keepTouching(f.plan.accessible.SeatSet, n)
	}
	if companion > 0 {
		f.keepTouching(f.plan.companion.SeatSet, n)
	}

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

func (f *search) keepTouching(set SeatSet, n uint32) {
	copy(f.spare, set)
	f.spare.dilate(n)
	f.groups.And(f.spare)
}

// findClean updates f.clean within the window, and reports whether there are any clean groups, inside or outside it.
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
