package engine_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/pricing"
)

// withPresales gives fans four cheap seats from 18:10, and a bank's customers all seats from 18:20 to 18:40.
func withPresales(_ int, s *engine.EventSpec) {
	s.Channels = map[string]engine.Channel{
		"fans": {Key: "fans-key", SeatIDs: []string{"B-1", "B-2", "B-3", "B-4"}, Presale: &engine.Presale{From: "2030-05-01 18:10"}},
		"bank": {Key: "bank-key", Presale: &engine.Presale{From: "2030-05-01 18:20", Until: "2030-05-01 18:40", AllSeats: true}},
	}
	s.ChannelPrices = map[string]pricing.ChannelPrices{"fans": {Prices: map[string]engine.Money{"circle": euros(1500)}}}
}

func TestPresalesOpenSeatsByTime(t *testing.T) {
	h := newAskingHouse(t, 1, func(n int, s *engine.EventSpec) { withPresales(n, s); s.WaitingRoom = nil })
	must(change(t, h.e, h.nights[0], func(s *engine.EventSpec) { s.Channels["fans"] = engine.Channel{Key: "fans-key"} }))(t) // keeps the presale
	minute := 0
	for _, c := range []struct {
		minute    int
		key, seat string
		want      error
	}{
		{0, "fans-key", "B-1", engine.ErrNotOnSale}, {0, "wrong-key", "B-1", engine.ErrUnknownChannel},
		{10, "fans-key", "B-1", nil}, {10, "fans-key", "A-1", engine.ErrSeatsUnavailable}, {10, "bank-key", "A-1", engine.ErrNotOnSale},
		{20, "bank-key", "A-1", nil}, {20, "bank-key", "B-1", engine.ErrSeatsUnavailable}, {20, "", "A-1", engine.ErrNotOnSale},
		{40, "bank-key", "A-1", engine.ErrNotOnSale}, {60, "fans-key", "A-1", nil}, {60, "", "B-1", engine.ErrSeatsUnavailable},
	} {
		h.clock.Advance(time.Duration(c.minute-minute) * time.Minute)
		minute = c.minute
		requests := []engine.HoldRequest{{ChannelKey: c.key}, {Channels: []string{strings.TrimSuffix(c.key, "-key")}}}
		if c.want == engine.ErrUnknownChannel {
			requests = requests[:1]
		}
		for _, r := range requests {
			r.EventID = h.nights[0]
			r.HolderID = "ann"
			r.SeatIDs = []string{c.seat}
			held, err := h.e.Hold(t.Context(), r)
			wantIs(t, fmt.Sprint(c, r.Channels), err, c.want)
			if err == nil {
				held = must(h.e.ChangeHold(t.Context(), engine.HoldChange{HoldID: held.HoldID, Reprice: true}))(t) // needs no key
				noError(t, h.e.Release(t.Context(), engine.ReleaseRequest{HoldID: held.HoldID}))
			}
		}
	}
	seen := must(h.e.Event(engine.WithCaller(t.Context(), engine.BuyerCaller("eve")), h.nights[0]))(t)
	if len(seen.Presales) > 0 || seen.PresaleAt.Minute() != 10 {
		t.Errorf("a stranger sees the presales %v from %v", seen.Presales, seen.PresaleAt)
	}
}

func TestAPresaleHasItsOwnLine(t *testing.T) {
	h := newAskingHouse(t, 2, func(night int, s *engine.EventSpec) {
		withPresales(night, s)
		s.WaitingRoom.Lobby = nil
		if night == 1 {
			fans := s.Channels["fans"]
			fans.Key = "another-key"
			s.Channels["fans"] = fans
		}
	})
	ctx := t.Context()
	night := h.nights[0]
	lines := roomOf(t, h.e, night).Lines
	if len(lines) != 2 || lines[0].Channel != "fans" || lines[0].OpensAt.Minute() != 10 {
		t.Fatalf("the lines are %+v", lines)
	}
	inLine := engine.WithLine(ctx, lines[0].LineID)
	ann := joinWith(t, h.e, engine.JoinRequest{EventID: night, HolderID: "ann", ChannelKey: "fans-key", Request: &engine.SeatRequest{Quantity: 2, MaxPrice: new(euros(1500))}})
	ben := joinWith(t, h.e, engine.JoinRequest{EventID: night, HolderID: "ben", Channels: []string{"bank", "fans"}, Request: seatsIn(2, "stalls")})
	cat := joinWith(t, h.e, engine.JoinRequest{EventID: night, HolderID: "cat", Channel: "bank", Request: seatsIn(2, "stalls")})
	general := h.ask("ann", nil)
	if len(ann.Events) != 1 || len(ben.Events) != 2 || ben.Channel != "fans" || must(h.e.Rooms().Progress(inLine, night))(t).Nights[0].Stock.Left != 4 {
		t.Errorf("ann waits for %v, and ben for %v in the line %q", ann.Events, ben.Events, ben.Channel)
	}

	h.clock.Advance(10 * time.Minute)
	ann = h.want(ann, "night 0: 2 seats, 30 €")
	h.want(ben, "no_seats")
	if own, other := must(h.e.Rooms().DrawOf(inLine, night))(t), must(h.e.Rooms().DrawOf(ctx, night))(t); own.Entrants != 2 || other.Done || own.Commitment == other.Commitment {
		t.Errorf("the draws are %+v and %+v", own, other)
	}
	for i, want := range []error{nil, engine.ErrAdmissionForeign} {
		wantIs(t, "verifying it for "+h.nights[i], errOf(h.e.Rooms().VerifyAdmission(ctx, engine.VerifyRequest{EventID: h.nights[i], Token: ann.AdmissionToken})), want)
	}
	must(h.accept(ann, "ann"))(t)
	grown := must(h.e.ChangeHold(ctx, engine.HoldChange{HoldID: ann.HoldID, Best: &engine.BestRequest{Quantity: 2, Apart: true}, ChannelKey: "fans-key", AdmissionToken: ann.AdmissionToken}))(t)
	if b := book(t, h.e, grown); b.Amount.Amount != 6000 {
		t.Errorf("ann has paid %v for %v", b.Amount, b.SeatIDs)
	}

	h.clock.Advance(10 * time.Minute)
	h.want(cat, "night 0: 2 seats, 100 €")
	wantPosition(t, positionOf(t, h.e, general.Ticket), engine.QueueLobby, 0)
	for _, key := range []string{"bank-key", "fans-key"} { // the one has ended by 18:40, and the other is sold out at 19:00
		h.clock.Advance(20 * time.Minute)
		if late := joinWith(t, h.e, engine.JoinRequest{EventID: night, HolderID: "dan", ChannelKey: key}); late.Channel != "" {
			t.Errorf("after its presale, dan waits in the line %q", late.Channel)
		}
	}
}

func TestAChannelsLineIsNoWayPastTheGeneralOne(t *testing.T) {
	h := newAskingHouse(t, 1, func(_ int, s *engine.EventSpec) {
		s.OnsaleAt = nil
		s.WaitingRoom.InvitedOnly = true
		s.Channels = map[string]engine.Channel{"fans": {Key: "fans-key", Sections: []string{"main"}}}
	})
	ctx := t.Context()
	night := h.nights[0]
	pit := []engine.AreaRequest{{AreaID: "pit", Quantity: 20}}
	standing := claim(t, h.e, engine.HoldRequest{EventID: night, Areas: pit, AtCounter: true}) // now only the channel has seats
	invite(t, h.e, night, engine.Invitation{Code: "ANN-1"})
	fan := engine.JoinRequest{EventID: night, HolderID: "ann", ChannelKey: "fans-key"}
	wantIs(t, "without an invitation", errOf(h.e.Join(ctx, fan)), engine.ErrInvitationRequired)
	fan.Invitation = "ANN-1"
	setRoom(t, h.e, night, engine.RoomChange{State: new("paused")})
	ann := joinWith(t, h.e, fan)
	wantPosition(t, ann, engine.QueueWaiting, 1)
	setRoom(t, h.e, night, engine.RoomChange{State: new("open")})
	ann = h.admitted(ann)

	noError(t, h.e.Release(ctx, engine.ReleaseRequest{HoldID: standing.HoldID}))
	r := engine.HoldRequest{EventID: night, HolderID: "ann", Areas: pit, AdmissionToken: ann.AdmissionToken}
	wantIs(t, "general places", errOf(h.e.Hold(ctx, r)), engine.ErrAdmissionForeign)
	r.ChannelKey = "fans-key"
	wantIs(t, "general places with the key", errOf(h.e.Hold(ctx, r)), engine.ErrSeatsUnavailable)
	wantIs(t, "another shop", errOf(h.e.Rooms().VerifyAdmission(ctx, engine.VerifyRequest{EventID: night, Token: ann.AdmissionToken})), engine.ErrAdmissionForeign)
	r.Areas = nil
	r.SeatIDs = []string{"A-1"}
	claim(t, h.e, r)
	noError(t, h.e.Rooms().WithdrawInvitation(ctx, night, "ANN-1"))
	wantPosition(t, positionOf(t, h.e, ann.Ticket), engine.QueueLeft, 0)
}

func TestARetryFindsThePlaceThatHasAChannelsLastSeats(t *testing.T) {
	h := newAskingHouse(t, 1, withPresales)
	h.clock.Advance(time.Hour)
	r := engine.JoinRequest{EventID: h.nights[0], HolderID: "ann", ChannelKey: "fans-key", Request: seatsIn(4)}
	if first, again := h.want(joinWith(t, h.e, r), "night 0: 4 seats, 60 €"), joinWith(t, h.e, r); again.Ticket != first.Ticket {
		t.Errorf("the retry got another place: %+v", again)
	}
}
