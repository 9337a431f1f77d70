package seating

import "slices"

// Best asks for the best available seats, instead of naming them.
//
// A seat qualifies if it is free and has the category and section asked for. A group is Quantity qualifying seats next to each other
// in one stretch (a run of a row between aisles), or with AcrossAisle in one row. Exactly Accessible of them are accessible seats,
// exactly Companion are companion seats, and the rest are neither, so that only buyers who ask for accessible seats get them. A seat
// that is both counts as accessible.
//
// The best group is the group whose centre, the middle between its first and last seat, is nearest to the point of reference. If
// several are equally near, the lowest seat numbers win. An orphan is a free seat without a free neighbour. An event that forbids
// orphans allows only groups that leave no new orphan. An event that avoids orphans prefers such a group, at any distance, to all
// others. A row that is sold whole, such as a table, is a group for a party that fills it.
//
// Apart allows several pieces if there is no group for the whole party. The first piece has the accessible
// and companion seats, if any. Then, until everybody has a seat, each piece is the best group of the largest
// size that is available. The seats of earlier pieces count as taken. Either all pieces are found, or none is
// returned.
type Best struct {
	Quantity          uint16 // 1…MaxSeatsPerHold, including accessible and companion seats
	Category, Section uint16 // numbered from 1; 0 for any
	NearSeat          uint32 // 1 + the number of the seat that is the point of reference, or 0
	NearPoint         bool   // without NearSeat, the point is X, Y (each 0…MaxCoordinate); with neither, the plan's focal point
	X, Y              int32
	Apart             bool
	AcrossAisle       bool
	Accessible        uint16
	Companion         uint16
	// Among is a bit mask of the acceptable categories if Category is 0: bit c-1 stands for category c, and 0 accepts any. It is not
	// in the log, because only the offers to waiting buyers use it.
	Among uint64
}

// Buffers is scratch memory for searches. A caller keeps it from one search to the next; two searches must not use it at the same
// time. The zero value is ready to use.
type Buffers struct {
	free   SeatSet  // seats that are still free
	fit    SeatSet  // free seats that qualify
	groups SeatSet  // first seats of groups
	clean  SeatSet  // first seats of groups that leave no new orphan
	spare  SeatSet  // for intermediate steps
	taken  []uint32 // the result
	border []uint32 // free seats beside a party, or seats that it would leave as orphans

	// preferred lists sets of seats, the most preferred first. It is empty except during FindBestInSpan.
	preferred  []SeatSet
	takenInAll SeatSet // seats that are taken in all events beside a span
	takenInOne SeatSet // seats that are taken in some event beside a span

	// plainSearches is how many searches must do without a new ranking before the next one is built, in any finder.
	plainSearches int
}

// FindBest returns the best of the free seats, in ascending order. It returns false if there are none, if a
// number in q is out of range, or if free is a set for another number of seats. The result belongs to the
// caller. s may be nil.
func (p *Plan) FindBest(q *Best, free SeatSet, o Orphans, s *Buffers) ([]uint32, bool) {
	if !q.Fits(p) || len(free) != wordsOf(p.Count()) {
		return nil, false
	}
	if s == nil {
		s = &Buffers{}
	}
	return p.findBestByPosition(q, p.positionSet(free), o, s)
}

// findBest searches by the seats' positions in the chart. The request must fit the plan.
func (p *Plan) findBest(q *Best, free SeatSet, o Orphans, s *Buffers) ([]uint32, bool) {
	f := p.search(q, free, o, s)
	f.removeUnfilled(uint32(q.Quantity))
	if !f.takeGroup(q.Quantity, q.Accessible, q.Companion) {
		if !q.Apart || !f.takePieces() {
			return nil, false
		}
	}
	slices.Sort(s.taken)
	return slices.Clone(s.taken), true
}

// Fits reports whether the numbers in q are in range for this plan.
func (q *Best) Fits(p *Plan) bool {
	special := uint32(q.Accessible) + uint32(q.Companion)
	return q.Quantity > 0 && q.Quantity <= MaxSeatsPerHold && special <= uint32(q.Quantity) &&
		q.Category <= p.categories && q.Section <= p.sections && q.NearSeat <= p.Count() &&
		(!q.NearPoint || min(q.X, q.Y) >= 0 && max(q.X, q.Y) <= MaxCoordinate)
}
