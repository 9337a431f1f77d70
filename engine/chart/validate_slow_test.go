//go:build slow

package chart

import (
	"testing"
)

func TestTooManySeats(t *testing.T) {
	seats := make([]Seat, MaxSeats+1)
	c := &Chart{Sections: []Section{{Name: "S", Rows: []Row{{Seats: seats}}}}}
	bad := c.Validate().(*BadChart)
	if len(bad.Problems) != 100_001 {
		t.Errorf("%d problems listed", len(bad.Problems))
	}
	v := &checker{name: Place.String}
	v.whole(c)
	checkProblems(t, &BadChart{v.problems}, "chart: has 1000001 seats")
}
