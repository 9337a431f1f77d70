package features

import (
	"slices"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/proptest/internal/property"
)

// pickBooking picks a booking that has tickets in a state, and some of those: mostly of one night.
func (w *world) pickBooking(state ticketState) (o *order, some []*ticket, ok bool) {
	o, ok = pick(w, where(w.orders, func(o *order) bool { return !o.isFrozen() && len(o.with(state)) > 0 }))
	if !ok {
		return nil, nil, false
	}
	some = o.with(state)
	if nights := nightsOf(some); len(nights) > 1 && !property.OneIn(w, 4) {
		some = property.Pick(w, nights...).of(some)
	}
	if property.OneIn(w, 3) {
		return o, some, true
	}
	return o, pickSome(w, some), true
}

// nameNight returns the event_ids of a request for places of one night. They are optional if no other night has such tickets.
func (w *world) nameNight(t *ticket) []string {
	if len(nightsOf(t.order.with(t.state))) == 1 && !property.OneIn(w, 4) {
		return nil
	}
	return []string{t.night.id}
}

// selection is how a request names tickets.
type selection struct {
	ticketIDs, seatIDs []string
	eventIDs           []string
	areas              []engine.AreaRequest
	typed              []engine.TicketRequest
}

// choose names valid tickets by their ids, by their places, or one in an area by its type. A count in an area means unused tickets,
// the last first, so the tickets that it returns may be others.
func (w *world) choose(o *order, tickets []*ticket) (s selection, meant []*ticket) {
	if len(nightsOf(tickets)) > 1 || property.OneIn(w, 2) {
		for _, t := range tickets {
			s.ticketIDs = append(s.ticketIDs, t.id())
		}
		return s, tickets
	}
	n := tickets[0].night
	lastFirst := n.of(o.with(valid))
	s.eventIDs = w.nameNight(tickets[0])
	if one := tickets[0]; one.place.isArea() && one.kind != "" && property.OneIn(w, 2) {
		tickets = tickets[:1]
		lastFirst = where(lastFirst, func(t *ticket) bool { return t.kind == one.kind })
		s.typed = typesOf(tickets)
		w.seen["ticket named by its type"]++
	} else {
		s.seatIDs, s.areas = n.layout.request(tickets)
	}
	slices.Reverse(lastFirst)
	used := where(lastFirst, isInside)
	wanted := countPlaces(tickets)
	for _, t := range append(without(lastFirst, used), used...) {
		wanted[t.place]--
		if wanted[t.place] >= 0 {
			meant = append(meant, t)
		}
	}
	w.sawIf(len(meant) > 0 && meant[0].place == lastFirst[0].place && meant[0] != lastFirst[0], "a count spares a used ticket")
	for _, other := range without(o.nights, []*night{n}) {
		alike := where(other.of(o.with(valid)), func(t *ticket) bool { return slices.Contains(s.seatIDs, other.layout[t.place]) })
		if len(alike) == len(tickets) && property.OneIn(w, 3) {
			s.eventIDs, meant = append(s.eventIDs, other.id), append(meant, alike...)
			w.seen["seats named on several nights"]++
		}
	}
	return s, meant
}

// broken returns the rules that a change of a booking's tickets breaks, or breaks further. It does not count the table seats in lost,
// which the booking cannot have.
func (w *world) broken(before, after []*ticket, lost ...*place) (why reasons) {
	for _, n := range w.nights {
		why.add(n.childrenAlone(n.of(after)) > n.childrenAlone(n.of(before)), "ticket rule", engine.ErrTicketsMissing)
	}
	return append(why, w.splitTables(before, after, lost...)...)
}

func (w *world) splitTables(before, after []*ticket, lost ...*place) (why reasons) {
	for _, n := range w.nights {
		why.add(len(without(restOfTables(n.of(after)), append(restOfTables(n.of(before)), lost...))) > 0, "table", errInvalid)
	}
	return why
}

// warned checks that staff are told of the rules that they have broken, and of none if the booking keeps them all.
func (w *world) warned(warnings int, broken reasons, o *order) {
	inOrder := !slices.ContainsFunc(o.nights, func(n *night) bool {
		tickets := n.of(o.with(valid))
		return n.childrenAlone(tickets) > 0 || restOfTables(tickets) != nil || n.limits(o.holder, 0) != nil ||
			n.refusesListings() && n.of(o.with(listed)) != nil
	})
	need(warnings > 0 || broken == nil, "there is no warning about %v", broken)
	need(warnings == 0 || !inOrder, "there are warnings about %s, which breaks no rule", o.bookingID)
	w.seen["override"] += len(broken)
}
