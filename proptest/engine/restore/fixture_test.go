//go:build slow

package restore

import (
	"context"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/objectstore"
	"github.com/usherhq/usher/engine/objectstore/storetest"
	"github.com/usherhq/usher/raftfsm/reuse"
)

// Engines on disk run in bubbles here too, so their pools must not pass a channel from one test to the next.
func init() { reuse.Stop() }

var pit = []chart.Area{{AreaID: "pit", Name: "Pit", Category: "standing", Capacity: 100_000}}

func must[T any](value T, err error) func(testing.TB) T {
	return func(t testing.TB) T {
		t.Helper()
		noError(t, err)
		return value
	}
}

func noError(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// fast returns a backup that ships as often as it can.
func fast(store objectstore.Store) *engine.ContinuousBackup {
	return &engine.ContinuousBackup{Store: store, Plaintext: true, Interval: 10 * time.Millisecond}
}

func flush(t testing.TB, e *engine.Engine) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	noError(t, e.Admin().FlushBackup(ctx))
}

// newEvent creates an event with 100 seats and 100,000 standing places. Events take turns in the groups.
func newEvent(t testing.TB, e *engine.Engine, n int) string {
	t.Helper()
	c := enginetest.Chart(enginetest.Layout{Seats: 100, Areas: pit})
	_, _, err := e.PutChart(t.Context(), "hall", c)
	noError(t, err)
	return must(e.CreateEvent(t.Context(), eventSpec(n)))(t).EventID
}

func eventSpec(n int) engine.EventSpec {
	return engine.EventSpec{
		VenueID: "hall", EventDate: time.Date(2099, 1, 1+n, 0, 0, 0, 0, time.UTC).Format(time.DateOnly), ChartID: "hall",
		Prices: map[string]engine.Money{"seated": {Amount: 6000, Currency: "EUR"}, "standing": {Amount: 3000, Currency: "EUR"}},
	}
}

// buy books one standing place in each of the events, in one booking.
func buy(ctx context.Context, e *engine.Engine, holder string, events ...string) (engine.Booking, error) {
	r := engine.HoldRequest{HolderID: holder}
	for _, id := range events {
		r.Items = append(r.Items, engine.ItemRequest{EventID: id, Areas: []engine.AreaRequest{{AreaID: "pit", Quantity: 1}}})
	}
	if len(events) == 1 {
		r.EventID = events[0]
		r.Areas = r.Items[0].Areas
		r.Items = nil
	}
	h, err := e.Hold(ctx, r)
	if err != nil {
		return engine.Booking{}, err
	}
	return e.Book(ctx, engine.BookRequest{HoldID: h.HoldID, FencingToken: h.FencingToken, PaymentMethod: "sandbox"})
}

// restore restores a backup and opens the result. cfg needs no Dir.
func restore(t testing.TB, from engine.BackupSource, cfg engine.Config) (*engine.Engine, *engine.RestoreReport) {
	t.Helper()
	cfg.Dir = filepath.Join(t.TempDir(), "restored")
	report := must(engine.RestoreFrom(t.Context(), from, cfg.Dir, engine.RestoreOptions{Live: true}))(t)
	return enginetest.OpenOnDisk(t, enginetest.WithConfig(cfg)), report
}

// totals adds up the groups of events.
func totals(r *engine.RestoreReport) (sum engine.Totals) {
	for _, g := range r.Groups[1:] {
		sum.Events += g.Events
		sum.Holds += g.Holds
		sum.Held += g.Held
		sum.Booked += g.Booked
		sum.Bookings += g.Bookings
	}
	return sum
}

// shop is an engine with one event and a backup, whose clock the test moves.
type shop struct {
	*engine.Engine
	t     *testing.T
	cfg   engine.Config
	store *storetest.Memory
	clock *enginetest.Clock
	event string
	sold  uint64
}

// openShop opens the engine in memory, unless change gives it a directory.
func openShop(t *testing.T, change ...func(*engine.Config)) *shop {
	t.Helper()
	s := &shop{t: t, store: new(storetest.Memory), clock: enginetest.NewClock(time.Now())}
	s.cfg = engine.Config{Backup: fast(s.store), Clock: s.clock, Groups: 1}
	for _, f := range change {
		f(&s.cfg)
	}
	s.open()
	s.event = newEvent(t, s.Engine, 0)
	flush(t, s.Engine)
	return s
}

func (s *shop) open() {
	s.t.Helper()
	if s.cfg.Dir == "" {
		s.Engine = enginetest.Open(s.t, enginetest.WithConfig(s.cfg))
	} else {
		s.Engine = enginetest.OpenOnDisk(s.t, enginetest.WithConfig(s.cfg))
	}
}

// sell makes a booking a second later.
func (s *shop) sell() {
	s.t.Helper()
	s.clock.Advance(time.Second)
	s.sold++
	must(buy(s.t.Context(), s.Engine, fmt.Sprint("buyer", s.sold), s.event))(s.t)
	enginetest.Drain(s.t, s.Engine)
}

// sellAndShip returns the segment that has the end of the sale.
func (s *shop) sellAndShip() string {
	s.t.Helper()
	s.sell()
	flush(s.t, s.Engine)
	runs := s.runs()
	return s.store.Names(runs[len(runs)-1])[0]
}

// runs returns the directories of the store's runs, the oldest first.
func (s *shop) runs() []string {
	dirs := map[string]bool{}
	for _, name := range s.store.Names("log/") {
		dirs["log/"+strings.Split(name, "/")[1]+"/"] = true
	}
	return slices.Sorted(maps.Keys(dirs))
}

// nextCheckpoint lets time pass until the store has new snapshots.
func (s *shop) nextCheckpoint(after time.Duration) {
	s.t.Helper()
	// The end of a hold's time writes an entry. If its segment were still open, the checkpoint would get that entry's time.
	const holdsEnd = 10 * time.Minute
	s.clock.Advance(holdsEnd)
	flush(s.t, s.Engine)
	s.clock.Advance(after - holdsEnd)
	now := s.clock.Now()
	enginetest.Eventually(s.t, "new snapshots", func() bool { return !s.BackupStatus().LastSnapshot.Before(now) })
}

// wantBookings verifies a backup, and compares its number of bookings.
func wantBookings(t testing.TB, from engine.BackupSource, want uint64) *engine.RestoreReport {
	t.Helper()
	r := must(engine.VerifyFrom(t.Context(), from))(t)
	if got := totals(r).Bookings; got != want {
		t.Fatalf("the cut at %v has %d bookings, want %d: %+v", r.Cut, got, want, r)
	}
	return r
}
