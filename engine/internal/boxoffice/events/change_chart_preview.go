package events

import (
	"context"
	"slices"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/preview"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
)

// This file previews the move of an event to another chart. ref is this node's copy of the event, with its present chart. Seats keep
// their numbers across charts, so that chart's index also has the seats that earlier moves have removed, and Shown returns it as
// buyers see it. A "plan" is the form in which the state machine searches a chart for seats.

// PreviewChart checks a move as PlanChart and the log would, and writes nothing. res.Err is the log's reason to reject it. Quotas
// are not checked, because only a reservation does that.
func (m *Manager) PreviewChart(ctx context.Context, ref *catalog.Event, to Move) (p preview.ChartChange, res shard.Result, err error) {
	done, err := m.lockPlanning(ctx)
	if err != nil {
		return p, res, err
	}
	defer done()
	move, err := m.checkChart(ctx, ref, to)
	if err != nil {
		return p, res, err
	}
	plan, err := seating.DecodePlan(move.plan.Data)
	if err != nil {
		return p, res, err
	}
	p.Warnings, err = moveWarnings(ctx, ref, move, to.RenamedCategories)
	if err != nil {
		return p, res, err
	}

	// Count the seats that the new chart has, adds and removes.
	shown := move.index.Shown()
	p.Seats = shown.Len()
	p.Warnings = append(p.Warnings, m.chargeWarnings(move.next)...)
	var relabeled []uint32
	for seat := range uint32(ref.Chart.Len()) {
		switch {
		case ref.Chart.Place(seat) == chart.NoSeat: // an earlier move has removed it
		case !plan.Has(seat):
			p.RemovedSeats++
		case !sameLabel(ref.Chart, move.index, seat):
			relabeled = append(relabeled, seat)
		}
	}
	p.AddedSeats = p.Seats - ref.Chart.Shown().Len() + p.RemovedSeats

	// Check the move against the event's sales, and list the taken seats whose labels change.
	err = txn.Read(ctx, ref, func(v txn.View) error {
		res = shard.Result{}
		if v.Version != ref.Version {
			res.Err = boxoffice.ErrSettingsChanged // the plan was built from ref's chart, which may be outdated
			return nil
		}
		res.Err = v.Office.RefuseChart(v.Now, v.No, plan, &res)
		if ev := v.Inventory(); res.Err == nil && ev.Guarantees(v.Now) && !to.Override {
			// The waiting room has guaranteed tickets to some buyers, so enough places must stay on general sale.
			res.Err = ev.RefusePromised(v.Now, nil, ev.GeneralLostToChart(plan), &res.Outcome)
		}
		res.Version = v.Inventory().Version()
		p.Standing = standingIn(v.Inventory(), plan)
		forResale := v.Office.ForResale(v.No) // their tickets can be taken back
		for _, seat := range relabeled {
			_, isForResale := slices.BinarySearch(forResale, seat)
			status := v.Inventory().Status(seat)
			if isForResale || status == inventory.Held || status == inventory.Booked {
				p.Relabeled = append(p.Relabeled, ref.Chart.ID(seat))
			}
		}
		return nil
	})
	return p, res, err
}

// standingIn counts the places that an event's areas would have in a plan. Adjustments outlast the move, so the chart alone cannot tell.
func standingIn(ev *inventory.Event, plan *seating.Plan) (places int) {
	for area := range plan.Areas() {
		places += int(ev.CapacityIn(plan, uint32(area)))
	}
	return places
}
