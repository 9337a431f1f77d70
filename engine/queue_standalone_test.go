package engine_test

import (
	"net/netip"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/guest"
)

func standaloneSpec(clock *enginetest.Clock) engine.EventSpec {
	return engine.EventSpec{
		VenueID: "kicks", EventDate: clock.Wall().UTC().Format(time.DateOnly), WaitingRoom: &engine.WaitingRoom{Standalone: true, MaxActive: 1},
	}
}

func TestStandaloneRoom(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	clock := enginetest.NewRunningClock()
	cfg := engine.Config{Dir: t.TempDir(), Groups: 1, Clock: clock}
	e, seated := open(t, cfg)
	ev := must(e.CreateEvent(ctx, standaloneSpec(clock)))(t)
	if ev.OffsaleAt != nil || ev.Seats.Total != 0 || len(ev.Warnings) > 0 {
		t.Errorf("the event: %+v", ev)
	}
	must(boxoffice.Of(e).GuestToken(ctx, guest.Request{EventID: ev.EventID}))(t)

	wantInvalid(t, "a chart", errOf(e.ChangeChart(ctx, engine.ChartChange{EventID: ev.EventID, ChartID: "small"})), "chart_id")
	wantInvalid(t, "an event with seats", errOf(e.ChangeEvent(ctx, addRoom(seated, func(w *engine.WaitingRoom) { w.Standalone = true }))), "chart_id")
	wantInvalid(t, "a room that is to have seats", errOf(e.ChangeEvent(ctx, editRoom(ev.EventID, func(w *engine.WaitingRoom) { w.Standalone = false }))), "waiting_room")
	asking := engine.JoinRequest{EventID: ev.EventID, HolderID: "ada", Request: &engine.SeatRequest{Quantity: 1}}
	wantInvalid(t, "a request", errOf(e.Join(ctx, asking)), "request.quantity")

	// A deletion drops unused charts, but not the empty one.
	noError(t, e.DeleteEvent(ctx, engine.EventDeletion{EventID: seated}))
	noError(t, e.DeleteChart(ctx, engine.ChartDeletion{ChartID: "small"}))
	e = reopen(t, e, cfg)
	clock.Advance(40 * 24 * time.Hour)
	admittedTo(t, e, ev.EventID, "ada")
	if c := must(e.Capacity(ctx))(t); len(c.NeverEnding) > 0 {
		t.Errorf("the doctor would advise to end %v", c.NeverEnding)
	}
}

func TestAdmissionIsBoundToASession(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	clock := enginetest.NewRunningClock()
	e := start(t, engine.Config{Groups: 1, Clock: clock})
	event := must(e.CreateEvent(ctx, standaloneSpec(clock)))(t).EventID
	ada := engine.VerifyRequest{EventID: event, Token: admittedTo(t, e, event, "ada").AdmissionToken, Session: "laptop", Idle: 4 * time.Minute}
	first := must(e.Rooms().VerifyAdmission(ctx, ada))(t)
	if !first.SessionStarted || first.SessionEndsAt.Sub(first.ExpiresAt) != 6*time.Minute {
		t.Fatalf("the first call: %+v", first)
	}
	shared := ada
	shared.Session = "phone"
	wantRefusal(t, "another session", errOf(e.Rooms().VerifyAdmission(ctx, shared)), engine.ErrAdmissionInUse)

	// An active visitor stays until the session's end, and no longer.
	var last engine.VerifiedAdmission
	for range 3 {
		clock.Advance(3 * time.Minute)
		last = must(e.Rooms().VerifyAdmission(ctx, ada))(t)
	}
	if !last.ExpiresAt.Equal(first.SessionEndsAt) {
		t.Errorf("the session ends at %v, want %v", last.ExpiresAt, first.SessionEndsAt)
	}
	clock.Advance(time.Minute)
	wantRefusal(t, "after the end", errOf(e.Rooms().VerifyAdmission(ctx, ada)), engine.ErrAdmissionReplayed)

	// An idle visitor makes room.
	must(e.Rooms().VerifyAdmission(ctx, engine.VerifyRequest{EventID: event, Token: admittedTo(t, e, event, "bob").AdmissionToken, Idle: time.Minute}))(t)
	wantPosition(t, join(t, e, event, "cyd"), engine.QueueWaiting, 1)
	clock.Advance(time.Minute)
	admittedTo(t, e, event, "cyd")
}

func TestVisitorsOfAGateKeepTheirPositionsAfterConfirmEmail(t *testing.T) {
	t.Parallel()
	for returnURL, want := range map[string]engine.QueueState{"https://shop.example/.usher/": engine.QueueAdmitted, "https://shop.example/": engine.QueueExpired} {
		clock := enginetest.NewRunningClock()
		e := enginetest.Open(t, enginetest.WithClock(clock))
		spec := standaloneSpec(clock)
		spec.WaitingRoom.ReturnURLs = []string{returnURL}
		id := must(e.CreateEvent(t.Context(), spec))(t).EventID
		inside := admittedTo(t, e, id, "ada")
		visitor := engine.JoinRequest{EventID: id, HolderID: "bob", VisitorAddress: netip.MustParseAddr("203.0.113.7")}
		bob := joinWith(t, e, visitor)

		must(change(t, e, id, func(s *engine.EventSpec) { s.ConfirmEmail = true }))(t)
		visitor.HolderID = "cyd"
		wantIs(t, "a new visitor", errOf(e.Join(t.Context(), visitor)), guest.ErrConfirmationRequired)
		noError(t, e.LeaveQueue(t.Context(), inside.Ticket))
		bob = await(t, "bob's turn", bob.Ticket, e.QueuePlace, func(p engine.Place) bool { return p.State != engine.QueueWaiting })
		if bob.State != want {
			t.Errorf("with %s, bob's place is %s", returnURL, bob.State)
		}
	}
}
