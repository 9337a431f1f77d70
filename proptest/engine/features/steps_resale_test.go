package features

import (
	"context"
	"slices"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/proptest/internal/property"
)

// resell sends a request of resale: as the buyer, who must keep the rules, or as staff, who override them. If it succeeds, resell
// calls apply to change the model.
func (w *world) resell(what string, method resaleMethod, o *order, s selection, why, broken reasons, apply func()) {
	r := engine.ResaleRequest{
		BookingID: o.bookingID, TicketIDs: s.ticketIDs, SeatIDs: s.seatIDs, Areas: s.areas, Tickets: s.typed, EventIDs: s.eventIDs,
		IdempotencyKey: w.unique("key"),
	}
	caller := staff
	r.Override = property.OneIn(w, 5)
	if !r.Override {
		caller = buyer(o.holder)
		why = append(why, broken...)
	}
	if result, ok := send(caller, w, what, method, r, why); ok {
		apply()
		w.warned(len(result.Warnings), broken, o)
	}
}

type resaleMethod = func(*engine.Engine, context.Context, engine.ResaleRequest) (engine.Resale, error)

func (w *world) giveBack() {
	o, tickets, ok := w.pickBooking(valid)
	if !ok {
		return
	}
	s, tickets := w.choose(o, tickets)
	var why reasons
	broken := w.broken(o.with(valid), without(o.with(valid), tickets))
	for _, n := range nightsOf(tickets) {
		why = append(why, w.closed(n)...)
		broken.add(n.refusesListings(), "resale "+string(n.resalePolicy), engine.ErrResaleClosed)
	}
	why.add(slices.ContainsFunc(tickets, isInside), "inside", engine.ErrAlreadyCheckedIn)
	w.resell("give back", (*engine.Engine).GiveBack, o, s, why, broken, func() {
		w.saw("give back", o, tickets...)
		for _, t := range o.tickets {
			if slices.Contains(tickets, t) {
				t.night.resale = append(t.night.resale, t)
				t.state = listed
			}
		}
	})
}

// takeBack withdraws tickets from resale. A count in an area means those that were listed last.
func (w *world) takeBack() {
	o, some, ok := w.pickBooking(listed)
	if !ok {
		return
	}
	n := some[0].night
	wanted := countPlaces(n.of(some))
	var tickets []*ticket
	for _, t := range slices.Backward(n.resale) {
		if t.order == o && wanted[t.place] > 0 {
			wanted[t.place]--
			tickets = append(tickets, t)
		}
	}
	s := selection{eventIDs: w.nameNight(some[0])}
	s.seatIDs, s.areas = n.layout.request(tickets)
	var why reasons
	why.add(n.lacks(tickets, nil), "taken", engine.ErrSeatsUnavailable)
	broken := w.broken(o.with(valid), append(o.with(valid), tickets...), restOfTables(n.of(o.with(valid, listed)))...)
	w.resell("take back", (*engine.Engine).TakeBack, o, s, why, append(broken, n.limits(o.holder, len(tickets))...), func() {
		n.resale = without(n.resale, tickets)
		for _, t := range tickets {
			t.state = valid
		}
		w.saw("take back", o, tickets...)
	})
}
