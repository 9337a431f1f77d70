package heat

// This file counts claims for the heat map, which shows where buyers compete for seats. It runs on the claim's own goroutine, so it
// only adds to atomic counters. A tick takes these counts about once a second.

// Attempt counts a claim. For a successful claim, seats are those it won. For a failed one, they are the conflicting
// seats or, if these are unknown, all requested seats. Without seats, only the claim is counted. Attempt never waits
// for a tick, report or viewer, and allocates only for the first attempt in an idle page. At high rates, claims are
// sampled and weighted.
func (m *Map) Attempt(seats []uint32, won bool) { m.attempt(seats, won) }

// attempt counts a claim. If the memory limit allows no page (a block of counters for 256 seats) for one of its seats, it returns the
// claim's sampling weight as missed, and otherwise 0.
func (m *Map) attempt(seats []uint32, won bool) (missed uint32) {
	// Under load only a sample is counted. The weight is how many claims this claim stands for, or 0 if it is skipped.
	weight := m.weight()
	if weight == 0 {
		return 0
	}
	first := uint32(0)
	if len(seats) > 0 {
		first = seats[0]
	}

	// Count the claim itself. Its counter has several copies, or stripes, so that cores rarely share a cache line. The page of the
	// first seat picks the stripe.
	m.claims[(first>>pageBits)%stripes].add(won, weight)

	// Count each seat. A seat that the chart does not have is ignored.
	for _, seat := range seats {
		if counters := m.page(seat); counters != nil {
			counters.add(seat%pageSeats, won, weight)
		} else if int64(seat) < int64(m.shape.seats) {
			missed = weight
		}
	}
	return missed
}

// takeClaims returns the counts of claims since its last call.
func (m *Map) takeClaims() (won, lost float64) {
	for i := range m.claims {
		w, l := m.claims[i].take()
		won += float64(w)
		lost += float64(l)
	}
	return won, lost
}

// claimsPending reports whether any claim has been counted since the last tick.
func (m *Map) claimsPending() bool {
	for i := range m.claims {
		if m.claims[i].won.Load()|m.claims[i].lost.Load() != 0 {
			return true
		}
	}
	return false
}
