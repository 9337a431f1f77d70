package engine_test

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/enginetest"
)

// behindRoom returns an event with a waiting room for one visitor at a time. Its 30 seats are blocked, until the function is called.
func behindRoom(t *testing.T, invited bool) (e *engine.Engine, clock *enginetest.Clock, hall string, unblock func()) {
	t.Helper()
	clock = enginetest.NewClock(time.Date(2030, 5, 1, 18, 0, 0, 0, time.UTC))
	e = enginetest.Open(t, enginetest.WithClock(clock))
	hall = enginetest.Hall(t, e, func(s *engine.EventSpec) {
		s.WaitingRoom = waitingRoom(func(w *engine.WaitingRoom) {
			w.MaxActive = 1
			w.InvitedOnly = invited
		})
	})
	all := engine.BlockRequest{EventID: hall, SeatIDs: slices.Concat(seatsOf("A", 1, 10), seatsOf("B", 1, 10), seatsOf("C", 1, 10))}
	must(e.Block(t.Context(), all))(t)
	return e, clock, hall, func() {
		all.Unblock = true
		must(e.Block(t.Context(), all))(t)
	}
}

func seated(hall, holder string, quantity int, code string) engine.WaitRequest {
	return engine.WaitRequest{EventID: hall, HolderID: holder, Quantity: quantity, Category: "seated", Invitation: code}
}

func wantEntry(t *testing.T, e *engine.Engine, what string, w engine.WaitlistEntry, want engine.WaitStatus) {
	t.Helper()
	w = entry(t, e, w.EntryID)
	if w.Status != want {
		t.Errorf("%s: %s is %s, want %s", what, w.HolderID, w.Status, want)
	}
}

func TestWaitlistAsksForAnInvitation(t *testing.T) {
	t.Parallel()
	e, _, hall, unblock := behindRoom(t, true)
	invite(t, e, hall, engine.Invitation{Code: "ANN-1", Seats: 2}, engine.Invitation{Code: "BEN-1"}, engine.Invitation{Code: "CAT-1"})
	try := func(holder string, quantity int, code string) error {
		return errOf(e.JoinWaitlist(t.Context(), seated(hall, holder, quantity, code)))
	}
	wantIs(t, "no code", try("eve", 1, ""), engine.ErrInvitationRequired)
	wantIs(t, "a guessed code", try("eve", 1, "EVE-1"), engine.ErrInvitationInvalid)
	if limit, ok := errors.AsType[*engine.LimitError](try("eve", 3, "ANN-1")); !ok || limit.Limit != 2 {
		t.Errorf("three seats with an invitation for two: %+v", limit)
	}
	ann := wait(t, e, seated(hall, "ann", 2, "ann 1")) // the rejection has not used the code
	wantIs(t, "ann's code on the list", try("eve", 1, "ANN-1"), engine.ErrInvitationUsed)
	wantIs(t, "ann's code in the queue", errOf(e.Join(t.Context(), engine.JoinRequest{EventID: hall, HolderID: "eve", Invitation: "ANN-1"})), engine.ErrInvitationUsed)

	request := seated(hall, "ben", 1, "BEN-1")
	request.IdempotencyKey = "ben"
	ben := wait(t, e, request)
	noError(t, e.Rooms().WithdrawInvitation(t.Context(), hall, "BEN-1"))
	if again := wait(t, e, request); again.EntryID != ben.EntryID {
		t.Errorf("a retry has the entry %s, and the first response %s", again.EntryID, ben.EntryID)
	}
	joinInvited(t, e, hall, "cat", "CAT-1")
	cat := wait(t, e, seated(hall, "cat", 1, ""))

	unblock()
	wantEntry(t, e, "invited", ann, engine.WaitOffered)
	wantEntry(t, e, "the invitation was withdrawn", ben, engine.WaitWaiting)
	wantEntry(t, e, "only her own admission is ahead", cat, engine.WaitOffered)
}

func TestWaitlistDoesNotOvertakeTheQueue(t *testing.T) {
	t.Parallel()
	e, clock, hall, unblock := behindRoom(t, false)
	early := wait(t, e, seated(hall, "early", 1, ""))
	inside := admittedTo(t, e, hall, "inside")
	waiting := join(t, e, hall, "waiting")
	late := wait(t, e, seated(hall, "late", 1, ""))
	unblock()
	wantEntry(t, e, "it came before the queue", early, engine.WaitOffered)
	wantEntry(t, e, "one is admitted, and one waits", late, engine.WaitWaiting)
	must(e.Hold(t.Context(), seat(hall, "inside", inside.AdmissionToken, "C-1")))(t)
	noError(t, e.LeaveQueue(t.Context(), inside.Ticket))
	wantEntry(t, e, "the second is admitted", late, engine.WaitWaiting)

	join(t, e, hall, "last")
	clock.Advance(positionOf(t, e, waiting.Ticket).ExpiresAt.Sub(clock.Now()))
	wantEntry(t, e, "only a later visitor is left", late, engine.WaitOffered)
}

func TestWaitlistFollowsTheStateOfTheRoom(t *testing.T) {
	t.Parallel()
	e, _, hall, unblock := behindRoom(t, false)
	for _, state := range []string{"closed", "draining"} {
		setRoom(t, e, hall, engine.RoomChange{State: &state})
		wantIs(t, state, errOf(e.JoinWaitlist(t.Context(), seated(hall, "ann", 1, ""))), engine.ErrRoomClosed)
	}
	setRoom(t, e, hall, engine.RoomChange{State: new("paused")})
	ann := wait(t, e, seated(hall, "ann", 1, ""))
	unblock()
	wantEntry(t, e, "paused", ann, engine.WaitWaiting)
	setRoom(t, e, hall, engine.RoomChange{State: new("open")})
	wantEntry(t, e, "open again", ann, engine.WaitOffered)
}

// largeHall creates an event with rows of 50 seats, and returns it with the ids of its seats.
func largeHall(t *testing.T, e *engine.Engine, seats int) (hall string, ids []string) {
	t.Helper()
	layout := enginetest.Layout{Seats: seats, PerRow: 50, Seat: func(_ int, s *chart.Seat) { ids = append(ids, s.SeatID) }}
	_, _, err := e.PutChart(t.Context(), "large", enginetest.Chart(layout))
	noError(t, err)
	return enginetest.Hall(t, e, func(s *engine.EventSpec) { s.ChartID = "large"; delete(s.Prices, "standing") }), ids
}

// More parties get seats than one log entry serves. Claims wait for that.
func TestClaimsWaitForALongWaitlist(t *testing.T) {
	t.Parallel()
	const parties, each = 150, 100
	e := enginetest.Open(t)
	hall, ids := largeHall(t, e, parties*each+2)
	all := engine.BlockRequest{EventID: hall, SeatIDs: ids}
	must(e.Block(t.Context(), all))(t)
	var last engine.WaitlistEntry
	for i := range parties {
		last = wait(t, e, engine.WaitRequest{EventID: hall, HolderID: fmt.Sprint("party ", i), Quantity: each, Apart: true})
	}
	all.Unblock = true
	must(e.Block(t.Context(), all))(t)
	claim := func(quantity int) engine.HoldRequest {
		return engine.HoldRequest{EventID: hall, HolderID: "quick", Best: &engine.BestRequest{Quantity: quantity, Apart: true}}
	}
	got := e.HoldMany(t.Context(), []engine.HoldRequest{claim(3), claim(2)})
	wantIs(t, "three seats", got[0].Err, engine.ErrSeatsUnavailable)
	noError(t, got[1].Err)
	wantEntry(t, e, "before the claims", last, engine.WaitOffered)
}
