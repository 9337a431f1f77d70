package seats

import (
	"slices"

	"github.com/usherhq/usher/shard/seating"
)

// house is a chart with its free seats. It implements by brute force the rules for best seats, substitutes and orphans, which are
// free seats without a free neighbour. A group here is a run of neighbouring seats.
type house struct {
	spec *seating.PlanSpec
	free []bool // by seat: it can be taken

	// adjacent holds the events just before and after a span.
	adjacent []*house

	// nights holds the events of a claim for the same seats in each, and taken the seats that the search has chosen so far.
	nights []night
	taken  []uint32
}

// night is an event that judges a claim by its own free seats and its own policy on orphans.
type night struct {
	*house
	policy seating.Orphans
}

func (h *house) beside(i int, acrossAisle bool) bool {
	if i < 0 || i+1 >= len(h.spec.Seats) {
		return false
	}
	next := &h.spec.Seats[i+1]
	partedByAisle := next.Aisle && !acrossAisle
	return !next.Row && !partedByAisle
}

func (h *house) orphan(i int) bool {
	freeBefore := h.beside(i-1, false) && h.free[i-1]
	freeAfter := h.beside(i, false) && h.free[i+1]
	return h.free[i] && !freeBefore && !freeAfter
}

func (h *house) without(seats []uint32) *house {
	n := &house{h.spec, slices.Clone(h.free), h.adjacent, h.nights, slices.Concat(h.taken, seats)}
	for _, i := range seats {
		n.free[i] = false
	}
	return n
}

func (h *house) newOrphans(taken []uint32) (list []uint32) {
	after := h.without(taken)
	for i := range h.free {
		if after.orphan(i) && !h.orphan(i) {
			list = append(list, uint32(i))
		}
	}
	return list
}

// forbiddenOrphans returns the new orphans that violate the policy. OrphansAvoid allows the last seat of a run of free seats,
// since that orphan cannot be avoided.
func (h *house) forbiddenOrphans(taken []uint32, policy seating.Orphans) (list []uint32) {
	if policy == seating.OrphansAllow {
		return nil
	}
	orphans := h.newOrphans(taken)
	if policy == seating.OrphansForbid {
		return orphans
	}

	for from := 0; from < len(h.free); from++ {
		if !h.free[from] {
			continue
		}
		to := from + 1
		for h.beside(to-1, false) && h.free[to] {
			to++
		}
		inRun := func(i uint32) bool { return int(i) >= from && int(i) < to }
		if left := to - from - count(taken, inRun); left != 1 {
			for _, i := range orphans {
				if inRun(i) {
					list = append(list, i)
				}
			}
		}
		from = to - 1
	}
	return list
}

func count(seats []uint32, yes func(uint32) bool) (n int) {
	for _, i := range seats {
		if yes(i) {
			n++
		}
	}
	return n
}

func (h *house) isGroup(q *seating.Best, first, n, accessible, companion int) bool {
	for i := first; i < first+n; i++ {
		s := &h.spec.Seats[i]
		wrongCategory := q.Category > 0 && s.Category != q.Category-1
		wrongSection := q.Section > 0 && s.Section != q.Section-1
		if !h.free[i] || wrongCategory || wrongSection {
			return false
		}
		if i > first && !h.beside(i-1, q.AcrossAisle) {
			return false
		}
		if s.Accessible {
			accessible--
		} else if s.Companion {
			companion--
		}
	}
	return accessible == 0 && companion == 0
}

// distance measures from the middle of two seats to the requested point. It returns the square of twice the distance, which is an
// integer.
func (h *house) distance(q *seating.Best, first, last int) int64 {
	a, b := h.spec.Seats[first], h.spec.Seats[last]
	x, y := h.spec.FocalX, h.spec.FocalY
	if q.NearSeat > 0 {
		x, y = h.spec.Seats[q.NearSeat-1].X, h.spec.Seats[q.NearSeat-1].Y
	} else if q.NearPoint {
		x, y = q.X, q.Y
	}
	dx := int64(a.X) + int64(b.X) - 2*int64(x)
	dy := int64(a.Y) + int64(b.Y) - 2*int64(y)
	return dx*dx + dy*dy
}

// sidesTaken rates how well n seats fit between existing bookings: a seat scores a point for each adjacent event in which it is
// taken, and the lowest score counts.
func (h *house) sidesTaken(q *seating.Best, first, n int) int {
	if q.NearSeat > 0 || q.NearPoint {
		return 0
	}
	least := len(h.adjacent)
	for seat := first; seat < first+n; seat++ {
		sides := 0
		for _, there := range h.adjacent {
			if !there.free[seat] {
				sides++
			}
		}
		least = min(least, sides)
	}
	return least
}

func (h *house) isBetter(q *seating.Best, a, b, n int) bool {
	if ofA, ofB := h.sidesTaken(q, a, n), h.sidesTaken(q, b, n); ofA != ofB {
		return ofA > ofB
	}
	return h.distance(q, a, a+n-1) < h.distance(q, b, b+n-1)
}

// group returns the best group of n seats, or nil.
func (h *house) group(q *seating.Best, n, accessible, companion int, policy seating.Orphans) []uint32 {
	matches := func(first int) bool { return h.isGroup(q, first, n, accessible, companion) }
	if h.nights != nil {
		return h.groupOfNights(q, n, matches)
	}
	if policy == seating.OrphansAllow {
		return h.bestAmong(q, n, matches)
	}
	withoutOrphans := h.bestAmong(q, n, func(first int) bool { return matches(first) && len(h.newOrphans(seatsFrom(first, n))) == 0 })
	if withoutOrphans != nil || policy == seating.OrphansForbid {
		return withoutOrphans
	}
	return h.bestAmong(q, n, matches)
}

// groupOfNights returns the best matching group that every night grants, or nil.
func (h *house) groupOfNights(q *seating.Best, n int, matches func(first int) bool) []uint32 {
	granted := func(first int) bool {
		return matches(first) && !slices.ContainsFunc(h.nights, func(there night) bool {
			return len(there.forbiddenOrphans(slices.Concat(h.taken, seatsFrom(first, n)), there.policy)) > 0
		})
	}
	clean := func(first int) bool {
		return granted(first) && !slices.ContainsFunc(h.nights, func(there night) bool {
			return there.policy != seating.OrphansAllow && len(there.without(h.taken).newOrphans(seatsFrom(first, n))) > 0
		})
	}
	if best := h.bestAmong(q, n, clean); best != nil {
		return best
	}
	return h.bestAmong(q, n, granted)
}

func (h *house) bestAmong(q *seating.Best, n int, qualifies func(first int) bool) []uint32 {
	best := -1
	for first := 0; first+n <= len(h.free); first++ {
		if !qualifies(first) {
			continue
		}
		if best < 0 || h.isBetter(q, first, best, n) {
			best = first
		}
	}
	if best < 0 {
		return nil
	}
	return seatsFrom(best, n)
}

func seatsFrom(first, n int) (seats []uint32) {
	for i := range n {
		seats = append(seats, uint32(first+i))
	}
	return seats
}

// best returns the best group, or with Apart the best smaller groups, or nil.
func (h *house) best(q *seating.Best, policy seating.Orphans) []uint32 {
	all := int(q.Quantity)
	accessible := int(q.Accessible)
	companion := int(q.Companion)
	if g := h.group(q, all, accessible, companion, policy); g != nil || !q.Apart {
		return g
	}

	// Accessible and companion seats stay together, and the others take the largest groups that are left.
	var taken []uint32
	if accessible+companion > 0 {
		taken = h.group(q, accessible+companion, accessible, companion, policy)
		if taken == nil {
			return nil
		}
	}
	for len(taken) < all {
		var piece []uint32
		for n := all - len(taken); n > 0 && piece == nil; n-- {
			piece = h.without(taken).group(q, n, 0, 0, policy)
		}
		if piece == nil {
			return nil
		}
		taken = append(taken, piece...)
	}
	slices.Sort(taken)
	return taken
}

func (h *house) fits(q *seating.Best) bool {
	inside := func(v int32) bool { return v >= 0 && v <= seating.MaxCoordinate }
	if q.NearPoint && !(inside(q.X) && inside(q.Y)) {
		return false
	}
	validCounts := q.Quantity >= 1 && q.Quantity <= seating.MaxSeatsPerHold && int(q.Accessible)+int(q.Companion) <= int(q.Quantity)
	inChart := q.Category <= h.spec.Categories && q.Section <= h.spec.Sections && int(q.NearSeat) <= len(h.spec.Seats)
	return validCounts && inChart
}

// substitutes prefers to keep the free wanted seats and add neighbours. Otherwise it moves the whole party, or returns nil.
func (h *house) substitutes(wanted []uint32, policy seating.Orphans) []uint32 {
	var party []uint32
	for _, i := range wanted {
		if h.free[i] {
			party = append(party, i)
		}
	}
	if len(party) == len(wanted) {
		return wanted
	}
	if len(party) > 0 {
		for _, i := range wanted {
			if j := h.substitute(i, party); !h.free[i] && j >= 0 {
				party = append(party, uint32(j))
			}
		}
		slices.Sort(party)
		if len(party) == len(wanted) && len(h.forbiddenOrphans(party, policy)) == 0 {
			return party
		}
	}
	return h.moveParty(wanted, policy)
}

func (h *house) moveParty(wanted []uint32, policy seating.Orphans) []uint32 {
	n := len(wanted)
	q := &seating.Best{Quantity: uint16(n), Category: h.spec.Seats[wanted[0]].Category + 1, NearPoint: true}
	x := 0
	y := 0
	for _, i := range wanted {
		s := h.spec.Seats[i]
		if s.Category+1 != q.Category || s.Accessible || s.Companion {
			return nil
		}
		x += int(s.X)
		y += int(s.Y)
	}
	q.X, q.Y = int32(x/n), int32(y/n)
	return h.group(q, n, 0, 0, policy)
}

// substitute returns the nearest seat like gone that is free and next to the party, or -1.
func (h *house) substitute(gone uint32, party []uint32) int {
	best := -1
	least := 0
	lost := h.spec.Seats[gone]
	for j, s := range h.spec.Seats {
		if !h.free[j] || slices.Contains(party, uint32(j)) {
			continue
		}
		followsParty := slices.Contains(party, uint32(j-1)) && h.beside(j-1, false)
		precedesParty := slices.Contains(party, uint32(j+1)) && h.beside(j, false)
		touches := followsParty || precedesParty
		alike := s.Category == lost.Category && s.Accessible == lost.Accessible && s.Companion == lost.Companion
		if !touches || !alike {
			continue
		}
		dx, dy := int(s.X-lost.X), int(s.Y-lost.Y)
		if away := dx*dx + dy*dy; best < 0 || away < least {
			best = j
			least = away
		}
	}
	return best
}
