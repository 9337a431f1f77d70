package engine_test

import (
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/enginetest"
)

// groupStay is a booking of so many rooms that a few changes fill a night's list of tickets.
type groupStay struct {
	hotelStay
	rooms  int
	issued map[string]bool // the ids of all tickets that the booking has had
	valid  map[string]bool
}

func sellGroup(t *testing.T, rooms, lastNight int, voucher string) *groupStay {
	c := openCorridor(t, rooms, 3)
	n := &inn{Engine: c.Engine, t: t, ids: c.nights}
	r := engine.HoldRequest{EventID: n.ids[0], Through: n.ids[lastNight], Voucher: voucher}
	for room := range rooms {
		r.SeatIDs = append(r.SeatIDs, strconv.Itoa(room))
	}
	for _, id := range n.ids {
		mustChange(t, n.Engine, id, func(s *engine.EventSpec) { withStayVouchers(0, s) })
	}
	g := &groupStay{hotelStay: n.sell(r), rooms: rooms, issued: make(map[string]bool)}
	g.noteTickets()
	t.Cleanup(func() { noError(t, enginetest.Check(n.Engine)) })
	return g
}

// noteTickets reads the booking, and checks that no id has come back after it had ended.
func (g *groupStay) noteTickets() engine.Booking {
	g.t.Helper()
	b := g.read()
	valid := make(map[string]bool)
	for _, ticket := range b.Tickets {
		if g.issued[ticket.TicketID] && !g.valid[ticket.TicketID] {
			g.t.Fatalf("the id %s is used again", ticket.TicketID)
		}
		g.issued[ticket.TicketID] = true
		valid[ticket.TicketID] = true
	}
	g.valid = valid
	return b
}

func (g *groupStay) change(r engine.MoveRequest) engine.Booking {
	g.t.Helper()
	r.BookingID = g.id
	r.PaymentMethod = "sandbox"
	must(g.MoveBooking(g.t.Context(), r))(g.t)
	return g.noteTickets()
}

// isEnded checks that a door refuses a code, also after an offline scan.
func (g *groupStay) isEnded(code string, night int) {
	g.t.Helper()
	for _, at := range []time.Time{{}, firstNight} {
		_, err := g.CheckIn(g.t.Context(), engine.CheckinRequest{Ticket: code, EventID: g.ids[night], ScannedAt: at})
		wantIs(g.t, "an old code", err, engine.ErrTicketEnded)
	}
}

func TestStayDropsAndAddsANightWithoutEnd(t *testing.T) {
	t.Parallel()
	g := sellGroup(t, 400, 1, "")
	names := pairs{}
	for _, ticket := range g.read().Tickets[:g.rooms] {
		names[ticket.TicketID] = "Guest of " + ticket.SeatID
	}
	must(g.ChangeBooking(t.Context(), engine.BookingChange{BookingID: g.id, Names: names}))(t)
	office := boxoffice.Of(g.Engine)
	oldPass := must(office.Passes(t.Context(), g.id))(t)[0]
	must(office.ReissueTickets(t.Context(), boxoffice.ReissueRequest{BookingID: g.id}))(t)

	var earlier []string
	var last engine.Ticket
	for range 13 {
		g.change(g.nights(-1, 0))
		last = g.change(g.nights(-1, 1)).Tickets[g.rooms]
		g.same("the name on the added night", last.Name, "Guest of "+last.SeatID)
		earlier = append(earlier, last.TicketID)
	}
	for _, id := range earlier[:len(earlier)-1] {
		g.isEnded(id, 1)
	}
	g.isEnded(oldPass.Signed, 1)
	noError(t, g.scan(must(office.Passes(t.Context(), g.id))(t)[1], 1))
	noError(t, errOf(g.CheckIn(t.Context(), engine.CheckinRequest{Ticket: last.TicketID, EventID: g.ids[1]})))
	g.costs(2 * 400 * 100_00)
}

// costs checks the booking's net money, and that the reports agree.
func (g *groupStay) costs(net int64) {
	g.t.Helper()
	var places []string
	for _, ticket := range g.read().Tickets {
		places = append(places, strconv.Itoa(slices.Index(g.ids, ticket.EventID))+":"+ticket.SeatID)
	}
	g.has(strings.Join(places, " "), net)
}

func TestTicketsAreExchangedBackAndForthWithoutEnd(t *testing.T) {
	t.Parallel()
	g := sellGroup(t, 500, 0, "GIFT")
	g.change(g.nights(-1, 1)) // these tickets were not sold, and their successors depend on them
	net := g.read().Ledger.Net
	for range 8 {
		g.change(engine.MoveRequest{EventIDs: g.ids[1:2], EventID: g.ids[2]})
		g.change(engine.MoveRequest{EventIDs: g.ids[2:3], EventID: g.ids[1]})
	}
	g.costs(net)
}

func TestCancelledNightWithAPercentageIsAddedWithoutEnd(t *testing.T) {
	t.Parallel()
	g := sellGroup(t, 500, 0, "HALF")
	for range 6 {
		g.change(g.nights(-1, 1))
		g.cancel(1)
	}
	g.costs(500 * 50_00)
}

func TestFullListOfTicketsBlamesTheBooking(t *testing.T) {
	t.Parallel()
	g := sellGroup(t, 500, 0, "")
	for range 4 { // a ticket that was used is never forgotten
		used := g.change(g.nights(-1, 1)).Tickets[g.rooms+250]
		must(g.CheckIn(t.Context(), engine.CheckinRequest{Ticket: used.TicketID, EventID: g.ids[1]}))(t)
		g.cancel(1)
	}
	err := g.refuses(g.nights(-1, 1))
	wantIs(t, "the extension", err, engine.ErrBookingExhausted)
	if err != nil && !strings.Contains(err.Error(), g.id) {
		t.Errorf("the refusal does not name the booking: %v", err)
	}
}
