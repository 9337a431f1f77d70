package engine_test

import (
	"errors"
	"fmt"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
)

func TestStandaloneRoomForgetsEndedTurns(t *testing.T) {
	t.Parallel()
	e := enginetest.Open(t, enginetest.WithConfig(engine.Config{Groups: 1}))
	ctx := t.Context()
	const id = "site:2099-01-01"
	room := &engine.WaitingRoom{Standalone: true, MaxActive: 1, NewPerMinute: 60_000}
	must(e.CreateEvent(ctx, engine.EventSpec{VenueID: "site", EventDate: "2099-01-01", WaitingRoom: room}))(t)
	ada := admittedTo(t, e, id, "ada")
	setRoom(t, e, id, engine.RoomChange{State: new("paused")})
	noError(t, e.LeaveQueue(ctx, ada.Ticket))

	const crowd = 4000
	var requests []engine.JoinRequest
	for i := range crowd {
		requests = append(requests, engine.JoinRequest{HolderID: fmt.Sprint("visitor-", i)})
	}
	for _, joined := range must(e.JoinMany(ctx, id, requests))(t) {
		noError(t, e.LeaveQueue(ctx, joined.Ticket))
	}
	eventually(t, "the first turn is forgotten", func() bool { return positionOf(t, e, ada.Ticket).Reason == "forgotten" })

	// The holder gets a new turn, and the old one stays over.
	setRoom(t, e, id, engine.RoomChange{State: new("open")})
	again := admittedTo(t, e, id, "ada")
	if again.Ticket == ada.Ticket || again.Drawn != crowd+2 {
		t.Errorf("the new turn: %+v", again)
	}
	noError(t, e.LeaveQueue(ctx, ada.Ticket))
	if p := positionOf(t, e, ada.Ticket); p.State != engine.QueueExpired || p.AdmissionToken != "" || p.EventID != id {
		t.Errorf("the forgotten ticket: %+v", p)
	}
	for _, c := range []struct {
		holder, token string
		want          error
	}{
		{"ada", ada.AdmissionToken, engine.ErrAdmissionReplayed},
		{"bob", ada.AdmissionToken, engine.ErrAdmissionForeign},
		{"ada", again.AdmissionToken, nil},
	} {
		if _, err := e.Rooms().VerifyAdmission(ctx, engine.VerifyRequest{EventID: id, HolderID: c.holder, Token: c.token, Start: true}); !errors.Is(err, c.want) {
			t.Errorf("%s verifies a token: %v, want %v", c.holder, err, c.want)
		}
	}
	if r := roomOf(t, e, id); r.Joined != crowd+2 || r.Over != crowd+1 {
		t.Errorf("the room's counts: %+v", r)
	}
}
