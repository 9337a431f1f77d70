package engine_test

import (
	"context"
	"errors"
	"os"
	"reflect"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
)

// TestLostClaims proves that claims get the same responses before and after the engine begins to look for those that have
// lost already, alone and in one call.
func TestLostClaims(t *testing.T) {
	e, ids := openHouse(t, engine.Config{Groups: 1, Replicas: 3}, engine.EventSpec{})
	event := ids[0]
	hold(t, e, event, "A-1", "A-3")
	requests := []engine.HoldRequest{
		{SeatIDs: []string{"A-1"}, HolderID: "bob"},
		{SeatIDs: []string{"A-3", "A-2", "A-1"}, HolderID: "bob"},
		{SeatIDs: []string{"A-1"}, HolderID: "bob", Mode: engine.ModeLease},
		{SeatIDs: []string{"A-1", "A-1"}, HolderID: "bob"},
		{SeatIDs: []string{"A-1", "nowhere"}, HolderID: "bob"},
		{SeatIDs: []string{"A-1"}},
		{SeatIDs: []string{"A-1"}, HolderID: "bob\n"},
		{SeatIDs: []string{"A-1"}, HolderID: "bob", TTL: -1},
		{HolderID: "bob"},
		{SeatIDs: []string{"A-1"}, HolderID: "bob", Mode: engine.ModeSkipLocked, Accept: engine.AcceptExact},
	}
	for i := range requests {
		requests[i].EventID = event
	}
	ctx := t.Context()
	alone := func() (errs []error) {
		for _, r := range requests {
			_, err := e.Hold(ctx, r)
			errs = append(errs, err)
		}
		return errs
	}
	want := alone()
	if !errors.Is(want[0], engine.ErrSeatsUnavailable) || !errors.Is(want[1], engine.ErrSeatsUnavailable) {
		t.Fatalf("%v", want)
	}
	eventually(t, "the engine looks for lost claims", func() bool {
		_, err := e.Hold(ctx, requests[0])
		return errors.Is(err, engine.ErrSeatsUnavailable) && e.LooksForLost(event)
	})
	for range 50 {
		if got := alone(); !reflect.DeepEqual(got, want) {
			t.Fatalf("alone: %v, want %v", got, want)
		}
		for i, r := range e.HoldMany(ctx, requests) {
			if !reflect.DeepEqual(r.Err, want[i]) {
				t.Fatalf("in one call, request %d: %v, want %v", i, r.Err, want[i])
			}
		}
	}
	hold(t, e, event, "A-2")
}

// TestHotSeats: many callers claim the same few seats in large calls, and winners release them at once. Each seat has one
// holder at a time, and a seat that only one caller wants is always granted.
func TestHotSeats(t *testing.T) {
	t.Parallel()
	e, ids := openHouse(t, engine.Config{Groups: 1, Replicas: 3}, engine.EventSpec{})
	event := ids[0]
	ctx := t.Context()
	hot := []string{"A-1", "A-2", "A-3"}
	own := []string{"B-1", "B-2", "B-3", "B-4"}
	var held [3]atomic.Int32
	var wins atomic.Int64
	var callers sync.WaitGroup
	for _, mine := range own {
		callers.Go(func() {
			rs := make([]engine.HoldRequest, 60)
			for i := range rs {
				rs[i] = engine.HoldRequest{EventID: event, SeatIDs: hot[i%3 : i%3+1], HolderID: mine}
			}
			rs[7].SeatIDs = []string{mine}
			rs[8].SeatIDs = []string{"nowhere"}
			rs[9].SeatIDs = []string{"A-2", "A-1"}
			for wins.Load() < 200 && !t.Failed() {
				results := e.HoldMany(ctx, rs)
				for i, r := range results {
					switch {
					case i == 7 && r.Err != nil:
						t.Errorf("a seat that nobody else wants: %v", r.Err)
					case i == 8:
						wantRefusal(t, "an unknown seat", r.Err, engine.ErrUnknownSeat)
					case r.Err != nil && !errors.Is(r.Err, engine.ErrSeatsUnavailable):
						t.Error(r.Err)
					}
					if r.Err != nil {
						continue
					}
					for _, seat := range r.Hold.SeatIDs {
						if at := slices.Index(hot, seat); at >= 0 && held[at].Add(1) != 1 {
							t.Errorf("%s has two holders", seat)
						}
					}
				}
				for _, r := range results {
					if r.Err != nil {
						continue
					}
					wins.Add(1)
					for _, seat := range r.Hold.SeatIDs {
						if at := slices.Index(hot, seat); at >= 0 {
							held[at].Add(-1)
						}
					}
					wantIs(t, "Release", e.Release(ctx, engine.ReleaseRequest{HoldID: r.Hold.HoldID}), nil)
				}
			}
		})
	}
	callers.Wait()
	if ev := readCounts(t, e, event); ev.Seats.Held != 0 {
		t.Errorf("%d seats are still held", ev.Seats.Held)
	}
}

// TestMillionAttempts: 200 callers try to get 500 seats, in 100,000 attempts or the number in
// USHER_ATTEMPTS. Each seat is granted exactly once.
func TestMillionAttempts(t *testing.T) {
	t.Parallel()
	attempts := 100_000
	if n, err := strconv.Atoi(os.Getenv("USHER_ATTEMPTS")); err == nil {
		attempts = n
	}
	for _, replicas := range []int{1, 3} {
		crowd(t, replicas, attempts)
	}
}

func crowd(t *testing.T, replicas, attempts int) {
	const callers, seats = 200, 500
	e, _ := open(t, engine.Config{Groups: 1, Replicas: replicas})
	ctx := context.Background()
	c := enginetest.Chart(enginetest.Layout{Seats: seats, PerRow: seats})
	event := eventOn(t, e, "crowd", c)
	ids := idsOf(c)
	var granted, unknown [seats]atomic.Int32
	var tokens sync.Map
	var next atomic.Int64
	var wg sync.WaitGroup
	began := time.Now()
	for caller := range callers {
		holder := "holder-" + strconv.Itoa(caller)
		wg.Go(func() {
			for {
				n := int(next.Add(1)) - 1
				if n >= attempts {
					return
				}
				seat := (n + caller*7) % seats
				h, err := e.Hold(ctx, engine.HoldRequest{EventID: event, SeatIDs: ids[seat : seat+1], HolderID: holder, TTL: time.Hour})
				if err == nil {
					granted[seat].Add(1)
					if _, twice := tokens.LoadOrStore(h.FencingToken, true); twice {
						t.Errorf("token %d twice", h.FencingToken)
					}
				} else if errors.Is(err, engine.ErrNoQuorum) && engine.OutcomeOf(err) == engine.OutcomeUnknown {
					unknown[seat].Add(1) // the leader changed; without an idempotency key the claim cannot be repeated
				} else if !errors.Is(err, engine.ErrSeatsUnavailable) {
					t.Error(err)
					return
				}
			}
		})
	}
	wg.Wait()
	took := time.Since(began)
	for seat := range granted {
		if n := granted[seat].Load(); n != 1 && (n != 0 || unknown[seat].Load() == 0) {
			t.Errorf("seat %d was granted %d times", seat, n)
		}
	}
	if m, err := e.SeatMap(ctx, event, 0); err != nil || m.Version != seats { // each seat has changed once
		t.Errorf("version %d after %d grants, %v", m.Version, seats, err)
	}
	t.Logf("%d replicas: %d attempts by %d callers in %v, %.0f a second", replicas, attempts, callers, took, float64(attempts)/took.Seconds())
}
