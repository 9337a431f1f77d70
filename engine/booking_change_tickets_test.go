package engine_test

import (
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/enginetest"
)

func TestCountTakesUnusedTickets(t *testing.T) {
	h := newTicketHall(t)
	b := h.buy(engine.HoldRequest{Areas: pit(4)})
	h.want("the last ticket", h.scan(b.Tickets[3]), nil)
	must(h.e.CancelBooking(t.Context(), engine.CancelRequest{BookingID: b.BookingID, Areas: pit(1), IdempotencyKey: newKey()}))(h)
	listed := must(h.e.GiveBack(t.Context(), engine.ResaleRequest{BookingID: b.BookingID, Areas: pit(1), IdempotencyKey: newKey()}))(h)
	moved := h.move(b, pairs{"pit": "A-1"}, nil)
	if listed.Items[0].TicketID != b.Tickets[1].TicketID || moved.Tickets[0].CheckedInAt != nil || moved.Tickets[1].TicketID != b.Tickets[3].TicketID {
		t.Errorf("listed %+v, and has %+v", listed, moved.Tickets)
	}
	for _, ended := range b.Tickets[:3] {
		h.want("an ended ticket", h.scan(ended), engine.ErrTicketEnded)
	}
	h.want("resale of the used one", errOf(h.e.GiveBack(t.Context(), engine.ResaleRequest{BookingID: b.BookingID, Areas: pit(1), IdempotencyKey: newKey()})), engine.ErrAlreadyCheckedIn)
}

func TestStandingTicketsAreIndividuals(t *testing.T) {
	h := newTicketHall(t)
	for what, name := range map[string]func(engine.Booking) engine.CancelRequest{
		"by id": func(b engine.Booking) engine.CancelRequest {
			return engine.CancelRequest{TicketIDs: []string{b.Tickets[1].TicketID}}
		},
		"by type": func(engine.Booking) engine.CancelRequest {
			return engine.CancelRequest{Tickets: []engine.TicketRequest{{AreaID: "pit"}}, IdempotencyKey: newKey()}
		},
	} {
		b := h.buy(familyInPit, pairs{"pit#1": "Ada", "pit#2": "Bo", "pit#3": "Cy"})
		r := name(b)
		r.BookingID = b.BookingID
		left := h.read(must(h.e.CancelBooking(t.Context(), r))(h))
		child := left.Tickets[1]
		if left.Refunded.Amount != 3000 || child.TicketID != b.Tickets[2].TicketID || child.TicketType != "child" || child.Name != "Cy" || len(left.Names) != 2 {
			t.Errorf("%s: %+v", what, left)
		}
		h.want("again", errOf(h.e.CancelBooking(t.Context(), engine.CancelRequest{BookingID: b.BookingID, TicketIDs: []string{b.Tickets[1].TicketID}})), engine.ErrTicketEnded)
		must(h.e.ChangeBooking(t.Context(), engine.BookingChange{BookingID: b.BookingID, Names: pairs{child.TicketID: "Di"}}))(h)
		in := must(h.e.CheckIn(t.Context(), engine.CheckinRequest{Ticket: child.TicketID, EventID: child.EventID}))(h)
		if in.Name != "Di" || in.TicketType != "child" {
			t.Errorf("%s: the door sees %+v", what, in)
		}
	}
	var attendees []boxoffice.Guest
	for q := (boxoffice.GuestQuery{EventID: h.event, Limit: 1}); ; {
		page := must(boxoffice.Of(h.e).Guests(t.Context(), q))(h)
		attendees = append(attendees, page.Items...)
		q.After = page.Next
		if page.Next == "" {
			break
		}
	}
	if len(attendees) != 4 || attendees[1].Name != "Di" || attendees[1].CheckedInAt == nil || attendees[2].Name != "Ada" {
		t.Errorf("the door list: %+v", attendees)
	}
}

func TestEndedTicketsStayEnded(t *testing.T) {
	h := newTicketHall(t)
	b := h.buy(namedSeats("A-1", "A-2"))
	h.move(b, pairs{"A-1": "A-3"}, nil)
	h.move(b, pairs{"A-3": "A-1"}, nil)
	h.want("after moving back", h.scan(b.Tickets[0]), engine.ErrTicketEnded)

	seller := h.buy(namedSeats("A-5", "A-6"))
	must(h.e.GiveBack(t.Context(), engine.ResaleRequest{BookingID: seller.BookingID, SeatIDs: []string{"A-5"}}))(h)
	buyer := awaitMoney(t, h.e, h.buy(namedSeats("A-5")).BookingID, engine.PaymentCaptured)
	must(h.e.CancelBooking(t.Context(), engine.CancelRequest{BookingID: buyer.BookingID}))(h)
	h.move(seller, pairs{"A-6": "A-5"}, nil)
	h.want("a resold ticket whose seat the booking has again", h.scan(seller.Tickets[0]), engine.ErrTicketEnded)

	now := h.read(b).Tickets
	first := engine.CheckinRequest{Ticket: now[0].TicketID, EventID: now[0].EventID, IdempotencyKey: "scan"}
	in := must(h.e.CheckIn(t.Context(), first))(h)
	h.move(b, pairs{"A-1": "A-3"}, nil)
	moved := h.move(b, pairs{"A-2": "A-1"}, nil)
	h.want("a used id whose seat another ticket has", h.scan(now[0]), engine.ErrTicketEnded)
	h.want("its successor", h.scan(moved.Tickets[1]), engine.ErrAlreadyCheckedIn)
	h.want("the other ticket", h.scan(moved.Tickets[0]), nil)
	if again := must(h.e.CheckIn(t.Context(), first))(h); again.CheckinID != in.CheckinID {
		t.Errorf("the retry of the first scan: %+v, want %+v", again, in)
	}
}

// TestPrintedTicketsSurviveResale: a listing only suspends a ticket. Shops do not send it again when the buyer takes it back.
func TestPrintedTicketsSurviveResale(t *testing.T) {
	h := newTicketHall(t)
	b := h.buy(engine.HoldRequest{SeatIDs: []string{"A-1"}, Areas: pit(3)})
	seat := b.Tickets[0]
	cancelled := b.Tickets[2]
	place := b.Tickets[3]
	must(h.e.GiveBack(t.Context(), engine.ResaleRequest{BookingID: b.BookingID, TicketIDs: []string{seat.TicketID, place.TicketID}}))(h)
	h.want("while it is listed", h.scan(seat), engine.ErrTicketEnded)
	must(h.e.CancelBooking(t.Context(), engine.CancelRequest{BookingID: b.BookingID, Areas: pit(1), IdempotencyKey: newKey()}))(h)
	must(h.e.TakeBack(t.Context(), engine.ResaleRequest{BookingID: b.BookingID}))(h)
	h.want("the seat", h.scan(seat), nil)
	h.want("the standing place", h.scan(place), nil)
	h.want("the place that was cancelled meanwhile", h.scan(cancelled), engine.ErrTicketEnded)
}

func TestOfflineScanCountsForTheSuccessor(t *testing.T) {
	h := newTicketHall(t)
	b := h.buy(namedSeats("A-1", "A-2"))
	moved := h.move(b, pairs{"A-1": "A-3"}, nil)
	in := must(h.e.CheckIn(t.Context(), engine.CheckinRequest{Ticket: b.Tickets[0].TicketID, EventID: b.Tickets[0].EventID, ScannedAt: time.Now()}))(h)
	if in.SeatID != "A-3" || in.TicketID != moved.Tickets[1].TicketID {
		t.Errorf("%+v", in)
	}
	h.want("the new ticket", h.scan(moved.Tickets[1]), engine.ErrAlreadyCheckedIn)
}

func TestReissue(t *testing.T) {
	h := newTicketHall(t)
	b := h.buy(namedSeats("A-1", "A-2", "A-3"), pairs{"A-1": "Ada"})
	r := boxoffice.ReissueRequest{BookingID: b.BookingID, TicketIDs: []string{b.Tickets[0].TicketID, b.Tickets[1].TicketID}, IdempotencyKey: "lost"}
	next := must(boxoffice.Of(h.e).ReissueTickets(t.Context(), r))(h)
	again := must(boxoffice.Of(h.e).ReissueTickets(t.Context(), r))(h)
	if got := next.Tickets[0]; got.TicketID != again.Tickets[0].TicketID || got.Name != "Ada" || next.Tickets[2].TicketID != b.Tickets[2].TicketID {
		t.Errorf("%+v, and repeated %+v", next.Tickets, again.Tickets)
	}
	offline := func(old engine.Ticket, after time.Duration) error {
		return errOf(h.e.CheckIn(t.Context(), engine.CheckinRequest{Ticket: old.TicketID, EventID: old.EventID, ScannedAt: time.Now().Add(after)}))
	}
	h.want("the old id", h.scan(b.Tickets[0]), engine.ErrTicketEnded)
	h.want("the finder of the phone, at an offline door", offline(b.Tickets[0], 30*time.Second), engine.ErrTicketEnded)
	h.want("its owner", h.scan(next.Tickets[0]), nil)
	h.want("an offline scan from before the reissue", offline(b.Tickets[1], -time.Hour), nil)
	h.want("that ticket's new id", h.scan(next.Tickets[1]), engine.ErrAlreadyCheckedIn)
}

// TestReissueOfSeveralNights: a request that one night rejects changes none, and a cancelled night does not stop the others.
func TestReissueOfSeveralNights(t *testing.T) {
	h := newTicketHall(t)
	later := enginetest.Hall(t, h.e, func(s *engine.EventSpec) { s.ShowTime = "22:00" })
	held := must(h.e.Hold(t.Context(), engine.HoldRequest{HolderID: "ada", Items: []engine.ItemRequest{
		{EventID: h.event, SeatIDs: []string{"A-1"}}, {EventID: later, SeatIDs: []string{"A-1"}},
	}}))(h)
	b := h.read(must(h.e.Book(t.Context(), engine.BookRequest{HoldID: held.HoldID, PaymentMethod: "sandbox"}))(h))
	reissue := func(ids ...string) (engine.Booking, error) {
		return boxoffice.Of(h.e).ReissueTickets(t.Context(), boxoffice.ReissueRequest{BookingID: b.BookingID, TicketIDs: ids})
	}
	next := must(reissue(b.Tickets[1].TicketID))(h)
	h.want("with an outdated id", errOf(reissue(b.Tickets[0].TicketID, b.Tickets[1].TicketID)), engine.ErrTicketEnded)
	h.want("the first night's ticket", h.scan(b.Tickets[0]), nil)

	must(h.e.CancelEvent(t.Context(), engine.EventCancellation{EventID: h.event, Reason: "storm", KeepBookings: true}))(h)
	last := must(reissue())(h)
	h.want("the second night's old id", h.scan(next.Tickets[1]), engine.ErrTicketEnded)
	h.want("its new one", h.scan(last.Tickets[1]), nil)
}
