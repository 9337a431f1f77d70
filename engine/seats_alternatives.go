package engine

import (
	"cmp"
	"context"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/txn"
)

// This file proposes other seats to a buyer whose wanted seats are taken. The engine knows a seat by a number that never changes,
// while the seat map and the search use its position in the event's current chart.

// MaxAlternatives is the most groups of seats that Alternatives returns.
const MaxAlternatives = 10

// Alternatives proposes up to max groups of as many seats as seatIDs has. Each group is adjacent in one row, in the
// price category of the first wanted seat; the nearest groups come first. All were free at one moment on the local
// replica, and none is reserved. It scans every seat, so call it when a buyer asks, not for every rejection.
func (eng *Engine) Alternatives(ctx context.Context, eventID string, seatIDs []string, max int) ([][]string, error) {
	e := instanceOf(eng)
	ref, _, err := e.find(ctx, catalog.EventID(eventID))
	if err = cmp.Or(err, input.InRange("max", max, 1, MaxAlternatives)); err != nil {
		return nil, err
	}

	// Find the wanted seats, and read the seat map.
	var wanted []uint32
	if err := txn.Confirm(ctx, ref, func(current *catalog.Event) (err error) {
		ref = current
		wanted, err = ref.Resolve(seatIDs, MaxSeatsPerHold)
		return err
	}); err != nil {
		return nil, err
	}
	seatMap, err := e.SeatMap(ctx, eventID, 0)
	if err != nil {
		return nil, err
	}

	// Search around the wanted seats' positions in the chart. Shown is the event's current chart, and Apart marks the aisles and
	// other breaks in its rows. Each result of Neighbours is the first seat of a group.
	var out [][]string
	wanted = ref.Chart.Places(wanted) // from numbers to positions
	if len(wanted) < len(seatIDs) || ref.Chart.Shown() != seatMap.Chart {
		return nil, nil // the event's chart has changed a moment ago
	}
	free := func(seat uint32) bool { return seatMap.Status(int(seat)) == SeatAvailable }
	for _, first := range catalog.Neighbours(seatMap.Chart, e.charts.Apart(seatMap.Chart), free, wanted, max) {
		group := make([]string, len(wanted))
		for i := range group {
			group[i] = seatMap.Chart.ID(first + uint32(i))
		}
		out = append(out, group)
	}
	return out, nil
}
