// Package enginetest has an engine for the tests of programs that embed Usher: a whole engine in memory, which opens in
// milliseconds, and a clock that the test moves.
//
//	func TestShop(t *testing.T) {
//		clock := enginetest.NewClock(time.Date(2027, 5, 1, 18, 0, 0, 0, time.UTC))
//		e := enginetest.Open(t, enginetest.WithClock(clock))
//		hall := enginetest.Hall(t, e)
//		// hold seats, then let the holds lapse:
//		clock.Advance(8 * time.Minute)
//	}
//
// It is not a fake: the same log and the same state machines decide as in production, only nothing is written to a disk.
// To test what a restart keeps, or a cluster, call engine.Open with the test's own folder.
//
// The engine works inside a bubble of testing/synctest, too. There it needs no Clock, because its time is the bubble's:
// time.Sleep(8 * time.Minute) returns at once, and the holds have lapsed after a synctest.Wait.
package enginetest

import (
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/inmemory"
)

// Option changes the engine that Open opens.
type Option func(*engine.Config)

// WithConfig opens the engine with this configuration, such as payment providers of your own. Dir, Replicas and Cluster
// must be empty. Give it before WithClock, because it replaces all that earlier options have set.
func WithConfig(c engine.Config) Option { return func(to *engine.Config) { *to = c } }

// WithClock lets the test move the engine's time. Several engines can have the same clock.
func WithClock(c *Clock) Option { return func(to *engine.Config) { to.Clock = c } }

// Open returns an engine in memory that is ready. It ends the test if that fails, and closes the engine at the test's end.
func Open(t testing.TB, options ...Option) *engine.Engine {
	t.Helper()
	var cfg engine.Config
	for _, set := range options {
		set(&cfg)
	}
	var memory inmemory.Engine
	e, err := engine.Open(inmemory.With(t.Context(), &memory), cfg)
	if err != nil {
		t.Fatal(err)
	}
	clock, moved := cfg.Clock.(*Clock)
	if moved {
		clock.add(&memory)
	}
	t.Cleanup(func() {
		if moved {
			clock.remove(&memory)
		}
		if err := e.Close(); err != nil {
			t.Errorf("closing the engine: %v", err)
		}
	})
	return e
}

// Hall creates an event that is on sale, and returns its id. It has the seats, B-1 to B-10 and C-1 to C-10 at
// 60.00 EUR, and the standing area pit with 100 places at 30.00 EUR. change, if given, changes the event before it is
// created: another ShowTime makes a second one, a WaitingRoom puts a queue before it.
func Hall(t testing.TB, e *engine.Engine, change ...func(*engine.EventSpec)) (eventID string) {
	t.Helper()
	hall := Chart(Layout{Seats: 30, Areas: []chart.Area{{AreaID: "pit", Name: "Pit", Category: "standing", Capacity: 100}}})
	if _, _, err := e.PutChart(t.Context(), "hall", hall); err != nil {
		t.Fatal(err)
	}
	spec := engine.EventSpec{
		VenueID: "hall", EventDate: "2099-12-31", ShowTime: "20:00", ChartID: "hall",
		Prices: map[string]engine.Money{"seated": {Amount: 6000, Currency: "EUR"}, "standing": {Amount: 3000, Currency: "EUR"}},
	}
	for _, f := range change {
		f(&spec)
	}
	ev, err := e.CreateEvent(t.Context(), spec)
	if err != nil {
		t.Fatal(err)
	}
	return ev.EventID
}
