//go:build slow

package engine_test

import (
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/invalid"
)

// TestChartGrowsWhilePeopleBuy: the chart changes again and again while callers buy. No seat is sold twice or lost.
func TestChartGrowsWhilePeopleBuy(t *testing.T) {
	t.Parallel()
	withReplicas(t, func(t *testing.T, replicas int) {
		cfg := engine.Config{Dir: t.TempDir(), Groups: 1, Replicas: replicas}
		e, id := open(t, cfg)
		ctx := t.Context()
		over, end := context.WithCancel(ctx)
		var buyers sync.WaitGroup
		var mu sync.Mutex
		var booked []string // ids of bookings
		for n := range 6 {
			buyers.Go(func() {
				r := rand.New(rand.NewPCG(7, uint64(n)))
				for over.Err() == nil {
					b, err := buySome(ctx, e, id, r)
					if err != nil && !errors.Is(err, engine.ErrSeatsUnavailable) && !errors.As(err, new(*invalid.UnknownSeatError)) {
						t.Error(err)
						return
					}
					if b != "" {
						mu.Lock()
						booked = append(booked, b)
						mu.Unlock()
					}
				}
			})
		}
		changes := 0
		refused := 0
		r := rand.New(rand.NewPCG(8, uint64(replicas)))
		for round := range 25 {
			c := grownChart()
			rowA := &c.Sections[0].Rows[1] // gets A-10 back, which a buyer may book before the first change
			rowA.Seats = append(rowA.Seats, chart.Seat{SeatID: "A-10", Number: "10", Category: "stalls"})
			for i := range c.Sections[0].Rows {
				row := &c.Sections[0].Rows[i]
				// A chart that lacks a taken seat is refused. Every fifth chart keeps all seats, so that some are accepted.
				if r.IntN(2) == 1 && round%5 != 4 {
					row.Seats = slices.Delete(row.Seats, 0, 1)
				}
				if r.IntN(2) == 0 {
					slices.Reverse(row.Seats)
				}
			}
			putChart(t, e, "small", c)
			switch _, err := e.ChangeChart(ctx, engine.ChartChange{EventID: id, ChartID: "small"}); {
			case err == nil:
				changes++
			case errors.Is(err, engine.ErrSeatsUnavailable):
				refused++
			default:
				t.Fatal(err)
			}
		}
		eventually(t, "a booking", func() bool {
			mu.Lock()
			defer mu.Unlock()
			return len(booked) > 0
		})
		end()
		buyers.Wait()
		if changes < 5 {
			t.Errorf("only %d changes were accepted", changes)
		}
		t.Logf("%d changes, %d refused, %d bookings", changes, refused, len(booked))
		for range 2 {
			now := statuses(t, e, id)
			seen := map[string]bool{}
			for _, b := range booked {
				got := must(e.BookingByID(ctx, b))(t)
				for _, seat := range got.SeatIDs {
					if seen[seat] || now[seat] != engine.SeatBooked {
						t.Errorf("seat %s of %s: sold twice: %v, status %v", seat, b, seen[seat], now[seat])
					}
					seen[seat] = true
				}
			}
			for seat, st := range now {
				if st == engine.SeatBooked && !seen[seat] {
					t.Errorf("seat %s is booked by nobody", seat)
				}
			}
			e = reopen(t, e, cfg)
		}
	})
}
