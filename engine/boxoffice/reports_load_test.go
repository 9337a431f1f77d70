package boxoffice_test

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/report"
	"github.com/usherhq/usher/raftfsm/testkit"
)

// stadium creates an event with so many seats, and sells each to a booking of its own.
func (s *reportShop) stadium(seats int, change ...func(*engine.EventSpec)) (bookings []string) {
	ctx := s.t.Context()
	_, _, err := s.PutChart(ctx, "stadium", enginetest.Chart(enginetest.Layout{
		Seats: seats, PerRow: 50, PerSection: 1000, Areas: []chart.Area{{AreaID: "pit", Capacity: 1000, Category: "silver"}},
		Seat: func(i int, seat *chart.Seat) {
			seat.SeatID = fmt.Sprint("s", i)
			seat.Category = []string{"gold", "silver"}[i%2]
		},
	}))
	noError(s.t, err)
	s.event = s.newEvent("2030-06-01", append(change, withFees, func(s *engine.EventSpec) { s.ChartID = "stadium" })...)
	bookings = make([]string, seats)
	var sellers sync.WaitGroup
	for first := range 50 {
		sellers.Go(func() {
			for i := first; i < seats; i += 50 {
				bookings[i] = s.sell(fmt.Sprint("s", i))
			}
		})
	}
	sellers.Wait()
	return bookings
}

// during runs work again and again until the returned function is called. That keeps a core busy, so tests that use it are not
// parallel.
func during(work func()) (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() {
		for ctx.Err() == nil {
			work()
		}
	})
	return func() {
		cancel()
		running.Wait()
	}
}

// TestAReportIsOfOneMoment cancels old bookings of a sold-out event, and sells their seats again, while reports read all bookings.
func TestAReportIsOfOneMoment(t *testing.T) {
	const seats = 3000
	s := newReportShop(t)
	bookings := s.stadium(seats)
	resold := 0
	// A report that is outpaced for three passes gives up on one moment. So many resales outdate too few blocks for that.
	allowed := make(chan struct{}, 30)
	stop := during(func() {
		<-allowed
		i := resold % seats
		s.cancel(bookings[i])
		bookings[i] = s.sell(fmt.Sprint("s", i))
		resold++
	})
	defer stop()
	defer close(allowed)
	for round, refunds := 0, int64(0); round < 20 || refunds < 200*6510; round++ {
		for range cap(allowed) - len(allowed) {
			allowed <- struct{}{}
		}
		if round%2 == 0 {
			s.forget()
		}
		total := must(s.Reports().Event(t.Context(), report.EventQuery{EventID: s.event}))(t).Total
		missing := seats/2*(6510+2510) - total.Net.Amount
		if total.Tickets == seats && missing != 0 || total.Tickets != seats && (total.Tickets != seats-1 || missing != 6510 && missing != 2510) {
			t.Fatalf("there never were %d tickets with %v", total.Tickets, total.Net)
		}
		refunds = total.Refunded.Amount
	}
}

// TestCheckinDuringAReportIsInTheNext: the feed has the check-ins of a multi-event booking under its first event.
func TestCheckinDuringAReportIsInTheNext(t *testing.T) {
	const seats = 60
	s := newReportShop(t)
	ctx := t.Context()
	_, _, err := s.PutChart(ctx, "house", enginetest.Chart(enginetest.Layout{Seats: seats, PerRow: seats}))
	noError(t, err)
	inSeries := func(spec *engine.EventSpec) {
		spec.ChartID = "house"
		spec.Series = "season"
		spec.Prices = nil
	}
	first, second := s.newEvent("2030-06-01", inSeries), s.newEvent("2030-06-02", inSeries)
	var tickets []engine.SignedTicket
	for i := range seats {
		seat := []string{fmt.Sprint("A-", i+1)}
		booking := s.sellAs(engine.HoldRequest{Items: []engine.ItemRequest{{EventID: first, SeatIDs: seat}, {EventID: second, SeatIDs: seat}}})
		tickets = append(tickets, must(s.SignedTickets(ctx, booking))(t)[1])
	}
	checkedIn := func() int {
		return must(s.Reports().Attendance(ctx, report.EventQuery{EventID: second}))(t).Total.CheckedIn
	}
	for i, ticket := range tickets {
		stop := during(func() {
			s.forget()
			checkedIn()
		})
		must(s.CheckIn(ctx, engine.CheckinRequest{Ticket: ticket.Signed, EventID: ticket.EventID}))(t)
		stop()
		if checkedIn() != i+1 {
			t.Fatalf("%d tickets are checked in, and the report has %d", i+1, checkedIn())
		}
	}
}

// BenchmarkReports measures a venue with 3,000 events of two bookings, and one of 50,000.
func BenchmarkReports(b *testing.B) {
	s := newReportShop(b)
	for i := range 3000 {
		s.event = s.newEvent(time.Date(2031, 1, 1+i, 0, 0, 0, 0, time.UTC).Format(time.DateOnly))
		s.sell("A-1", "A-2")
		s.sell("B-1")
	}
	bookings := s.stadium(50_000)
	ofEvent := func() {
		must(s.Reports().Event(b.Context(), report.EventQuery{EventID: s.event, By: report.BySection}))(b)
	}
	ofVenue := func() {
		must(s.Reports().Venue(b.Context(), report.VenueQuery{VenueID: "hall", By: report.ByEvent}))(b)
	}
	anew := func(read func()) func() {
		return func() {
			s.forget()
			read()
		}
	}
	afterChange := func() {
		s.cancel(bookings[0])
		bookings = append(bookings[1:], bookings[0])
		ofEvent()
	}
	for _, c := range []struct {
		name string
		read func()
	}{{"event/first", anew(ofEvent)}, {"event/changed", afterChange}, {"venue/first", anew(ofVenue)}, {"venue/unchanged", ofVenue}} {
		b.Run(c.name, func(b *testing.B) {
			before := testkit.CPUTime(b)
			for b.Loop() {
				c.read()
			}
			b.ReportMetric((testkit.CPUTime(b)-before).Seconds()*1000/float64(b.N), "cpu-ms/op")
		})
	}
	b.Run("claims", func(b *testing.B) { s.compareClaims(b, anew(ofEvent)) })
}

// compareClaims measures claims of the event alone and beside reports. Both take turns, so that a busy machine slows both alike.
func (s *reportShop) compareClaims(b *testing.B, read func()) {
	var alone, beside []time.Duration
	claim := func(into *[]time.Duration) {
		for range 200 {
			time.Sleep(100 * time.Microsecond) // buyers arrive at any point of a report
			began := time.Now()
			hold := must(s.Hold(b.Context(), engine.HoldRequest{EventID: s.event, HolderID: "bob", Areas: []engine.AreaRequest{{AreaID: "pit", Quantity: 1}}}))(b)
			*into = append(*into, time.Since(began))
			noError(b, s.Release(b.Context(), engine.ReleaseRequest{HoldID: hold.HoldID}))
		}
	}
	for b.Loop() {
		claim(&alone)
		stop := during(read)
		claim(&beside)
		stop()
	}
	slices.Sort(alone)
	slices.Sort(beside)
	for _, percent := range []int{50, 99} {
		usual := alone[len(alone)*percent/100]
		slowed := beside[len(beside)*percent/100]
		b.ReportMetric(float64(usual.Microseconds()), fmt.Sprintf("p%d-µs-alone", percent))
		b.ReportMetric(float64(slowed.Microseconds()), fmt.Sprintf("p%d-µs-beside", percent))
		b.ReportMetric(float64(slowed)/float64(usual), fmt.Sprintf("p%d-ratio", percent))
	}
}
