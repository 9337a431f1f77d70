package engine_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
)

// manySeats returns a request for each seat.
func manySeats(event string, seats ...string) (rs []engine.HoldRequest) {
	for i, s := range seats {
		rs = append(rs, keyed(engine.HoldRequest{EventID: event, SeatIDs: []string{s}, HolderID: fmt.Sprint("holder-", i)}))
	}
	return rs
}

// TestHoldMany: each request of a call has its own result, whatever becomes of the others.
func TestHoldMany(t *testing.T) {
	t.Parallel()
	e, ids := openHouse(t, engine.Config{Groups: 2}, engine.EventSpec{}, engine.EventSpec{}, engine.EventSpec{WaitingRoom: waitingRoom(nil)})
	p := admittedTo(t, e, ids[2], "ada")
	taken := hold(t, e, ids[0], "A-1")
	version := taken.Version
	all := []struct {
		name  string
		r     engine.HoldRequest
		seats []string // of the hold
		err   error
	}{
		{"plain", engine.HoldRequest{EventID: ids[0], SeatIDs: []string{"B-2", "B-1"}}, []string{"B-2", "B-1"}, nil},
		{"another event", engine.HoldRequest{EventID: ids[1], SeatIDs: []string{"B-1"}}, []string{"B-1"}, nil},
		{"one of two is taken", engine.HoldRequest{EventID: ids[0], SeatIDs: []string{"A-1", "C-2"}}, nil, engine.ErrSeatsUnavailable},
		{"the free one of these two", engine.HoldRequest{EventID: ids[0], SeatIDs: []string{"C-2"}}, []string{"C-2"}, nil},
		{"no such event", engine.HoldRequest{EventID: "none", SeatIDs: []string{"A-2"}}, nil, engine.ErrUnknownEvent},
		{"no such seat", engine.HoldRequest{EventID: ids[0], SeatIDs: []string{"Z-9"}}, nil, engine.ErrUnknownSeat},
		{"a lease", engine.HoldRequest{EventID: ids[0], SeatIDs: []string{"C-3"}, Mode: engine.ModeLease}, []string{"C-3"}, nil},
		{"a substitute", engine.HoldRequest{EventID: ids[0], SeatIDs: []string{"A-1"}, Mode: engine.ModeSkipLocked}, []string{"?"}, nil},
		{"changed since", engine.HoldRequest{EventID: ids[0], SeatIDs: []string{"A-1"}, IfVersion: new(uint64), Mode: engine.ModeOptimistic}, nil, engine.ErrVersionConflict},
		{"the router", engine.HoldRequest{EventID: ids[0], SeatIDs: []string{"C-4"}, Mode: engine.ModeAuto}, []string{"C-4"}, nil},
		{"the best", engine.HoldRequest{EventID: ids[1], Best: &engine.BestRequest{Quantity: 2}}, []string{"?", "?"}, nil},
		{"an area", engine.HoldRequest{EventID: ids[1], Areas: []engine.AreaRequest{{AreaID: "pit", Quantity: 2}}}, []string{}, nil},
		{"two events", engine.HoldRequest{Items: items(ids[:2], "C-1")}, []string{"C-1"}, nil},
		{"two events, one taken", engine.HoldRequest{Items: items(ids[:2], "A-1")}, nil, engine.ErrSeatsUnavailable},
		{"not admitted", engine.HoldRequest{EventID: ids[2], SeatIDs: []string{"A-1"}}, nil, engine.ErrAdmissionRequired},
		{"admitted", engine.HoldRequest{EventID: ids[2], SeatIDs: []string{"A-2"}, AdmissionToken: p.AdmissionToken}, []string{"A-2"}, nil},
	}
	var rs []engine.HoldRequest
	for _, c := range all {
		c.r.HolderID = "ada"
		rs = append(rs, keyed(c.r))
	}
	rs[len(rs)-3].HolderID = "bob"
	got := e.HoldMany(t.Context(), rs)
	if len(got) != len(rs) {
		t.Fatalf("%d results of %d requests", len(got), len(rs))
	}
	for i, c := range all {
		h, err := got[i].Hold, got[i].Err
		if c.err != nil {
			wantRefusal(t, c.name, err, c.err)
			continue
		}
		if err != nil || len(h.SeatIDs) != len(c.seats) || !slices.Equal(h.SeatIDs, c.seats) && c.seats[0] != "?" {
			t.Errorf("%s: %+v, %v", c.name, h, err)
			continue
		}
		read, err := e.HoldByID(t.Context(), h.HoldID)
		slices.Sort(h.SeatIDs)
		if err != nil || read.Status != engine.HoldHeld || !slices.Equal(read.SeatIDs, h.SeatIDs) || read.FencingToken != h.FencingToken || read.HolderID != rs[i].HolderID || read.Mode != h.Mode {
			t.Errorf("%s: %+v reads as %+v, %v", c.name, h, read, err)
		}
		if i != 1 && h.EventID == ids[0] && h.Version <= version {
			t.Errorf("%s: version %d after %d", c.name, h.Version, version)
		}
	}
	// The same call again gives the first responses.
	for i, r := range e.HoldMany(t.Context(), rs) {
		if holdID(r) != holdID(got[i]) || (r.Err == nil) != (got[i].Err == nil) {
			t.Errorf("%s again: %+v, %v", all[i].name, r.Hold, r.Err)
		}
	}
}

// holdID returns the id of the hold that a request got, or "".
func holdID(r engine.HoldResult) string {
	if r.Hold == nil {
		return ""
	}
	return r.Hold.HoldID
}

// TestHoldManyOneSeat: of the requests of one call that want the same seat, one gets it, and a repeated
// request gets its first response.
func TestHoldManyOneSeat(t *testing.T) {
	t.Parallel()
	withReplicas(t, func(t *testing.T, replicas int) {
		e, id := open(t, engine.Config{Replicas: replicas, Groups: 1})
		for _, seat := range seatIDs(3, 3) {
			rs := manySeats(id, slices.Repeat([]string{seat}, 10)...)
			rs = append(rs, rs...)
			got := e.HoldMany(t.Context(), rs)
			wins := 0
			for i, r := range got {
				switch {
				case r.Err == nil && i < 10:
					wins++
				case r.Err != nil && !errors.Is(r.Err, engine.ErrSeatsUnavailable):
					t.Error(r.Err)
				}
				if twin := got[(i+10)%20]; holdID(twin) != holdID(r) {
					t.Errorf("one request got %q and %q", holdID(twin), holdID(r))
				}
			}
			if wins != 1 {
				t.Errorf("%s was granted %d times", seat, wins)
			}
		}
	})
}

// TestHoldManyLarge: a call has requests for more seats than are looked up or proposed together, of events with two
// charts, and invalid ones among them.
func TestHoldManyLarge(t *testing.T) {
	t.Parallel()
	e, house := openHouse(t, engine.Config{Groups: 1}, engine.EventSpec{})
	ctx := t.Context()
	putChart(t, e, "large", smallChart(26))
	large := must(e.CreateEvent(ctx, engine.EventSpec{VenueID: "large", EventDate: "2099-07-01", ChartID: "large"}))(t)
	var rs []engine.HoldRequest
	var errs []error
	add := func(err error, event string, seats ...string) {
		rs, errs = append(rs, engine.HoldRequest{EventID: event, SeatIDs: seats, HolderID: fmt.Sprint("holder-", len(rs))}), append(errs, err)
	}
	seats := seatIDs(26, 10)
	for i, s := range seats {
		switch i % 20 {
		case 3:
			add(nil, large.EventID, seats[i+1], s)
		case 4:
			add(engine.ErrUnknownSeat, large.EventID, s, "none")
		case 5:
			add(&engine.InvalidError{}, large.EventID, s, s)
			add(nil, large.EventID, s)
		case 6:
			add(&engine.InvalidError{}, large.EventID)
			add(nil, large.EventID, s)
		case 7:
			add(nil, large.EventID, s)
			add(nil, house[0], seats[i/20])
		default:
			add(nil, large.EventID, s)
		}
	}
	results := e.HoldMany(ctx, rs)

	// The requests of a call are decided in any order, so the one for all seats comes afterwards.
	add(engine.ErrSeatsUnavailable, large.EventID, seats...)
	results = append(results, e.HoldMany(ctx, rs[len(results):])...)
	for i, r := range results {
		var invalid *engine.InvalidError
		switch {
		case errs[i] == nil && r.Err == nil:
			read, err := e.HoldByID(ctx, r.Hold.HoldID)
			slices.Sort(read.SeatIDs)
			want := slices.Sorted(slices.Values(rs[i].SeatIDs))
			if err != nil || !slices.Equal(r.Hold.SeatIDs, rs[i].SeatIDs) || !slices.Equal(read.SeatIDs, want) || read.HolderID != rs[i].HolderID || read.EventID != rs[i].EventID {
				t.Errorf("request %d for %v: %+v, %v; reads as %+v, %v", i, rs[i].SeatIDs, r.Hold, r.Err, read, err)
			}
		case !errors.Is(r.Err, errs[i]) && !(errors.As(errs[i], &invalid) && errors.As(r.Err, &invalid)):
			t.Errorf("request %d for %v: %v", i, rs[i].SeatIDs, r.Err)
		}
	}
	if ev := readCounts(t, e, large.EventID); ev.Seats.Held != len(seats) {
		t.Errorf("%d of %d seats are held", ev.Seats.Held, len(seats))
	}
}

func TestHoldManyNothing(t *testing.T) {
	t.Parallel()
	e, id := open(t, engine.Config{Groups: 1})
	if got := e.HoldMany(t.Context(), nil); len(got) != 0 {
		t.Errorf("%d results of no requests", len(got))
	}
	over, cancel := context.WithCancel(t.Context())
	cancel()
	for _, r := range e.HoldMany(over, manySeats(id, "A-1", "A-2")) {
		wantRefusal(t, "a context that has ended", r.Err, context.Canceled)
	}
	var none context.Context
	for _, r := range e.HoldMany(none, manySeats(id, "A-1", "A-2")) {
		wantInvalid(t, "no context", r.Err, "ctx")
	}
	for i, r := range e.HoldMany(t.Context(), make([]engine.HoldRequest, 3)) {
		wantInvalid(t, fmt.Sprint("request ", i), r.Err, "event_id")
	}
	if ev := readCounts(t, e, id); ev.Seats.Held != 0 {
		t.Errorf("%d seats are held", ev.Seats.Held)
	}
	noError(t, e.Close())
	for _, r := range e.HoldMany(t.Context(), manySeats(id, "A-1", "A-2")) {
		wantRefusal(t, "a closed engine", r.Err, engine.ErrClosed)
	}
}

// TestHoldManyOverload: requests beyond Config.MaxInFlight are refused, and have no effect.
func TestHoldManyOverload(t *testing.T) {
	t.Parallel()
	e, id := open(t, engine.Config{Groups: 1, MaxInFlight: 4})
	granted := 0
	for _, r := range e.HoldMany(t.Context(), manySeats(id, seatIDs(3, 9)...)) {
		if r.Err == nil {
			granted++
		} else {
			wantRefusal(t, "too many requests", r.Err, engine.ErrOverloaded)
		}
	}
	if ev := readCounts(t, e, id); granted == 0 || ev.Seats.Held != granted {
		t.Errorf("%d are held, %d were granted", ev.Seats.Held, granted)
	}
}

// TestHoldAsync: one goroutine keeps many calls in flight. Each request is answered once, also those that
// are in flight when the engine is closed.
func TestHoldAsync(t *testing.T) {
	t.Parallel()
	e, id := open(t, engine.Config{Replicas: 3, Groups: 1})
	seats := seatIDs(3, 10)
	const calls = 100
	var mu sync.Mutex
	answers := make(map[[2]int]int)
	granted := make(map[string]int)
	var open sync.WaitGroup
	for n := range calls {
		rs := manySeats(id, seats[n%10:n%10+20]...)
		open.Add(len(rs))
		e.HoldAsync(context.Background(), rs, func(i int, r engine.HoldResult) {
			defer open.Done()
			mu.Lock()
			defer mu.Unlock()
			answers[[2]int{n, i}]++
			switch {
			case r.Err == nil:
				granted[r.Hold.SeatIDs[0]]++
			case errors.Is(r.Err, engine.ErrClosed), errors.Is(r.Err, engine.ErrNoQuorum), errors.Is(r.Err, engine.ErrSeatsUnavailable):
			default:
				t.Error(r.Err)
			}
		})
	}
	wantIs(t, "Close", e.Close(), nil)
	open.Wait()
	if len(answers) != calls*20 {
		t.Errorf("%d of %d requests were answered", len(answers), calls*20)
	}
	for at, n := range answers {
		if n != 1 {
			t.Errorf("request %v was answered %d times", at, n)
		}
	}
	for seat, n := range granted {
		if n != 1 {
			t.Errorf("%s was granted %d times", seat, n)
		}
	}
	e.HoldAsync(t.Context(), manySeats(id, "A-1"), nil)
	open.Add(2)
	e.HoldAsync(t.Context(), manySeats(id, "A-1", "A-2"), func(int, engine.HoldResult) {
		open.Done()
		panic("a panic in one answer must not keep the others back")
	})
	open.Wait()
}

func holdFor(ctx context.Context, e *engine.Engine, callers []context.Context, rs []engine.HoldRequest) []engine.HoldResult {
	results := make([]engine.HoldResult, len(rs))
	var pending sync.WaitGroup
	pending.Add(len(rs))
	e.HoldAsyncFor(ctx, callers, rs, func(i int, r engine.HoldResult) {
		results[i] = r
		pending.Done()
	})
	pending.Wait()
	return results
}

// TestHoldAsyncFor: each request has the limits, idempotency keys and permissions of its own caller, and not those of the call's.
func TestHoldAsyncFor(t *testing.T) {
	t.Parallel()
	a := openArena(t, engine.EventSpec{}, engine.EventSpec{Unpublished: true})
	ann := asBuyer(t, "ann")
	bob := asBuyer(t, "bob")
	staff := t.Context()
	callers := []context.Context{ann, bob, staff, ann, staff, ann}
	rs := []engine.HoldRequest{
		{EventID: a.events[0], HolderID: "ann", Areas: pit(1), IdempotencyKey: "same", TTL: time.Hour},
		{EventID: a.events[0], HolderID: "bob", Areas: pit(2), IdempotencyKey: "same"},
		{EventID: a.events[0], HolderID: "ada", Areas: pit(500), TTL: time.Hour},
		{EventID: a.events[0], HolderID: "ann", Areas: pit(500)},
		{EventID: a.events[1], HolderID: "ada", Areas: pit(1)},
		{EventID: a.events[1], HolderID: "ann", Areas: pit(1)},
	}
	got := holdFor(asBuyer(t, "eve"), a.Engine, callers, rs)
	if err := errors.Join(got[0].Err, got[1].Err, got[2].Err, got[4].Err); err != nil {
		t.Fatal(err)
	}
	if buyer, other := got[0].Hold.ExpiresAt, got[2].Hold.ExpiresAt; !buyer.Before(other) {
		t.Errorf("a buyer's hold lasts until %v, that of staff until %v", buyer, other)
	}
	if _, ok := errors.AsType[*engine.LimitError](got[3].Err); !ok {
		t.Errorf("a buyer's large claim: %v", got[3].Err)
	}
	wantIs(t, "a buyer in an unpublished event", got[5].Err, engine.ErrUnknownEvent)
	for i, again := range holdFor(staff, a.Engine, callers[:2], rs[:2]) {
		if alone := must(a.Hold(callers[i], rs[i]))(t); holdID(again) != holdID(got[i]) || alone.HoldID != holdID(got[i]) {
			t.Errorf("retries of %s got %s and %s", holdID(got[i]), holdID(again), alone.HoldID)
		}
	}

	ended, cancel := context.WithCancel(staff)
	cancel()
	wantIs(t, "the caller's context has ended", holdFor(staff, a.Engine, []context.Context{ended}, rs[4:5])[0].Err, nil)
	wantIs(t, "the call's context has ended", holdFor(ended, a.Engine, callers[2:3], rs[2:3])[0].Err, context.Canceled)
	for _, wrong := range [][]context.Context{nil, {nil}, {ann, bob}} {
		err := holdFor(staff, a.Engine, wrong, rs[:1])[0].Err
		if _, ok := errors.AsType[*engine.InvalidError](err); !ok {
			t.Errorf("callers %v: %v", wrong, err)
		}
	}
}

// TestClaimsAllocateLittle guards the speed of claims: a value that escapes to the heap by accident costs several percent. It counts
// the allocations of the whole process, so it is not parallel.
func TestClaimsAllocateLittle(t *testing.T) {
	e, ids := openHouse(t, engine.Config{Groups: 1}, engine.EventSpec{})
	hold(t, e, ids[0], "A-1")
	ctx := t.Context()
	rs := slices.Repeat([]engine.HoldRequest{{EventID: ids[0], SeatIDs: []string{"A-1"}, HolderID: "bob", IdempotencyKey: "again"}}, 256)
	eventually(t, "lost claims allocate little more than their errors", func() bool {
		return testing.AllocsPerRun(20, func() { e.HoldMany(ctx, rs) }) < 1.5*float64(len(rs))
	})
}

// TestWinsShareAllocations is TestClaimsAllocateLittle for claims that win. Their holds must still be independent.
func TestWinsShareAllocations(t *testing.T) {
	const calls, each = 20, 256
	e := enginetest.Open(t, enginetest.WithConfig(engine.Config{Groups: 1}))
	c := enginetest.Chart(enginetest.Layout{Seats: (calls + 1) * each, PerRow: 64})
	putChart(t, e, "hall", c)
	event := must(e.CreateEvent(t.Context(), engine.EventSpec{VenueID: "hall", EventDate: "2099-01-01", ChartID: "hall"}))(t).EventID
	rs := manySeats(event, idsOf(c)...)
	var got []engine.HoldResult
	if n := testing.AllocsPerRun(calls, func() { got = append(got, e.HoldMany(t.Context(), rs[len(got):][:each])...) }); n > each {
		t.Errorf("%v allocations for %d claims", n, each)
	}
	for i, r := range got {
		h := must(r.Hold, r.Err)(t)
		if read := must(e.HoldByID(t.Context(), h.HoldID))(t); !slices.Equal(h.SeatIDs, rs[i].SeatIDs) || !slices.Equal(read.SeatIDs, h.SeatIDs) {
			t.Fatalf("a claim of %v got %v, and its id is that of %v", rs[i].SeatIDs, h.SeatIDs, read.SeatIDs)
		}
		h.SeatIDs = append(h.SeatIDs, "must not reach the next hold")
	}
}

// TestReleaseMany: each release of a call has the error that Release would return, and the others take effect, also in all groups
// of a hold over several events.
func TestReleaseMany(t *testing.T) {
	t.Parallel()
	everyLayout(t, func(t *testing.T, e *engine.Engine, ids []string, _ *enginetest.Clock) {
		ctx := t.Context()
		several := must(e.Hold(ctx, engine.HoldRequest{HolderID: "ada", Items: items(ids, "A-1")}))(t)
		lease := must(e.Hold(ctx, engine.HoldRequest{EventID: ids[0], SeatIDs: []string{"A-2"}, HolderID: "ada", Mode: engine.ModeLease}))(t)
		booked := hold(t, e, ids[1], "A-2")
		book(t, e, booked)
		all := []struct {
			r   engine.ReleaseRequest
			err error
		}{
			{engine.ReleaseRequest{HoldID: hold(t, e, ids[0], "A-3").HoldID}, nil},
			{engine.ReleaseRequest{HoldID: several.HoldID}, nil},
			{engine.ReleaseRequest{HoldID: lease.HoldID}, engine.ErrTokenRequired},
			{engine.ReleaseRequest{HoldID: lease.HoldID, FencingToken: lease.FencingToken + 1}, engine.ErrStaleFencingToken},
			{engine.ReleaseRequest{HoldID: booked.HoldID}, engine.ErrAlreadyBooked},
			{engine.ReleaseRequest{HoldID: hold(t, e, ids[2], "A-3").HoldID, IdempotencyKey: "once"}, nil},
			{engine.ReleaseRequest{HoldID: "hold_none"}, engine.ErrUnknownHold},
			{engine.ReleaseRequest{}, engine.ErrUnknownHold},
		}
		var rs []engine.ReleaseRequest
		for _, c := range all {
			rs = append(rs, c.r)
		}
		for range 2 { // to release again is no error
			for i, err := range e.ReleaseMany(ctx, rs) {
				if !errors.Is(err, all[i].err) {
					t.Errorf("release %d: %v, want %v", i, err, all[i].err)
				}
			}
		}
		for _, id := range ids {
			hold(t, e, id, "A-1")
		}
		hold(t, e, ids[0], "A-3")
		hold(t, e, ids[2], "A-3")
		wantIs(t, "the seat of the lease", errOf(e.Hold(ctx, engine.HoldRequest{EventID: ids[0], SeatIDs: []string{"A-2"}, HolderID: "bob"})), engine.ErrSeatsUnavailable)
	})
}

// TestReleaseManyNothing: a call that cannot release anything says so for each request.
func TestReleaseManyNothing(t *testing.T) {
	t.Parallel()
	e, id := open(t, engine.Config{Groups: 1})
	rs := []engine.ReleaseRequest{{HoldID: hold(t, e, id, "A-1").HoldID}, {}}
	over, cancel := context.WithCancel(t.Context())
	cancel()
	for _, errs := range [][]error{e.ReleaseMany(over, rs), (*engine.Engine)(nil).ReleaseMany(t.Context(), rs)} {
		if len(errs) != len(rs) || slices.Contains(errs, nil) {
			t.Errorf("%v", errs)
		}
	}
	if errs := e.ReleaseMany(t.Context(), nil); len(errs) != 0 {
		t.Errorf("no requests: %v", errs)
	}
	if h, err := e.HoldByID(t.Context(), rs[0].HoldID); err != nil || h.Status != engine.HoldHeld {
		t.Errorf("%+v, %v", h, err)
	}
}

// TestHoldManyWhoseCallerLeaves: the proposer may be copying a call's claims into an entry while the next call is given its batch.
// The race detector finds that far more often than the checks do.
func TestHoldManyWhoseCallerLeaves(t *testing.T) {
	t.Parallel()
	a := openArena(t, engine.EventSpec{})
	var callers sync.WaitGroup
	for caller := range 8 {
		callers.Go(func() {
			rs := make([]engine.HoldRequest, 1+caller)
			for i := range rs {
				rs[i] = engine.HoldRequest{EventID: a.events[0], HolderID: fmt.Sprint("buyer-", caller), SeatIDs: a.seats[10*caller+i:][:1]}
			}
			for round := range 300 {
				ctx, cancel := context.WithTimeout(t.Context(), time.Duration(round)*2*time.Microsecond)
				for i, r := range a.HoldMany(ctx, rs) {
					if r.Err == nil && !slices.Equal(r.Hold.SeatIDs, rs[i].SeatIDs) {
						t.Errorf("the claim of %v got %v", rs[i].SeatIDs, r.Hold.SeatIDs)
					}
				}
				cancel()
				for _, h := range must(a.Holds(t.Context(), engine.HoldQuery{EventID: a.events[0], HolderID: rs[0].HolderID}))(t).Items {
					wantIs(t, "a release", a.Release(t.Context(), engine.ReleaseRequest{HoldID: h.HoldID}), nil)
				}
			}
		})
	}
	callers.Wait()
}
