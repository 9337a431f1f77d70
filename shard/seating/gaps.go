package seating

// FindBestInSpan finds the best seats for a span. free is the seats that are free in all its events. adjacent holds the free
// seats of the events just before and just after it, if there are any.
//
// To leave other seats free for long stays, it prefers a seat that is taken on both sides of the span, and then one that is taken
// on one side. Among equally preferred seats, the nearest win. The request and the orphan policy apply as usual. If the request
// names a seat or a point to be near to, there is no preference.
func (p *Plan) FindBestInSpan(request *Best, free SeatSet, adjacent []SeatSet, orphans Orphans, buffers *Buffers) ([]uint32, bool) {
	if len(adjacent) == 0 || request.NearSeat != 0 || request.NearPoint {
		return p.FindBest(request, free, orphans, buffers)
	}
	if buffers == nil {
		buffers = &Buffers{}
	}

	buffers.takenInAll = fullSet(buffers.takenInAll, p.Seats())
	buffers.takenInOne = buffers.takenInOne.Sized(len(buffers.takenInAll))
	clear(buffers.takenInOne)
	for _, freeThere := range adjacent {
		for w, word := range p.positionSet(freeThere) {
			buffers.takenInAll[w] &^= word
			buffers.takenInOne[w] |= ^word
		}
	}

	buffers.preferred = append(buffers.preferred, buffers.takenInAll, buffers.takenInOne)
	seats, found := p.FindBest(request, free, orphans, buffers)
	buffers.preferred = buffers.preferred[:0]
	return seats, found
}

// mostPreferred returns the groups of n that lie within the first set of f.preferred that contains any, or else all groups. The
// result may use the memory of f.spare.
func (f *search) mostPreferred(groups SeatSet, n uint32) SeatSet {
	for _, seats := range f.preferred {
		copy(f.spare, seats)
		f.spare.erode(n)
		f.spare.And(groups)
		if f.spare.notEmpty() {
			return f.spare
		}
	}
	return groups
}
