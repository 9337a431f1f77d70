package engine_test

import (
	"encoding/json"
	"errors"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
)

// ticketHall is an event with seats at 60.00 and places in the pit at 30.00. Children pay 20.00 and 5.00.
type ticketHall struct {
	*testing.T
	e     *engine.Engine
	event string
}

var sandboxOptions = json.RawMessage(`{"method":"sandbox"}`)

func newTicketHall(t *testing.T, change ...func(*engine.EventSpec)) *ticketHall {
	t.Parallel()
	e := enginetest.Open(t)
	children := func(s *engine.EventSpec) {
		s.AllowGuessable = true
		s.TicketTypes = map[string]map[string]engine.Money{"child": {"seated": euros(2000), "standing": euros(500)}}
	}
	return &ticketHall{t, e, enginetest.Hall(t, e, append([]func(*engine.EventSpec){children}, change...)...)}
}

func (h *ticketHall) want(what string, err, want error) {
	h.Helper()
	if !errors.Is(err, want) {
		h.Errorf("%s: %v, want %v", what, err, want)
	}
}

func namedSeats(ids ...string) engine.HoldRequest { return engine.HoldRequest{SeatIDs: ids} }

// familyInPit is two adults and, last, a child in the pit.
var familyInPit = engine.HoldRequest{Areas: pit(3), Tickets: []engine.TicketRequest{{AreaID: "pit", Type: "child"}}}

// buy returns a booking of Ada's whose payment is captured.
func (h *ticketHall) buy(r engine.HoldRequest, names ...map[string]string) engine.Booking {
	h.Helper()
	r.EventID = h.event
	r.HolderID = "ada"
	held := must(h.e.Hold(h.Context(), r))(h)
	book := engine.BookRequest{HoldID: held.HoldID, PaymentMethod: "sandbox", PaymentOptions: sandboxOptions}
	if len(names) > 0 {
		book.Names = names[0]
	}
	return h.read(must(h.e.Book(h.Context(), book))(h))
}

// read returns a booking once its payments and refunds are done.
func (h *ticketHall) read(b engine.Booking) engine.Booking {
	h.Helper()
	enginetest.Drain(h, h.e)
	return must(h.e.BookingByID(h.Context(), b.BookingID))(h)
}

// move changes tickets, and pays the difference if there is one.
func (h *ticketHall) move(b engine.Booking, to, types map[string]string) engine.Booking {
	h.Helper()
	r := engine.MoveRequest{BookingID: b.BookingID, Seats: to, TicketTypes: types, PaymentMethod: "sandbox", PaymentOptions: sandboxOptions}
	return h.read(must(h.e.MoveBooking(h.Context(), r))(h))
}

func (h *ticketHall) scan(t engine.Ticket) error {
	return errOf(h.e.CheckIn(h.Context(), engine.CheckinRequest{Ticket: t.TicketID, EventID: t.EventID}))
}

type pairs = map[string]string
