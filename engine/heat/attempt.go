package heat

// Attempt counts a claim. seats are those that it won or, if it failed, the conflicting seats, or else all requested ones.
// Without seats, only the claim is counted. Attempt never waits for a tick, report or viewer, and allocates only for the first
// attempt in an idle page.
func (m *Map) Attempt(seats []uint32, won bool) { m.attempt(seats, won) }

// attempt counts a claim. If there is no room for the page of one of its seats, missed is the claim's sampling weight.
func (m *Map) attempt(seats []uint32, won bool) (missed uint32) {
	weight := m.weight()
	if weight == 0 {
		return 0
	}
	first := uint32(0)
	if len(seats) > 0 {
		first = seats[0]
	}

	m.claims[(first>>pageBits)%stripes].add(won, weight)

	for _, seat := range seats {
		if counters := m.page(seat); counters != nil {
			counters.add(seat%pageSeats, won, weight)
		} else if int64(seat) < int64(m.shape.seats) {
			missed = weight
		}
	}
	return missed
}

func (m *Map) takeClaims() (won, lost float64) {
	for i := range m.claims {
		w, l := m.claims[i].take()
		won += float64(w)
		lost += float64(l)
	}
	return won, lost
}

func (m *Map) claimsPending() bool {
	for i := range m.claims {
		if m.claims[i].won.Load()|m.claims[i].lost.Load() != 0 {
			return true
		}
	}
	return false
}
