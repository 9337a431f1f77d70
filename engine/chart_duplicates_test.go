package engine_test

import (
	"errors"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/enginetest"
)

func TestChartWithASeatTwiceIsStoredOnlyIfAllowed(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	e := enginetest.Open(t)
	twice := enginetest.Chart(enginetest.Layout{Seats: 3, PerRow: 3})
	seats := twice.Sections[0].Rows[0].Seats
	seats[2].Number = seats[1].Number

	_, _, err := e.PutChart(ctx, "twice", twice)
	if bad, ok := errors.AsType[*chart.BadChart](err); !ok || bad.Problems[0].Where != "sections[0].rows[0].seats[2].number" {
		t.Fatalf("got %v", err)
	}
	wantIs(t, "the refused chart", errOf(findChart(ctx, e, "twice", "")), engine.ErrUnknownChart)

	// The permission is not stored, so this is also a chart from before the rule.
	twice.AllowDuplicateSeats = true
	if _, _, err := e.PutChart(ctx, "twice", twice); err != nil {
		t.Fatal(err)
	}
	event := must(e.CreateEvent(ctx, engine.EventSpec{VenueID: "hall", EventDate: "2099-05-01", ChartID: "twice"}))(t)
	hold(t, e, event.EventID, seats[1].SeatID, seats[2].SeatID)
}
