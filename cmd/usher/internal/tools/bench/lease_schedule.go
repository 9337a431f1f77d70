package bench

import (
	"slices"
	"time"
)

// scheduledCall is a future renewal or release. Its time counts from the start of the run.
type scheduledCall struct {
	leaseRecord
	holdID string
	late   bool // the holder comes back after the lease has ended
	do     func(*leaseClient, scheduledCall)
	at     time.Duration
}

// leaseSchedule is sorted so that the earliest call is last and can be removed cheaply.
type leaseSchedule []scheduledCall

func (g *leaseSchedule) add(call scheduledCall, do func(*leaseClient, scheduledCall), at time.Duration) {
	call.do = do
	call.at = at
	i, _ := slices.BinarySearchFunc(*g, at, func(x scheduledCall, at time.Duration) int { return int(at - x.at) })
	*g = slices.Insert(*g, i, call)
}

func (g leaseSchedule) due(now time.Duration) bool { return len(g) > 0 && g[len(g)-1].at <= now }

func (g *leaseSchedule) pop() scheduledCall {
	last := len(*g) - 1
	a := (*g)[last]
	*g = (*g)[:last]
	return a
}
