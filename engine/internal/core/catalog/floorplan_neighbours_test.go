package catalog

import (
	"fmt"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/usherhq/usher/engine/chart"
)

// gridOf returns a chart whose seats are at the coordinates that at returns.
func gridOf(rows, seats int, at func(row, seat int) (x, y int)) *chart.Index {
	section := chart.Section{Name: "all", Rows: make([]chart.Row, rows)}
	for r := range rows {
		for s := range seats {
			x, y := at(r, s)
			section.Rows[r].Seats = append(section.Rows[r].Seats, chart.Seat{SeatID: fmt.Sprint(r, "-", s), X: new(float64(x)), Y: new(float64(y))})
		}
	}
	return chart.NewIndex(&chart.Chart{Sections: []chart.Section{section}})
}

// TestNeighboursAreTheNearestOfAll compares with a search that has no limit, and so skips no row. Many distances are equal.
func TestNeighboursAreTheNearestOfAll(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		const rows, seats = 8, 6
		corners := rapid.SliceOfN(rapid.IntRange(0, 5), 2*rows, 2*rows).Draw(t, "corners")
		x := gridOf(rows, seats, func(row, seat int) (int, int) { return corners[row] + seat, corners[rows+row] })
		taken := rapid.Uint64().Draw(t, "taken")
		free := func(seat uint32) bool { return taken>>seat&1 == 0 }
		wanted := rapid.SliceOfNDistinct(rapid.Uint32Range(0, rows*seats-1), 1, 3, rapid.ID).Draw(t, "wanted")
		most := rapid.IntRange(1, 5).Draw(t, "most")

		apart := make([]bool, x.Len())
		all := Neighbours(x, apart, free, wanted, x.Len())
		if got := Neighbours(x, apart, free, wanted, most); !slices.Equal(got, all[:min(most, len(all))]) {
			t.Fatalf("got %v, want the first of %v", got, all)
		}
	})
}

func TestNeighboursVisitOnlyNearRows(t *testing.T) {
	const rows, seats = 1000, 20
	x := gridOf(rows, seats, func(row, seat int) (int, int) { return seat, row })
	visits := 0
	free := func(uint32) bool {
		visits++
		return true
	}
	middle := uint32(rows*seats/2 + 5)
	if got := Neighbours(x, make([]bool, x.Len()), free, []uint32{middle, middle + 1}, 3); len(got) != 3 || visits > 5*seats {
		t.Errorf("found %v after visits to %d seats", got, visits)
	}
}
