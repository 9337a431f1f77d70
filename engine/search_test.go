package engine_test

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/quota"
)

// importAttendees gives some seats of an event a booking each. The order numbers count from first.
func importAttendees(t testing.TB, e *engine.Engine, eventID string, seats []string, first int) {
	names := []string{"Ada Müller", "Seán O’Brien", "Mary Smith", "Jürgen van der Berg", "Li Wei"}
	for some := range slices.Chunk(seats, engine.MaxImport) {
		var r engine.ImportRequest
		for _, seat := range some {
			name := names[first%len(names)]
			r.Items = append(r.Items, engine.ImportItem{EventID: eventID, SeatIDs: []string{seat}, OrderDetails: engine.OrderDetails{
				OrderReference: fmt.Sprint("W-", first), BuyerName: name, Email: fmt.Sprintf("guest%d@example.org", first), Names: map[string]string{seat: "Guest of " + name},
			}})
			first++
		}
		for _, it := range must(e.ImportBookings(t.Context(), r))(t) {
			noError(t, it.Err)
		}
	}
}

func seatsOfSmallChart(rows int) (ids []string) {
	for _, section := range smallChart(rows).Sections {
		for _, row := range section.Rows {
			for _, seat := range row.Seats {
				ids = append(ids, seat.SeatID)
			}
		}
	}
	return ids
}

// orderNumbers returns the order numbers in all pages of a list.
func orderNumbers(t *testing.T, e *engine.Engine, q engine.BookingQuery) (all []string) {
	for {
		page := must(e.Bookings(t.Context(), q))(t)
		for _, b := range page.Items {
			all = append(all, b.OrderReference)
		}
		q.After = page.Next
		if q.After == "" {
			return all
		}
	}
}

// TestSearchPagesThroughManyEvents has more bookings in an event than a scan copies at once, and later archives the events.
func TestSearchPagesThroughManyEvents(t *testing.T) {
	t.Parallel()
	clock := enginetest.NewClock(firstNight)
	e := openYears(t, t.TempDir(), clock)
	putChart(t, e.Engine, "small", smallChart(120))
	seats := seatsOfSmallChart(120)
	var events, all, smiths []string
	var sold [3]int
	for day := 2; day <= 4; day++ {
		events = append(events, must(e.CreateEvent(organizer(t, "arena"), engine.EventSpec{VenueID: "arena", EventDate: fmt.Sprint("2030-01-0", day), ChartID: "small"}))(t).EventID)
	}
	for round, n := range []int{3, 600, 5, 2, 590, 1, 4} { // the events sell in turn
		importAttendees(t, e.Engine, events[round%3], seats[sold[round%3]:][:n], len(all))
		sold[round%3] += n
		for range n {
			all = append(all, fmt.Sprint("W-", len(all)))
			if len(all)%5 == 3 {
				smiths = append(smiths, all[len(all)-1])
			}
		}
		clock.Advance(time.Second)
	}
	slices.Reverse(all)
	slices.Reverse(smiths)
	check := func(when string, q engine.BookingQuery, want []string) {
		t.Helper()
		scan := new(engine.BookingScan)
		for _, q.Scan = range []*engine.BookingScan{nil, scan, scan} {
			if got := orderNumbers(t, e.Engine, q); !slices.Equal(got, want) {
				t.Errorf("%s, %q finds %d bookings, want %d: %.200q", when, q.Search, len(got), len(want), got)
			}
			must(e.Bookings(t.Context(), q))(t) // leaves the scan in the middle of the list
		}
	}
	check("on sale", engine.BookingQuery{Newest: true, Limit: 97}, all)
	check("on sale", engine.BookingQuery{Search: "smi", Limit: 7}, smiths)
	check("on sale", engine.BookingQuery{Search: "w-120", Limit: 1}, []string{"W-120", "W-1204", "W-1203", "W-1202", "W-1201", "W-1200"})

	e.endAll()
	enginetest.Eventually(t, "the events are archived", func() bool {
		clock.Advance(time.Minute)
		return usedBy(t, e.Engine, "arena", quota.Events) == 0
	})
	check("archived", engine.BookingQuery{Newest: true, Limit: 97}, all)
	check("archived", engine.BookingQuery{Search: "smith", Limit: 50}, smiths)
	check("archived", engine.BookingQuery{Search: "guest120@example.org"}, []string{"W-120"})
	check("archived", engine.BookingQuery{Search: "smi", EventID: events[0]}, []string{"W-1202", "W-2"})
}

// Each look-up is made before a change too, so that the indexes have the old keys.
func TestLookUpsFollowChanges(t *testing.T) {
	h := newTheatre(t)
	early, late := h.event("scala", "15:00"), h.event("scala", "19:00")
	seats := must(h.Hold(h.ctx, engine.HoldRequest{EventID: early, HolderID: "cy", Best: &engine.BestRequest{Quantity: 1}}))(t).SeatIDs
	booking := h.pay(h.hold(late, "ada", seats...), engine.OrderDetails{OrderReference: "W-1"})
	check := func(when string, want int, queries ...engine.BookingQuery) {
		t.Helper()
		for _, q := range queries {
			for _, q.EventID = range []string{"", late} {
				if got := orderNumbers(t, h.Engine, q); len(got) != want {
					t.Errorf("%s, %+v finds %q, want %d", when, q, got, want)
				}
			}
		}
	}
	byHolder := []engine.BookingQuery{{HolderID: "ada"}, {HolderID: "ada", Newest: true}, {HolderID: "ada", Search: "w-1"}}
	byDetails := []engine.BookingQuery{{Email: "ADA@example.org"}, {Name: "obrien"}, {Search: "O'Bri"}, {Search: "obrien mülle"}, {Search: "da@exam"}, {Search: "br"}}
	check("at first", 1, byHolder...)
	check("at first", 0, byDetails...)

	must(h.ChangeBooking(h.ctx, engine.BookingChange{BookingID: booking.BookingID, Email: new("ada@example.org"), BuyerName: new("Ada Mueller-O’Brien")}))(t)
	check("after the change", 1, byDetails...)

	h.erase(engine.EraseRequest{HolderID: "ada"})
	check("after the erasure", 0, slices.Concat(byHolder, byDetails)...)
	check("after the erasure", 1, engine.BookingQuery{HolderID: h.read(booking).HolderID}, engine.BookingQuery{Search: "w-1"})
}

// BenchmarkSearch reads the first page of searches among 3,000 events, one of which has 50,000 bookings. It then measures claims beside them.
func BenchmarkSearch(b *testing.B) {
	e := enginetest.Open(b)
	putChart(b, e, "small", smallChart(1))
	putChart(b, e, "large", smallChart(5000))
	for i := range 3000 {
		spec := engine.EventSpec{VenueID: fmt.Sprint("hall-", i/28), EventDate: fmt.Sprintf("2099-01-%02d", 1+i%28), ChartID: "small"}
		importAttendees(b, e, must(e.CreateEvent(b.Context(), spec))(b).EventID, seatsOfSmallChart(1)[:5], 100_000+5*i)
	}
	large := must(e.CreateEvent(b.Context(), engine.EventSpec{VenueID: "arena", EventDate: "2099-01-01", ChartID: "large"}))(b).EventID
	seats := seatsOfSmallChart(5000)
	importAttendees(b, e, large, seats, 0)
	for _, in := range [][2]string{{"one", large}, {"all", ""}} {
		for _, text := range []string{"", "mull", "nobody", "guest17@example.org", seats[17]} {
			b.Run(in[0]+"/"+text, func(b *testing.B) {
				for b.Loop() {
					must(e.Bookings(b.Context(), engine.BookingQuery{EventID: in[1], Search: text, Newest: true}))(b)
				}
			})
		}
	}

	// The claims go to the event that is being scanned. One seat is freed for them.
	noError(b, errOf(e.CancelBooking(b.Context(), engine.CancelRequest{BookingID: must(e.Bookings(b.Context(), engine.BookingQuery{EventID: large, Limit: 1}))(b).Items[0].BookingID})))
	for _, searching := range []bool{false, true} {
		b.Run(fmt.Sprint("claim/searching=", searching), func(b *testing.B) {
			ctx, stop := context.WithCancel(b.Context())
			var searcher sync.WaitGroup
			searcher.Go(func() {
				for searching && ctx.Err() == nil {
					_, _ = e.Bookings(ctx, engine.BookingQuery{EventID: large, Search: "nobody"}) // it fails only when it is stopped
				}
			})
			var times []time.Duration
			for b.Loop() {
				start := time.Now()
				hold := must(e.Hold(b.Context(), engine.HoldRequest{EventID: large, SeatIDs: seats[:1], HolderID: "ann"}))(b)
				times = append(times, time.Since(start))
				noError(b, e.Release(b.Context(), engine.ReleaseRequest{HoldID: hold.HoldID}))
			}
			stop()
			searcher.Wait()
			slices.Sort(times)
			b.ReportMetric(float64(times[len(times)/2].Microseconds()), "p50-µs")
			b.ReportMetric(float64(times[len(times)*99/100].Microseconds()), "p99-µs")
		})
	}
}
