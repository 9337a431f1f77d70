package bench

import (
	"slices"
	"time"
)

// In usher bench lease, each simulated client keeps a schedule of what it will do with its leases, which are short holds.

// scheduledCall is a future renewal or release of a lease. Its time, at, counts from the start of the run.
type scheduledCall struct {
	leaseRecord
	holdID string
	late   bool // the holder comes back after the lease has ended
	do     func(*leaseClient, scheduledCall)
	at     time.Duration
}

// leaseSchedule holds one client's scheduled calls, sorted so that the earliest is last and can be removed cheaply.
type leaseSchedule []scheduledCall

// add schedules do for the lease in call, at the given time.
func (g *leaseSchedule) add(call scheduledCall, do func(*leaseClient, scheduledCall), at time.Duration) {
	call.do = do
	call.at = at
	i, _ := slices.BinarySearchFunc(*g, at, func(x scheduledCall, at time.Duration) int { return int(at - x.at) })
	*g = slices.Insert(*g, i, call)
}

// due reports whether the time of the earliest call has come.
func (g leaseSchedule) due(now time.Duration) bool { return len(g) > 0 && g[len(g)-1].at <= now }

// pop removes and returns the earliest call. The schedule must not be empty.
func (g *leaseSchedule) pop() scheduledCall {
	last := len(*g) - 1
	a := (*g)[last]
	*g = (*g)[:last]
	return a
}
