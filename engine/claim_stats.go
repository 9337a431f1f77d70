package engine

import (
	"time"

	"github.com/usherhq/usher/engine/internal/boxoffice/billing"
	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// This file records how claims, the requests for seats, have ended: in the metrics, and in each event's contention statistics
// (package heat), which show the seats that buyers compete for.
//
// A claim has one part for each event, and the event's statistics are in part.ref.Attempts. They identify a seat by its position
// in the chart, to which Chart.Places converts the log's seat numbers. Standing places are not counted.

// count records in the metrics that a claim has ended with err, which may be nil. It returns err.
func (c *claim) count(err error) error {
	c.e.metrics.Claim(settings.ModeNumber(c.mode), err)
	if c.admission.shown { // The request had the token of a waiting room.
		c.e.metrics.AdmissionOfClaim(err, c.admission.mayBeginSession())
	}
	if c.routing != nil { // The router chose the claim's mode, and wants to know how long the claim took.
		c.e.metrics.Route(settings.ModeNumber(c.mode))
		c.e.router.Observe(time.Since(c.extra.routedAt))
	}
	return err
}

// countAttempts records one group's result in the contention statistics. A wanted seat counts as lost if it was taken, and also if
// it has changed since the caller read it, because another claim was first. Other errors say nothing about contention.
func (c *claim) countAttempts(group int, res *shard.Result, granted []inventory.Granted) {
	const won, lost = true, false
	if c.e.cfg.HeatOff || res.Replayed { // A replayed result was counted the first time.
		return
	}

	// A granted claim has won its seats.
	if res.Err == nil {
		for i := range granted {
			part := c.partOf(group, granted[i].Event)
			seats := granted[i].Seats
			part.ref.Attempts.Attempt(part.ref.Chart.Places(billing.SeatsOf(seats)), won)

			// A claim that got substitutes has also lost the seats that it wanted.
			if part.item.IfGone != inventory.GoneReplace {
				continue
			}
			if gone := seatsWithout(part.item.Seats, seats); len(gone) > 0 {
				part.ref.Attempts.Attempt(part.ref.Chart.Places(gone), lost)
			}
		}
		return
	}

	// A refused claim has lost the seats that were in its way.
	if res.Err == ErrSeatsUnavailable || res.Err == ErrVersionConflict {
		seats := make([]uint32, 0, 8)
		for _, conflict := range res.Conflicts {
			if _, _, isArea := inventory.SplitCode(conflict.Seat); !isArea {
				seats = append(seats, conflict.Seat)
			}
		}
		ref := c.partOf(group, res.Event).ref
		ref.Attempts.Attempt(ref.Chart.Places(seats), lost)
	}
}
