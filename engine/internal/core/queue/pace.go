package queue

import (
	"context"
	"time"

	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/raftfsm/jobs"
	"github.com/usherhq/usher/waitroom"
)

// This file adjusts the admission rate of rooms with an automatic pace to the latency of claims.

const (
	paceEvery = time.Second
	// paceTarget is the highest 99th percentile of the claims' latency at which the pace still
	// rises.
	paceTarget = 250 * time.Millisecond
	// paceWait bounds the time for one room, so that it does not delay the others.
	paceWait = 2 * time.Second
)

// nextPace returns the next pace, in admissions a minute: a little more while claims are fast, and
// much less as soon as they are slow. It stays between a twentieth of limit (at least 1) and limit.
func nextPace(pace, limit uint32, p99 time.Duration) uint32 {
	step := max(limit/20, 1)
	if p99 > paceTarget {
		return max(uint32(float64(pace)*0.7), step)
	}
	return max(min(pace+step, limit), step)
}

// StartPacing starts the job that adjusts the pace of the rooms with waitroom.Config.Auto, in a group that this process
// leads.
func (q *Queues) StartPacing(term *jobs.Runner, g *raftfsm.Group) {
	term.Every(paceEvery, func() { q.setPaces(term.Context(), g) })
}

func (q *Queues) setPaces(ctx context.Context, g *raftfsm.Group) {
	group := g.No()
	for _, s := range pacesToChange(g, g.ClaimLatency()) {
		ctx, cancel := context.WithTimeout(ctx, paceWait)
		_, err := q.Replicas.Commit(ctx, group, &s)
		cancel()
		if err != nil {
			q.Logger.Debug("usher: the pace of a waiting room could not be set", "group", group, "room", s.Room, "pace", s.Pace, "err", err)
		}
	}
}

// pacesToChange returns the rooms whose pace must change.
func pacesToChange(g *raftfsm.Group, p99 time.Duration) (due []waitroom.Set) {
	err := g.ViewRooms(func(rs *waitroom.Rooms) {
		for no := range uint32(rs.Len()) {
			if _, archived := rs.Archived(no); archived {
				continue
			}
			was, limit, auto := rs.Room(no).AutoPace()
			if pace := nextPace(was, limit, p99); auto && pace != was {
				due = append(due, waitroom.Set{Room: no, Mask: waitroom.SetPace, Pace: pace})
			}
		}
	})
	if err != nil {
		return nil // the replica has halted; the next leader continues
	}
	return due
}
