package live

import (
	"maps"
	"slices"
	"sync"
	"time"
)

// A server can write only a limited number of seat updates a second (Limits.Frames). This file divides that budget among the events
// that are being watched, so that one huge sale does not slow down the seat maps of all others.

// frameBudget divides the budget by max-min fairness: an event that needs less than an equal share gets all that it needs, and the
// others share the rest equally. The hubs of all events call it, each from its own goroutine.
type frameBudget struct {
	mu     sync.Mutex     // guards all fields
	since  time.Time      // when the current window began
	demand map[string]int // the frames that were due in the current window, by event
	limit  float64        // frames a second for any one event, computed from the previous window
}

// demandWindow is how long the hubs' demand is counted before the budget is divided again.
const demandWindow = time.Second

// share records that due frames are due for an event in this tick, and returns how many frames a second the event may send. total
// is the server's budget, in frames a second.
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

// fairLimit returns the highest rate at which each demand may be capped, so that their sum stays within the total rate. demands
// lists the frames of each event in one window, in ascending order. It returns total if no cap is needed.
func fairLimit(total float64, demands []int, window time.Duration) float64 {
	left := total
	for i, frames := range demands {
		// The first event that wants more than an equal share of what is left sets the cap. All later events want more still.
		wanted := float64(frames) / window.Seconds()
		equalShare := left / float64(len(demands)-i)
		if wanted > equalShare {
			return equalShare
		}
		left -= wanted
	}
	return total
}
