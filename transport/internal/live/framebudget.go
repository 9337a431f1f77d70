package live

import (
	"maps"
	"slices"
	"sync"
	"time"
)

// demandWindow is how long the hubs' demand is counted before the budget is divided again.
const demandWindow = time.Second

// frameBudget divides Limits.Frames among a Server's hubs by max-min fairness: an event that needs less than an equal share gets
// all that it needs, and the others share the rest equally.
type frameBudget struct {
	mu     sync.Mutex
	since  time.Time
	demand map[string]int // by event: the frames that were due since then
	limit  float64        // frames a second for any one event, from the previous window
}

// share counts the frames that are due in a tick, and returns how many the event may send a second.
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

// fairLimit returns the highest rate at which demands may be capped, so that their sum is within a total rate. demands has frame
// counts per window, in ascending order.
func fairLimit(total float64, demands []int, window time.Duration) float64 {
	left := total
	for i, frames := range demands {
		rate := float64(frames) / window.Seconds()
		if equal := left / float64(len(demands)-i); rate > equal {
			return equal
		}
		left -= rate
	}
	return total
}
