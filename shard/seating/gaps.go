package seating

// FindBestInSpan is FindBest for a span of consecutive events, such as the nights of a stay. It keeps long gaps whole, so that
// long stays remain possible. adjacent has the free seats of the events just before and just after the span, if there are any.
//
// Among the groups that fit the request and the orphan policy, it prefers those that are taken in all adjacent events, and then
// those that are taken in one. Distance decides only within these ranks. A request that names a seat or a point to be near to has no
// such preference.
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

// mostPreferred returns those groups of n that lie within the first preferred set that has any. If no set has one, it returns all
// groups. The result may be in f.spare.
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
