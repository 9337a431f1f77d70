package engine_test

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/claims"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// reservationStep is one step of a coordinator, which may crash after any of them.
type reservationStep struct {
	name string
	do   func(ctx context.Context) error
}

func reservationSteps(c *claims.Coordinator, r *claims.Bundle) []reservationStep {
	steps := []reservationStep{{"begin", func(ctx context.Context) error { _, err := c.Begin(ctx, r); return err }}}
	for _, g := range r.Groups() {
		steps = append(steps, reservationStep{fmt.Sprintf("prepare %d", g), func(ctx context.Context) error { return c.Prepare(ctx, r, g) }})
	}
	return append(steps, reservationStep{"commit", func(ctx context.Context) error {
		_, err := c.Decide(ctx, r.Home(), r.Commit())
		return err
	}})
}

// TestPrepareComesLate: a command that was in flight when the bundle was given up leaves no seats held.
func TestPrepareComesLate(t *testing.T) {
	t.Parallel()
	clock := enginetest.NewRunningClock()
	e, refs := openNights(t, engine.Config{Clock: clock})
	home := refs[0]
	other := refs[1]
	coordinator := e.Parts().Bundles
	bundle := commit(t, e, home.Group, &shard.Begin{Event: home.No, Groups: []uint16{uint16(other.Group)}, Wait: 1000}).Number
	must(coordinator.Decide(t.Context(), home.Group, &shard.Decide{Bundle: bundle}))(t)
	coordinator.TellGroups(t.Context(), home.Group, bundle)
	commit(t, e, other.Group, &shard.Claim{
		Items: []inventory.Item{{Event: other.No, Seats: []uint32{1}}}, TTL: 60_000, Holder: []byte("ada"),
		Txn: shard.Txn{Home: uint16(home.Group), Bundle: bundle},
	})
	awaitSeat(t, e, refs[1:2], 1, true)
	clock.Advance(claims.WaitToAsk + time.Second)
	awaitSeat(t, e, refs[1:2], 1, false)
	awaitQuiet(t, e)
}

// TestOverlappingAttemptGivesUp: attempts with one key share a bundle. Whenever one aborts it, the other can be retried.
func TestOverlappingAttemptGivesUp(t *testing.T) {
	t.Parallel()
	e, refs := openNights(t, engine.Config{})
	ctx := t.Context()
	coordinator := e.Parts().Bundles
	for i, after := range refs {
		attempt := func() *claims.Bundle {
			r := e.Reservation("ada", time.Minute, refs, uint32(i))
			r.Key.Hash[0] = byte(1 + i)
			return r
		}
		first, second := attempt(), attempt()
		second.OnAnswer = func(int, *shard.Result) error { return engine.ErrSeatsUnavailable }
		onAnswer := first.OnAnswer
		first.OnAnswer = func(group int, res *shard.Result) error {
			if group == after.Group {
				_, _, err := coordinator.Reserve(ctx, second)
				wantIs(t, "the attempt that gives up", err, engine.ErrSeatsUnavailable)
			}
			return onAnswer(group, res)
		}
		_, _, err := coordinator.Reserve(ctx, first)
		wantErr(t, "the other attempt", err, engine.ErrNoQuorum, engine.OutcomeNotApplied)
		_, _, err = coordinator.Reserve(ctx, attempt())
		noError(t, err)
	}
}

// openNights opens an engine with three events of 64 seats, each in its own group.
func openNights(t *testing.T, cfg engine.Config) (*engine.Engine, []*catalog.Event) {
	t.Helper()
	cfg.Groups = 3
	e := start(t, cfg)
	return e, nightsIn(t, e)
}

func nightsIn(t *testing.T, e *engine.Engine) (refs []*catalog.Event) {
	t.Helper()
	putChart(t, e, "small", enginetest.Chart(enginetest.Layout{Seats: 64}))
	for _, day := range []string{"2099-01-01", "2099-01-02", "2099-01-03"} {
		refs = append(refs, refOf(t, e, newEvent(t, e, day)))
	}
	if refs[0].Group == refs[1].Group || refs[1].Group == refs[2].Group {
		t.Fatal("the nights are not in groups of their own")
	}
	return refs
}

func refOf(t *testing.T, e *engine.Engine, event string) *catalog.Event {
	t.Helper()
	return must(e.Parts().Catalog.Event(t.Context(), event))(t)
}

func eventIDs(refs []*catalog.Event) (ids []string) {
	for _, ref := range refs {
		ids = append(ids, ref.ID)
	}
	return ids
}

// commit proposes a command past the engine's checks.
func commit(t *testing.T, e *engine.Engine, group int, cmd command.Command) shard.Result {
	t.Helper()
	return must(e.Parts().Replicas.Commit(t.Context(), group, cmd))(t)
}

func view(t *testing.T, e *engine.Engine, group int, f func(*shard.State)) {
	t.Helper()
	noError(t, e.Parts().Replicas.Reader(group).View(f))
}

// takeSteps takes the first n steps of a reservation. It reports whether these were all of them.
func takeSteps(t *testing.T, e *engine.Engine, r *claims.Bundle, n int) (committed bool) {
	t.Helper()
	steps := reservationSteps(e.Parts().Bundles, r)
	for _, step := range steps[:min(n, len(steps))] {
		if err := step.do(t.Context()); err != nil {
			t.Fatalf("%s: %v", step.name, err)
		}
	}
	return n >= len(steps)
}

// awaitSeat waits until a seat of all events is held, or is not.
func awaitSeat(t *testing.T, e *engine.Engine, refs []*catalog.Event, seat uint32, held bool) {
	t.Helper()
	for _, ref := range refs {
		eventually(t, fmt.Sprintf("seat %d of %s is held: %v", seat, ref.ID, held), func() (ok bool) {
			view(t, e, ref.Group, func(s *shard.State) {
				ev := s.Event(ref.No)
				ok = ev != nil && (ev.Status(seat) == inventory.Held) == held
			})
			return ok
		})
	}
}

// awaitQuiet waits until no group has an unfinished bundle, and checks the invariants meanwhile.
func awaitQuiet(t *testing.T, e *engine.Engine) {
	t.Helper()
	eventually(t, "all bundles are finished", func() bool {
		enginetest.Drain(t, e)
		busy := 0
		for group := 1; group < e.Parts().Replicas.Groups(); group++ {
			view(t, e, group, func(s *shard.State) {
				busy += len(s.BusyBundles(nil))
				wantIs(t, "invariants", s.Check(), nil)
			})
		}
		return busy == 0
	})
}

// TestExpiredNightsAreToldAtTheFirstLook: the first scan tells the other groups that a hold over several
// events has expired. It does not wait for a coordinator, because none exists, and the seats stay held in
// these groups until then.
func TestExpiredNightsAreToldAtTheFirstLook(t *testing.T) {
	t.Parallel()
	clock := enginetest.NewRunningClock()
	e, refs := openNights(t, engine.Config{Clock: jumping{clock}})
	claim(t, e, engine.HoldRequest{Items: items(eventIDs(refs), "A-1"), TTL: time.Minute})
	clock.Advance(time.Minute)
	awaitSeat(t, e, refs[:1], 0, false)
	e.Parts().Bundles.Finish(t.Context(), e.Parts().Replicas.Leader(refs[0].Group), nil)
	if held, _ := status(t, e, eventIDs(refs)); held != 0 {
		t.Errorf("%d seats are held", held)
	}
}

// TestListAroundALostBooking: after a recovery from one node, a booking's second night can exist although
// the first night's booking is lost or its number belongs to another booking. The list of the second night
// still has all other bookings.
func TestListAroundALostBooking(t *testing.T) {
	t.Parallel()
	e, refs := openNights(t, engine.Config{})
	home, night := refs[0], refs[1]
	// sold makes the night's group believe that a bundle was booked in its home group.
	sold := func(bundle, seat uint32) {
		t.Helper()
		txn := shard.Txn{Home: uint16(home.Group), Bundle: bundle}
		commit(t, e, night.Group, &shard.Claim{
			Items: []inventory.Item{{Event: night.No, Seats: []uint32{seat}}}, Txn: txn, TTL: time.Minute.Milliseconds(), Holder: []byte("bob"),
		})
		commit(t, e, night.Group, &shard.Resolve{Txn: txn, State: shard.BundleBooked})
	}
	book(t, e, claim(t, e, engine.HoldRequest{Items: items([]string{home.ID, refs[2].ID}, "A-1")}))
	sold(1, 1)
	sold(99, 2)
	b := bookFor(t, e, "ada", night.ID, "A-1")
	page, err := e.Bookings(t.Context(), engine.BookingQuery{EventID: night.ID})
	if err != nil || len(page.Items) != 1 || page.Items[0].BookingID != b.BookingID {
		t.Errorf("%+v, %v; want %s alone", page, err, b.BookingID)
	}
}
