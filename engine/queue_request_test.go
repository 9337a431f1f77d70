package engine_test

import (
	"reflect"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
)

func TestAdmissionHoldsWhatWasRequested(t *testing.T) {
	t.Parallel()
	clock := enginetest.NewClock(time.Date(2030, 5, 1, 18, 0, 0, 0, time.UTC))
	e := enginetest.Open(t, enginetest.WithClock(clock))
	hall := enginetest.Hall(t, e, func(s *engine.EventSpec) {
		s.WaitingRoom, s.OnsaleAt = waitingRoom(func(*engine.WaitingRoom) {}), onsaleIn(clock, time.Hour)
		s.Channels = map[string]engine.Channel{"fans": {Key: "fans-only", Presale: &engine.Presale{From: "2030-05-01T18:30:00Z", AllSeats: true}}}
	})
	request := &engine.SeatRequest{Quantity: 2, Categories: []string{"seated"}, MaxPrice: new(euros(123_45))}
	ann := joinWith(t, e, engine.JoinRequest{EventID: hall, HolderID: "ann", Request: request, ChannelKey: "fans-only"})
	ben := joinWith(t, e, engine.JoinRequest{EventID: hall, HolderID: "ben", Request: request})
	if !reflect.DeepEqual(ben.Request, request) || ann.Channel != "fans" {
		t.Fatalf("ben has the request %+v, and ann the channel %q", ben.Request, ann.Channel)
	}
	hasHold := func(p engine.Place) bool { return p.HoldID != "" }

	clock.Advance(30 * time.Minute)
	ann = await(t, "ann's hold", ann.Ticket, e.QueuePlace, hasHold)
	wantIs(t, "booking it as it is", errOf(e.Book(t.Context(), bookRequest(readHold(t, e, ann.HoldID), ""))), engine.ErrHoldNotAccepted)
	wantIs(t, "another holder", errOf(e.AcceptHold(t.Context(), engine.AcceptRequest{HoldID: ann.HoldID, HolderID: "ben"})), engine.ErrUnknownHold)
	h := must(e.AcceptHold(t.Context(), engine.AcceptRequest{HoldID: ann.HoldID, HolderID: "ann"}))(t)
	if b := book(t, e, h); b.HolderID != "ann" || len(b.SeatIDs) != 2 {
		t.Errorf("ann has booked %+v", b)
	}
	if left := must(e.Progress(t.Context(), hall))(t).Nights[0].Stock.Categories[0]; left.Left != 28 {
		t.Errorf("those in the lobby see %+v", left)
	}

	clock.Advance(30 * time.Minute)
	ben = await(t, "ben's hold", ben.Ticket, e.QueuePlace, hasHold)
	must(e.HoldByID(engine.WithCaller(t.Context(), engine.BuyerCaller("ben")), ben.HoldID))(t)
	if h := readHold(t, e, ben.HoldID); h.HolderID != "ben" || !place(t, e, ben.Ticket).SessionStarted {
		t.Errorf("reading the hold has not accepted it: %+v", h)
	}
}
