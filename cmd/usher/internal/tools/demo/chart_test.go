package demo

import (
	"math"
	"slices"
	"testing"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/transport/charts"
	"github.com/usherhq/usher/transport/charts/sample"
)

func stadium(t *testing.T) *chart.Chart {
	t.Helper()
	c, err := stadiumChart()
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// contains reports whether a point is inside a section's outline.
func contains(d *chart.Drawing, x, y float64) (inside bool) {
	if d.Kind == chart.DrawRect {
		return math.Abs(x-*d.X) < d.Width/2 && math.Abs(y-*d.Y) < d.Height/2
	}
	for i, a := range d.Points {
		if b := d.Points[(i+1)%len(d.Points)]; (a.Y > y) != (b.Y > y) && x < a.X+(y-a.Y)/(b.Y-a.Y)*(b.X-a.X) {
			inside = !inside
		}
	}
	return inside
}

// Each seat is inside the outline of its section, and no shape covers the end of another section's row.
func TestSeatsAreInTheirSections(t *testing.T) {
	for _, c := range []*chart.Chart{stadium(t), theatreChart()} {
		if err := c.Validate(); err != nil {
			t.Fatal(err)
		}
		for _, s := range c.Sections {
			own := slices.IndexFunc(c.Drawings, func(d chart.Drawing) bool { return d.Section == s.Name })
			if own < 0 || s.DisplayName == "" {
				t.Fatalf("%s has no outline or no display name", s.Name)
			}
			for _, row := range s.Rows {
				for k, seat := range row.Seats {
					if !contains(&c.Drawings[own], *seat.X, *seat.Y) {
						t.Fatalf("%s is outside its section", seat.SeatID)
					}
					for i := 0; i < len(c.Drawings) && (k == 0 || k == len(row.Seats)-1); i++ {
						if d := &c.Drawings[i]; i != own && d.Role != "" && contains(d, *seat.X, *seat.Y) {
							t.Fatalf("%s is in the %s %s", seat.SeatID, d.Role, d.Section)
						}
					}
				}
			}
		}
	}
}

// The stadium has the sample's seats, and they cost more along the pitch than behind the goals.
func TestStadium(t *testing.T) {
	original, err := charts.Import(sample.Metalist, "csv", "")
	if err != nil {
		t.Fatal(err)
	}
	c := stadium(t)
	was, is := chart.NewIndex(original), chart.NewIndex(c)
	if was.Len() != is.Len() {
		t.Fatalf("%d seats, want %d", is.Len(), was.Len())
	}
	pitch := c.Drawings[0]
	for i := range uint32(is.Len()) {
		if was.ID(i) != is.ID(i) || was.Section(i) != is.Section(i) || was.Row(i) != is.Row(i) {
			t.Fatalf("seat %d is %s, want %s", i, is.ID(i), was.ID(i))
		}
		seat := is.Seat(i)
		behindGoal := math.Abs(*seat.Y) < pitch.Height/8
		atHalfway := math.Abs(*seat.X) < pitch.Width/4
		if behindGoal && seat.Category != categoryEnd || atHalfway && seat.Category != categoryLongSide && (seat.Category != categoryClub || *seat.Y < 0) {
			t.Fatalf("%s at (%v, %v) is in the category %s", seat.SeatID, *seat.X, *seat.Y, seat.Category)
		}
	}
}
