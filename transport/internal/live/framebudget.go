package live

import (
	"maps"
	"slices"
	"sync"
	"time"
)

// frameBudget divides Limits.Frames among events by max-min fairness, so that one huge sale does not slow down the seat maps of
// all others. It is safe for concurrent use.
type frameBudget struct {
	mu     sync.Mutex
	since  time.Time
	demand map[string]int // the frames that were due in the current window, by event
	limit  float64        // frames a second for any one event, computed from the previous window
}

const demandWindow = time.Second

// share records the frames that are due for an event in this tick, and returns the event's limit. The limit and total are in
// frames a second.
func (b *frameBudget) share(total int, eventID string, due int, now time.Time) float64 {
	b.mu.Lock()
	defer b.mu.Unlock()
	if window := now.Sub(b.since); window >= demandWindow {
		b.limit = fairLimit(float64(total), slices.Sorted(maps.Values(b.demand)), window)
		b.since = now
		b.demand = map[string]int{}
	}
	b.demand[eventID] += due
	return b.limit
}

// fairLimit returns the highest cap that keeps the sum of the demands within the total rate. demands has each event's frames in
// one window, in ascending order.
func fairLimit(total float64, demands []int, window time.Duration) float64 {
	left := total
	for i, frames := range demands {
		wanted := float64(frames) / window.Seconds()
		equalShare := left / float64(len(demands)-i)
		if wanted > equalShare {
			return equalShare
		}
		left -= wanted
	}
	return total
}
