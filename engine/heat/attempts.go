package heat

// countTogether is how many seats attempts looks up before it adds to the first.
const countTogether = 32

// Attempts counts many claims that had the same outcome. seats are those of all claims, each as for Attempt. This costs
// less than an Attempt for each.
func (c *Counter) Attempts(claims int, seats []uint32, won bool) {
	if m := c.open(); m != nil {
		m.attempts(claims, seats, won)
	}
}

func (m *Map) attempts(claims int, seats []uint32, won bool) {
	weight := m.weight()
	if weight == 0 {
		return
	}
	first := uint32(0)
	if len(seats) > 0 { // claims of places in areas have none
		first = seats[0]
	}
	m.claims[first>>pageBits%stripes].add(won, weight*uint32(claims))
	for len(seats) > 0 {
		n := min(len(seats), countTogether)
		var pages [countTogether]*page
		for i, s := range seats[:n] {
			if pages[i] = m.page(s); pages[i] != nil {
				pages[i].window[s%pageSeats].lost.Load() // so that the CPU overlaps the cache misses
			}
		}
		for i, s := range seats[:n] {
			if pages[i] != nil {
				pages[i].add(s%pageSeats, won, weight)
			}
		}
		seats = seats[n:]
	}
}
