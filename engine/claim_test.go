package engine_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
)

func TestHoldBookCancel(t *testing.T) {
	t.Parallel()
	e, id := open(t, engine.Config{})
	ctx := t.Context()
	h := must(e.Hold(ctx, engine.HoldRequest{EventID: id, SeatIDs: []string{"B-2", "A-1"}, HolderID: "ada"}))(t)
	if h.FencingToken != 1 || h.Version != 2 || h.SeatIDs[0] != "B-2" || h.ExpiresAt.Sub(h.ServerTime) != 480*time.Second {
		t.Errorf("hold is %+v", h)
	}
	_, err := e.Hold(ctx, engine.HoldRequest{EventID: id, SeatIDs: []string{"A-1", "A-2"}, HolderID: "bob"})
	var taken *engine.SeatsUnavailableError
	if !errors.As(err, &taken) || len(taken.Conflicts) != 1 || taken.Conflicts[0].SeatID != "A-1" || taken.Conflicts[0].Status != engine.SeatHeld {
		t.Fatalf("second claim: %v", err)
	}
	b := must(e.Book(ctx, engine.BookRequest{HoldID: h.HoldID, FencingToken: h.FencingToken, PaymentMethod: "sandbox", PaymentOptions: json.RawMessage(`{"method":"sandbox"}`)}))(t)
	if b.Amount == nil || b.Amount.Amount != 5000 || b.Status != engine.BookingBooked || len(b.SeatIDs) != 2 {
		t.Errorf("booking is %+v", b)
	}
	if got, err := e.HoldByID(ctx, h.HoldID); err != nil || got.Status != engine.HoldBooked || got.BookingID != b.BookingID {
		t.Errorf("hold after booking: %+v, %v", got, err)
	}
	if c, err := e.CancelBooking(ctx, engine.CancelRequest{BookingID: b.BookingID}); err != nil || c.Status != engine.BookingCancelled {
		t.Errorf("cancel: %+v, %v", c, err)
	}
	ev, err := e.Event(ctx, id)
	if err != nil || ev.Seats.Available != 30 || ev.Version != 6 {
		t.Errorf("event after all: %+v, %v", ev, err)
	}
}

func TestThreeReplicas(t *testing.T) {
	t.Parallel()
	e, id := open(t, engine.Config{Replicas: 3, Groups: 2})
	ctx := t.Context()
	must(e.Hold(ctx, keyed(engine.HoldRequest{EventID: id, SeatIDs: []string{"A-1"}, HolderID: "ada"})))(t)
}

func wantSeats(t testing.TB, got []string, want ...string) {
	t.Helper()
	if !slices.Equal(got, want) {
		t.Errorf("seats %q, want %q", got, want)
	}
}

func TestSkipLocked(t *testing.T) {
	t.Parallel()
	e, ids := openHouse(t, engine.Config{Groups: 1}, engine.EventSpec{Strategy: engine.ModeSkipLocked}, engine.EventSpec{})
	hold(t, e, ids[0], "A-4")
	h := claim(t, e, engine.HoldRequest{EventID: ids[0], SeatIDs: []string{"A-3", "A-4"}})
	wantSeats(t, h.SeatIDs, "A-2", "A-3")
	if want := []engine.Substitution{{Wanted: "A-4", Got: "A-2"}}; !slices.Equal(h.Substituted, want) {
		t.Errorf("substituted %v", h.Substituted)
	}
	if h.Routing != nil {
		t.Errorf("routing %v without a router", h.Routing)
	}
	// The same key gives the same response, whatever has changed since.
	hold(t, e, ids[1], "B-5")
	r := engine.HoldRequest{EventID: ids[1], SeatIDs: []string{"B-5", "B-6"}, Mode: engine.ModeSkipLocked, IdempotencyKey: "k"}
	first := claim(t, e, r)
	hold(t, e, ids[1], "A-1")
	if again := claim(t, e, r); again.HoldID != first.HoldID || !slices.Equal(again.Substituted, first.Substituted) {
		t.Errorf("again %+v, was %+v", again, first)
	}

	var taken *engine.SeatsUnavailableError
	err := refused(t, e, engine.HoldRequest{EventID: ids[1], SeatIDs: []string{"B-5", "B-4"}, Accept: engine.AcceptSuggest, Mode: engine.ModeSkipLocked}, engine.ErrSeatsUnavailable)
	if !errors.As(err, &taken) || len(taken.Suggested) != 1 || taken.Suggested[0].Wanted != "B-5" || len(taken.Conflicts) != 1 {
		t.Errorf("suggested %+v", taken)
	}
}

func TestOptimistic(t *testing.T) {
	t.Parallel()
	e, ids := openHouse(t, engine.Config{Groups: 1}, engine.EventSpec{}, engine.EventSpec{})
	v := hold(t, e, ids[0], "A-1").Version
	stale := uint64(0)
	r := engine.HoldRequest{EventID: ids[0], SeatIDs: []string{"A-1", "A-2"}, Mode: engine.ModeOptimistic, IfVersion: &stale}
	var conflict *engine.VersionConflictError
	if err := refused(t, e, r, engine.ErrVersionConflict); !errors.As(err, &conflict) || len(conflict.Seats) != 1 || conflict.Seats[0].Version != v {
		t.Errorf("%+v", conflict)
	}
	r = engine.HoldRequest{EventID: ids[0], SeatIDs: []string{"A-3", "A-2"}, Mode: engine.ModeOptimistic, Expected: []engine.SeatVersion{{SeatID: "A-2"}, {SeatID: "A-3"}}}
	claim(t, e, r)
	refused(t, e, r, engine.ErrVersionConflict)

	// If one night has changed, no seat of any night is taken.
	r = engine.HoldRequest{Mode: engine.ModeOptimistic, Items: []engine.ItemRequest{
		{EventID: ids[1], SeatIDs: []string{"B-1"}, IfVersion: &stale}, {EventID: ids[0], SeatIDs: []string{"A-2"}, IfVersion: &stale},
	}}
	refused(t, e, r, engine.ErrVersionConflict)
	if n := readCounts(t, e, ids[1]).Seats.Held; n != 0 {
		t.Errorf("%d seats held of the night that had not changed", n)
	}
}

func TestLease(t *testing.T) {
	t.Parallel()
	clock := enginetest.NewRunningClock()
	e, ids := openHouse(t, engine.Config{Groups: 1, Clock: jumping{clock}}, engine.EventSpec{})
	ctx := t.Context()
	h := claim(t, e, engine.HoldRequest{EventID: ids[0], SeatIDs: []string{"A-1"}, Mode: engine.ModeLease, TTL: 10 * time.Minute})
	if h.Mode != engine.ModeLease {
		t.Errorf("mode %q", h.Mode)
	}
	wantIs(t, "Fence", errOf(e.Fence(ctx, h.HoldID, h.FencingToken)), nil)
	wantRefusal(t, "a foreign token", func() error { _, err := e.Fence(ctx, h.HoldID, h.FencingToken+1); return err }(), engine.ErrStaleFencingToken)
	wantRefusal(t, "a release without a token", e.Release(ctx, engine.ReleaseRequest{HoldID: h.HoldID}), engine.ErrTokenRequired)
	_, err := e.Book(ctx, engine.BookRequest{HoldID: h.HoldID, PaymentMethod: "sandbox"})
	wantRefusal(t, "a booking without a token", err, engine.ErrTokenRequired)

	clock.Advance(10*time.Minute + time.Second)
	wantIs(t, "late", errOf(e.Fence(ctx, h.HoldID, h.FencingToken)), engine.ErrHoldExpired)
	next := claim(t, e, engine.HoldRequest{EventID: ids[0], SeatIDs: []string{"A-1"}, HolderID: "bob", Mode: engine.ModeLease})
	for what, err := range map[string]error{
		"fence": func() error { _, err := e.Fence(ctx, h.HoldID, h.FencingToken); return err }(),
		"extend": func() error {
			_, err := e.Extend(ctx, engine.ExtendRequest{HoldID: h.HoldID, FencingToken: h.FencingToken, TTL: time.Second})
			return err
		}(),
		"book": func() error { _, err := e.Book(ctx, bookRequest(h, "")); return err }(),
	} {
		if !errors.Is(err, engine.ErrStaleFencingToken) {
			t.Errorf("%s of a late holder: %v", what, err)
		}
	}
	b := book(t, e, next)
	wantIs(t, "booked", errOf(e.Fence(ctx, next.HoldID, next.FencingToken)), nil)
	must(e.CancelBooking(ctx, engine.CancelRequest{BookingID: b.BookingID}))(t)
	wantIs(t, "cancelled", errOf(e.Fence(ctx, next.HoldID, next.FencingToken)), engine.ErrHoldReleased)
}

// doorman admits holders whose token is "let-in:" and their id.
type doorman struct{}

func (doorman) Admitted(_ context.Context, _, holder, token string) error {
	if token != "let-in:"+holder {
		return fmt.Errorf("%w: not yours", engine.ErrAdmissionInvalid)
	}
	return nil
}

func TestQueueGate(t *testing.T) {
	t.Parallel()
	room := &engine.WaitingRoom{MaxActive: 10, NewPerMinute: 60}
	e, ids := openHouse(t, engine.Config{Groups: 1, Admission: doorman{}}, engine.EventSpec{WaitingRoom: room}, engine.EventSpec{Strategy: engine.ModeQueue}, engine.EventSpec{})
	for _, id := range ids[:2] {
		r := engine.HoldRequest{EventID: id, SeatIDs: []string{"A-1"}, HolderID: "ada"}
		refused(t, e, r, engine.ErrAdmissionRequired)
		r.AdmissionToken = "let-in:bob"
		refused(t, e, r, engine.ErrAdmissionInvalid)
		r.AdmissionToken = "let-in:ada"
		claim(t, e, r)
		refused(t, e, engine.HoldRequest{EventID: id, Best: &engine.BestRequest{Quantity: 2}}, engine.ErrAdmissionRequired)
	}
	refused(t, e, engine.HoldRequest{EventID: ids[2], SeatIDs: []string{"A-1"}, Mode: engine.ModeQueue}, engine.ErrAdmissionRequired)
	claim(t, e, engine.HoldRequest{EventID: ids[2], SeatIDs: []string{"A-1"}})
	if ev := readCounts(t, e, ids[0]); ev.WaitingRoom == nil || ev.WaitingRoom.SessionSeconds != 600 || !*ev.WaitingRoom.Lobby {
		t.Errorf("waiting room %+v", ev.WaitingRoom)
	}
}

func TestBestAvailable(t *testing.T) {
	t.Parallel()
	e, ids := openHouse(t, engine.Config{Groups: 1}, engine.EventSpec{}, engine.EventSpec{Orphans: engine.OrphansForbid})
	h := claim(t, e, engine.HoldRequest{EventID: ids[0], Best: &engine.BestRequest{Quantity: 3, Category: "stalls", Near: "A-1"}})
	wantSeats(t, h.SeatIDs, "A-1", "A-2", "A-3")
	h = claim(t, e, engine.HoldRequest{EventID: ids[0], Best: &engine.BestRequest{Quantity: 2, Accessible: 1, Companion: 1}})
	wantSeats(t, h.SeatIDs, "C-9", "C-10")
	refused(t, e, engine.HoldRequest{EventID: ids[0], Best: &engine.BestRequest{Quantity: 11}}, engine.ErrSeatsUnavailable)
	h = claim(t, e, engine.HoldRequest{EventID: ids[0], Best: &engine.BestRequest{Quantity: 11, Apart: true}})
	if len(h.SeatIDs) != 11 {
		t.Errorf("%d seats", len(h.SeatIDs))
	}
	_, err := e.Hold(t.Context(), engine.HoldRequest{EventID: ids[0], HolderID: "x", Best: &engine.BestRequest{Quantity: 1, Category: "balcony"}})
	wantInvalid(t, "an unknown category", err, "best.category")

	// The policy belongs to the event: a claim cannot avoid it with another mode.
	var orphans *engine.OrphanError
	err = refused(t, e, engine.HoldRequest{EventID: ids[1], SeatIDs: []string{"A-2", "A-3"}}, engine.ErrOrphanSeats)
	if !errors.As(err, &orphans) || !slices.Equal(orphans.SeatIDs, []string{"A-1"}) {
		t.Errorf("%v", err)
	}
	hold(t, e, ids[1], "A-1", "A-2")
}

func TestAreas(t *testing.T) {
	t.Parallel()
	e, ids := openHouse(t, engine.Config{Groups: 1}, engine.EventSpec{})
	pit := func(n int) []engine.AreaRequest { return []engine.AreaRequest{{AreaID: "pit", Quantity: n}} }
	h := claim(t, e, engine.HoldRequest{EventID: ids[0], SeatIDs: []string{"A-1"}, Areas: pit(15)})
	if want := pit(15); !slices.Equal(h.Areas, want) {
		t.Errorf("areas %v", h.Areas)
	}
	var taken *engine.SeatsUnavailableError
	err := refused(t, e, engine.HoldRequest{EventID: ids[0], SeatIDs: []string{"A-2"}, Areas: pit(6)}, engine.ErrSeatsUnavailable)
	if !errors.As(err, &taken) || len(taken.Areas) != 1 || taken.Areas[0].Left != 5 {
		t.Errorf("%v", err)
	}
	b := book(t, e, h)
	if b.Amount.Amount != 16*1000 || !slices.Equal(b.Areas, pit(15)) {
		t.Errorf("booking %+v", b)
	}
	claim(t, e, engine.HoldRequest{EventID: ids[0], Areas: pit(5)})
	if ev := readCounts(t, e, ids[0]); ev.Areas[0] != (engine.AreaCount{AreaID: "pit", Capacity: 20, Held: 5, Booked: 15}) || ev.Seats.Held != 0 {
		t.Errorf("%+v", ev.Areas)
	}
	refused(t, e, engine.HoldRequest{EventID: ids[0], Areas: []engine.AreaRequest{{AreaID: "roof", Quantity: 1}}}, engine.ErrUnknownArea)
}

func TestLimitAndChannel(t *testing.T) {
	t.Parallel()
	e, ids := openHouse(t, engine.Config{Groups: 1}, engine.EventSpec{Limits: &engine.Limits{PerHolder: 3}})
	ctx := t.Context()
	h := claim(t, e, engine.HoldRequest{EventID: ids[0], SeatIDs: []string{"A-1", "A-2"}})
	book(t, e, h)
	var limit *engine.LimitError
	err := refused(t, e, engine.HoldRequest{EventID: ids[0], SeatIDs: []string{"A-3", "A-4"}, HolderID: "ada"}, engine.ErrLimitExceeded)
	if !errors.As(err, &limit) || limit.Limit != 3 || limit.Has != 2 {
		t.Errorf("%v", err)
	}

	key := "fan-club-key"
	must(e.Block(ctx, engine.BlockRequest{EventID: ids[0], SeatIDs: []string{"B-1", "B-2"}, Channel: "fans", ChannelKey: key}))(t)
	refused(t, e, engine.HoldRequest{EventID: ids[0], SeatIDs: []string{"B-1"}}, engine.ErrSeatsUnavailable)
	refused(t, e, engine.HoldRequest{EventID: ids[0], SeatIDs: []string{"B-1"}, ChannelKey: "no-such-key"}, engine.ErrUnknownChannel)
	fan := claim(t, e, engine.HoldRequest{EventID: ids[0], SeatIDs: []string{"B-1"}, HolderID: "cyd", ChannelKey: key})
	noError(t, e.Release(ctx, engine.ReleaseRequest{HoldID: fan.HoldID}))
	refused(t, e, engine.HoldRequest{EventID: ids[0], SeatIDs: []string{"B-1"}}, engine.ErrSeatsUnavailable)
}

// TestClaimSize: every way to claim keeps to the smallest and the largest claim.
func TestClaimSize(t *testing.T) {
	t.Parallel()
	e, ids := openHouse(t, engine.Config{Groups: 2}, engine.EventSpec{Limits: &engine.Limits{MinPerClaim: 2, MaxPerClaim: 3}}, engine.EventSpec{})
	id := ids[0]
	one := []string{"A-1"}
	pit := func(n int) []engine.AreaRequest { return []engine.AreaRequest{{AreaID: "pit", Quantity: n}} }
	wrong := []engine.HoldRequest{
		{EventID: id, SeatIDs: one},
		{EventID: id, SeatIDs: []string{"A-1", "A-2", "A-3", "A-4"}},
		{EventID: id, SeatIDs: one, Mode: engine.ModeLease},
		{EventID: id, SeatIDs: one, Mode: engine.ModeAuto},
		{EventID: id, SeatIDs: one, Mode: engine.ModeSkipLocked},
		{EventID: id, SeatIDs: one, Areas: pit(3)},
		{EventID: id, Areas: pit(1)},
		{EventID: id, Best: &engine.BestRequest{Quantity: 4}},
		{Items: []engine.ItemRequest{{EventID: ids[1], SeatIDs: one}, {EventID: id, SeatIDs: one}}},
		{Items: []engine.ItemRequest{{EventID: ids[1], SeatIDs: one}, {EventID: id, SeatIDs: one}}, AnyOf: true, IdempotencyKey: "any"},
	}
	for i := range wrong {
		wrong[i].HolderID = "ada"
		refused(t, e, wrong[i], engine.ErrClaimSize)
	}
	for i, r := range e.HoldMany(t.Context(), wrong) {
		var size *engine.ClaimSizeError
		if !errors.As(r.Err, &size) || size.EventID != id || size.Min != 2 || size.Max != 3 {
			t.Errorf("%+v among many: %v", wrong[i], r.Err)
		}
	}
	claim(t, e, engine.HoldRequest{EventID: id, SeatIDs: one, Areas: pit(1)})
	hold(t, e, id, "B-1", "B-2", "B-3")
}

// TestRepeatedClaimOutlivesItsLimits: who repeats a claim gets its hold, although a new claim like it would be refused by now.
func TestRepeatedClaimOutlivesItsLimits(t *testing.T) {
	t.Parallel()
	e, ids := openHouse(t, engine.Config{Groups: 2}, engine.EventSpec{}, engine.EventSpec{})
	both := func(seat string) []engine.ItemRequest {
		return []engine.ItemRequest{{EventID: ids[0], SeatIDs: []string{seat}}, {EventID: ids[1], SeatIDs: []string{seat}}}
	}
	claims := []engine.HoldRequest{
		{EventID: ids[0], SeatIDs: []string{"A-1"}, IdempotencyKey: "plain"},
		{Items: both("A-1"), AnyOf: true, IdempotencyKey: "the second"},
		{Items: both("A-2"), IdempotencyKey: "both"},
	}
	var first []string
	for i := range claims {
		claims[i].HolderID = "ada"
		h := must(e.Hold(t.Context(), claims[i]))(t)
		first = append(first, h.HoldID)
	}
	for _, id := range ids {
		mustChange(t, e, id, func(s *engine.EventSpec) { s.Limits = &engine.Limits{MinPerClaim: 2} })
	}
	for i, r := range claims {
		if h, err := e.Hold(t.Context(), r); err != nil || h.HoldID != first[i] {
			t.Errorf("%s: %s, %v; want %s", r.IdempotencyKey, h.HoldID, err, first[i])
		}
	}
}

// TestFencing checks the errors for each way in which a hold can end.
func TestFencing(t *testing.T) {
	t.Parallel()
	clock := enginetest.NewRunningClock()
	e, id := open(t, engine.Config{Groups: 1, Clock: jumping{clock}})
	ctx := t.Context()
	extend := func(h engine.Hold, token uint64) error {
		_, err := e.Extend(ctx, engine.ExtendRequest{HoldID: h.HoldID, FencingToken: token, TTL: time.Minute})
		return err
	}
	h := hold(t, e, id, "A-1", "A-2")
	wantRefusal(t, "another token", extend(h, h.FencingToken+1), engine.ErrStaleFencingToken)
	wantInvalid(t, "no token", extend(h, 0), "fencing_token")
	_, err := e.Extend(ctx, engine.ExtendRequest{HoldID: h.HoldID, FencingToken: 1})
	wantInvalid(t, "no ttl", err, "ttl_seconds")
	wantRefusal(t, "release with another token", e.Release(ctx, engine.ReleaseRequest{HoldID: h.HoldID, FencingToken: 9}), engine.ErrStaleFencingToken)
	noError(t, extend(h, h.FencingToken))
	for range 2 {
		noError(t, e.Release(ctx, engine.ReleaseRequest{HoldID: h.HoldID, FencingToken: h.FencingToken}))
	}
	wantRefusal(t, "released", extend(h, h.FencingToken), engine.ErrHoldReleased)
	next := hold(t, e, id, "A-2")
	if next.FencingToken <= h.FencingToken {
		t.Errorf("token %d after %d", next.FencingToken, h.FencingToken)
	}
	wantRefusal(t, "granted again", extend(h, h.FencingToken), engine.ErrStaleFencingToken)
	book(t, e, next)
	wantRefusal(t, "booked", extend(next, next.FencingToken), engine.ErrAlreadyBooked)
	wantRefusal(t, "booked", e.Release(ctx, engine.ReleaseRequest{HoldID: next.HoldID}), engine.ErrAlreadyBooked)
	_, err = e.Book(ctx, bookRequest(next, ""))
	wantRefusal(t, "booked", err, engine.ErrAlreadyBooked)
	late := hold(t, e, id, "B-1")
	clock.Advance(481 * time.Second)
	wantRefusal(t, "expired", extend(late, late.FencingToken), engine.ErrHoldExpired)
	_, err = e.Book(ctx, bookRequest(late, ""))
	wantRefusal(t, "expired", err, engine.ErrHoldExpired)
}

// TestSweeperExpires: expired seats become available without any call for them, and watchers are notified.
func TestSweeperExpires(t *testing.T) {
	t.Parallel()
	clock := enginetest.NewRunningClock()
	e, id := open(t, engine.Config{Groups: 1, Clock: clock})
	ctx := t.Context()
	h := hold(t, e, id, "A-1", "A-2")
	w := must(e.Watch(ctx, id, engine.Cursor{Version: h.Version}))(t)
	defer w.Close()
	clock.Advance(420 * time.Second) // the hold lasts 480 s
	if at := must(e.SeatVersion(ctx, id))(t); at.Version != h.Version {
		t.Fatalf("too early: %+v", at)
	}
	clock.Advance(61 * time.Second)
	d, err := w.Next(ctx)
	if err != nil || d.From != 2 || d.To != 4 || len(d.Seats) != 2 || d.Seats[0].Status != engine.SeatAvailable {
		t.Fatalf("%+v, %v", d, err)
	}
	if got, err := e.HoldByID(ctx, h.HoldID); err != nil || got.Status != engine.HoldExpired {
		t.Errorf("%+v, %v", got, err)
	}
	// The expired hold does not keep its seats.
	wantIs(t, "Hold", errOf(e.Hold(ctx, engine.HoldRequest{EventID: id, SeatIDs: []string{"A-1"}, HolderID: "bob"})), nil)
}
