package seating

// This file chooses seats for a stay or a journey so that the gaps between bookings stay long. A SeatSet is a bit set of seats, and
// Buffers is the working memory of a search.

// FindBestInSpan finds the best seats for a span of consecutive events, such as the nights of a hotel stay. free is the seats that
// are free in all events of the span. adjacent holds the free seats of the events just before and just after it, if there are any.
//
// It prefers a seat that is already taken on both sides of the span, and then a seat that is taken on one side. For example, a stay on
// Tuesday gets a hotel room that is booked on Monday and Wednesday. That leaves other rooms free for long stays. Among equally
// preferred seats, the nearest win. The request and the orphan policy apply as usual. If the request names a seat or a point to be
// near to, there is no preference.
func (p *Plan) FindBestInSpan(request *Best, free SeatSet, adjacent []SeatSet, orphans Orphans, buffers *Buffers) ([]uint32, bool) {
	if len(adjacent) == 0 || request.NearSeat != 0 || request.NearPoint {
		return p.FindBest(request, free, orphans, buffers)
	}
	if buffers == nil {
		buffers = &Buffers{}
	}

	// Compute the two preferred sets, a word of 64 seats at a time. Like the search, they index seats by their position in the
	// chart.
	buffers.takenInAll = fullSet(buffers.takenInAll, p.Seats())
	buffers.takenInOne = buffers.takenInOne.Sized(len(buffers.takenInAll))
	clear(buffers.takenInOne)
	for _, freeThere := range adjacent {
		for w, word := range p.positionSet(freeThere) {
			buffers.takenInAll[w] &^= word
			buffers.takenInOne[w] |= ^word
		}
	}

	// Run the usual search. It finds the preferred sets in the buffers, and calls mostPreferred before it compares distances.
	buffers.preferred = append(buffers.preferred, buffers.takenInAll, buffers.takenInOne)
	seats, found := p.FindBest(request, free, orphans, buffers)
	buffers.preferred = buffers.preferred[:0]
	return seats, found
}

// mostPreferred narrows the candidates of a search. A group is a run of n adjacent free seats, and the set groups holds the first seat
// of each. mostPreferred tries the sets in f.preferred in order. As soon as some groups lie entirely within a set, it returns those
// groups. If that never happens, it returns all groups. The result may use the memory of f.spare.
func (f *search) mostPreferred(groups SeatSet, n uint32) SeatSet {
	for _, seats := range f.preferred {
		copy(f.spare, seats)
		f.spare.erode(n) // keeps the seats that begin a run of n preferred seats
		f.spare.And(groups)
		if f.spare.notEmpty() {
			return f.spare
		}
	}
	return groups
}
