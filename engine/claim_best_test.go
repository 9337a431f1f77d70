package engine_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/enginetest"
)

// rowOf returns a chart with one row of the seats S<first> to S<last>. Lower seats are better.
func rowOf(first, last int) *chart.Chart {
	var seats []chart.Seat
	for i := first; i <= last; i++ {
		seats = append(seats, chart.Seat{SeatID: fmt.Sprint("S", i), Number: fmt.Sprint(i), Category: "stalls", X: new(float64(i)), Y: new(0.0)})
	}
	return &chart.Chart{
		Name: "Row", Categories: []chart.Category{{Name: "stalls"}}, FocalPoints: []chart.Point{{}},
		Sections: []chart.Section{{Name: "House", Rows: []chart.Row{{Name: "A", Seats: seats}}}},
	}
}

// rowNight is a night of a series on rowOf(1, 9), or on rowOf(0, 10) if it is wide.
type rowNight struct {
	orphans engine.Orphans
	wide    bool
	blocked []string
}

func openRows(t *testing.T) *engine.Engine {
	e, _ := open(t, engine.Config{Clock: enginetest.NewClock(firstNight)})
	putChart(t, e, "row", rowOf(1, 9))
	putChart(t, e, "wide", rowOf(0, 10))
	return e
}

// rowSeries creates a series, and its package "season".
func rowSeries(t *testing.T, e *engine.Engine, name string, nights ...rowNight) (ids []string) {
	for i, night := range nights {
		spec := engine.EventSpec{VenueID: name, ChartID: "row", Series: name, EventDate: dateOf(i), Orphans: night.orphans, Prices: categoryPrices{"stalls": euros(10_00)}}
		if night.wide {
			spec.ChartID = "wide"
		}
		id := must(e.CreateEvent(t.Context(), spec))(t).EventID
		if night.blocked != nil {
			must(e.Block(t.Context(), engine.BlockRequest{EventID: id, SeatIDs: night.blocked}))(t)
		}
		ids = append(ids, id)
	}
	season := engine.PackageSpec{EventIDs: ids, Prices: categoryPrices{"stalls": euros(15_00)}}
	must(e.PutPackage(t.Context(), engine.PackageChange{EventID: ids[0], Name: "season", PackageSpec: season}))(t)
	return ids
}

func TestBestOverNightsLeavesNoOrphanOnAnyNight(t *testing.T) {
	t.Parallel()
	e := openRows(t)
	for _, rule := range []engine.Orphans{engine.OrphansForbid, engine.OrphansAvoid} {
		// S4 and S5 would leave S3 on the second night, and S5 and S6 would leave S4 on the first.
		ids := rowSeries(t, e, string(rule), rowNight{rule, false, []string{"S1", "S2", "S3"}}, rowNight{rule, false, []string{"S1", "S2"}})
		two := &engine.BestRequest{Quantity: 2}
		want := []string{"S6", "S7"}
		for _, r := range []engine.HoldRequest{{Through: ids[1]}, {Package: "season"}} {
			r.EventID = ids[0]
			r.HolderID = "ada"
			r.Best = two
			quote := must(e.Quote(t.Context(), engine.QuoteRequest{EventID: r.EventID, Through: r.Through, Package: r.Package, Best: two}))(t)
			held := claim(t, e, r)
			if !slices.Equal(held.SeatIDs, want) || !slices.Equal(quote.SeatIDs, want) {
				t.Errorf("%s, %+v: the hold has %v and the quote %v, want %v", rule, r, held.SeatIDs, quote.SeatIDs, want)
			}
			noError(t, e.Release(t.Context(), engine.ReleaseRequest{HoldID: held.HoldID}))
		}

		held := claim(t, e, engine.HoldRequest{EventID: ids[0], Through: ids[1], HolderID: "ada", SeatIDs: []string{"S9"}})
		changed := must(e.ChangeHold(t.Context(), engine.HoldChange{HoldID: held.HoldID, SeatIDs: new([]string), Best: two}))(t)
		if !slices.Equal(changed.SeatIDs, want) {
			t.Errorf("%s: the changed hold has %v, want %v", rule, changed.SeatIDs, want)
		}
	}
}

func TestBestOverNightsSucceedsIfAnySeatsCanBeHeldByName(t *testing.T) {
	t.Parallel()
	e := openRows(t)
	found := 0
	const rounds = 60
	for seed := range uint64(rounds) {
		dice := rand.New(rand.NewPCG(seed, 0))
		nights := make([]rowNight, 2+dice.IntN(2))
		for i := range nights {
			nights[i].orphans = []engine.Orphans{engine.OrphansAllow, engine.OrphansAvoid, engine.OrphansForbid}[dice.IntN(3)]
			nights[i].wide = dice.IntN(5) == 0
			for _, seat := range dice.Perm(9)[:dice.IntN(4)] {
				nights[i].blocked = append(nights[i].blocked, fmt.Sprint("S", 1+seat))
			}
		}
		ids := rowSeries(t, e, fmt.Sprint("run", seed), nights...)
		span := engine.HoldRequest{EventID: ids[0], Through: ids[len(ids)-1], HolderID: "ada"}
		size := 1 + dice.IntN(3)

		// Try every group by name.
		var granted [][]string
		for group := range 11 - size + 1 {
			named := span
			named.SeatIDs = idsOf(rowOf(group, group+size-1))
			if h, err := e.Hold(t.Context(), named); err == nil {
				granted = append(granted, h.SeatIDs)
				noError(t, e.Release(t.Context(), engine.ReleaseRequest{HoldID: h.HoldID}))
			}
		}

		span.Best = &engine.BestRequest{Quantity: size}
		if granted == nil {
			refused(t, e, span, engine.ErrSeatsUnavailable)
			continue
		}
		found++
		quote := must(e.Quote(t.Context(), engine.QuoteRequest{EventID: span.EventID, Through: span.Through, Best: span.Best}))(t)
		got := claim(t, e, span).SeatIDs
		if !slices.Equal(got, quote.SeatIDs) || !slices.ContainsFunc(granted, func(seats []string) bool { return slices.Equal(seats, got) }) {
			t.Errorf("%+v: the hold has %v and the quote %v, but these can be held: %v", nights, got, quote.SeatIDs, granted)
		}
	}
	if found < rounds/4 || found == rounds {
		t.Errorf("%d of %d searches have seats, but both results should be common", found, rounds)
	}
}

func TestSpanRefusalNamesTheNightWhoseOrphanRuleIsInTheWay(t *testing.T) {
	t.Parallel()
	e := openRows(t)
	threeLeft := idsOf(rowOf(4, 9))
	n := inn{Engine: e, t: t}
	n.ids = rowSeries(t, e, "run", rowNight{engine.OrphansAllow, false, threeLeft}, rowNight{engine.OrphansForbid, false, threeLeft})
	n.inTheWay(engine.HoldRequest{EventID: n.ids[0], Through: n.ids[1], HolderID: "ada", Best: &engine.BestRequest{Quantity: 2}}, 1)
}

func TestSameSeatsLeaveNoOrphanInEventsOfSeveralGroups(t *testing.T) {
	t.Parallel()
	e, _ := open(t, engine.Config{Groups: 4})
	putChart(t, e, "row", rowOf(1, 9))
	r := engine.HoldRequest{HolderID: "ada", SameSeats: true}
	for i := range 8 {
		spec := engine.EventSpec{VenueID: fmt.Sprint("hall", i), ChartID: "row", EventDate: dateOf(i), Orphans: engine.OrphansForbid}
		id := must(e.CreateEvent(t.Context(), spec))(t).EventID
		must(e.Block(t.Context(), engine.BlockRequest{EventID: id, SeatIDs: idsOf(rowOf(1, 2+i%2))}))(t)
		r.Items = append(r.Items, engine.ItemRequest{EventID: id, Best: &engine.BestRequest{Quantity: 2}})
	}
	if got, want := claim(t, e, r).SeatIDs, []string{"S6", "S7"}; !slices.Equal(got, want) {
		t.Errorf("the hold has %v, want %v", got, want)
	}
}
