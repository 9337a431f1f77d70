package engine_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/guest"
	"github.com/usherhq/usher/engine/quota"
)

// fullRoom creates 64 nights that share a waiting room. The first four are in January 2099, and the others from June on.
func fullRoom(t *testing.T, e *engine.Engine, change func(*engine.WaitingRoom)) (ids []string) {
	for i := range 64 {
		spec := night(time.Date(2099, time.Month(1+5*min(i/4, 1)), 1+i, 0, 0, 0, 0, time.UTC).Format(time.DateOnly), change)
		spec.Prices = noCharge()
		spec.GuestCheckout = i > 0 // so that a guest's place names all the other nights
		ids = append(ids, must(e.CreateEvent(t.Context(), spec))(t).EventID)
	}
	return ids
}

func TestOneAdmissionBuysASeason(t *testing.T) {
	t.Parallel()
	clock := enginetest.NewClock(time.Date(2098, 12, 31, 0, 0, 0, 0, time.UTC))
	cfg := engine.Config{Dir: t.TempDir(), Groups: 1, Clock: clock}
	e, other := open(t, cfg)
	ids := fullRoom(t, e, nil)
	wantInvalid(t, "a 65th night", errOf(e.CreateEvent(t.Context(), night("2099-12-01", nil))), "waiting_room.scope")
	clock.Advance(70 * 24 * time.Hour)
	book(t, e, claim(t, e, engine.HoldRequest{EventID: other, HolderID: "bob", SeatIDs: []string{"A-1"}})) // moves the log's time
	eventually(t, "the first nights are archived", func() bool {
		clock.Advance(time.Minute)
		return usedBy(t, e, "hall", quota.Events) == 61 // with the other event
	})
	who := must(e.Access().Recognise(t.Context(), must(boxoffice.Of(e).GuestToken(t.Context(), guest.Request{EventID: ids[63]}))(t).Token))(t)
	ctx := engine.WithCaller(t.Context(), engine.Caller{Identity: who})
	for i, nights := range [][]string{ids[4:], ids[45:]} {
		p := must(e.Join(ctx, engine.JoinRequest{EventID: ids[63], HolderID: who.Holder}))(t)
		r := engine.HoldRequest{HolderID: who.Holder, AdmissionToken: p.AdmissionToken}
		for _, id := range nights {
			r.Items = append(r.Items, engine.ItemRequest{EventID: id, SeatIDs: []string{fmt.Sprint("A-", 1+i)}})
		}
		noError(t, e.Release(ctx, engine.ReleaseRequest{HoldID: must(e.Hold(ctx, r))(t).HoldID}))
		book(t, e, must(e.Hold(ctx, r))(t))
		e = reopen(t, e, cfg)
		p = positionOf(t, e, p.Ticket)
		if p.Reason != "booked" || len(p.Events) != 63 {
			t.Fatalf("after booking %d nights: %+v", len(nights), p)
		}
	}
	totalsOf(t, e)
}

// TestJoinsNameLateNights with more entrants than fit into one command.
func TestJoinsNameLateNights(t *testing.T) {
	t.Parallel()
	for _, invited := range []bool{false, true} {
		e, _ := open(t, engine.Config{Groups: 1})
		ids := fullRoom(t, e, func(w *engine.WaitingRoom) {
			w.MaxActive = 1
			w.InvitedOnly = invited
		})
		wanted := []string{ids[63], ids[2], ids[32], ids[16], ids[53]}
		var joins []engine.JoinRequest
		var codes []engine.Invitation
		for _, name := range holders(2700) {
			joins = append(joins, engine.JoinRequest{HolderID: fmt.Sprintf("%0100s", name), Nights: wanted, Request: seatsIn(2), Invitation: name})
			codes = append(codes, engine.Invitation{Code: name})
		}
		if invited {
			invite(t, e, ids[0], codes...)
		}
		joined := must(e.JoinMany(t.Context(), ids[0], joins))(t)
		first, last := positionOf(t, e, joined[0].Ticket), positionOf(t, e, joined[2699].Ticket)
		if first.HoldID == "" || first.EventID != ids[63] || !slices.Equal(last.Events, wanted) {
			t.Errorf("invited: %v; the places are %+v and %+v", invited, first, last)
		}
	}
}
