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

// PreviewChart checks a move as PlanChart and the log would, except for quotas, and writes nothing. res.Err is the log's reason
// to reject it.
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
	effects, err := effectsOf(ctx, ref, move, to.RenamedCategories)
	if err != nil {
		return p, res, err
	}

	shown := move.index.Shown()
	p.Seats = shown.Len()
	p.Warnings = append(effects.all(), m.chargeWarnings(move.next)...)
	p.NeedsOverride = len(effects.losses) > 0 && !to.Override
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

	err = txn.Read(ctx, ref, func(v txn.View) error {
		res = shard.Result{}
		if v.Version != ref.Version {
			res.Err = boxoffice.ErrSettingsChanged // the plan was built from ref's chart, which may be outdated
			return nil
		}
		res.Err = v.Office.RefuseChart(v.Now, v.No, plan, &res)
		if ev := v.Inventory(); res.Err == nil && ev.Guarantees(v.Now) && !to.Override {
			// Enough places must stay on general sale for the tickets that the waiting room has guaranteed.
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

// standingIn counts the places of an event's areas in a plan. Adjustments outlast the move, so the chart alone cannot tell.
func standingIn(ev *inventory.Event, plan *seating.Plan) (places int) {
	for area := range plan.Areas() {
		places += int(ev.CapacityIn(plan, uint32(area)))
	}
	return places
}
