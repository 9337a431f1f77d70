package seating

import "slices"

// Best asks for the best available seats, instead of naming them.
//
// A seat qualifies if it is free and has the category and section asked for. A group is Quantity qualifying seats next to each
// other in one stretch (a run of a row between aisles), or with AcrossAisle in one row. Exactly Accessible of them are accessible
// seats, exactly Companion are companion seats, and the rest are neither, so that only buyers who ask for accessible seats get
// them. A seat that is both counts as accessible.
//
// The best group is the group whose centre, the middle between its first and last seat, is nearest to the point of reference. If
// several are equally near, the lowest seat numbers win. An event that forbids [Orphans] allows only groups that leave no new
// orphan. An event that avoids orphans prefers such a group, at any distance, to all others. A row that is sold whole, such as a
// table, is a group for a party that fills it.
//
// Apart allows several pieces if there is no group for the whole party. The first piece has the accessible and companion seats,
// if any. Then, until everybody has a seat, each piece is the best group of the largest size that is available. The seats of
// earlier pieces count as taken. Either all pieces are found, or none is returned.
type Best struct {
	Quantity          uint16 // 1…MaxSeatsPerHold, including accessible and companion seats
	Category, Section uint16 // numbered from 1; 0 for any

	// The point of reference is the seat NearSeat if that is set, or else X and Y if NearPoint is set, or else the plan's focal point.
	NearSeat  uint32 // 1 + the seat's number, or 0 for no seat
	NearPoint bool
	X, Y      int32 // each 0…MaxCoordinate

	Apart       bool   // the party may be split into pieces
	AcrossAisle bool   // an aisle may run through a group
	Accessible  uint16 // how many of the seats must be accessible seats
	Companion   uint16 // how many of the seats must be companion seats

	// Among is a bit mask of the acceptable categories if Category is 0: bit c-1 stands for category c, and 0 accepts any. It is not
	// in the log, because only the offers to waiting buyers use it.
	Among uint64
}

// FindBest returns the best of the free seats, in ascending order. It returns false if there are none, if a number in the request
// is out of range, or if free is a set for another number of seats. The result belongs to the caller. buffers may be nil.
func (p *Plan) FindBest(request *Best, free SeatSet, orphans Orphans, buffers *Buffers) ([]uint32, bool) {
	if !request.Fits(p) || len(free) != wordsOf(p.Count()) {
		return nil, false
	}
	if buffers == nil {
		buffers = &Buffers{}
	}
	return p.findBestByPosition(request, p.positionSet(free), orphans, buffers)
}

// findBest takes and returns positions. The request must fit the plan.
func (p *Plan) findBest(request *Best, free SeatSet, orphans Orphans, buffers *Buffers) ([]uint32, bool) {
	finding := p.search(request, free, orphans, buffers)

	finding.removeUnfilled(uint32(request.Quantity))

	if !finding.takeGroup(request.Quantity, request.Accessible, request.Companion) {
		if !request.Apart || !finding.takePieces() {
			return nil, false
		}
	}
	slices.Sort(buffers.taken)
	return slices.Clone(buffers.taken), true
}

// Fits reports whether the numbers in q are in range for this plan.
func (q *Best) Fits(p *Plan) bool {
	special := uint32(q.Accessible) + uint32(q.Companion)
	validParty := q.Quantity > 0 && q.Quantity <= MaxSeatsPerHold && special <= uint32(q.Quantity)
	inPlan := q.Category <= p.categories && q.Section <= p.sections && q.NearSeat <= p.Count()
	pointInRange := min(q.X, q.Y) >= 0 && max(q.X, q.Y) <= MaxCoordinate
	validPoint := !q.NearPoint || pointInRange
	return validParty && inPlan && validPoint
}

// Buffers is scratch memory for one search at a time. The zero value is ready to use.
type Buffers struct {
	free   SeatSet // seats that are still free
	fit    SeatSet // free seats that qualify
	groups SeatSet // first seats of groups
	clean  SeatSet // those that leave no new orphan
	spare  SeatSet
	taken  []uint32
	border []uint32 // free seats beside a party, or seats that it would leave as orphans

	// These fields serve FindBestInSpan. preferred has the most preferred set first, and is empty in other searches.
	preferred  []SeatSet
	takenInAll SeatSet // seats that are taken in all events beside a span
	takenInOne SeatSet // seats that are taken in some event beside a span

	// These fields serve FindSame. nights is nil in other searches, and if no event has a policy on orphans.
	nights  *Nights
	allowed SeatSet // first seats of groups that no event refuses
	judge   judge

	// plainSearches is how many searches without a ranking must still run before the next ranking may be built, which is slow.
	// All Finders that use these Buffers share the count.
	plainSearches int
}
