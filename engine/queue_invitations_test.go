package engine_test

import (
	"errors"
	"slices"
	"testing"

	"github.com/usherhq/usher/engine"
)

func invitedOnly(w *engine.WaitingRoom) { w.InvitedOnly = true }

func invite(t testing.TB, e *engine.Engine, event string, list ...engine.Invitation) engine.Invited {
	t.Helper()
	return must(e.Rooms().Invite(t.Context(), engine.InviteRequest{EventID: event, List: list, AllowGuessable: true}))(t)
}

func joinInvited(t testing.TB, e *engine.Engine, event, holder, code string) engine.Place {
	t.Helper()
	return joinWith(t, e, engine.JoinRequest{EventID: event, HolderID: holder, Invitation: code})
}

func listInvitations(t testing.TB, e *engine.Engine, event string) (all []engine.Invitation) {
	t.Helper()
	for q := (engine.InvitationQuery{EventID: event, Limit: 2}); ; {
		page := must(e.Rooms().Invitations(t.Context(), q))(t)
		all = append(all, page.Items...)
		q.After = page.Next
		if q.After == "" {
			return all
		}
	}
}

// TestInvitations: a code lets in the first holder who uses it, and nobody else.
func TestInvitations(t *testing.T) {
	t.Parallel()
	withReplicas(t, func(t *testing.T, replicas int) {
		cfg := engine.Config{Dir: t.TempDir(), Replicas: replicas, Groups: 1}
		e, ids := openHouse(t, cfg, engine.EventSpec{WaitingRoom: waitingRoom(invitedOnly)}, engine.EventSpec{WaitingRoom: waitingRoom(nil)})
		ctx := t.Context()
		got := invite(t, e, ids[0], engine.Invitation{Code: "season-2030/17", Seats: 2}, engine.Invitation{Code: " ABBA cadabra "}, engine.Invitation{Seats: 1})
		if got.Added != 3 || got.Changed != 0 || len(got.Made) != 1 || got.Made[0].Seats != 1 || len(got.Made[0].Code) != 14 {
			t.Errorf("%+v", got)
		}
		made := got.Made[0].Code
		for code, want := range map[string]error{"": engine.ErrInvitationRequired, " ": engine.ErrInvitationRequired, "season-2030/18": engine.ErrInvitationInvalid, "x": engine.ErrInvitationInvalid, "???????": engine.ErrInvitationInvalid} {
			_, err := e.Join(ctx, engine.JoinRequest{EventID: ids[0], HolderID: "ada", Invitation: code})
			wantRefusal(t, "code "+code, err, want)
		}
		ada := joinInvited(t, e, ids[0], "ada", "SEASON – 2030/17")
		if again := joinInvited(t, e, ids[0], "ada", "season2030/17"); again.New || again.Ticket != ada.Ticket {
			t.Errorf("ada is %+v, and then %+v", ada, again)
		}
		_, err := e.Join(ctx, engine.JoinRequest{EventID: ids[0], HolderID: "bob", Invitation: "season-2030/17"})
		wantRefusal(t, "a used code", err, engine.ErrInvitationUsed)
		joinInvited(t, e, ids[0], "=bob", "аbba сadabra") // with Cyrillic а and с

		e = reopen(t, e, cfg)
		want := []engine.Invitation{{Code: "season-2030/17", Seats: 2, HolderID: "ada"}, {Code: "ABBA cadabra", HolderID: "=bob"}, {Code: made, Seats: 1}}
		if all := listInvitations(t, e, ids[0]); !slices.Equal(all, want) {
			t.Errorf("%+v", all)
		}
		if r := roomOf(t, e, ids[0]); *r.Invitations != (engine.InvitationCounts{Total: 3, Used: 2}) || r.Joined != 2 {
			t.Errorf("%+v", r)
		}
		// Left, the place is given up, but the code is still ada's.
		noError(t, e.LeaveQueue(ctx, ada.Ticket))
		_, err = e.Join(ctx, engine.JoinRequest{EventID: ids[0], HolderID: "bob", Invitation: "season-2030/17"})
		wantRefusal(t, "the code of somebody who has left", err, engine.ErrInvitationUsed)
		back := joinInvited(t, e, ids[0], "ada", "season-2030/17")
		// Withdrawn and added anew, it is free, and ada is out.
		noError(t, e.Rooms().WithdrawInvitation(ctx, ids[0], "Season 2030/17"))
		if p := positionOf(t, e, back.Ticket); p.State != engine.QueueLeft {
			t.Errorf("ada's code is withdrawn, and she is %s", p.State)
		}
		wantRefusal(t, "withdrawn twice", e.Rooms().WithdrawInvitation(ctx, ids[0], "Season 2030/17"), engine.ErrUnknownInvitation)
		if got := invite(t, e, ids[0], engine.Invitation{Code: "season-2030/17"}, engine.Invitation{Code: made, Seats: 4}); got.Added != 1 || got.Changed != 1 {
			t.Errorf("%+v", got)
		}
		joinInvited(t, e, ids[0], "cyd", "season-2030/17")

		_, err = e.Rooms().Invite(ctx, engine.InviteRequest{EventID: ids[1], List: []engine.Invitation{{}}})
		wantInvalid(t, "a room for all", err, "event_id")
		joinInvited(t, e, ids[1], "ada", "anything")
	})
}

func TestInvitationsThatCannotBe(t *testing.T) {
	t.Parallel()
	e, ids := openHouse(t, engine.Config{Groups: 1}, engine.EventSpec{WaitingRoom: waitingRoom(invitedOnly)})
	for field, list := range map[string][]engine.Invitation{
		"invitations[0].code":  {{Code: "a-b-c"}},
		"invitations[1].code":  {{Code: "abcd"}, {Code: "abcd;2"}},
		"invitations[2].code":  {{Code: "abcd"}, {}, {Code: "AB CD"}},
		"invitations[1].seats": {{}, {Seats: 1001}},
		"invitations[0].seats": {{Seats: -1}},
	} {
		_, err := e.Rooms().Invite(t.Context(), engine.InviteRequest{EventID: ids[0], List: list})
		wantInvalid(t, field, err, field)
	}
	if all := listInvitations(t, e, ids[0]); len(all) != 0 {
		t.Errorf("refused lists have added %+v", all)
	}
	_, err := e.Rooms().Invite(t.Context(), engine.InviteRequest{EventID: ids[0], List: make([]engine.Invitation, 500_001)})
	wantRefusal(t, "too many", err, engine.ErrTooManyInvitations)
	if all := listInvitations(t, e, ids[0]); len(all) != 0 {
		t.Errorf("a list that is too long has added %d", len(all))
	}
}

// TestInvitationsAgain: a retried request for new codes gets the same ones.
func TestInvitationsAgain(t *testing.T) {
	t.Parallel()
	e, ids := openHouse(t, engine.Config{Groups: 1}, engine.EventSpec{WaitingRoom: waitingRoom(invitedOnly)})
	r := engine.InviteRequest{EventID: ids[0], List: make([]engine.Invitation, 3000), IdempotencyKey: "fans"}
	var got [2]engine.Invited
	for i := range got {
		got[i] = must(e.Rooms().Invite(t.Context(), r))(t)
	}
	if got[0].Added != 3000 || got[1].Added != 0 || got[1].Changed != 3000 || !slices.Equal(got[0].Made, got[1].Made) {
		t.Errorf("added %d, and then %d", got[0].Added, got[1].Added)
	}
	r.IdempotencyKey = ""
	if other, err := e.Rooms().Invite(t.Context(), r); err != nil || other.Added != 3000 {
		t.Errorf("%d added without a key, %v", other.Added, err)
	}
}

// TestSeatsOfInvitations: whatever way a holder asks for seats, there are no more than the invitations allow, in each
// event of the waiting room.
func TestSeatsOfInvitations(t *testing.T) {
	t.Parallel()
	series := func(limits *engine.Limits) engine.EventSpec {
		return engine.EventSpec{Series: "run", WaitingRoom: waitingRoom(invitedOnly), Limits: limits}
	}
	e, ids := openHouse(t, engine.Config{Groups: 2}, series(nil), series(&engine.Limits{PerHolder: 2}))
	invite(t, e, ids[0], engine.Invitation{Code: "three", Seats: 3}, engine.Invitation{Code: "more", Seats: 1}, engine.Invitation{Code: "free"})
	ada := joinInvited(t, e, ids[0], "ada", "three")
	ask := func(event string, change func(*engine.HoldRequest)) engine.HoldRequest {
		r := engine.HoldRequest{EventID: event, HolderID: "ada", AdmissionToken: ada.AdmissionToken}
		change(&r)
		return r
	}
	named := func(seats ...string) func(*engine.HoldRequest) {
		return func(r *engine.HoldRequest) { r.SeatIDs = seats }
	}
	over := func(what string, r engine.HoldRequest, limit, has int) {
		t.Helper()
		var refusal *engine.LimitError
		if err := refused(t, e, r, engine.ErrLimitExceeded); !errors.As(err, &refusal) || refusal.Limit != limit || refusal.Has != has {
			t.Errorf("%s: %v", what, err)
		}
	}
	over("four seats", ask(ids[0], named(seatIDs(1, 4)...)), 3, 0)
	book(t, e, claim(t, e, ask(ids[0], named("A-1", "A-2"))))
	ada = joinInvited(t, e, ids[0], "ada", "three") // the booking has ended the session
	over("two more seats", ask(ids[0], named("A-3", "A-4")), 3, 2)
	over("the best two", ask(ids[0], func(r *engine.HoldRequest) { r.Best = &engine.BestRequest{Quantity: 2} }), 3, 2)
	over("both nights", ask("", func(r *engine.HoldRequest) { r.Items = items(ids, "A-3", "A-4") }), 3, 2)
	over("the event's own limit", ask(ids[1], named("A-1", "A-2", "A-3")), 2, 0)
	for _, got := range e.HoldMany(t.Context(), []engine.HoldRequest{ask(ids[0], named("A-3", "A-4"))}) {
		if !errors.Is(got.Err, engine.ErrLimitExceeded) {
			t.Errorf("among many: %v", got.Err)
		}
	}
	held := claim(t, e, ask(ids[0], named("A-3")))
	claim(t, e, ask(ids[1], named("A-1", "A-2")))
	over("a fourth seat", ask(ids[0], named("A-4")), 3, 3)
	if all := listInvitations(t, e, ids[0]); all[0].HolderSeats != 3 {
		t.Errorf("%+v", all)
	}
	noError(t, e.Release(t.Context(), engine.ReleaseRequest{HoldID: held.HoldID, FencingToken: held.FencingToken}))
	joinInvited(t, e, ids[0], "ada", "more")
	claim(t, e, ask(ids[0], named("A-3", "A-4")))
	over("with two codes", ask(ids[0], named("A-5")), 4, 4)
	joinInvited(t, e, ids[0], "ada", "free")
	claim(t, e, ask(ids[0], named("A-5", "A-6", "A-7")))
}

// TestSeatsOfInvitationsHoldAfterResale: seats that a holder has given back make room for others, and then do not fit any more.
func TestSeatsOfInvitationsHoldAfterResale(t *testing.T) {
	t.Parallel()
	e, ids := openHouse(t, engine.Config{Groups: 2}, engine.EventSpec{WaitingRoom: waitingRoom(invitedOnly)})
	invite(t, e, ids[0], engine.Invitation{Code: "pair", Seats: 2})
	buy := func(seats ...string) engine.Booking {
		token := joinInvited(t, e, ids[0], "ada", "pair").AdmissionToken
		return book(t, e, claim(t, e, engine.HoldRequest{EventID: ids[0], SeatIDs: seats, AdmissionToken: token}))
	}
	both := engine.ResaleRequest{BookingID: buy("A-1", "A-2").BookingID}
	settled(t, e, ids)
	must(e.GiveBack(t.Context(), both))(t)
	buy("A-3")
	wantRefusal(t, "taking both back", errOf(e.TakeBack(t.Context(), both)), engine.ErrLimitExceeded)
	must(e.TakeBack(t.Context(), engine.ResaleRequest{BookingID: both.BookingID, SeatIDs: []string{"A-1"}}))(t)
	both.Override = true
	if got := must(e.TakeBack(t.Context(), both))(t); len(got.Warnings) != 1 {
		t.Errorf("the override has the warnings %+v", got.Warnings)
	}
}
