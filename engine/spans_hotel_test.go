package engine_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/enginetest"
)

// longestRandomStay is the most nights of a random stay.
const longestRandomStay = 7

// corridor is a hotel whose rooms are alike and lie in one line. They are numbered from 0, which is the best.
type corridor struct {
	*engine.Engine
	rooms  int
	nights []string
}

func openCorridor(tb testing.TB, rooms, nights int) *corridor {
	c := &corridor{Engine: start(tb, engine.Config{Clock: enginetest.NewClock(firstNight)}), rooms: rooms}
	row := chart.Row{Name: "1"}
	for room := range rooms {
		id := strconv.Itoa(room)
		row.Seats = append(row.Seats, chart.Seat{SeatID: id, Number: id, Category: "double", X: new(float64(room)), Y: new(0.0)})
	}
	putChart(tb, c.Engine, "hotel", &chart.Chart{
		Name: "Hotel", Categories: []chart.Category{{Name: "double"}}, FocalPoints: []chart.Point{{}},
		Sections: []chart.Section{{Name: "House", Rows: []chart.Row{row}}},
	})
	for night := range nights {
		c.nights = append(c.nights, must(c.CreateEvent(tb.Context(), engine.EventSpec{
			VenueID: "hotel", ChartID: "hotel", Series: "hotel", EventDate: firstNight.AddDate(0, 0, 1+night).Format(time.DateOnly),
			Prices: categoryPrices{"double": euros(100_00)},
		}))(tb).EventID)
	}
	return c
}

// randomStay returns a request for the best room on random nights, and the number of nights.
func (c *corridor) randomStay(r *rand.Rand) (engine.HoldRequest, int) {
	nights := 1 + r.IntN(longestRandomStay)
	first := r.IntN(len(c.nights) - nights + 1)
	return engine.HoldRequest{
		EventID: c.nights[first], Through: c.nights[first+nights-1], Best: &engine.BestRequest{Quantity: 1}, HolderID: "guest",
	}, nights
}

// sell returns the room nights that are sold when guests ask for as many as the hotel has. A guest who is refused goes elsewhere.
// With firstFree, each guest gets the free room with the lowest number, since a search near a room ignores gaps.
func (c *corridor) sell(tb testing.TB, seed uint64, firstFree bool) (sold int) {
	defer func() { noError(tb, c.Close()) }()
	r := rand.New(rand.NewPCG(seed, 0))
	for asked := 0; asked < c.rooms*len(c.nights); {
		stay, nights := c.randomStay(r)
		if firstFree {
			stay.Best.Near = "0"
		}
		asked += nights
		_, err := c.Hold(tb.Context(), stay)
		if !errors.Is(err, engine.ErrSeatsUnavailable) {
			noError(tb, err)
			sold += nights
		}
	}
	return sold
}

func TestBestSellsMoreNightsThanTheFirstFreeRoom(t *testing.T) {
	t.Parallel()
	const rooms, nights = 60, 60
	for seed := range uint64(3) {
		best := openCorridor(t, rooms, nights).sell(t, seed, false)
		firstFree := openCorridor(t, rooms, nights).sell(t, seed, true)
		if best <= firstFree {
			t.Errorf("seed %d: the best rooms sell %d nights, and the first free rooms %d", seed, best, firstFree)
		}
	}
}

// BenchmarkRoomNights reports the share of a year's room nights that is sold. It measures no time, and each seed always gives the
// same figures.
func BenchmarkRoomNights(b *testing.B) {
	const nights = 365
	for _, rooms := range []int{20, 500} {
		for seed := range uint64(5) {
			b.Run(fmt.Sprintf("rooms=%d/seed=%d", rooms, seed), func(b *testing.B) {
				var best, firstFree int
				for b.Loop() {
					best = openCorridor(b, rooms, nights).sell(b, seed, false)
					firstFree = openCorridor(b, rooms, nights).sell(b, seed, true)
				}
				b.ReportMetric(0, "ns/op")
				b.ReportMetric(100*float64(best)/float64(rooms*nights), "%best")
				b.ReportMetric(100*float64(firstFree)/float64(rooms*nights), "%first-free")
				b.ReportMetric(float64(best-firstFree), "more-nights")
			})
		}
	}
}

// BenchmarkStays claims the best room for random stays, in memory. The hotel is so large that it does not fill up.
func BenchmarkStays(b *testing.B) {
	const nights, callers = 365, 256
	c := openCorridor(b, 500+b.N*longestRandomStay/nights, nights)
	var begun atomic.Int64
	var running sync.WaitGroup
	b.ReportAllocs()
	b.ResetTimer()
	for caller := range uint64(callers) {
		running.Go(func() {
			r := rand.New(rand.NewPCG(caller, 0))
			for begun.Add(1) <= int64(b.N) {
				stay, _ := c.randomStay(r)
				if _, err := c.Hold(b.Context(), stay); err != nil {
					b.Error(err)
					return
				}
			}
		})
	}
	running.Wait()
}
