package features

import (
	"slices"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/proptest/internal/property"
)

type checkin struct {
	id       string
	ticket   *ticket
	undoneAt time.Time
}

// scan presents any code that a ticket ever had, at the door or in the upload of an offline scanner.
func (w *world) scan() {
	t, ok := pick(w, where(w.pickNight().tickets, func(t *ticket) bool { return t.state == valid || len(t.codes) > 0 && property.OneIn(w, 4) }))
	if !ok {
		return
	}
	i := len(t.codes) - 1
	if property.OneIn(w, 2) {
		i = w.Roll(len(t.codes))
	}
	r := engine.CheckinRequest{Ticket: t.codes[i].id, Door: w.inTurn("", "north", "south"), IdempotencyKey: w.unique("key")}
	later := t.codes[i+1:]
	admits := len(later) == 0
	if property.OneIn(w, 2) {
		r.ScannedAt = w.clock.Now().Add(time.Second) // after every change so far
		admits = !slices.ContainsFunc(later, func(c code) bool { return c.reissue })
	}
	var why reasons
	why.add(t.night.cancelled, "cancelled", engine.ErrEventCancelled)
	why.add(t.state != valid || !admits, "ended", engine.ErrTicketEnded)
	why.add(isInside(t), "inside", engine.ErrAlreadyCheckedIn)
	c, ok := send(staff, w, "check-in", (*engine.Engine).CheckIn, r, why)
	if !ok {
		return
	}
	same(c.TicketID, t.id(), "the ticket of a check-in")
	t.checkin, t.door, w.checkins = c.CheckinID, r.Door, append(w.checkins, &checkin{id: c.CheckinID, ticket: t})
	w.saw("check-in", t.order, t)
	if len(later) > 0 {
		w.seen["offline scan of a moved ticket"]++
	}
}

func (w *world) undoCheckin() {
	c, ok := pick(w, where(w.checkins, func(c *checkin) bool { return c.undoneAt.IsZero() }))
	if !ok {
		return
	}
	w.log("undo", c.id)
	must(w.e.UndoCheckin(staff, c.id))
	c.undoneAt, c.ticket.checkin = w.clock.Now(), ""
}

func (w *world) reissue() {
	o, ok := pick(w, where(w.orders, func(o *order) bool { return len(o.with(valid)) > 0 }))
	if !ok {
		return
	}
	tickets := pickSome(w, o.with(valid))
	r := engine.ReissueRequest{BookingID: o.bookingID, IdempotencyKey: w.unique("key")}
	var why reasons
	for _, t := range tickets {
		r.TicketIDs = append(r.TicketIDs, t.id())
		why.add(t.night.cancelled, "cancelled", engine.ErrEventCancelled)
	}
	if b, ok := send(staff, w, "reissue", (*engine.Engine).ReissueTickets, r, why); ok {
		w.issue(tickets, &b, true)
		w.saw("reissue", o, tickets...)
	}
}

func (w *world) nameTicket() {
	t, ok := pick(w, where(w.pickNight().tickets, is(valid)))
	if !ok {
		return
	}
	r := engine.BookingChange{BookingID: t.order.bookingID, IdempotencyKey: w.unique("key")}
	if t.place.isArea() || property.OneIn(w, 2) {
		t.name = w.unique("Guest")
		r.Names = map[string]string{t.id(): t.name}
	} else {
		r.Names = w.nameSeat(t.order, t.night.layout[t.place])
	}
	send(staff, w, "name", (*engine.Engine).ChangeBooking, r, nil)
}
