package engine_test

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/raftfsm/testkit"
	"github.com/usherhq/usher/transport/charts"
	"github.com/usherhq/usher/transport/charts/sample"
)

// BenchmarkHold measures the blocking call of an embedder: each claim is for one free seat by its id.
func BenchmarkHold(b *testing.B) {
	for _, replicas := range []int{1, 3} {
		for _, callers := range []int{1, 4096} {
			b.Run(fmt.Sprintf("replicas=%d/callers=%d", replicas, callers), func(b *testing.B) { benchHold(b, replicas, callers) })
		}
	}
}

func benchHold(b *testing.B, replicas, callers int) {
	const perEvent = 100_000
	e, _ := open(b, engine.Config{Dir: b.TempDir(), Replicas: replicas, Groups: 1})
	c := enginetest.Chart(enginetest.Layout{Seats: perEvent, PerRow: 100})
	ids := idsOf(c)
	ctx := context.Background()
	putChart(b, e, "bench", c)
	var events []string
	for i := 0; i*perEvent < b.N; i++ {
		ev := must(e.CreateEvent(ctx, engine.EventSpec{VenueID: fmt.Sprint("v", i), EventDate: "2094-01-01", ChartID: "bench"}))(b)
		events = append(events, ev.EventID)
	}
	var next atomic.Int64
	var wg sync.WaitGroup
	b.ReportAllocs()
	b.ResetTimer()
	for range callers {
		wg.Go(func() {
			for {
				n := int(next.Add(1)) - 1
				if n >= b.N {
					return
				}
				if _, err := e.Hold(ctx, engine.HoldRequest{EventID: events[n/perEvent], SeatIDs: ids[n%perEvent:][:1], HolderID: "holder-12"}); err != nil {
					b.Error(err)
					return
				}
			}
		})
	}
	wg.Wait()
	b.StopTimer()
	b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "wins/s")
}

// BenchmarkHoldMany measures claims of free seats, 250 in a call. "cpu-ns" is as in BenchmarkRefused.
func BenchmarkHoldMany(b *testing.B) {
	const perEvent = 100_000
	e := enginetest.Open(b, enginetest.WithConfig(engine.Config{Groups: 1}))
	c := enginetest.Chart(enginetest.Layout{Seats: perEvent, PerRow: 100})
	ids := idsOf(c)
	rs := make([]engine.HoldRequest, 250)
	putChart(b, e, "bench", c)
	var events []string
	for i := 0; i*perEvent < b.N; i++ {
		events = append(events, must(e.CreateEvent(b.Context(), engine.EventSpec{VenueID: fmt.Sprint("v", i), EventDate: "2099-01-01", ChartID: "bench"}))(b).EventID)
	}
	b.ReportAllocs()
	used := testkit.CPUTime(b).Seconds()
	b.ResetTimer()
	for n := 0; n < b.N; n += len(rs) {
		for i := range rs {
			rs[i] = engine.HoldRequest{EventID: events[n/perEvent], SeatIDs: ids[n%perEvent+i:][:1], HolderID: "holder-12"}
		}
		for _, r := range e.HoldMany(b.Context(), rs) {
			if r.Err != nil {
				b.Fatal(r.Err)
			}
		}
	}
	b.ReportMetric((testkit.CPUTime(b).Seconds()-used)*1e9/float64(b.N), "cpu-ns")
}

// BenchmarkCheckout measures a sale from the hold to the booking, with all steps of the checkout. The
// provider answers at once, so the result is the engine's own cost. The time of captures that are still
// open when the last booking returns is not included.
func BenchmarkCheckout(b *testing.B) {
	for _, replicas := range []int{1, 3} {
		for _, callers := range []int{1, 1024} {
			b.Run(fmt.Sprintf("replicas=%d/callers=%d", replicas, callers), func(b *testing.B) { benchCheckout(b, replicas, callers) })
		}
	}
}

func benchCheckout(b *testing.B, replicas, callers int) {
	const rows, each = 26, 1000
	e, _ := open(b, engine.Config{Dir: b.TempDir(), Replicas: replicas, Groups: 1})
	ids := seatIDs(rows, each)
	events := onSale(b, e, rows, each, (b.N+len(ids)-1)/len(ids))
	ctx := context.Background()
	var next atomic.Int64
	var wg sync.WaitGroup
	b.ReportAllocs()
	b.ResetTimer()
	for range callers {
		wg.Go(func() {
			for n := int(next.Add(1)) - 1; n < b.N; n = int(next.Add(1)) - 1 {
				seat := n % len(ids)
				h, err := e.Hold(ctx, engine.HoldRequest{EventID: events[n/len(ids)], SeatIDs: ids[seat : seat+1], HolderID: "holder-12"})
				if err == nil {
					_, err = e.Book(ctx, bookRequest(h, ""))
				}
				if err != nil {
					b.Error(err)
					return
				}
			}
		})
	}
	wg.Wait()
	b.StopTimer()
	b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "bookings/s")
}

// onSale creates n events with priced seats that have the ids of seatIDs.
func onSale(b testing.TB, e *engine.Engine, rows, each, n int) (events []string) {
	b.Helper()
	ctx := context.Background()
	putChart(b, e, "bench", enginetest.Chart(enginetest.Layout{Seats: rows * each, PerRow: each}))
	for i := range n {
		ev := must(e.CreateEvent(ctx, engine.EventSpec{
			VenueID: fmt.Sprint("v", i), EventDate: "2094-01-01", ChartID: "bench",
			Prices: map[string]engine.Money{"seated": {Amount: 2500, Currency: "EUR"}},
		}))(b)
		events = append(events, ev.EventID)
	}
	return events
}

// BenchmarkRefused measures claims of seats that are held, one by one from many callers, and many in one call. "cpu-ns"
// is the CPU time of a claim, which other load on the machine affects less than its speed.
func BenchmarkRefused(b *testing.B) {
	const seats = 90_000
	e, _ := open(b, engine.Config{Dir: b.TempDir(), Groups: 1, Replicas: 3})
	c := enginetest.Chart(enginetest.Layout{Seats: seats, PerRow: 100})
	ctx := context.Background()
	event := eventOn(b, e, "bench", c)
	ids := idsOf(c)
	request := func(seat int) engine.HoldRequest {
		return engine.HoldRequest{EventID: event, SeatIDs: ids[seat : seat+1], HolderID: "holder-12", TTL: time.Hour}
	}
	for at := 0; at < seats; at += 10_000 {
		rs := make([]engine.HoldRequest, 10_000)
		for i := range rs {
			rs[i] = request(at + i)
		}
		for _, r := range e.HoldMany(ctx, rs) {
			if r.Err != nil {
				b.Fatal(r.Err)
			}
		}
	}
	run := func(b *testing.B, callers, batch int, claim func(rs []engine.HoldRequest) error) {
		var next atomic.Int64
		var wg sync.WaitGroup
		b.ReportAllocs()
		used := testkit.CPUTime(b).Seconds()
		b.ResetTimer()
		for i := range callers {
			wg.Go(func() {
				dice := rand.New(rand.NewPCG(uint64(i), 1))
				rs := make([]engine.HoldRequest, batch)
				for next.Add(int64(batch)) <= int64(b.N) {
					for i := range rs {
						rs[i] = request(dice.IntN(seats))
					}
					if err := claim(rs); !errors.Is(err, engine.ErrSeatsUnavailable) {
						b.Errorf("a claim of a held seat: %v", err)
						return
					}
				}
			})
		}
		wg.Wait()
		b.ReportMetric((testkit.CPUTime(b).Seconds()-used)*1e9/float64(b.N), "cpu-ns")
	}
	for _, callers := range []int{16, 4096} {
		b.Run(fmt.Sprintf("callers=%d", callers), func(b *testing.B) {
			run(b, callers, 1, func(rs []engine.HoldRequest) error { _, err := e.Hold(ctx, rs[0]); return err })
		})
	}
	b.Run("batch=256", func(b *testing.B) {
		run(b, 16, 256, func(rs []engine.HoldRequest) (err error) {
			for _, r := range e.HoldMany(ctx, rs) {
				if err = r.Err; err == nil {
					return nil
				}
			}
			return err
		})
	})
}

// BenchmarkAlternatives measures one search of a whole real stadium.
func BenchmarkAlternatives(b *testing.B) {
	e, _ := open(b, engine.Config{})
	ctx := b.Context()
	c := must(charts.Import(sample.Metalist, "csv", ""))(b)
	putChart(b, e, "metalist", c)
	ev := must(e.CreateEvent(ctx, engine.EventSpec{VenueID: "metalist", EventDate: "2094-05-02", ChartID: "metalist"}))(b)
	b.ReportAllocs()
	for b.Loop() {
		if got, err := e.Alternatives(ctx, ev.EventID, []string{"west-1-33-8", "west-1-33-9"}, 3); err != nil || len(got) != 3 {
			b.Fatal(got, err)
		}
	}
}
