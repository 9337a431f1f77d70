package features

import (
	"slices"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/proptest/internal/property"
)

// pickBooking picks a booking for one night that has tickets in a state, and some of those.
func (w *world) pickBooking(state ticketState) (o *order, some []*ticket, ok bool) {
	o, ok = pick(w, where(w.orders, func(o *order) bool { return len(o.terms) == 1 && len(o.with(state)) > 0 }))
	if !ok {
		return nil, nil, false
	}
	if property.OneIn(w, 3) {
		return o, o.with(state), true
	}
	return o, pickSome(w, o.with(state)), true
}

// selection is how a request names tickets.
type selection struct {
	ticketIDs, seatIDs []string
	areas              []engine.AreaRequest
	typed              []engine.TicketRequest
}

// choose names valid tickets by their ids, by their places, or one in an area by its type. A count in an area means unused tickets,
// the last first, so the tickets that it returns may be others.
func (w *world) choose(o *order, tickets []*ticket) (s selection, meant []*ticket) {
	if property.OneIn(w, 2) {
		for _, t := range tickets {
			s.ticketIDs = append(s.ticketIDs, t.id())
		}
		return s, tickets
	}
	lastFirst := o.with(valid)
	if one := tickets[0]; one.place.isArea() && one.kind != "" && property.OneIn(w, 2) {
		tickets, lastFirst = tickets[:1], where(lastFirst, func(t *ticket) bool { return t.kind == one.kind })
		s.typed = typesOf(tickets)
		w.seen["ticket named by its type"]++
	} else {
		s.seatIDs, s.areas = o.night().layout.request(tickets)
	}
	slices.Reverse(lastFirst)
	used, wanted := where(lastFirst, isInside), countPlaces(tickets)
	for _, t := range append(without(lastFirst, used), used...) {
		if wanted[t.place]--; wanted[t.place] >= 0 {
			meant = append(meant, t)
		}
	}
	return s, meant
}

// broken returns the rules that a change of a booking's tickets breaks, or breaks further. It does not count the table seats in lost,
// which the booking cannot have.
func (n *night) broken(before, after []*ticket, lost ...*place) (why reasons) {
	why.add(n.childrenAlone(after) > n.childrenAlone(before), "ticket rule", engine.ErrTicketsMissing)
	return append(why, splitTables(before, after, lost...)...)
}

func splitTables(before, after []*ticket, lost ...*place) (why reasons) {
	why.add(len(without(restOfTables(after), append(restOfTables(before), lost...))) > 0, "table", errInvalid)
	return why
}

// warned checks that staff are told of the rules that they have broken, and of none if the booking keeps them all.
func (w *world) warned(warnings int, broken reasons, o *order) {
	n, tickets := o.night(), o.with(valid)
	inOrder := n.childrenAlone(tickets) == 0 && restOfTables(tickets) == nil && n.limits(o.holder, 0) == nil
	need(warnings > 0 || broken == nil, "there is no warning about %v", broken)
	need(warnings == 0 || !inOrder, "there are warnings about %s, which breaks no rule", o.bookingID)
	w.seen["override"] += len(broken)
}
