package engine

import (
	"context"
	"testing"
	"time"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/events"
)

// TestSelling: a group counts as selling from the start of a sale until its end, or until the event begins
// if the sale has no end.
func TestSelling(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	e, err := Open(ctx, Config{Dir: t.TempDir(), Groups: 2})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { closeEngine(t, e) })
	c := &chart.Chart{Name: "One", Categories: []chart.Category{{Name: "stalls"}}}
	row := chart.Row{Name: "A", Seats: []chart.Seat{{SeatID: "A-1", Number: "1", Category: "stalls"}}}
	c.Sections = []chart.Section{{Name: "main", Rows: []chart.Row{row}}}
	if _, _, err := e.PutChart(ctx, "one", c); err != nil {
		t.Fatal(err)
	}
	begins, ends := time.Date(2099, 5, 1, 10, 0, 0, 0, time.UTC), time.Date(2099, 6, 1, 19, 0, 0, 0, time.UTC)
	ev, err := e.CreateEvent(ctx, EventSpec{VenueID: "hall", EventDate: "2099-06-01", ShowTime: "20:00", ChartID: "one", OnsaleAt: &begins, OffsaleAt: &ends})
	if err != nil {
		t.Fatal(err)
	}
	past, err := e.CreateEvent(ctx, EventSpec{VenueID: "hall", EventDate: "2020-06-01", ShowTime: "20:00", ChartID: "one"})
	if err != nil {
		t.Fatal(err)
	}
	group := func(id string) int {
		ref, err := e.catalog.Event(ctx, id)
		if err != nil {
			t.Fatal(err)
		}
		return ref.Group
	}
	for _, c := range []struct {
		event string
		at    time.Time
		want  bool
	}{
		{ev.EventID, begins.Add(-time.Second), false}, {ev.EventID, begins, true}, {ev.EventID, ends.Add(-time.Second), true}, {ev.EventID, ends, false},
		{past.EventID, past.StartsAt.Add(-time.Second), true}, {past.EventID, past.StartsAt, false},
	} {
		if got, err := (&events.Sales{Catalog: e.catalog}).Groups(c.at); err != nil || got[group(c.event)] != c.want {
			t.Errorf("%s at %s: selling is %v, %v", c.event, c.at, got, err)
		}
	}
}
