package engine_test

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/enginetest"
)

func (c *counter) giveBack(b engine.Booking, seats ...string) error {
	return errOf(c.e.GiveBack(c.Context(), engine.ResaleRequest{BookingID: b.BookingID, SeatIDs: seats}))
}

// wantResale compares Event.ResaleClosed, and checks that it predicts what happens to a listing of one of a booking's seats.
func (c *counter) wantResale(when string, b engine.Booking, seat string, closed bool) {
	c.Helper()
	shown := readCounts(c, c.e, c.event).ResaleClosed
	err := c.giveBack(b, seat)
	if shown != closed || errors.Is(err, engine.ErrResaleClosed) != closed || !closed && err != nil {
		c.Fatalf("%s: resale_closed is %v, and a listing gets %v; want closed: %v", when, shown, err, closed)
	}
}

func TestResaleThatIsTurnedOffKeepsItsListings(t *testing.T) {
	c := newCounter(t)
	b := c.sellSeats("A-1", "A-2", "A-3")
	first := engine.ResaleRequest{BookingID: b.BookingID, SeatIDs: []string{"A-1", "A-2"}, IdempotencyKey: "first"}
	must(c.e.GiveBack(t.Context(), first))(t)

	c.change(func(s *engine.EventSpec) { s.Resale = engine.ResaleOff })
	c.wantResale("off", b, "A-3", true)
	must(c.e.GiveBack(t.Context(), first))(t) // a retry gets its first result
	must(c.e.TakeBack(t.Context(), engine.ResaleRequest{BookingID: b.BookingID, SeatIDs: []string{"A-2"}}))(t)
	c.sellSeats("A-1")
	enginetest.Drain(t, c.e)
	if got := must(c.e.BookingByID(t.Context(), b.BookingID))(t).Ledger.Refunded; got != 6000 {
		t.Errorf("%d is refunded for the seat that was listed before, want 6000", got)
	}

	forced := engine.ResaleRequest{BookingID: b.BookingID, SeatIDs: []string{"A-3"}, Override: true}
	wantRefusal(t, "a buyer's override", errOf(c.e.GiveBack(asBuyer(t, "ann"), forced)), engine.ErrResaleClosed)
	if warnings := must(c.e.GiveBack(t.Context(), forced))(t).Warnings; len(warnings) != 1 || warnings[0].Where != "resale" {
		t.Errorf("an override by staff has the warnings %v, want one about resale", warnings)
	}
	c.change(func(s *engine.EventSpec) { s.Resale = engine.ResaleAlways })
	c.wantResale("always", b, "A-2", false)
}

func TestResaleOnlyWhenSoldOut(t *testing.T) {
	c := newCounter(t, func(s *engine.EventSpec) {
		s.Resale = engine.ResaleWhenSoldOut
		s.Channels = map[string]engine.Channel{"press": {Key: "extra extra", SeatIDs: []string{"C-1"}}}
	})
	block := func(r engine.BlockRequest) {
		r.EventID = c.event
		r.Reason = "camera"
		must(c.e.Block(t.Context(), r))(t)
	}
	cancel := func(b engine.Booking, areas []engine.AreaRequest) {
		must(c.e.CancelBooking(t.Context(), engine.CancelRequest{BookingID: b.BookingID, Areas: areas, IdempotencyKey: newKey()}))(t)
	}
	block(engine.BlockRequest{SeatIDs: strings.Fields("B-1 B-2 B-3 B-4 B-5 B-6 B-7 B-8 B-9 B-10 C-3 C-4 C-5 C-6 C-7 C-8 C-9 C-10"), Areas: inPit(90), IdempotencyKey: newKey()})
	b := c.sellSeats(strings.Fields("A-1 A-2 A-3 A-4 A-5 A-6 A-7 A-8 A-9 A-10")...)
	other := c.sellSeats("C-2")
	c.wantResale("places are left", b, "A-1", true)

	claim(t, c.e, engine.HoldRequest{EventID: c.event, Areas: inPit(10)})
	c.wantResale("the last places are only held", b, "A-1", true)
	c.clock.Advance(time.Hour)
	standing := c.sell(engine.HoldRequest{Areas: inPit(10)}, engine.OrderDetails{})
	c.wantResale("only blocks and a channel are left", b, "A-1", false)
	c.wantResale("a listed seat is free", b, "A-2", false)

	claim(t, c.e, engine.HoldRequest{EventID: c.event, SeatIDs: []string{"A-1"}})
	must(c.e.GiveBack(t.Context(), engine.ResaleRequest{BookingID: standing.BookingID, Areas: inPit(2), IdempotencyKey: newKey()}))(t)
	c.wantResale("a listed seat is held, and listed places are free", b, "A-3", false)

	cancel(standing, inPit(1))
	c.wantResale("a place has come back", b, "A-4", true)
	c.sell(engine.HoldRequest{Areas: inPit(1)}, engine.OrderDetails{})
	c.wantResale("that place is sold again", b, "A-4", false)

	block(engine.BlockRequest{SeatIDs: []string{"A-4"}})
	if err := c.giveBack(other); err != nil {
		t.Fatal(err)
	}
	cancel(other, nil)
	c.wantResale("the listed seat of a cancelled booking is the organizer's", b, "A-5", true)

	c.change(func(s *engine.EventSpec) { s.OffsaleAt = new(c.clock.Now().Add(time.Minute)) })
	c.clock.Advance(time.Hour)
	wantIs(t, "a listing after the sale", c.giveBack(b, "A-5"), engine.ErrSaleOver)
}

func TestEachNightHasItsOwnResaleSetting(t *testing.T) {
	t.Parallel()
	h := newNightsHouse(t, engine.Config{}, 2, "A-1")
	mustChange(t, h.e, h.ids[1], func(s *engine.EventSpec) { s.Resale = engine.ResaleOff })
	giveBack := func(nights ...string) error {
		return errOf(h.e.GiveBack(t.Context(), engine.ResaleRequest{BookingID: h.b.BookingID, EventIDs: nights}))
	}
	wantRefusal(t, "all nights", giveBack(), engine.ErrResaleClosed)
	wantRefusal(t, "the second night", giveBack(h.ids[1]), engine.ErrResaleClosed)
	wantIs(t, "the first night", giveBack(h.ids[0]), nil)

	var closed []bool
	for _, night := range must(boxoffice.Of(h.e).Calendar(t.Context(), boxoffice.CalendarQuery{EventID: h.ids[0]}))(t).Items {
		closed = append(closed, night.ResaleClosed)
	}
	if want := []bool{false, true, false}; !slices.Equal(closed, want) {
		t.Errorf("the calendar has resale_closed %v, want %v", closed, want)
	}
}

// TestListingsNameANightThatWasCancelledAlone has a booking of one night of a series. Cancelling that night makes it a booking of nights.
func TestListingsNameANightThatWasCancelledAlone(t *testing.T) {
	t.Parallel()
	h := newNightsHouse(t, engine.Config{}, 2, "A-1")
	ctx := t.Context()
	night := h.ids[0]
	hold := must(h.e.Hold(ctx, engine.HoldRequest{EventID: night, SeatIDs: []string{"A-2", "A-3"}, HolderID: "bob"}))(t)
	id := must(h.e.Book(ctx, engine.BookRequest{HoldID: hold.HoldID, PaymentMethod: "sandbox"}))(t).BookingID

	listed := must(h.e.GiveBack(ctx, engine.ResaleRequest{BookingID: id, SeatIDs: []string{"A-2"}}))(t)
	if got := listed.Items[0].EventID; got != "" {
		t.Errorf("the listing of an ordinary booking names the event %q", got)
	}
	must(h.e.CancelBooking(ctx, engine.CancelRequest{BookingID: id, EventIDs: []string{night}}))(t)
	if got := must(h.e.Resale(ctx, id))(t).Items[0].EventID; got != night {
		t.Errorf("the listing names the event %q, want %q", got, night)
	}
}
