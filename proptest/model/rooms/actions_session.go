package rooms

import (
	"fmt"
	"slices"
	"strings"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/waitroom"
)

func (x *Run) event(m *Model) uint32 {
	if m != nil && x.Roll(8) > 0 {
		return property.Pick(x.Dice, m.Events...)
	}
	return uint32(x.Roll(seriesNights))
}

func (x *Run) enter() error {
	no, m := x.room()
	ticketRef := waitroom.TicketRef{Room: no, Ticket: x.ticket(m, waitroom.Admitted, waitroom.InShop)}
	event := x.event(m)
	type result struct {
		until int64
		err   error
	}
	a, b := both(x, func(rs *waitroom.Rooms) result {
		until, err := rs.Enter(x.now, ticketRef, event)
		return result{until, err}
	})
	want := result{err: waitroom.ErrUnknownRoom}
	if m != nil {
		want.until, want.err = m.Enter(x.now, ticketRef.Ticket, event)
	}
	if a != want || b != want {
		return fmt.Errorf("entering with ticket %d for event %d returned %v, on the replica %v, model %v", ticketRef.Ticket, event, a, b, want)
	}
	return nil
}

func (x *Run) grantHold() error {
	x.grantOne(x.room())
	return nil
}

// grantOne gives a session a hold. Sometimes it reuses the number of an earlier hold, as a retried claim would.
func (x *Run) grantOne(no uint32, m *Model) {
	ticket := x.ticket(m, waitroom.InShop)
	h := Hold{Event: uint32(x.Roll(seriesNights))}
	if m != nil {
		h.Event = property.Pick(x.Dice, m.Events...)
	}
	if x.stock.Holds > 0 && property.OneIn(x.Dice, 8) {
		h.Hold = uint32(1 + x.Roll(int(x.stock.Holds)))
	} else {
		h = x.stock.newHold(Grant{Event: h.Event})
	}
	x.noteHold(no, m, ticket, h)
}

func (x *Run) noteHold(no uint32, m *Model, n uint32, h Hold) {
	both(x, func(rs *waitroom.Rooms) int {
		rs.NoteHold(waitroom.TicketRef{Room: no, Ticket: n}, h.Event, h.Hold)
		return 0
	})
	if m != nil {
		m.NoteHold(n, h)
	}
}

// grantMany gives one session more holds than a waiting room remembers.
func (x *Run) grantMany() error {
	no, m := x.room()
	if m == nil || x.Roll(4) > 0 {
		return nil
	}
	n := x.ticket(m, waitroom.InShop)
	for range 60 + x.Roll(10) {
		x.noteHold(no, m, n, x.stock.newHold(Grant{Event: m.Events[0]}))
	}
	return nil
}

func (x *Run) heldHolds() (list []Hold) {
	for h := range x.stock.Kept {
		list = append(list, h)
	}
	slices.SortFunc(list, func(a, b Hold) int { return int(a.Hold) - int(b.Hold) })
	return list
}

func (x *Run) book() error {
	list := x.heldHolds()
	if len(list) == 0 {
		return nil
	}
	h := property.Pick(x.Dice, list...)
	all := []Hold{h}
	if _, t := x.sessionOf(h); t != nil && x.Roll(2) == 0 {
		all = slices.Clone(t.Holds)
	}
	for _, h := range all {
		delete(x.stock.Kept, h)
		both(x, func(rs *waitroom.Rooms) int { rs.NoteBooking(x.now, h.Event, h.Hold); return 0 })
		x.NoteBooking(x.now, h)
	}
	return nil
}

// holdsEnd lets some holds expire without telling the rooms. Freed seats go to the waiting list first, which stock.Busy simulates
// until the rooms' next step.
func (x *Run) holdsEnd() error {
	x.stock.Busy = property.OneIn(x.Dice, 3)
	for _, h := range x.heldHolds() {
		if x.Roll(3) == 0 {
			x.stock.release(h)
		}
	}
	return nil
}

func (x *Run) sell() error {
	m := property.Pick(x.Dice, x.models...)
	e := property.Pick(x.Dice, m.Events...)
	if x.stock.Ended[e] || x.Roll(4) == 0 {
		x.stock.Ended[e] = !x.stock.Ended[e]
		return nil
	}
	if p := (Pool{e, m.Channel}); x.stock.Taken[p] < poolSeats {
		x.stock.Taken[p] = poolSeats
	} else {
		x.stock.Taken[p] = 0
	}
	return nil
}

func (x *Run) setState() error {
	no, m := x.room()
	c := &waitroom.Set{Room: no, Mask: waitroom.SetState, State: property.Pick(x.Dice, waitroom.Open, waitroom.Open, waitroom.Open, waitroom.Paused, waitroom.Closed, waitroom.Draining)}
	if c.State == waitroom.Paused {
		c.Reason = "the stage is being built"
	}
	return x.setTo(m, c)
}

func (x *Run) set() error {
	no, m := x.room()
	c := &waitroom.Set{
		Room: no, Mask: uint8(x.Roll(34)), MaxActive: property.Pick[uint32](x.Dice, 0, 1, 2, 9, 40, 1000, waitroom.MaxCount, waitroom.MaxCount+1),
		NewPerMinute: property.Pick[uint32](x.Dice, 0, 1, 5, 60, 90, 600, 60_000, waitroom.MaxCount, waitroom.MaxCount+1),
		Pace:         property.Pick[uint32](x.Dice, 0, 1, 6, 59, 60, 600, waitroom.MaxCount, waitroom.MaxCount+1), State: waitroom.State(x.Roll(6)),
	}
	if c.State > waitroom.Draining+1 {
		c.State = waitroom.Open
	}
	if property.OneIn(x.Dice, 4) {
		c.Reason = "why not"
	}
	return x.setTo(m, c)
}

func (x *Run) announce() error {
	no, m := x.room()
	c := &waitroom.Set{Room: no, Announce: true, Message: property.Pick(x.Dice, "", "the stalls are sold out", strings.Repeat("x", 500), strings.Repeat("x", 501))}
	if property.OneIn(x.Dice, 4) {
		c.Mask = waitroom.SetMaxActive
		c.MaxActive = property.Pick[uint32](x.Dice, 0, 9, 40)
	}
	return x.setTo(m, c)
}

func (x *Run) setTo(m *Model, c *waitroom.Set) error {
	return x.apply(c, m, func() error { return m.Set(x.now, c) })
}
