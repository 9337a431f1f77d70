package seating

// FindBestInSpan finds the best seats for a span of consecutive events, such as the nights of a hotel stay. free is the seats that
// are free in all events of the span. adjacent holds the free seats of the events just before and just after it, if there are any.
//
// To keep long gaps whole, so that long stays remain possible, it prefers seats that are taken in all adjacent events, and then
// seats that are taken in at least one. Distance decides only within these ranks, and the request and the orphan policy apply as
// usual. A request that names a seat or a point to be near to has no such preference.
func (p *Plan) FindBestInSpan(q *Best, free SeatSet, adjacent []SeatSet, o Orphans, s *Buffers) ([]uint32, bool) {
	if len(adjacent) == 0 || q.NearSeat != 0 || q.NearPoint {
		return p.FindBest(q, free, o, s)
	}
	if s == nil {
		s = &Buffers{}
	}
	s.takenInAll = fullSet(s.takenInAll, p.Seats())
	s.takenInOne = s.takenInOne.Sized(len(s.takenInAll))
	clear(s.takenInOne)
	for _, freeThere := range adjacent {
		for w, word := range p.positionSet(freeThere) {
			s.takenInAll[w] &^= word
			s.takenInOne[w] |= ^word
		}
	}
	s.preferred = append(s.preferred, s.takenInAll, s.takenInOne)
	seats, found := p.FindBest(q, free, o, s)
	s.preferred = s.preferred[:0]
	return seats, found
}

// mostPreferred narrows groups, the first seats of runs of n adjacent free seats, to the runs that lie within the first preferred
// set that contains any. If no set does, it returns all groups. The result may be in f.spare.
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
