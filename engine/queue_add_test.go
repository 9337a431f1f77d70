package engine_test

import (
	"slices"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
)

func addRoom(event string, change func(*engine.WaitingRoom)) engine.EventChange {
	return engine.EventChange{EventID: event, Change: func(s *engine.EventSpec) error {
		s.WaitingRoom = waitingRoom(change)
		return nil
	}}
}

func editRoom(event string, change func(*engine.WaitingRoom)) engine.EventChange {
	return engine.EventChange{EventID: event, Change: func(s *engine.EventSpec) error {
		change(s.WaitingRoom)
		return nil
	}}
}

func TestRoomAddedDuringTheSale(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	cfg := engine.Config{Dir: t.TempDir(), Groups: 1}
	e, ids := openHouse(t, cfg, engine.EventSpec{})
	request := keyed(engine.HoldRequest{EventID: ids[0], SeatIDs: []string{"A-1"}, HolderID: "ada"})
	held := must(e.Hold(ctx, request))(t)

	change := addRoom(ids[0], func(w *engine.WaitingRoom) { w.MaxActive = 2 })
	change.IdempotencyKey = "rush"
	for range 2 {
		if ev := must(e.ChangeEvent(ctx, change))(t); ev.WaitingRoom == nil || ev.SettingsVersion != 2 {
			t.Fatalf("the event: %+v", ev)
		}
		e = reopen(t, e, cfg)
	}

	if again := must(e.Hold(ctx, request))(t); again.HoldID != held.HoldID {
		t.Errorf("the retry got %s, want %s", again.HoldID, held.HoldID)
	}
	bob := engine.HoldRequest{EventID: ids[0], SeatIDs: []string{"A-2"}, HolderID: "bob"}
	batch := e.HoldMany(ctx, []engine.HoldRequest{request, keyed(bob)})
	if batch[0].Err != nil || batch[0].Hold.HoldID != held.HoldID {
		t.Errorf("the retry in a batch: %+v", batch[0])
	}
	wantIs(t, "a new claim in a batch", batch[1].Err, engine.ErrAdmissionRequired)
	refused(t, e, bob, engine.ErrAdmissionRequired)
	must(e.Extend(ctx, engine.ExtendRequest{HoldID: held.HoldID, FencingToken: held.FencingToken, TTL: 10 * time.Minute}))(t)
	book(t, e, held)

	bob.AdmissionToken = admittedTo(t, e, ids[0], "bob").AdmissionToken
	admittedTo(t, e, ids[0], "cyd")
	wantPosition(t, join(t, e, ids[0], "dan"), engine.QueueWaiting, 1)
	claim(t, e, bob)
}

func TestRoomAddedToASeries(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	night := engine.EventSpec{Series: "tour"}
	e, ids := openHouse(t, engine.Config{}, night, night, night, night)
	must(e.CancelEvent(ctx, engine.EventCancellation{EventID: ids[3], Reason: "ill"}))(t)
	both := engine.PackageSpec{EventIDs: ids[:2], Prices: map[string]engine.Money{"stalls": euros(1500)}}
	must(e.PutPackage(ctx, engine.PackageChange{EventID: ids[0], Name: "both", PackageSpec: both}))(t)

	alone := addRoom(ids[1], func(w *engine.WaitingRoom) { w.Scope = engine.ScopeEvent })
	wantInvalid(t, "half of a package", errOf(e.ChangeEvent(ctx, alone)), "waiting_room.scope")
	must(e.ChangeEvent(ctx, addRoom(ids[1], nil)))(t)
	if got := roomOf(t, e, ids[2]).Events; !slices.Equal(got, ids[:3]) {
		t.Fatalf("the room has %v, want %v", got, ids[:3])
	}
	for _, id := range ids[:3] {
		refused(t, e, engine.HoldRequest{EventID: id, SeatIDs: []string{"A-1"}}, engine.ErrAdmissionRequired)
	}
	token := admittedTo(t, e, ids[2], "ada").AdmissionToken
	claim(t, e, engine.HoldRequest{EventID: ids[0], Package: "both", SeatIDs: []string{"A-1"}, AdmissionToken: token})
	asking := joinWith(t, e, engine.JoinRequest{EventID: ids[2], HolderID: "bob", Nights: ids[2:3], Request: &engine.SeatRequest{Quantity: 2}})
	eventually(t, "a request is served at another night", func() bool { return positionOf(t, e, asking.Ticket).HoldID != "" })

	// A new night must have the room's present settings.
	must(e.ChangeEvent(ctx, editRoom(ids[0], func(w *engine.WaitingRoom) { w.SessionSeconds = 60 })))(t)
	spec := engine.EventSpec{VenueID: "house", ChartID: "house", Series: "tour", EventDate: "2099-07-01", WaitingRoom: waitingRoom(nil)}
	wantInvalid(t, "the former settings", errOf(e.CreateEvent(ctx, spec)), "waiting_room")
	spec.WaitingRoom = readCounts(t, e, ids[2]).WaitingRoom
	if r := roomOf(t, e, must(e.CreateEvent(ctx, spec))(t).EventID); len(r.Events) != 4 || r.SessionSeconds != 60 {
		t.Errorf("with a new night: %+v", r)
	}
}

func TestRoomAddedToSomeNights(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	night := engine.EventSpec{Series: "tour"}
	e, ids := openHouse(t, engine.Config{}, night, night, night)
	change := engine.SeriesChange{Settings: new(addRoom(ids[0], nil)), Nights: engine.NightFilter{EventIDs: ids[1:]}, DryRun: true}
	must(e.ChangeSeries(ctx, change))(t)
	wantIs(t, "after a dry run", errOf(e.Rooms().Room(ctx, ids[1])), engine.ErrNoWaitingRoom)
	change.DryRun = false
	if res := must(e.ChangeSeries(ctx, change))(t); res.Rejected > 0 || !slices.Equal(roomOf(t, e, ids[1]).Events, ids[1:]) {
		t.Fatalf("%+v, %+v", res, roomOf(t, e, ids[1]))
	}
	hold(t, e, ids[0], "A-1")

	other := addRoom(ids[0], func(w *engine.WaitingRoom) { w.MaxActive = 1 })
	wantInvalid(t, "other settings", errOf(e.ChangeEvent(ctx, other)), "waiting_room")
	must(e.ChangeEvent(ctx, addRoom(ids[0], nil)))(t)
	if r := roomOf(t, e, ids[0]); len(r.Events) != 3 {
		t.Errorf("the room has %v", r.Events)
	}
}

// Two nights join the room of a sold-out one. The change names the first of them, which is sold out too.
func TestAddedNightServesThoseWhoWait(t *testing.T) {
	t.Parallel()
	s := newLimitedSale(t)
	ctx := t.Context()
	night := func(showTime string, room *engine.WaitingRoom) string {
		return enginetest.Hall(t, s.Engine, func(e *engine.EventSpec) {
			e.Series = "tour"
			e.ShowTime = showTime
			e.WaitingRoom = room
		})
	}
	first := night("15:00", waitingRoom(nil))
	second := night("17:00", nil)
	third := night("19:00", nil)
	for _, id := range []string{first, second} {
		must(s.Block(ctx, engine.BlockRequest{EventID: id, SeatIDs: seatIDs(3, 10), Areas: []engine.AreaRequest{{AreaID: "pit", Quantity: 100}}, IdempotencyKey: "pit"}))(t)
	}
	asking := joinWith(t, s.Engine, engine.JoinRequest{EventID: first, HolderID: "ada", Request: &engine.SeatRequest{Quantity: 2}})
	must(s.ChangeEvent(ctx, addRoom(second, nil)))(t)
	s.advance(time.Second)
	if p := positionOf(t, s.Engine, asking.Ticket); p.HoldID == "" {
		t.Errorf("no hold at %s: %+v", third, p)
	}
}

func TestRoomIsChanged(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	e, ids := openHouse(t, engine.Config{Clock: enginetest.NewRunningClock()}, engine.EventSpec{WaitingRoom: waitingRoom(nil)})
	sessionOf := func(holder string) time.Duration {
		token := admittedTo(t, e, ids[0], holder).AdmissionToken
		v := must(e.Rooms().VerifyAdmission(ctx, engine.VerifyRequest{EventID: ids[0], Token: token, Start: true}))(t)
		return v.ExpiresAt.Sub(v.ServerTime).Round(time.Minute)
	}
	sessionOf("ada")
	setRoom(t, e, ids[0], engine.RoomChange{NewPerMinute: new(5000)})
	ev := must(e.ChangeEvent(ctx, editRoom(ids[0], func(w *engine.WaitingRoom) {
		w.Pace = "auto"
		w.SessionSeconds = 120
		w.ReturnURLs = []string{"https://shop.example/"}
	})))(t)
	if ada, bob := sessionOf("ada"), sessionOf("bob"); ada != 10*time.Minute || bob != 2*time.Minute || !ev.WaitingRoom.AllowsReturn("https://shop.example/a") {
		t.Errorf("sessions of %v and %v, %+v", ada, bob, ev.WaitingRoom)
	}
	setRoom(t, e, ids[0], engine.RoomChange{Pace: new(10)})
	must(e.ChangeEvent(ctx, editRoom(ids[0], func(w *engine.WaitingRoom) { w.Pace = "fixed" })))(t)
	if r := roomOf(t, e, ids[0]); r.PaceMode != "fixed" || r.Pace != 5000 {
		t.Errorf("fixed again: %+v", r)
	}

	wantInvalid(t, "invited_only", errOf(e.ChangeEvent(ctx, editRoom(ids[0], func(w *engine.WaitingRoom) { w.InvitedOnly = true }))), "waiting_room")
	remove := func(s *engine.EventSpec) error {
		s.WaitingRoom = nil
		return nil
	}
	wantInvalid(t, "removed", errOf(e.ChangeEvent(ctx, engine.EventChange{EventID: ids[0], Change: remove})), "waiting_room")
}
