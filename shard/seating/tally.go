package seating

import "math/bits"

// Tally counts free seats, so that many requests can be ruled out without a search.
type Tally []tallied // by Best.Category: element 0 counts all categories

// tallied counts the free seats of one category, by kind.
type tallied struct {
	plain, accessible, companion uint32
	longest                      uint32 // no more seats than this are side by side
}

// Tally counts the free seats, one by one.
func (p *Plan) Tally(free SeatSet) Tally {
	t := make(Tally, int(p.categories)+1)
	free = p.positionSet(free)
	run := uint32(0)   // the length of the current run of adjacent free seats
	after := uint32(0) // the seat after the last free seat
	for seat := free.next(0, p.Seats()); seat < p.Seats(); seat = free.next(after, p.Seats()) {
		if seat != after || !p.besidePrevious(seat) {
			run = 0
		}
		run++
		after = seat + 1
		t[0].add(p.traits[seat], run)
		t[p.category[seat]+1].add(p.traits[seat], run)
	}
	return t
}

func (t *tallied) add(seat trait, run uint32) {
	t.longest = max(t.longest, run)
	switch {
	case seat&isAccessible != 0:
		t.accessible++
	case seat&isCompanion != 0:
		t.companion++
	default:
		t.plain++
	}
}

// RulesOut reports whether FindBest is certain to fail on the counted seats, and on any subset of them. If it returns false, the
// search may still fail.
func (t Tally) RulesOut(q *Best) bool {
	if int(q.Category) >= len(t) {
		return true
	}
	c := &t[q.Category]
	special := uint32(q.Accessible) + uint32(q.Companion)
	together := uint32(q.Quantity)
	if q.Apart {
		together = special
	}
	return c.accessible < uint32(q.Accessible) || c.companion < uint32(q.Companion) || c.plain+special < uint32(q.Quantity) ||
		c.longest < together && !q.AcrossAisle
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

// CategoryWords returns how many 64-bit words a search with Best.Among may read. Each 64 seats take one word for each category among
// them.
func (p *Plan) CategoryWords() int { return len(p.inCategory) }
