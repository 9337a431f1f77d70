package engine_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/charts"
)

// soldTogether returns the seats that searches for the best n give until none are left, e.g. "1+2 3+5".
func soldTogether(t *testing.T, n int, rows ...string) string {
	t.Helper()
	doc := "seat_id,section,row,number,category,x,y\n"
	for j, row := range rows {
		for _, s := range strings.Split(row, ",") {
			number, at, _ := strings.Cut(s, " ")
			x, y, upright := strings.Cut(at, " ")
			if !upright {
				y = fmt.Sprint(16 * j)
			}
			doc += fmt.Sprintf("%d-%s,Stalls,%d,%s,gold,%s,%s\n", j, number, j, number, x, y)
		}
	}
	c := must(charts.Import([]byte(doc), "csv", ""))(t)
	e, _ := open(t, engine.Config{})
	ctx := t.Context()
	putChart(t, e, "row", c)
	ev := must(e.CreateEvent(ctx, engine.EventSpec{VenueID: "row", ChartID: "row", EventDate: "2027-06-01"}))(t)
	var sold []string
	for {
		h, err := e.Hold(ctx, keyed(engine.HoldRequest{EventID: ev.EventID, Best: &engine.BestRequest{Quantity: n}, HolderID: "ada"}))
		if err != nil {
			return strings.Join(sold, " ")
		}
		for i := range h.SeatIDs {
			_, h.SeatIDs[i], _ = strings.Cut(h.SeatIDs[i], "-")
		}
		sold = append(sold, strings.Join(h.SeatIDs, "+"))
	}
}

func TestNeighboursSitBesideEachOther(t *testing.T) {
	t.Parallel()
	filler := "1 0,2 10,3 20,4 30,5 40,6 50,7 60,8 70"
	for _, c := range []struct {
		name string
		n    int
		want string
		rows []string
	}{
		{"odd left, even right", 2, "1+2 5+3 4+6", []string{"1 -10,2 10,3 -20,4 20,5 -30,6 30"}},
		{"a seat is missing", 3, "1+2+3 4+5+6", []string{"1 -30,2 -20,3 -10,4 10,5 20,6 30"}},
		{"an aisle in the middle", 3, "5+3+1 2+4+6", []string{"1 -15,2 15,3 -25,4 25,5 -35,6 35"}},
		{"one seat drawn out of place", 4, "1+2+3+4", []string{"1 0,2 10,3 16,4 30"}},
		{"left and right of the stage", 2, "1+2 3+4 5+6 7+8", []string{filler, "101 -300,102 300"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			if got := soldTogether(t, c.n, c.rows...); got != c.want {
				t.Errorf("sold %s, want %s", got, c.want)
			}
		})
	}
}

func TestAlternativesAreFreeNearAndTogether(t *testing.T) {
	t.Parallel()
	e, id := open(t, engine.Config{})
	ctx := t.Context()
	// Row B has ten seats of "circle": hold the middle two, then ask for alternatives to them.
	must(e.Hold(ctx, engine.HoldRequest{EventID: id, SeatIDs: []string{"B-5", "B-6"}, HolderID: "ada"}))(t)
	got := must(e.Alternatives(ctx, id, []string{"B-5", "B-6"}, 3))(t)
	if len(got) != 3 || !slices.Equal(got[0], []string{"C-5", "C-6"}) {
		t.Fatalf("alternatives are %v", got)
	}
	seen := map[string]bool{}
	for _, g := range got {
		for _, seat := range g {
			if seen[seat] || seat == "B-5" || seat == "B-6" || seat[0] == 'A' {
				t.Errorf("%s in %v: it is taken, of another category, or proposed twice", seat, got)
			}
			seen[seat] = true
		}
		if _, err := e.Hold(ctx, engine.HoldRequest{EventID: id, SeatIDs: g, HolderID: "bob"}); err != nil {
			t.Errorf("%v was proposed: %v", g, err)
		}
	}
}
