package enginetest_test

import (
	"fmt"
	"testing"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/enginetest"
)

func TestChart(t *testing.T) {
	c := enginetest.Chart(enginetest.Layout{
		Seats: 55, PerRow: 2, PerSection: 50,
		Areas: []chart.Area{{AreaID: "pit", Name: "Pit", Category: "standing", Capacity: 5}},
		Seat: func(i int, s *chart.Seat) {
			if i == 0 {
				s.Category = "gold"
			}
		},
	})
	if _, _, err := enginetest.Open(t).PutChart(t.Context(), "hall", c); err != nil {
		t.Fatal(err)
	}
	x := chart.NewIndex(c)
	got := fmt.Sprintln(x.Len(), x.ID(1), x.ID(54), c.Sections[1].Name, c.Categories[0].Name, c.Categories[1].Name, c.Categories[2].Name)
	if want := "55 A-2 AB-1 S1 gold seated standing\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
