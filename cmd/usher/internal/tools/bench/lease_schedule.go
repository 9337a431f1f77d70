package bench

import (
	"slices"
	"time"
)

// appointment is a later call for a lease, at a time by the client's own clock.
type appointment struct {
	leaseRecord
	holdID string
	late   bool // the holder comes back after the lease has ended
	do     func(*leaseClient, appointment)
	at     time.Duration
}

// leaseSchedule has one client's appointments, the next one last.
type leaseSchedule []appointment

func (g *leaseSchedule) add(a appointment, do func(*leaseClient, appointment), at time.Duration) {
	a.do, a.at = do, at
	i, _ := slices.BinarySearchFunc(*g, at, func(x appointment, at time.Duration) int { return int(at - x.at) })
	*g = slices.Insert(*g, i, a)
}

// due reports whether the next appointment's time has come.
func (g leaseSchedule) due(now time.Duration) bool { return len(g) > 0 && g[len(g)-1].at <= now }

func (g *leaseSchedule) pop() appointment {
	last := len(*g) - 1
	a := (*g)[last]
	*g = (*g)[:last]
	return a
}
