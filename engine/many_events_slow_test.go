//go:build slow && !race

package engine_test

import (
	"fmt"
	"runtime"
	"slices"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
)

// All events are in one venue and one series, which is the worst case.
func TestEventCostsTheSameBesideMany(t *testing.T) {
	ctx := t.Context()
	y := openYears(t, t.TempDir(), enginetest.NewClock(firstNight))
	count := 0
	enginetest.Hall(t, y.Engine)
	spec := func(i int) engine.EventSpec {
		at := firstNight.Add(time.Duration(24+2*i) * time.Hour)
		return engine.EventSpec{VenueID: "ferry", EventDate: at.Format(time.DateOnly), ShowTime: at.Format("15:04"), ChartID: "hall", Series: "crossing"}
	}
	// bytesAt returns the median of what a creation, a list and an auto claim allocate together, beside so many events.
	bytesAt := func(events int) uint64 {
		var all errgroup.Group
		all.SetLimit(64)
		for ; count < events; count++ {
			next := spec(count)
			all.Go(func() error { return errOf(y.CreateEvent(ctx, next)) })
		}
		noError(t, all.Wait())
		var sizes []uint64
		for range 21 {
			var before, after runtime.MemStats
			runtime.ReadMemStats(&before)
			id := must(y.CreateEvent(ctx, spec(count)))(t).EventID
			must(y.Events(ctx, engine.EventFilter{Limit: 10}))(t)
			must(y.Hold(ctx, engine.HoldRequest{EventID: id, Best: &engine.BestRequest{Quantity: 2}, Mode: engine.ModeAuto, HolderID: "ann"}))(t)
			runtime.ReadMemStats(&after)
			sizes = append(sizes, after.TotalAlloc-before.TotalAlloc)
			count++
		}
		return slices.Sorted(slices.Values(sizes))[len(sizes)/2]
	}
	if few, many := bytesAt(1000), bytesAt(10_000); 4*many > 5*few {
		t.Errorf("%d bytes beside 1,000 events, and %d beside 10,000", few, many)
	}

	// A venue of this size finds a taken time in the index.
	moved := must(y.ChangeEvent(ctx, engine.EventChange{EventID: "ferry:2030-01-02:12:00", Change: func(s *engine.EventSpec) error {
		s.ShowTime = "12:30"
		return nil
	}}))(t)
	wantIs(t, "its new time", errOf(y.CreateEvent(ctx, engine.EventSpec{VenueID: "ferry", EventDate: moved.EventDate, ShowTime: "12:30", ChartID: "hall"})), engine.ErrEventExists)
}

// A screening of 150 seats with one sale takes at most 12 KB, once the catalog has found it idle.
func TestSmallEventsAreSmall(t *testing.T) {
	const events = 5000 // more than a catalog keeps of idle ones
	ctx := t.Context()
	y := openYears(t, t.TempDir(), enginetest.NewClock(firstNight))
	screen := enginetest.Chart(enginetest.Layout{Seats: 150, PerRow: 10})
	_, _, err := y.PutChart(ctx, "screen", screen)
	noError(t, err)
	before := heapInUse()
	var all errgroup.Group
	all.SetLimit(64)
	for i := range events {
		all.Go(func() error {
			ev, err := y.CreateEvent(ctx, engine.EventSpec{VenueID: fmt.Sprint("screen-", i), EventDate: "2030-02-01", ChartID: "screen", Name: "A film"})
			if err != nil {
				return err
			}
			hold, err := y.Hold(ctx, engine.HoldRequest{EventID: ev.EventID, Best: &engine.BestRequest{Quantity: 2}, HolderID: "ann", IdempotencyKey: "a"})
			if err != nil {
				return err
			}
			order := engine.OrderDetails{BuyerName: "Ann Lee", Email: "ann@example.org", OrderReference: fmt.Sprint("R-", i)}
			return errOf(y.Book(ctx, engine.BookRequest{
				HoldID: hold.HoldID, OrderDetails: order, IdempotencyKey: "b",
				PaymentMethod: "external", PaymentOptions: []byte(`{"method":"external","reference":"receipt"}`),
			}))
		})
	}
	noError(t, all.Wait())
	y.clock.Advance(time.Minute)
	y.clock.Advance(time.Minute)
	var each int64
	defer func() { t.Logf("%d bytes each", each) }()
	eventually(t, "a screening takes at most 12 KB", func() bool {
		each = (heapInUse() - before) / events
		return each <= 12_000
	})
}
