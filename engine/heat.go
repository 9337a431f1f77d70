package engine

import (
	"cmp"
	"context"

	"github.com/usherhq/usher/engine/heat"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/watch"
)

// MaxHeatSeats is the most seats in a result of Heat.
const MaxHeatSeats = 200

// Heat reports an event's contention as this node has seen it, with the most contested seats: 0 ≤ seats ≤ MaxHeatSeats. Package
// [heat] defines what is counted. Heat scans every seat: call it about once a second and share the result.
func (eng *Engine) Heat(ctx context.Context, eventID string, seats int) (heat.Report, error) {
	e := instanceOf(eng)
	ref, _, err := e.find(ctx, catalog.EventID(eventID))
	if err = cmp.Or(err, input.InRange("seats", seats, 0, MaxHeatSeats)); err != nil {
		return heat.Report{}, err
	}
	available, err := watch.Availability(ref)
	if err != nil {
		return heat.Report{}, err
	}

	// The report identifies sections and seats by their index in the chart. Add their names.
	r := e.heat.Report(ref.HeatKey(), ref.Shape, seats, available)
	r.EventID = ref.ID
	sections := ref.Chart.Shown().Chart().Sections
	for i := range r.Sections {
		r.Sections[i].Section = sections[r.Sections[i].Index].Name
	}
	for i := range r.Seats {
		r.Seats[i].SeatID = ref.Chart.Shown().ID(r.Seats[i].Index)
	}
	return r, nil
}
