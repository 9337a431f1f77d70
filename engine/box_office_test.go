package engine_test

import (
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/enginetest"
)

// The tests of this file are about what one part of the box office does to another.

// counter is a box office with the hall of enginetest: seats at 60.00, places in the pit at 30.00, and children's seats at 40.00.
type counter struct {
	*testing.T
	e     *engine.Engine
	clock *enginetest.Clock
	event string
}

func newCounter(t *testing.T, change ...func(*engine.EventSpec)) *counter {
	t.Parallel()
	c := &counter{T: t, clock: enginetest.NewClock(time.Date(2030, 5, 1, 18, 0, 0, 0, time.UTC))}
	c.e = enginetest.Open(t, enginetest.WithClock(c.clock))
	children := func(s *engine.EventSpec) {
		s.AllowGuessable = true
		s.TicketTypes = map[string]map[string]engine.Money{"child": {"seated": euros(4000)}}
	}
	c.event = enginetest.Hall(t, c.e, append(change, children)...)
	return c
}

func (c *counter) sell(r engine.HoldRequest, order engine.OrderDetails) engine.Booking {
	c.Helper()
	r.EventID = c.event
	r.HolderID = "ann"
	h := must(c.e.Hold(c.Context(), r))(c)
	b := must(c.e.Book(c.Context(), engine.BookRequest{HoldID: h.HoldID, PaymentMethod: "sandbox", OrderDetails: order}))(c)
	return awaitMoney(c.T, c.e, b.BookingID, engine.PaymentCaptured)
}

func (c *counter) sellSeats(ids ...string) engine.Booking {
	c.Helper()
	return c.sell(engine.HoldRequest{SeatIDs: ids}, engine.OrderDetails{})
}

func (c *counter) move(b engine.Booking, seats map[string]string) (engine.Booking, error) {
	return c.e.MoveBooking(c.Context(), engine.MoveRequest{
		BookingID: b.BookingID, Seats: seats, PaymentMethod: "sandbox", PaymentOptions: json.RawMessage(`{"method":"sandbox"}`),
	})
}

func (c *counter) change(do func(*engine.EventSpec)) {
	c.Helper()
	must(c.e.ChangeEvent(c.Context(), engine.EventChange{EventID: c.event, Change: func(s *engine.EventSpec) error { do(s); return nil }}))(c)
}

// kept returns how much of a booking's money has not gone back.
func kept(b engine.Booking) int64 {
	if b.Refunded == nil {
		return b.Amount.Amount
	}
	return b.Amount.Amount - b.Refunded.Amount
}

func TestGuestsKeepWhatIsTheirsInAMove(t *testing.T) {
	c := newCounter(t)
	b := c.sell(
		engine.HoldRequest{SeatIDs: []string{"A-1", "A-2"}, Tickets: []engine.TicketRequest{{Type: "child", SeatID: "A-2"}}},
		engine.OrderDetails{OrderReference: "R-1", Names: map[string]string{"A-1": "Ann", "A-2": "Tom"}},
	)
	in := must(c.e.CheckIn(t.Context(), engine.CheckinRequest{Ticket: b.Tickets[1].TicketID, EventID: b.Tickets[1].EventID}))(t)
	if in.Name != "Tom" || in.TicketType != "child" {
		t.Errorf("the door is told %+v", in)
	}
	b = must(c.move(b, map[string]string{"A-1": "A-2", "A-2": "A-3"}))(t) // each moves up by one
	ann, tom := b.Tickets[0], b.Tickets[1]
	if !maps.Equal(b.Names, map[string]string{"A-2": "Ann", "A-3": "Tom"}) || kept(b) != 10000 ||
		ann.TicketType != "" || ann.CheckedInAt != nil || tom.TicketType != "child" || tom.CheckedInAt == nil {
		t.Errorf("after the move: %+v", b)
	}
	wantIs(t, "somebody comes in with the new ticket of who is inside", errOf(c.e.CheckIn(t.Context(), engine.CheckinRequest{Ticket: tom.TicketID, EventID: tom.EventID})), engine.ErrAlreadyCheckedIn)
	var inside *engine.CheckedInError
	if _, err := c.e.GiveBack(t.Context(), engine.ResaleRequest{BookingID: b.BookingID}); !errors.As(err, &inside) || inside.Checkin.SeatID != "A-3" {
		t.Errorf("who is inside gives the ticket back: %v", err)
	}
	list := must(boxoffice.Of(c.e).Guests(t.Context(), boxoffice.GuestQuery{EventID: c.event}))(t).Items
	if len(list) != 2 || list[1].Name != "Tom" || list[1].TicketType != "child" || list[1].OrderReference != "R-1" {
		t.Errorf("the list for the door: %+v", list)
	}
	signed := must(c.e.SignedTickets(t.Context(), b.BookingID))(t)[1]
	if said, err := checkOffline(t, c.e, c.event, signed.Signed); err != nil || said["type"] != "child" {
		t.Errorf("a scanner without a network reads %v, %v", said, err)
	}
	if again := must(c.e.TicketByText(t.Context(), tom.TicketID))(t); again.Signed != signed.Signed {
		t.Errorf("the ticket has two texts:\n%s\n%s", signed.Signed, again.Signed)
	}
}

func TestMovesCostTodaysPrice(t *testing.T) {
	c := newCounter(t, func(s *engine.EventSpec) {
		s.Vouchers = map[string]engine.Voucher{"TEN": {Amount: new(euros(1000))}}
	})
	b := c.sell(engine.HoldRequest{SeatIDs: []string{"A-1"}, Voucher: "ten"}, engine.OrderDetails{})
	c.change(func(s *engine.EventSpec) {
		s.Prices = map[string]engine.Money{"seated": euros(9000), "standing": euros(3500)}
	})
	for _, step := range []struct {
		about, from, to string
		kept            int64
	}{
		{"a seat of the same price", "A-1", "B-1", 5000},
		{"a cheaper place", "B-1", "pit", 2500},
		{"a more expensive seat", "pit", "C-1", 8000},
	} {
		c.clock.Advance(72 * time.Hour) // the checkouts are forgotten
		b = must(c.move(b, map[string]string{step.from: step.to}))(t)
		if kept(b) != step.kept || b.Tickets[0].Price.Amount != step.kept {
			t.Errorf("%s: %d are paid, want %d; the ticket is %+v", step.about, kept(b), step.kept, b.Tickets[0])
		}
	}
	c.clock.Advance(72 * time.Hour)
	b = must(c.e.CancelBooking(t.Context(), engine.CancelRequest{BookingID: b.BookingID}))(t)
	if kept(b) != 0 || b.PaymentStatus != engine.PaymentRefunded {
		t.Errorf("cancelled: %+v", b)
	}
}

func TestMoveBetweenSeatsAndPlacesAtOnce(t *testing.T) {
	c := newCounter(t)
	b := c.sell(engine.HoldRequest{
		SeatIDs: []string{"A-1"}, Areas: []engine.AreaRequest{{AreaID: "pit", Quantity: 2}}, Tickets: []engine.TicketRequest{{Type: "child", SeatID: "A-1"}},
	}, engine.OrderDetails{})
	must(c.e.CheckIn(t.Context(), engine.CheckinRequest{Ticket: b.Tickets[2].TicketID, EventID: b.Tickets[2].EventID}))(t)
	b = must(c.move(b, map[string]string{"A-1": "pit", "pit": "B-1"}))(t) // the child for 30.00, the adult who is outside for 60.00
	if places(b) != "[B-1] pit 2" || kept(b) != 12000 || b.Tickets[0].CheckedInAt != nil || b.Tickets[1].TicketType != "child" || b.Tickets[2].CheckedInAt == nil {
		t.Errorf("%+v", b)
	}
}

func TestSeatThatIsTakenBackAfterAMoveKeepsItsPrice(t *testing.T) {
	c := newCounter(t)
	b := c.sell(engine.HoldRequest{SeatIDs: []string{"A-1", "A-2"}, Tickets: []engine.TicketRequest{{Type: "child", SeatID: "A-1"}}}, engine.OrderDetails{})
	must(c.e.GiveBack(t.Context(), engine.ResaleRequest{BookingID: b.BookingID, SeatIDs: []string{"A-1"}}))(t)
	must(c.move(b, map[string]string{"A-2": "B-2"}))(t)
	must(c.e.TakeBack(t.Context(), engine.ResaleRequest{BookingID: b.BookingID}))(t)
	if now := must(c.e.BookingByID(t.Context(), b.BookingID))(t); *now.Tickets[0].Price != *b.Tickets[0].Price || now.Tickets[0].TicketType != "child" {
		t.Errorf("the ticket was %+v, and is %+v", b.Tickets[0], now.Tickets[0])
	}
	b = must(c.e.CancelBooking(t.Context(), engine.CancelRequest{BookingID: b.BookingID, SeatIDs: []string{"A-1"}}))(t)
	if kept(b) != 6000 {
		t.Errorf("%d are kept for one adult", kept(b))
	}
}

func TestLastSeatIsCancelledWhileOthersAreForResale(t *testing.T) {
	c := newCounter(t)
	b := c.sellSeats("A-1", "A-2")
	must(c.e.GiveBack(t.Context(), engine.ResaleRequest{BookingID: b.BookingID, SeatIDs: []string{"A-2"}}))(t)
	b = must(c.e.CancelBooking(t.Context(), engine.CancelRequest{BookingID: b.BookingID, SeatIDs: []string{"A-1"}}))(t)
	if b.Status != engine.BookingBooked || kept(b) != 6000 {
		t.Errorf("nobody has bought A-2, and the booking is %+v", b)
	}
	b = must(c.e.CancelBooking(t.Context(), engine.CancelRequest{BookingID: b.BookingID}))(t)
	if r := must(c.e.Resale(t.Context(), b.BookingID))(t); kept(b) != 0 || r.Items[0].Status != engine.ResaleCancelled {
		t.Errorf("the whole booking was cancelled: %+v, %+v", b, r)
	}
}

func TestHoldKeepsThePriceOfItsChannel(t *testing.T) {
	c := newCounter(t, func(s *engine.EventSpec) {
		s.ChannelPrices = map[string]engine.ChannelPrices{"club": {Prices: map[string]engine.Money{"seated": euros(1000)}}}
	})
	must(c.e.Block(t.Context(), engine.BlockRequest{EventID: c.event, SeatIDs: []string{"A-1", "A-2"}, Channel: "club", ChannelKey: "open sesame"}))(t)
	b := c.sell(engine.HoldRequest{SeatIDs: []string{"A-1", "A-2", "A-3"}, ChannelKey: "open sesame"}, engine.OrderDetails{})
	c.change(func(s *engine.EventSpec) { delete(s.Channels, "club") })
	b = must(c.e.CancelBooking(t.Context(), engine.CancelRequest{BookingID: b.BookingID, SeatIDs: []string{"A-2"}}))(t)
	if kept(b) != 7000 {
		t.Errorf("%d are kept for one seat of the club and another", kept(b))
	}
}

func TestCancelledEventCountsEachBookingOnce(t *testing.T) {
	c := newCounter(t)
	upgraded := c.sell(engine.HoldRequest{Areas: []engine.AreaRequest{{AreaID: "pit", Quantity: 1}}}, engine.OrderDetails{})
	upgraded = must(c.move(upgraded, map[string]string{"pit": "A-1"}))(t)
	paid := euros(2000)
	old := engine.ImportItem{EventID: c.event, SeatIDs: []string{"B-1"}, Amount: &paid, OrderReference: "old"}
	imported := must(c.e.ImportBookings(t.Context(), engine.ImportRequest{Items: []engine.ImportItem{old}}))(t)[0]

	must(c.e.CancelEvent(t.Context(), engine.EventCancellation{EventID: c.event, Reason: "storm", KeepBookings: true}))(t)
	_, atDoor := c.e.CheckIn(t.Context(), engine.CheckinRequest{Ticket: upgraded.Tickets[0].TicketID, EventID: upgraded.Tickets[0].EventID})
	_, moved := c.move(upgraded, map[string]string{"A-1": "A-2"})
	_, grown := c.e.ChangeChart(t.Context(), engine.ChartChange{EventID: c.event, ChartID: "hall"})
	old.SeatIDs = []string{"B-2"}
	old.OrderReference = "older"
	late := must(c.e.ImportBookings(t.Context(), engine.ImportRequest{Items: []engine.ImportItem{old}}))(t)[0]
	for what, err := range map[string]error{"a check-in": atDoor, "a move": moved, "another chart": grown, "an import": late.Err} {
		if !errors.Is(err, engine.ErrEventCancelled) {
			t.Errorf("%s after the cancellation: %v", what, err)
		}
	}

	must(c.e.CancelEvent(t.Context(), engine.EventCancellation{EventID: c.event, Reason: "storm"}))(t)
	awaitMoney(t, c.e, upgraded.BookingID, engine.PaymentRefunded)
	if r := must(c.e.Event(t.Context(), c.event))(t).Refunds; *r != (engine.RefundCounts{Total: 1, Done: 1, Owed: 1}) {
		t.Errorf("the refunds are %+v", *r)
	}
	if b := must(c.e.BookingByID(t.Context(), imported.BookingID))(t); b.ToReturn == nil || *b.ToReturn != paid || b.Refunded != nil {
		t.Errorf("the imported booking is %+v", b)
	}
}

// withTables gives the hall a chart in which rows A and B are sold whole, and that lacks some seats.
func (c *counter) withTables(without ...string) error {
	c.Helper()
	doc, _, err := c.e.Chart(c.Context(), "hall", "")
	plan := must(chart.Decode(must(doc, err)(c)))(c)
	rows := plan.Sections[0].Rows
	rows[0].Whole = true
	rows[1].Whole = true
	rows[2].Seats = slices.DeleteFunc(rows[2].Seats, func(s chart.Seat) bool { return slices.Contains(without, s.SeatID) })
	putChart(c, c.e, "tables", plan)
	_, err = c.e.ChangeChart(c.Context(), engine.ChartChange{EventID: c.event, ChartID: "tables"})
	return err
}

func TestTablesStayWhole(t *testing.T) {
	c := newCounter(t)
	noError(t, c.withTables())
	table, single := c.sellSeats(seatsOf("A", 1, 10)...), c.sellSeats("C-1")
	_, err := c.move(single, map[string]string{"C-1": "B-1"})
	wantInvalid(t, "a move to one seat of a table", err, "seats")
	_, err = c.move(table, map[string]string{"A-1": "C-2"})
	wantInvalid(t, "a move from one seat of a table", err, "seats")
	_, err = c.e.GiveBack(t.Context(), engine.ResaleRequest{BookingID: table.BookingID, SeatIDs: []string{"A-1"}})
	wantInvalid(t, "one seat of a table for resale", err, "seat_ids")
	_, err = c.e.CancelBooking(t.Context(), engine.CancelRequest{BookingID: table.BookingID, SeatIDs: []string{"A-1"}})
	wantInvalid(t, "one seat of a table cancelled", err, "seat_ids")
	all := make(map[string]string)
	for i, id := range seatsOf("B", 1, 10) {
		all[table.SeatIDs[i]] = id
	}
	must(c.move(table, all))(t)
	must(c.e.GiveBack(t.Context(), engine.ResaleRequest{BookingID: table.BookingID}))(t)
	_, err = c.e.TakeBack(t.Context(), engine.ResaleRequest{BookingID: table.BookingID, SeatIDs: []string{"B-1"}})
	wantInvalid(t, "one seat of a table taken back", err, "seat_ids")
}

func TestSeatForResaleStaysInTheChart(t *testing.T) {
	c := newCounter(t)
	must(c.e.GiveBack(t.Context(), engine.ResaleRequest{BookingID: c.sellSeats("C-10").BookingID}))(t)
	var needed *engine.SeatsUnavailableError
	if err := c.withTables("C-10"); !errors.As(err, &needed) || needed.Conflicts[0].SeatID != "C-10" {
		t.Errorf("a chart without it: %v", err)
	}
}

// A booking gives up the last place of an area first. Callers who cancel at the same time must not all take it for theirs.
func TestPlacesCancelledAtOnceRefundWhatEachCost(t *testing.T) {
	t.Parallel()
	e, id, _ := hall(t)
	must(change(t, e, id, func(s *engine.EventSpec) {
		s.TicketTypes = map[string]map[string]engine.Money{"child": {"standing": euros(100)}, "member": {"standing": euros(1000)}}
	}))(t)
	for range 10 {
		h := must(e.Hold(t.Context(), engine.HoldRequest{
			EventID: id, HolderID: "ann", Areas: []engine.AreaRequest{{AreaID: "pit", Quantity: 3}},
			Tickets: []engine.TicketRequest{{Type: "child"}, {Type: "member"}},
		}))(t)
		b := book(t, e, h)
		awaitMoney(t, e, b.BookingID, engine.PaymentCaptured)
		var callers errgroup.Group
		for range 2 {
			callers.Go(func() error {
				_, err := e.CancelBooking(t.Context(), engine.CancelRequest{BookingID: b.BookingID, Areas: []engine.AreaRequest{{AreaID: "pit", Quantity: 1}}, IdempotencyKey: newKey()})
				return err
			})
		}
		noError(t, callers.Wait())
		b = awaitMoney(t, e, b.BookingID, engine.PaymentCaptured)
		if kept := b.Amount.Amount - b.Refunded.Amount; len(b.Tickets) != 1 || kept != b.Tickets[0].Price.Amount {
			t.Fatalf("%d cents stay paid for the tickets %+v", kept, b.Tickets)
		}
		must(e.CancelBooking(t.Context(), engine.CancelRequest{BookingID: b.BookingID}))(t)
	}
}
