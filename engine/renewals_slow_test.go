//go:build slow

package engine_test

import (
	"context"
	"flag"
	"fmt"
	"runtime"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/renewal"
)

var renewalSubscribers = flag.Int("subscribers", 3000, "of BenchmarkRenewals")

// renewalStadium has two seasons of 19 matches in one group. The first was sold to subscribers, and is evicted.
type renewalStadium struct {
	testing.TB
	*engine.Engine
	cfg     engine.Config
	clock   *enginetest.Clock
	request renewal.Request
}

func newRenewalStadium(t testing.TB, subscribers int) *renewalStadium {
	s := &renewalStadium{TB: t, clock: enginetest.NewClock(time.Now())}
	ctx := t.Context()
	s.cfg = engine.Config{Dir: t.TempDir(), Groups: 1, Clock: s.clock}
	s.Engine = start(t, s.cfg)
	_, _, err := s.PutChart(ctx, "stadium", enginetest.Chart(enginetest.Layout{
		Seats: subscribers, PerRow: 50, PerSection: 1000, Seat: func(i int, s *chart.Seat) { s.SeatID = fmt.Sprint("s", i) },
		Areas: []chart.Area{{AreaID: "pit", Category: "standing", Capacity: 100}},
	}))
	noError(t, err)
	season := func(name string) []string {
		return renewalSeason(t, s.Engine, name, s.clock.Now().Add(10*renewalDay), 19, func(s *engine.EventSpec) { s.ChartID = "stadium" })
	}
	last := season("last")
	const buyers = 32
	var wg sync.WaitGroup
	for first := range buyers {
		wg.Go(func() {
			for i := first; i < subscribers; i += buyers {
				id := fmt.Sprint("s", i)
				pay := bookRequest(must(s.Hold(ctx, engine.HoldRequest{EventID: last[0], Package: "all", HolderID: id, SeatIDs: []string{id}}))(t), "")
				pay.Email = id + "@example.org"
				must(s.Book(ctx, pay))(t)
			}
		})
	}
	wg.Wait()
	enginetest.Drain(t, s.Engine)
	s.clock.Advance(90 * renewalDay)
	s.request = renewal.Request{EventID: season("next")[5], Package: "all", FromEventID: last[0], Deadline: s.clock.Now().Add(3 * renewalDay).Format(time.RFC3339)}
	return s
}

func (s *renewalStadium) report() renewal.Report {
	return must(boxoffice.Of(s.Engine).Renewals(s.Context(), renewal.Query{EventID: s.request.EventID, Package: "all", Limit: 1}))(s)
}

func TestRenewalsResumeAfterRestarts(t *testing.T) {
	const subscribers = 2000
	s := newRenewalStadium(t, subscribers)
	must(boxoffice.Of(s.Engine).StartRenewals(t.Context(), s.request))(t)
	for _, done := range []int{1, subscribers / 2} {
		for s.report().Counts.Total < done {
			runtime.Gosched()
		}
		noError(t, s.Close())
		s.clock.Advance(renewalDay + time.Hour)
		s.Engine = start(t, s.cfg)
		t.Logf("resuming at %+v", s.report().Counts)
		noError(t, enginetest.Snapshot(s.Engine))
	}
	enginetest.Drain(t, s.Engine)
	if got := s.report(); got.Status != renewal.Done || got.Counts != (renewal.Counts{Total: subscribers, Held: subscribers}) {
		t.Fatalf("%+v", got)
	}
	noError(t, enginetest.Check(s.Engine))
}

// BenchmarkRenewals reports how long another sale of the new season waits while renewals are held, and while they expire.
func BenchmarkRenewals(b *testing.B) {
	for b.Loop() {
		s := newRenewalStadium(b, *renewalSubscribers)
		n := *renewalSubscribers
		s.measure(b, "idle", func() { time.Sleep(3 * time.Second) })
		s.measure(b, "hold", func() {
			must(boxoffice.Of(s.Engine).StartRenewals(b.Context(), s.request))(b)
			enginetest.Drain(b, s.Engine)
		})
		held := s.report()
		s.clock.Advance(3*renewalDay - time.Minute) // which empties the archive's cache
		for _, name := range []string{"cold", "warm"} {
			s.measure(b, name+"-read", func() { must(s.BookingByID(b.Context(), held.Items[0].FromBookingID))(b) })
		}
		s.measure(b, "expire", func() { s.clock.Advance(time.Minute) })
		if after := s.report().Counts; held.Counts.Held != n || after.Expired != n {
			b.Fatalf("%+v, and then %+v", held.Counts, after)
		}
		noError(b, s.Close())
	}
}

// measure claims and releases a standing place while work runs. Like a buyer's claim, that first ends the event's expired holds.
func (s *renewalStadium) measure(b *testing.B, name string, work func()) {
	ctx, stop := context.WithCancel(b.Context())
	var waits []time.Duration
	var wg sync.WaitGroup
	wg.Go(func() {
		for ; len(waits) == 0 || ctx.Err() == nil; time.Sleep(time.Millisecond) {
			began := time.Now()
			h := must(s.Hold(b.Context(), engine.HoldRequest{EventID: s.request.EventID, HolderID: "other", Areas: []engine.AreaRequest{{AreaID: "pit", Quantity: 1}}}))(b)
			held := time.Now()
			noError(b, s.Release(b.Context(), engine.ReleaseRequest{HoldID: h.HoldID}))
			waits = append(waits, held.Sub(began), time.Since(held))
		}
	})
	began := time.Now()
	work()
	b.ReportMetric(time.Since(began).Seconds(), name+"-s")
	stop()
	wg.Wait()
	slices.Sort(waits)
	b.ReportMetric(waits[len(waits)*99/100].Seconds()*1000, name+"-p99-ms")
	b.ReportMetric(waits[len(waits)-1].Seconds()*1000, name+"-max-ms")
}
