package engine_test

import (
	"testing"

	"github.com/usherhq/usher/engine"
)

// withChannels returns an event whose stalls cost 40.00. The fans have and two places of the pit at 30.00, and the sponsors
// A-9 and two places at 70.00.
func withChannels(t *testing.T, change func(*engine.EventSpec)) (*engine.Engine, string) {
	t.Helper()
	e, _ := open(t, engine.Config{Groups: 1})
	id := family(t, e, func(s *engine.EventSpec) {
		s.Channels = map[string]engine.Channel{
			"fans": {Key: "fans-2030", SeatIDs: []string{"A-1", "A-2", "A-3"}}, "sponsors": {Key: "sponsors-2030", SeatIDs: []string{"A-9"}},
		}
		s.ChannelPrices = map[string]engine.ChannelPrices{
			"fans": {Prices: map[string]engine.Money{"stalls": euros(3000)}}, "sponsors": {Prices: map[string]engine.Money{"stalls": euros(7000)}},
		}
		if change != nil {
			change(s)
		}
	}).EventID
	for _, channel := range []string{"fans", "sponsors"} {
		must(e.Block(t.Context(), engine.BlockRequest{EventID: id, Channel: channel, Areas: pit(2), IdempotencyKey: newKey()}))(t)
	}
	return e, id
}

func TestMovesThroughChannels(t *testing.T) {
	t.Parallel()
	e, id := withChannels(t, nil)
	before := readCounts(t, e, id).Seats
	b := book(t, e, claim(t, e, engine.HoldRequest{EventID: id, HolderID: "ann", SeatIDs: []string{"A-1"}, ChannelKey: "fans-2030"}))
	at := "A-1"
	paid := int64(3000)
	for _, step := range []struct {
		to, channel string
		price       int64
	}{
		{"A-2", "", 3000}, {"pit", "", 3000}, {"A-3", "", 3000}, {"A-9", "sponsors", 7000}, {"A-1", "fans", 3000},
		{"pit", "sponsors", 7000}, {"A-9", "", 7000}, {"B-1", "", 2500}, {"pit", "", 4000}, {"A-2", "fans", 3000}, {"A-5", "", 3000},
	} {
		r := engine.MoveRequest{BookingID: b.BookingID, Seats: map[string]string{at: step.to}, Channel: step.channel, PaymentMethod: "sandbox"}
		p := must(e.PreviewMove(t.Context(), r))(t)
		moved := must(e.MoveBooking(t.Context(), r))(t)
		paid += p.Due - p.Refund
		if paid != step.price || *moved.Tickets[0].Price != euros(paid) {
			t.Fatalf("%+v: the preview is %+v, and the ticket costs %v", step, p, moved.Tickets[0].Price)
		}
		at = step.to
	}
	if after := readCounts(t, e, id).Seats; after.Blocked != before.Blocked {
		t.Errorf("the channels had %d seats, and have %d", before.Blocked, after.Blocked)
	}
}

func TestMoveOpensNoOtherChannel(t *testing.T) {
	t.Parallel()
	e, id := withChannels(t, nil)
	b := book(t, e, claim(t, e, engine.HoldRequest{EventID: id, HolderID: "ann", SeatIDs: []string{"A-1"}, ChannelKey: "fans-2030"}))
	to := func(seat, channel string) engine.MoveRequest {
		return engine.MoveRequest{BookingID: b.BookingID, Seats: map[string]string{"A-1": seat}, Channel: channel}
	}
	wantIs(t, "unnamed", errOf(e.MoveBooking(t.Context(), to("A-9", ""))), engine.ErrSeatsUnavailable)
	wantIs(t, "another name", errOf(e.MoveBooking(t.Context(), to("A-9", "fans"))), engine.ErrSeatsUnavailable)
	wantInvalid(t, "an unknown name", errOf(e.MoveBooking(t.Context(), to("A-9", "sponsor"))), "channel")
	wantInvalid(t, "a buyer names it", errOf(e.MoveBooking(asBuyer(t, "ann"), to("A-9", "sponsors"))), "channel")
	wantIs(t, "a buyer's own", errOf(e.MoveBooking(asBuyer(t, "ann"), to("A-2", ""))), engine.ErrSeatsUnavailable)
}

func TestMoveToTheBestSeats(t *testing.T) {
	t.Parallel()
	e, id := withChannels(t, nil)
	b := book(t, e, hold(t, e, id, "A-5", "A-6", "A-7"))
	r := engine.MoveRequest{
		BookingID: b.BookingID, Seats: map[string]string{"A-5": "A-1"}, BestFor: []string{"A-6", "A-7"}, IdempotencyKey: "best",
		Best: &engine.BestRequest{Quantity: 1, Category: "stalls", Near: "A-1"},
	}
	wantInvalid(t, "too few", errOf(e.MoveBooking(t.Context(), r)), "best_for")
	r.Best.Quantity = 2
	wantIs(t, "on general sale", errOf(e.MoveBooking(t.Context(), r)), engine.ErrSeatsUnavailable)
	r.Channel = "fans"
	for range 2 {
		if moved := must(e.MoveBooking(t.Context(), r))(t); places(moved) != "[A-1 A-2 A-3]" || *moved.Tickets[2].Price != euros(3000) {
			t.Errorf("it has %s, the last for %v", places(moved), moved.Tickets[2].Price)
		}
	}
}
