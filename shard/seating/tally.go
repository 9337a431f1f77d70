package seating

import "math/bits"

// Tally counts free seats, so that many requests can be ruled out without a search.
//
// Like a request, it numbers categories from 1. Element 0 counts all categories together.
type Tally []tallied

type tallied struct {
	plain, accessible, companion uint32
	longest                      uint32 // an upper bound on the number of free seats that are side by side
}

// Tally counts the free seats, one by one.
func (p *Plan) Tally(free SeatSet) Tally {
	t := make(Tally, int(p.categories)+1)
	free = p.positionSet(free)
	run := uint32(0)
	runEnd := uint32(0)
	for seat := free.next(0, p.Seats()); seat < p.Seats(); seat = free.next(runEnd, p.Seats()) {
		if seat != runEnd || !p.besidePrevious(seat) {
			run = 0
		}
		run++
		runEnd = seat + 1
		t[0].add(p.traits[seat], run)
		t[p.category[seat]+1].add(p.traits[seat], run)
	}
	return t
}

func (t *tallied) add(traits trait, run uint32) {
	t.longest = max(t.longest, run)
	switch {
	case traits&isAccessible != 0:
		t.accessible++
	case traits&isCompanion != 0:
		t.companion++
	default:
		t.plain++
	}
}

// RulesOut reports whether FindBest is certain to fail on the counted seats, and on any subset of them. If it returns false, the
// search may still fail.
func (t Tally) RulesOut(request *Best) bool {
	if int(request.Category) >= len(t) {
		return true
	}
	free := &t[request.Category]
	special := uint32(request.Accessible) + uint32(request.Companion)

	// A party that may sit apart needs only its accessible and companion seats side by side.
	together := uint32(request.Quantity)
	if request.Apart {
		together = special
	}

	tooFewSpecial := free.accessible < uint32(request.Accessible) || free.companion < uint32(request.Companion)
	tooFewPlain := free.plain+special < uint32(request.Quantity)
	tooScattered := free.longest < together && !request.AcrossAisle // longest does not count across aisles
	return tooFewSpecial || tooFewPlain || tooScattered
}

// CountByCategory returns how many of the seats, given by their numbers, each category has.
func (p *Plan) CountByCategory(seats SeatSet) []uint32 {
	counts := make([]uint32, p.categories)
	seats = p.positionSet(seats)
	for _, w := range p.inCategory {
		counts[w.class] += uint32(bits.OnesCount64(seats[w.word] & w.mask))
	}
	return counts
}

// CategoryWords returns how many 64-bit words a search in several categories (Best.Among) may read. The plan stores one word for
// each category that occurs in each block of 64 seats.
func (p *Plan) CategoryWords() int { return len(p.inCategory) }
