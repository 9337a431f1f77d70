package features

import (
	"fmt"
	"slices"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/proptest/internal/property"
)

// canBeStay reports whether a booking was sold as a span or for one night of the series, and still has tickets.
func (s *sale) canBeStay() bool {
	return len(s.now.Tickets) > 0 && s.now.Series != "" && s.now.Package == "" && (s.now.Through != "" || len(s.nights) == 1)
}

// nightsLeft returns the nights of a booking that have not ended, by date.
func (o *office) nightsLeft(s *sale) []*night {
	return where(o.run, func(n *night) bool { return slices.Contains(s.eventIDs(), n.id) && statusOn(n, &s.now) == "" })
}

// pickRun picks consecutive nights of the series.
func (o *office) pickRun() span {
	first := o.Roll(len(o.run))
	return o.run[first:min(first+1+o.Roll(3), len(o.run))]
}

func (o *office) changeSomeStay(s *sale) {
	for range 3 {
		if o.changeStayTo(s, o.pickRun()) {
			return
		}
	}
}

// changeStayTo reports whether the engine has given a stay these ends.
func (o *office) changeStayTo(s *sale, wanted span) bool {
	if v := s.voucher; v != nil && v.percent > 0 && v.uses+v.tickets > 0 { // added nights may lack it, and the views expect one voucher
		return false
	}
	r := o.moveRequest(s.order)
	r.EventID = wanted[0].id
	r.Through = wanted.last().id
	r.PaymentMethod = o.anyMethod()
	r.Seller = property.Pick(o, tills...)
	had := o.nightsLeft(s)
	before := s.now
	p, previewErr := o.e.PreviewMove(staff, r)
	if _, err := o.e.MoveBooking(staff, r); !o.wasMade(s, "change of a stay", previewErr, err) {
		return false
	}
	wasChanged := *s
	o.settle()
	has := o.nightsLeft(s)
	what := (&stayChange{added: without(has, had), dropped: without(had, has)}).kind()
	o.count(what, &wasChanged)
	s.relocated = true
	s.tell("%s to %s through %s: due %d (%s), refund %d", what, day(r.EventID), day(r.Through), p.Due, r.PaymentMethod, p.Refund)
	o.comparePreview(s, what, p, &before)
	if before.Disputes == nil {
		o.compare("stay: the ledger changes as the tickets do", func() {
			agree("the change of the ledger", flowsOf(&s.now).net.minus(flowsOf(&before).net),
				"of the tickets", priceOfTickets(s.now.Tickets).minus(priceOfTickets(before.Tickets)))
		}, s)
	}
	return true
}

// extendAndShorten adds a night to a stay, and drops it again.
func (o *office) extendAndShorten(s *sale) {
	had := span(o.nightsLeft(s))
	first, last := slices.Index(o.run, had[0]), slices.Index(o.run, had.last())
	if last+1 < len(o.run) && (first == 0 || property.OneIn(o, 2)) {
		last++
	} else {
		first = max(first-1, 0)
	}
	// A listed place would be sold permanently, and a voucher's amount that is left over goes to the nights that stay.
	mayChangeForGood := slices.ContainsFunc(o.sales, func(other *sale) bool { return ledgerOf(&other.now).ForResale > 0 }) ||
		s.voucher != nil && s.voucher.amount > 0 && s.relocated
	before := o.standing(s)
	if s.voucher != nil && s.voucher.percent > 0 { // the added night's use lasts as long as the booking
		delete(before, "voucher uses")
	}
	if !o.changeStayTo(s, o.run[first:last+1]) {
		return
	}
	o.compareBookings()
	if !o.changeStayTo(s, had) || mayChangeForGood {
		return
	}
	o.count("longer and back", s)
	after := o.standing(s)
	for view := range before {
		o.compare("longer and back: "+view, func() { agree("before", before[view], "after", after[view]) }, s)
	}
}

// compareStay checks that the ends, the items and the passes of a stay have the nights of its tickets.
func (o *office) compareStay(s *sale) {
	b := &s.now
	if b.Through == "" || b.Status != engine.BookingBooked {
		return
	}
	left := span(o.nightsLeft(s))
	agree("the ends", [2]string{b.EventID, b.Through}, "the items", [2]string{left[0].id, left.last().id})
	for _, it := range b.Items {
		places := len(it.SeatIDs)
		for _, a := range it.Areas {
			places += a.Quantity
		}
		agree("the places of "+day(it.EventID), places, "its tickets", len(ticketsOn(it.EventID, b.Tickets)))
	}
	for _, p := range must(boxoffice.Of(o.e).Passes(staff, s.bookingID)) {
		var nights []string
		for _, t := range where(b.Tickets, func(t engine.Ticket) bool { return slices.Contains(p.TicketIDs, t.TicketID) }) {
			nights = append(nights, t.EventID)
		}
		agree("the nights of a pass", fmt.Sprint(p.EventIDs), "of its tickets", fmt.Sprint(nights))
	}
}
