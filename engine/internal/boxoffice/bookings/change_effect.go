package bookings

import (
	"maps"
	"slices"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/internal/auditlog"
	"github.com/usherhq/usher/shard/boxoffice"
)

type Comparison struct {
	nights  []*comparedNight // by date
	cancels bool
	free    bool
}

type comparedNight struct {
	*catalog.Event
	before, after boxoffice.TicketList
}

// Compare returns a booking's tickets before and after a cancellation or an exchange, and nil for other changes. v is the view
// that the change was planned in.
func (c *PlannedChange) Compare(v txn.View, action boxoffice.Action) *Comparison {
	if action != boxoffice.ActionCancel && action != boxoffice.ActionExchange {
		return nil
	}
	nights := c.presentTickets(v)
	nightOf := func(event uint32) *comparedNight {
		if nights[event] == nil {
			nights[event] = &comparedNight{Event: v.At(event).Event}
		}
		return nights[event]
	}
	var refund int64

	changes, arrivals := c.steps()
	for _, change := range changes {
		night := nightOf(change.Event)
		refund += change.Refund
		switch {
		case change.Action == boxoffice.ActionExchange:
			night.after = night.after.Exchange(change.Changes, plannedIssueStep)
		case len(change.Changes) == 0: // the whole night is cancelled
			night.after = nil
		default:
			night.after = night.after.End(change.Changes)
		}
	}
	for _, added := range arrivals {
		night := nightOf(added.Night.Event)
		if edit := added.Edit; edit != nil {
			refund += edit.Refund
			night.after = night.after.Exchange(edit.Exchanged, plannedIssueStep).End(edit.Ended)
		}
		night.after = night.after.Receive(added.Night.Changes, plannedIssueStep)
	}

	byDate := slices.SortedFunc(maps.Values(nights), func(a, b *comparedNight) int { return catalog.InOrder(a.Event, b.Event) })
	return &Comparison{nights: byDate, cancels: action == boxoffice.ActionCancel, free: refund == 0 && c.Payment.Amount == 0}
}

func (c *PlannedChange) presentTickets(v txn.View) map[uint32]*comparedNight {
	nights := make(map[uint32]*comparedNight)
	for _, night := range c.booking.Nights {
		if night.Detail == nil || night.End != 0 {
			continue
		}
		var tickets boxoffice.TicketList
		for i := range night.Tickets {
			tickets = append(tickets, night.Tickets[i].Ticket)
		}
		nights[night.Event] = &comparedNight{Event: v.At(night.Event).Event, before: tickets, after: tickets}
	}
	return nights
}

func (c *PlannedChange) steps() (changes []boxoffice.ChangeTickets, arrivals []boxoffice.AddedNight) {
	switch {
	case c.Nights == nil:
		return []boxoffice.ChangeTickets{c.ChangeTickets}, nil
	case c.Nights.To != nil:
		return c.Nights.Nights, []boxoffice.AddedNight{{Arrival: *c.Nights.To}}
	case c.Nights.Stay != nil:
		return c.Nights.Nights, c.Nights.Stay.Added
	}
	return c.Nights.Nights, nil
}

// Describe sets the places of an effect, unless c is nil. It reads the directory, so the caller must not hold a view.
//
// A place on consecutive nights is one element. An exchange lists each changed element in full, so that an extended stay reads
// "3–5 May to 3–6 May".
func (c *Comparison) Describe(effect *auditlog.Effect) {
	if c == nil {
		return
	}
	offsets := c.offsets()
	effect.Free = c.free
	if c.cancels {
		effect.From = c.runs(offsets, (*comparedNight).ended)
		return
	}
	before := c.runs(offsets, func(n *comparedNight) boxoffice.TicketList { return n.before })
	after := c.runs(offsets, func(n *comparedNight) boxoffice.TicketList { return n.after })
	effect.From = without(before, after)
	effect.To = without(after, before)
}

// offsets returns each night's position in its series. It returns nil if that cannot be read, and no nights are then consecutive.
func (c *Comparison) offsets() map[uint32]int {
	if len(c.nights) < 2 {
		return nil
	}
	var events []*catalog.Event
	for _, night := range c.nights {
		events = append(events, night.Event)
	}
	offsets, _ := events[0].Catalog.Offsets(events)
	return offsets
}

func (n *comparedNight) ended() (tickets boxoffice.TicketList) {
	for i, t := range n.before {
		if n.after == nil || n.after[i].Ended {
			tickets = append(tickets, t)
		}
	}
	return tickets
}

// runs lists the valid ones of some tickets, and joins those for one place and type on consecutive nights.
func (c *Comparison) runs(offsets map[uint32]int, ticketsOf func(*comparedNight) boxoffice.TicketList) (all []auditlog.Place) {
	type end struct {
		place  auditlog.Place // without events
		offset int
	}
	open := make(map[end][]int) // the indexes in all of the runs that end there
	for _, night := range c.nights {
		for _, t := range ticketsOf(night) {
			if t.Ended {
				continue
			}
			place := auditlog.Place(historyPlace(night.Event, t.Seat))
			place.TicketType = t.Type
			here := end{auditlog.Place{SeatID: place.SeatID, AreaID: place.AreaID, TicketType: t.Type}, offsets[night.No]}
			previous := end{here.place, here.offset - 1}
			index := len(all)
			if waiting := open[previous]; len(waiting) > 0 {
				index = waiting[0]
				open[previous] = waiting[1:]
				all[index].Through = night.ID
			} else {
				all = append(all, place)
			}
			open[here] = append(open[here], index)
		}
	}
	return all
}

// without returns the multiset difference of places and others.
func without(places, others []auditlog.Place) (left []auditlog.Place) {
	counts := make(map[auditlog.Place]int)
	for _, p := range others {
		counts[p]++
	}
	for _, p := range places {
		counts[p]--
		if counts[p] < 0 {
			left = append(left, p)
		}
	}
	return left
}
