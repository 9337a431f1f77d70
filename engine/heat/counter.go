package heat

import "sync/atomic"

// Counter counts the attempts on one event. It caches the event's map, because finding it costs as much as counting. It is safe
// for concurrent use, and holds little memory once the event is quiet.
type Counter struct {
	heat    *Heat
	event   Key
	shape   *Shape
	counted atomic.Pointer[Map] // nil, or the event's map, which may have ended
}

// Counter returns a counter for an event.
func (h *Heat) Counter(event Key, shape *Shape) *Counter {
	return &Counter{heat: h, event: event, shape: shape}
}

// Attempt counts a claim, see [Heat.Attempt].
func (c *Counter) Attempt(seats []uint32, won bool) {
	if m := c.open(); m != nil {
		c.heat.noteMissed(m.attempt(seats, won))
	}
}

// open returns nil if there is no room for the map.
func (c *Counter) open() *Map {
	m := c.counted.Load()
	if m == nil || m.dropped.Load() {
		m = c.heat.open(c.event, c.shape)
		if m != nil {
			c.counted.Store(m)
		}
	}
	return m
}

const countTogether = 32

// Attempts counts many claims with the same outcome, more cheaply than Attempt. seats are those of all claims.
func (c *Counter) Attempts(claims int, seats []uint32, won bool) {
	if m := c.open(); m != nil {
		c.heat.noteMissed(m.attempts(claims, seats, won))
	}
}

// attempts counts a batch of claims. It does not know which seats belong to one claim, so each seat without a page counts as a
// missed claim, up to the size of the batch.
func (m *Map) attempts(claims int, seats []uint32, won bool) (missed uint32) {
	weight := m.weight()
	if weight == 0 {
		return 0
	}
	first := uint32(0)
	if len(seats) > 0 { // claims for areas name no seats
		first = seats[0]
	}

	m.claims[(first>>pageBits)%stripes].add(won, weight*uint32(claims))

	for len(seats) > 0 {
		n := min(len(seats), countTogether)
		var pages [countTogether]*page
		for i, s := range seats[:n] {
			pages[i] = m.page(s)
			if pages[i] != nil {
				pages[i].window[s%pageSeats].lost.Load() // a prefetch, so that the CPU overlaps the cache misses
			}
		}
		for i, s := range seats[:n] {
			if pages[i] != nil {
				pages[i].add(s%pageSeats, won, weight)
			} else if int64(s) < int64(m.shape.seats) {
				missed++
			}
		}
		seats = seats[n:]
	}
	return weight * min(missed, uint32(claims))
}
