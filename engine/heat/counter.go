package heat

import "sync/atomic"

// This file counts claims ("attempts") in an event's heat Map, which shows where buyers compete for seats. A Map keeps its counters in
// pages of 256 seats, and a page's "window" holds the counts since the last periodic tick. The Map of a quiet event is dropped, and a
// new Map is made at its next claim.

// Counter counts the attempts on one event. It remembers the event's map, because finding
// the map costs as much as counting. Its methods are safe for concurrent use. A Counter may
// be kept long after the event has become quiet, and then holds little memory.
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

// open returns the event's map, or nil if there is no room for it.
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

// countTogether is how many seats' counters Map.attempts prefetches before it increments them.
const countTogether = 32

// Attempts counts many claims that had the same outcome. seats are those of all claims, each as for Attempt. This costs
// less than an Attempt for each.
func (c *Counter) Attempts(claims int, seats []uint32, won bool) {
	if m := c.open(); m != nil {
		c.heat.noteMissed(m.attempts(claims, seats, won))
	}
}

// attempts counts a batch of claims. Under load only a sample is counted, and weight makes up for the rest. It does not know which
// seats belong to one claim, so each seat without a page counts as a missed claim, up to the size of the batch.
func (m *Map) attempts(claims int, seats []uint32, won bool) (missed uint32) {
	weight := m.weight()
	if weight == 0 {
		return 0
	}
	first := uint32(0)
	if len(seats) > 0 { // claims for standing areas name no seats
		first = seats[0]
	}

	// Count the claims themselves. Their counter has several copies, or stripes, so that cores rarely share a cache line. The page of
	// the first seat picks the stripe.
	m.claims[(first>>pageBits)%stripes].add(won, weight*uint32(claims))

	// Count the seats in chunks: first touch each counter of the chunk, and then add to them.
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
