package engine

import (
	"context"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/bundles"
	"github.com/usherhq/usher/engine/internal/catalog"
	"github.com/usherhq/usher/raftfsm/clock"
	"github.com/usherhq/usher/raftfsm/propose"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// aheadClock is the system's clock plus the time that a test adds.
type aheadClock struct {
	clock.Clock
	ahead *atomic.Int64 // nanoseconds
}

func newAheadClock() aheadClock { return aheadClock{clock.System(), new(atomic.Int64)} }

func (c aheadClock) plus() time.Duration  { return time.Duration(c.ahead.Load()) }
func (c aheadClock) pass(d time.Duration) { c.ahead.Add(int64(d)) }

func (c aheadClock) Monotonic() time.Duration { return c.Clock.Monotonic() + c.plus() }
func (c aheadClock) Wall() time.Time          { return c.Clock.Wall().Add(c.plus()) }

func (c aheadClock) Boot() (string, time.Duration) {
	id, d := c.Clock.Boot()
	return id, d + c.plus()
}

// reservationStep is one step of a coordinator, which may crash after any of them.
type reservationStep struct {
	name string
	do   func(ctx context.Context) error
}

func reservationSteps(c *bundles.Coordinator, r *bundles.Reservation) []reservationStep {
	steps := []reservationStep{{"begin", func(ctx context.Context) error { _, err := c.Begin(ctx, r); return err }}}
	for _, g := range r.Groups(true) {
		steps = append(steps, reservationStep{fmt.Sprintf("prepare %d", g), func(ctx context.Context) error { return c.Prepare(ctx, r, g) }})
	}
	return append(steps, reservationStep{"commit", func(ctx context.Context) error {
		_, err := c.Decide(ctx, r.Home(), r.Commit())
		return err
	}})
}

// TestCoordinatorDiesBetweenSteps stops a hold over three groups after each step and restarts the engine.
// Then the seats of all three nights must be held, or of none, and nothing may stay open. No group was told
// anything, so the engine has to find the unfinished hold itself.
func TestCoordinatorDiesBetweenSteps(t *testing.T) {
	t.Parallel()
	for stop := range 6 {
		t.Run(fmt.Sprint("after step ", stop), func(t *testing.T) {
			t.Parallel()
			clock := newAheadClock()
			cfg := Config{Dir: t.TempDir(), Groups: 3, Clock: clock}
			e, refs := openNights(t, cfg)
			c := e.claimOfSeats("ada", 10*time.Minute, refs, 1, 2)
			steps := reservationSteps(e.bundles, c.reservation())
			for i := 0; i < stop && i < len(steps); i++ {
				if err := steps[i].do(t.Context()); err != nil {
					t.Fatalf("%s: %v", steps[i].name, err)
				}
			}
			if err := e.Close(); err != nil {
				t.Fatal(err)
			}
			clock.pass(bundles.WaitToAsk + time.Second)
			e = reopened(t, cfg)
			want := 0
			if stop >= len(steps) {
				want = 2
			}
			for _, ref := range refs {
				awaitHeld(t, e, ref, want)
			}
			awaitQuiet(t, e)
		})
	}
}

// TestPrepareComesLate: a command that was under way when the bundle was given up leaves no seats held.
func TestPrepareComesLate(t *testing.T) {
	t.Parallel()
	clock := newAheadClock()
	cfg := Config{Dir: t.TempDir(), Groups: 3, Clock: clock}
	e, refs := openNights(t, cfg)
	t.Cleanup(func() { closeEngine(t, e) })
	home, other := refs[0], refs[1]
	r := propose.NewRequest()
	r.Cmd = &shard.Begin{Event: home.No, Groups: []uint16{uint16(other.Group)}, Wait: 1000}
	res, err := e.replicas.Propose(t.Context(), home.Group, r, true)
	if err != nil || res.Err != nil {
		t.Fatal(err, res.Err)
	}
	if _, err := e.bundles.Decide(t.Context(), home.Group, &shard.Decide{Bundle: res.Number}); err != nil {
		t.Fatal(err)
	}
	e.bundles.TellGroups(t.Context(), home.Group, res.Number)
	late, err := e.claimIn(t.Context(), other.Group, &shard.Claim{
		Items: []inventory.Item{{Event: other.No, Seats: []uint32{1}}}, TTL: 60_000, Holder: []byte("ada"),
		Txn: shard.Txn{Home: uint16(home.Group), Bundle: res.Number},
	})
	if err != nil || late.Err != nil {
		t.Fatal(err, late.Err)
	}
	awaitHeld(t, e, other, 1)
	clock.pass(bundles.WaitToAsk + time.Second)
	awaitHeld(t, e, other, 0)
	awaitQuiet(t, e)
}

// openNights opens an engine with three nights of four seats, each in its own group.
func openNights(t *testing.T, cfg Config) (*Engine, []*catalog.Event) {
	t.Helper()
	return openNightsOf(t, cfg, 4)
}

func openNightsOf(t *testing.T, cfg Config, seats int) (*Engine, []*catalog.Event) {
	t.Helper()
	e, err := Open(t.Context(), cfg)
	if err != nil {
		t.Fatal(err)
	}
	return nightsIn(t, e, seats)
}

func nightsIn(t *testing.T, e *Engine, seats int) (*Engine, []*catalog.Event) {
	t.Helper()
	c := &chart.Chart{Name: "Hall", Categories: []chart.Category{{Name: "a"}}, Sections: []chart.Section{{Name: "s", Rows: []chart.Row{{Name: "1"}}}}}
	for i := range seats {
		id := fmt.Sprint(i + 1)
		row := &c.Sections[0].Rows[0]
		row.Seats = append(row.Seats, chart.Seat{SeatID: id, Number: id, Category: "a"})
	}
	if _, _, err := e.PutChart(t.Context(), "hall", c); err != nil {
		t.Fatal(err)
	}
	var refs []*catalog.Event
	for _, day := range []string{"2099-01-01", "2099-01-02", "2099-01-03"} {
		ev, err := e.CreateEvent(t.Context(), EventSpec{VenueID: "hall", EventDate: day, ChartID: "hall"})
		if err != nil {
			t.Fatal(err)
		}
		ref, err := e.catalog.Event(t.Context(), ev.EventID)
		if err != nil {
			t.Fatal(err)
		}
		refs = append(refs, ref)
	}
	if refs[0].Group == refs[1].Group || refs[1].Group == refs[2].Group {
		t.Fatal("the nights are not in groups of their own")
	}
	return e, refs
}

func reopened(t *testing.T, cfg Config) *Engine {
	t.Helper()
	e, err := Open(t.Context(), cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { closeEngine(t, e) })
	return e
}

func closeEngine(t *testing.T, e *Engine) {
	if err := e.Close(); err != nil {
		t.Error(err)
	}
}

func awaitHeld(t *testing.T, e *Engine, ref *catalog.Event, want int) {
	t.Helper()
	held := -1
	for deadline := time.Now().Add(time.Minute); held != want; time.Sleep(5 * time.Millisecond) {
		if err := e.replicas.Reader(ref.Group).View(func(s *shard.State) { held = int(s.Event(ref.No).Counts().Held) }); err != nil {
			t.Fatal(err)
		}
		if time.Now().After(deadline) {
			t.Fatalf("%d seats of %s are held, want %d", held, ref.ID, want)
		}
	}
}

// awaitQuiet waits until no group has an unfinished bundle.
func awaitQuiet(t *testing.T, e *Engine) {
	t.Helper()
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(5 * time.Millisecond) {
		var busy []string
		for group := 1; group < e.replicas.Groups(); group++ {
			if err := e.replicas.Reader(group).View(func(s *shard.State) {
				for _, b := range s.BusyBundles(nil) {
					busy = append(busy, fmt.Sprintf("group %d at %d: %+v", group, s.Now(), b))
				}
				if err := s.Check(); err != nil {
					t.Error(err)
				}
			}); err != nil {
				t.Fatal(err)
			}
		}
		if len(busy) == 0 {
			return
		}
		if time.Now().After(deadline) {
			t.Fatalf("bundles wait for something: %s", strings.Join(busy, "; "))
		}
	}
}
