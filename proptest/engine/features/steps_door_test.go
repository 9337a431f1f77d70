package features

import (
	"slices"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/proptest/internal/property"
)

type checkin struct {
	id       string
	ticket   *ticket
	undoneAt time.Time
}

func (w *world) scan() {
	t, ok := pick(w, where(w.pickNight().tickets, func(t *ticket) bool { return t.state == valid || len(t.codes) > 0 && property.OneIn(w, 4) }))
	if ok {
		w.scanTicket(t)
	}
}

// scanTicket presents any code or pass that a ticket ever had, at the door or in the upload of an offline scanner.
func (w *world) scanTicket(t *ticket) {
	i := len(t.codes) - 1
	if property.OneIn(w, 2) {
		i = w.Roll(len(t.codes))
	}
	r := engine.CheckinRequest{Ticket: t.codes[i].id, EventID: t.night.id, Door: w.inTurn("", "north", "south"), IdempotencyKey: w.unique("key")}
	later := t.codes[i+1:]
	admits := len(later) == 0
	if property.OneIn(w, 2) {
		r.ScannedAt = w.clock.Now().Add(time.Second) // after every change so far
		admits = !slices.ContainsFunc(later, func(c code) bool { return c.reissue })
	}
	what := "check-in"
	if t.pass != nil && !property.OneIn(w, 3) {
		what = "pass"
		later = nil
		r.Ticket = property.Pick(w, t.pass.ids...)
		admits = r.Ticket == t.pass.id() && !t.offPass
	}
	var why reasons
	why.add(t.night.cancelled, "cancelled", engine.ErrEventCancelled)
	why.add(t.state != valid || !admits, "ended", engine.ErrTicketEnded)
	why.add(isInside(t), "inside", engine.ErrAlreadyCheckedIn)
	c, ok := send(staff, w, what, (*engine.Engine).CheckIn, r, why)
	if !ok {
		return
	}
	same(c.TicketID, t.id(), "the ticket of a check-in")
	w.checkins = append(w.checkins, &checkin{id: c.CheckinID, ticket: t})
	t.checkin = c.CheckinID
	t.door = r.Door
	w.saw(what, t.order, t)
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
	c.undoneAt = w.clock.Now()
	c.ticket.checkin = ""
}

func (w *world) reissue() {
	o, ok := pick(w, where(w.orders, func(o *order) bool { return len(o.with(valid)) > 0 }))
	if !ok {
		return
	}
	tickets := pickSome(w, o.with(valid))
	r := boxoffice.ReissueRequest{BookingID: o.bookingID, IdempotencyKey: w.unique("key")}
	all := false
	switch w.Roll(3) {
	case 0:
		r.EventIDs = idsOf(nightsOf(tickets))
		tickets = where(o.with(valid), func(t *ticket) bool { return slices.Contains(r.EventIDs, t.night.id) })
	case 1:
		// The model could not read the new codes of listed tickets, nor does it follow the nights that a new pass leaves alone.
		all = o.with(listed) == nil && !slices.ContainsFunc(o.nights, w.isLongOver)
		if all {
			tickets = o.with(valid)
			break
		}
		fallthrough
	default:
		for _, t := range tickets {
			r.TicketIDs = append(r.TicketIDs, t.id())
		}
	}
	b, _ := send(staff, w, "reissue", inOffice((*boxoffice.Office).ReissueTickets), r, nil)
	w.issue(tickets, &b, true)
	w.saw("reissue", o, tickets...)
	for _, t := range tickets {
		t.offPass = !all
	}
	if all {
		w.notePasses(o)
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
