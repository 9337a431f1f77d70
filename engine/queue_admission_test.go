package engine_test

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"sync"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/internal/core/guests"
	"github.com/usherhq/usher/engine/internal/core/replicas"
)

// admissionErrors are the errors for refused admissions. No error matches more than one of them.
var admissionErrors = []error{
	engine.ErrAdmissionRequired, engine.ErrAdmissionInvalid, engine.ErrAdmissionForeign, engine.ErrAdmissionExpired, engine.ErrAdmissionReplayed,
}

// turnedAway checks that a claim is refused with exactly the error want.
func turnedAway(t *testing.T, what string, e *engine.Engine, r engine.HoldRequest, want error) {
	t.Helper()
	_, err := e.Hold(t.Context(), keyed(r))
	wantAlone(t, what, err, want)
}

func wantAlone(t *testing.T, what string, err, want error) {
	t.Helper()
	wantRefusal(t, what, err, want)
	for _, other := range admissionErrors {
		if other != want && errors.Is(err, other) {
			t.Errorf("%s: %v is %v as well", what, err, other)
		}
	}
}

func seat(event, holder, token, id string) engine.HoldRequest {
	return engine.HoldRequest{EventID: event, HolderID: holder, AdmissionToken: token, SeatIDs: []string{id}}
}

func TestAdmissionForged(t *testing.T) {
	t.Parallel()
	e, ids := openHouse(t, engine.Config{Groups: 2}, engine.EventSpec{WaitingRoom: waitingRoom(nil)}, engine.EventSpec{WaitingRoom: waitingRoom(nil)}, engine.EventSpec{Strategy: engine.ModeQueue})
	ada := admittedTo(t, e, ids[0], "ada")
	turnedAway(t, "no token", e, seat(ids[0], "ada", "", "A-1"), engine.ErrAdmissionRequired)
	for i := range ada.AdmissionToken {
		forged := ada.AdmissionToken[:i] + string(ada.AdmissionToken[i]^1) + ada.AdmissionToken[i+1:]
		turnedAway(t, fmt.Sprintf("byte %d", i), e, seat(ids[0], "ada", forged, "A-1"), engine.ErrAdmissionInvalid)
	}
	turnedAway(t, "another holder's", e, seat(ids[0], "bob", ada.AdmissionToken, "A-1"), engine.ErrAdmissionForeign)
	turnedAway(t, "another event's", e, seat(ids[1], "ada", ada.AdmissionToken, "A-1"), engine.ErrAdmissionForeign)
	turnedAway(t, "no room at all", e, seat(ids[2], "ada", ada.AdmissionToken, "A-1"), engine.ErrAdmissionInvalid)
	r := engine.HoldRequest{HolderID: "ada", AdmissionToken: ada.AdmissionToken, Items: items(ids[:2], "A-1")}
	turnedAway(t, "items of two rooms", e, r, engine.ErrAdmissionForeign)
	if r := roomOf(t, e, ids[0]); r.InShop != 0 || r.Admitted != 1 {
		t.Errorf("what was refused began a session: %+v", r)
	}
	claim(t, e, seat(ids[0], "ada", ada.AdmissionToken, "A-1"))
	if r := roomOf(t, e, ids[0]); r.InShop != 1 || r.Admitted != 0 {
		t.Errorf("after the first use: %+v", r)
	}
}

// TestAdmissionClaims: an admission works for every kind of claim, until the session ends.
func TestAdmissionClaims(t *testing.T) {
	t.Parallel()
	e, ids := openHouse(t, engine.Config{Groups: 3}, engine.EventSpec{WaitingRoom: waitingRoom(nil)}, engine.EventSpec{})
	p := admittedTo(t, e, ids[0], "ada")
	with := func(r engine.HoldRequest) engine.Hold {
		t.Helper()
		r.HolderID = "ada"
		r.AdmissionToken = p.AdmissionToken
		return claim(t, e, r)
	}
	with(engine.HoldRequest{EventID: ids[0], SeatIDs: []string{"A-1"}})
	with(engine.HoldRequest{EventID: ids[0], SeatIDs: []string{"A-2"}, Mode: engine.ModeQueue})
	with(engine.HoldRequest{EventID: ids[0], SeatIDs: []string{"A-3"}, Mode: engine.ModeLease})
	with(engine.HoldRequest{EventID: ids[0], Best: &engine.BestRequest{Quantity: 2}})
	with(engine.HoldRequest{EventID: ids[0], Areas: []engine.AreaRequest{{AreaID: "pit", Quantity: 2}}})
	with(engine.HoldRequest{EventID: ids[0], SeatIDs: []string{"B-1"}, Mode: engine.ModeAuto})
	with(engine.HoldRequest{Items: items(ids[:1], "B-2")})
	p = positionOf(t, e, p.Ticket)
	if p.State != engine.QueueAdmitted || !p.SessionStarted || p.ExpiresAt.Sub(p.ServerTime) < 500*time.Second {
		t.Errorf("in session: %+v", p)
	}
	turnedAway(t, "seats are taken, and no token", e, seat(ids[0], "bob", "", "A-1"), engine.ErrAdmissionRequired)
	refused(t, e, seat(ids[0], "ada", p.AdmissionToken, "A-1"), engine.ErrSeatsUnavailable)
}

// TestAdmissionOverGroups: a hold over several groups sends the admission only to the waiting room's group.
func TestAdmissionOverGroups(t *testing.T) {
	t.Parallel()
	specs := []engine.EventSpec{{WaitingRoom: waitingRoom(nil)}}
	for range 6 {
		specs = append(specs, engine.EventSpec{})
	}
	e, ids := openHouse(t, engine.Config{Groups: 2}, specs...)
	p := admittedTo(t, e, ids[0], "ada")
	across := 0
	within := 0
	for i, other := range ids[1:] {
		r := engine.HoldRequest{HolderID: "ada", AdmissionToken: p.AdmissionToken, Items: items([]string{other, ids[0]}, fmt.Sprintf("B-%d", i+1))}
		h, err := e.Hold(t.Context(), r)
		switch {
		case err == nil && len(h.Items) == 2:
			across++
		case errors.Is(err, engine.ErrAdmissionForeign):
			within++ // all in one group: there the claim's one admission must fit every event
		default:
			t.Errorf("%s: %+v, %v", other, h, err)
		}
	}
	if across == 0 || across+within != 6 {
		t.Errorf("%d were granted, %d refused", across, within)
	}
}

// TestAdmissionOnce: a thousand concurrent uses start one session, and a booking of everything held ends
// it.
func TestAdmissionOnce(t *testing.T) {
	t.Parallel()
	withReplicas(t, func(t *testing.T, replicas int) {
		e, ids := openHouse(t, engine.Config{Replicas: replicas, Groups: 1}, engine.EventSpec{WaitingRoom: waitingRoom(nil)})
		p := admittedTo(t, e, ids[0], "ada")
		var mu sync.Mutex
		var won []engine.Hold
		var wg sync.WaitGroup
		for range 1000 {
			wg.Go(func() {
				h, err := e.Hold(t.Context(), keyed(seat(ids[0], "ada", p.AdmissionToken, "A-1")))
				if err != nil && !errors.Is(err, engine.ErrSeatsUnavailable) {
					t.Error(err)
				}
				if err == nil {
					mu.Lock()
					won = append(won, h)
					mu.Unlock()
				}
			})
		}
		wg.Wait()
		r := roomOf(t, e, ids[0])
		if len(won) != 1 || r.InShop != 1 || r.Joined != 1 || r.Admitted != 0 {
			t.Fatalf("%d holds, %+v", len(won), r)
		}
		second := claim(t, e, seat(ids[0], "ada", p.AdmissionToken, "A-2"))
		book(t, e, won[0])
		if p := positionOf(t, e, p.Ticket); p.State != engine.QueueAdmitted {
			t.Errorf("one of two is booked: %+v", p)
		}
		book(t, e, second)
		if p := positionOf(t, e, p.Ticket); p.State != engine.QueueLeft || p.Reason != "booked" || p.AdmissionToken != "" || p.ExpiresAt != nil {
			t.Errorf("all is booked: %+v", p)
		}
		turnedAway(t, "after booking", e, seat(ids[0], "ada", p.AdmissionToken, "A-3"), engine.ErrAdmissionReplayed)
		again := join(t, e, ids[0], "ada")
		if !again.New || again.Ticket == p.Ticket {
			t.Errorf("ada queues anew: %+v", again)
		}
	})
}

// TestAdmissionRetried: a claim repeated with its idempotency key gets its response again, even after the
// session has ended. A new claim is refused then.
func TestAdmissionRetried(t *testing.T) {
	t.Parallel()
	e, ids := openHouse(t, engine.Config{Groups: 1}, engine.EventSpec{WaitingRoom: waitingRoom(nil)})
	p := admittedTo(t, e, ids[0], "ada")
	r := seat(ids[0], "ada", p.AdmissionToken, "A-1")
	r.IdempotencyKey = "order-1"
	h := claim(t, e, r)
	book(t, e, h)
	if again := claim(t, e, r); again.HoldID != h.HoldID || again.FencingToken != h.FencingToken {
		t.Errorf("%+v, and again %+v", h, again)
	}
	r.SeatIDs = []string{"A-2"}
	r.IdempotencyKey = "order-2"
	turnedAway(t, "another seat", e, r, engine.ErrAdmissionReplayed)
}

// TestAdmissionTimes: an unused admission expires, and a session ends.
func TestAdmissionTimes(t *testing.T) {
	t.Parallel()
	clock := enginetest.NewRunningClock()
	room := waitingRoom(func(w *engine.WaitingRoom) {
		w.FirstUseSeconds = 300
		w.SessionSeconds = 3000
	})
	e, ids := openHouse(t, engine.Config{Groups: 1, Clock: jumping{clock}}, engine.EventSpec{WaitingRoom: room})
	late, ada := admittedTo(t, e, ids[0], "late"), admittedTo(t, e, ids[0], "ada")
	claim(t, e, seat(ids[0], "ada", ada.AdmissionToken, "A-1"))
	clock.Advance(301 * time.Second)
	turnedAway(t, "not used in time", e, seat(ids[0], "late", late.AdmissionToken, "A-2"), engine.ErrAdmissionExpired)
	eventually(t, "it expires", func() bool { return positionOf(t, e, late.Ticket).State == engine.QueueExpired })
	turnedAway(t, "expired", e, seat(ids[0], "late", late.AdmissionToken, "A-2"), engine.ErrAdmissionExpired)
	if p := positionOf(t, e, late.Ticket); p.Reason != "not_used" || p.AdmissionToken != "" {
		t.Errorf("expired: %+v", p)
	}
	claim(t, e, seat(ids[0], "ada", ada.AdmissionToken, "A-2")) // the time for the first use is over, but the session continues
	clock.Advance(3000 * time.Second)
	turnedAway(t, "the session's time is over", e, seat(ids[0], "ada", ada.AdmissionToken, "A-3"), engine.ErrAdmissionReplayed)
	eventually(t, "it ends", func() bool { return positionOf(t, e, ada.Ticket).State == engine.QueueExpired })
	turnedAway(t, "over", e, seat(ids[0], "ada", ada.AdmissionToken, "A-3"), engine.ErrAdmissionReplayed)
	if p := positionOf(t, e, ada.Ticket); p.Reason != "timed_out" {
		t.Errorf("over: %+v", p)
	}
}

func TestVerifyAdmission(t *testing.T) {
	t.Parallel()
	clock := enginetest.NewRunningClock()
	e, ids := openHouse(t, engine.Config{Groups: 1, Clock: clock}, engine.EventSpec{WaitingRoom: waitingRoom(nil)}, engine.EventSpec{WaitingRoom: waitingRoom(nil)}, engine.EventSpec{})
	ctx := t.Context()
	p := admittedTo(t, e, ids[0], "ada")
	r := engine.VerifyRequest{EventID: ids[0], HolderID: "ada", Token: p.AdmissionToken}
	v, err := e.Rooms().VerifyAdmission(ctx, r)
	if err != nil || v.Ticket != p.Ticket || v.SessionStarted || !v.ExpiresAt.Equal(*p.ExpiresAt) || v.Entrant != p.Entrant {
		t.Errorf("%+v, %v", v, err)
	}
	if roomOf(t, e, ids[0]).InShop != 0 {
		t.Error("to ask began the session")
	}
	r.Start = true
	r.HolderID = ""
	v, err = e.Rooms().VerifyAdmission(ctx, r)
	if err != nil || !v.SessionStarted || v.ExpiresAt.Sub(v.ServerTime) < 590*time.Second {
		t.Errorf("begun: %+v, %v", v, err)
	}
	for what, c := range map[string]struct {
		r    engine.VerifyRequest
		want error
	}{
		"no token":      {engine.VerifyRequest{EventID: ids[0]}, engine.ErrAdmissionRequired},
		"no room":       {engine.VerifyRequest{EventID: ids[2], Token: r.Token}, engine.ErrNoWaitingRoom},
		"another room":  {engine.VerifyRequest{EventID: ids[1], Token: r.Token}, engine.ErrAdmissionForeign},
		"somebody else": {engine.VerifyRequest{EventID: ids[0], HolderID: "bob", Token: r.Token}, engine.ErrAdmissionForeign},
		"a forgery":     {engine.VerifyRequest{EventID: ids[0], Token: r.Token[:len(r.Token)-8] + "AAAAAAAA"}, engine.ErrAdmissionInvalid},
	} {
		_, err := e.Rooms().VerifyAdmission(ctx, c.r)
		wantAlone(t, what, err, c.want)
	}
	// Tokens signed with the current key and the one before it are valid.
	keys := roomKeys(t, e, ids[0])
	for range 2 {
		setRoom(t, e, ids[0], engine.RoomChange{RotateKey: true})
		now := roomKeys(t, e, ids[0])
		if len(now) != 2 || now[0].No != keys[0].No+1 || string(now[1].Key) != string(keys[0].Key) || string(now[0].Key) == string(keys[0].Key) {
			t.Fatalf("keys %v, and then %v", keys, now)
		}
		_, err = e.Rooms().VerifyAdmission(ctx, r)
		if keys[0].No == 1 && err != nil {
			t.Errorf("after one rotation: %v", err)
		}
		keys = now
	}
	wantAlone(t, "after two", err, engine.ErrAdmissionInvalid)
	r.Token = positionOf(t, e, p.Ticket).AdmissionToken
	wantIs(t, "signed anew", errOf(e.Rooms().VerifyAdmission(ctx, r)), nil)
	noError(t, e.LeaveQueue(ctx, p.Ticket))
	_, err = e.Rooms().VerifyAdmission(ctx, r)
	wantAlone(t, "has left", err, engine.ErrAdmissionReplayed)
}

func roomKeys(t *testing.T, e *engine.Engine, event string) []engine.RoomKey {
	t.Helper()
	return must(e.Rooms().RoomKeys(context.Background(), event))(t)
}

// singleUse admits once, and changes the event's fee while it does.
type singleUse struct {
	e    *engine.Engine
	used bool
}

func (s *singleUse) Admitted(ctx context.Context, event, _, _ string) error {
	if s.used {
		return engine.ErrAdmissionReplayed
	}
	s.used = true
	_, err := s.e.ChangeEvent(ctx, engine.EventChange{EventID: event, Change: func(spec *engine.EventSpec) error {
		spec.Fees = serviceFee(70)
		return nil
	}})
	return err
}

func serviceFee(cents int64) map[string]engine.Fee {
	return map[string]engine.Fee{"service": {Per: engine.PerTicket, Amount: &engine.Money{Amount: cents, Currency: "EUR"}}}
}

// TestOwnAdmissionIsAskedOnce: a claim that begins again, because the prices have changed meanwhile, does not show its token again.
func TestOwnAdmissionIsAskedOnce(t *testing.T) {
	t.Parallel()
	door := new(singleUse)
	e, ids := openHouse(t, engine.Config{Groups: 1, Admission: door}, engine.EventSpec{Fees: serviceFee(50)})
	door.e = e
	h := claim(t, e, engine.HoldRequest{EventID: ids[0], SeatIDs: []string{"A-1"}, Mode: engine.ModeQueue, AdmissionToken: "once"})
	if h.Amount.Amount != 1070 {
		t.Errorf("the hold costs %v, want the new fee", h.Amount)
	}
}

// A deferred ticket can be promoted and admitted in one log entry, which this replica may not have yet.
func TestAdmissionOfADeferredTicketMayBeAhead(t *testing.T) {
	t.Parallel()
	e, ids := openHouse(t, engine.Config{}, engine.EventSpec{GuestCheckout: true, WaitingRoom: waitingRoom(nil)})
	setRoom(t, e, ids[0], engine.RoomChange{State: new("paused")})
	var last engine.Place
	for range 8 {
		holder := guests.NewHolder()
		caller := engine.Caller{Identity: &access.Identity{Role: access.Buyer, Holder: holder}, Address: netip.MustParseAddr("203.0.113.7")}
		last = must(e.Join(engine.WithCaller(t.Context(), caller), engine.JoinRequest{EventID: ids[0], HolderID: holder}))(t)
	}
	if last.Reason != engine.ReasonNetworkLimit {
		t.Fatalf("the last ticket is %+v", last)
	}
	wantIs(t, "its admission", e.ReadAdmissionOf(t.Context(), ids[0], 8), replicas.ErrNotHere)
}
