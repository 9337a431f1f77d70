// Package enginetest provides an engine for the tests of applications that embed Usher: a whole engine in memory, and a clock
// that the test moves.
//
//	func TestShop(t *testing.T) {
//		clock := enginetest.NewClock(time.Date(2027, 5, 1, 18, 0, 0, 0, time.UTC))
//		e := enginetest.Open(t, enginetest.WithClock(clock))
//		hall := enginetest.Hall(t, e)
//		// hold seats, then let the holds expire:
//		clock.Advance(8 * time.Minute)
//	}
//
// It is not a fake: the log and the state machines are those of production. To test what a restart keeps, or a cluster, call
// OpenOnDisk.
//
// Inside a bubble of testing/synctest the engine needs no Clock: holds expire after time.Sleep and synctest.Wait.
package enginetest

import (
	"context"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/testhook"
	"github.com/usherhq/usher/engine/payment"
)

// Option changes the engine that Open opens.
type Option func(*engine.Config)

// WithConfig opens the engine with this configuration, whose Dir, Replicas and Cluster must be empty. It replaces all that
// earlier options have set, except their clock if c has none.
func WithConfig(c engine.Config) Option {
	return func(to *engine.Config) {
		earlier := to.Clock
		*to = c
		if to.Clock == nil {
			to.Clock = earlier
		}
	}
}

// WithClock lets the test move the engine's time. Several engines can have the same clock.
func WithClock(c *Clock) Option { return func(to *engine.Config) { to.Clock = c } }

// Open returns a ready engine in memory, or ends the test. The engine is closed at the test's end.
func Open(t testing.TB, options ...Option) *engine.Engine {
	t.Helper()
	cfg := configure(options)
	testhook.InMemory(&cfg)
	return open(t, cfg)
}

// OpenOnDisk is Open with a disk, for tests of restarts, restores and replicas. The configuration may have Replicas or Cluster.
// Without a Dir the engine gets a temporary directory.
func OpenOnDisk(t testing.TB, options ...Option) *engine.Engine {
	t.Helper()
	cfg := configure(options)
	if cfg.Dir == "" {
		cfg.Dir = t.TempDir()
	}
	return open(t, cfg)
}

func configure(options []Option) (cfg engine.Config) {
	for _, set := range options {
		set(&cfg)
	}
	if cfg.Payments == nil { // listed, so that the buyers of a test may pay with it
		cfg.Payments = map[string]payment.Provider{"sandbox": payment.NewSandbox(0)}
	}
	return cfg
}

func open(t testing.TB, cfg engine.Config) *engine.Engine {
	t.Helper()
	e, err := engine.Open(t.Context(), cfg)
	if err != nil {
		t.Fatal(err)
	}
	if clock, ok := cfg.Clock.(*Clock); ok {
		clock.Attach(e)
	}
	t.Cleanup(func() {
		if err := e.Close(); err != nil {
			t.Errorf("closing the engine: %v", err)
		}
	})
	return e
}

// Drain returns when the engines' background work is idle: due holds have expired, payments are captured or refunded, webhooks
// are delivered, and whatever failed waits for its retry, which Clock.Advance brings nearer. It ends the test after a minute.
func Drain(t testing.TB, engines ...*engine.Engine) {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	for _, e := range engines {
		if err := testhook.Jobs(e).Drain(ctx); err != nil {
			t.Fatalf("the engine's background work does not become idle: %v", err)
		}
	}
}

// Check verifies the invariants of an engine's current state, as `usher check` does for a data directory.
func Check(e *engine.Engine) error { return eachGroup(e, testhook.Group.Check) }

// Snapshot makes an engine take a snapshot of each Raft group, from which it starts when it is opened again.
func Snapshot(e *engine.Engine) error { return eachGroup(e, testhook.Group.Snapshot) }

func eachGroup(e *engine.Engine, do func(testhook.Group) error) error {
	for _, g := range testhook.Groups(e) {
		if err := do(g); err != nil {
			return err
		}
	}
	return nil
}

// Hall creates an event that is on sale, and returns its id. It has the seats, B-1 to B-10 and C-1 to C-10 at 60.00
// EUR, and the standing area pit with 100 places at 30.00 EUR. change edits the event before it is created: another ShowTime
// makes a second one.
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
