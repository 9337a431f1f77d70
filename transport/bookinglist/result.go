package bookinglist

import (
	"fmt"
	"slices"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/transport/internal/boxoffice/spreadsheet"
	"github.com/usherhq/usher/transport/unclear"
)

func (r *reader) result() (bookings []Booking) {
	var empty spreadsheet.Repeated
	for _, o := range r.orders {
		var whole []Booking
		for _, b := range o.bookings {
			switch {
			case b.rejected:
			case len(b.Tickets) == 0:
				empty.Add(b.row, "order "+b.OrderReference+" has no ticket and was left out")
			default:
				r.finish(b)
				whole = append(whole, b.Booking)
			}
		}
		if len(whole) > engine.MaxImport {
			r.reject(o.bookings[0], o.bookings[0].row, fmt.Errorf("order %s has more than %d bookings", whole[0].OrderReference, engine.MaxImport))
		}
		if !slices.ContainsFunc(o.bookings, func(b *draft) bool { return b.rejected }) {
			bookings = append(bookings, whole...)
		}
	}
	if r.ended.Count > 0 {
		r.Warn(r.ended.Line, "lines with a status such as cancelled were skipped: %d, starting with this one", r.ended.Count)
	}
	if r.differ != nil {
		r.Warn(r.firstDiffer, "the lines of an order differ in %s: the first value is kept", spreadsheet.ListNames(spreadsheet.QuoteAll(r.differ)))
	}
	r.Report(r.skipped, r.extras, empty, r.reduced, r.free, r.cut, r.foreign, r.unmailable)
	r.Report(r.amounts.Notes()...)
	r.Finish()
	return bookings
}

func (r *reader) finish(b *draft) {
	if b.quantity != 0 && b.quantity != b.ticketsOn(b.quantityEvent) {
		r.reject(b, b.quantityRow, fmt.Errorf("its quantity is %d, but order %s names another number of seats: give each seat a line", b.quantity, b.OrderReference))
		return
	}
	if err := r.setPlaces(b); err != nil {
		r.reject(b, b.row, err)
		return
	}
	r.checkCurrency(b)
	r.checkEmail(b)
	r.listAttendees(b)
	b.TicketCount = len(b.Tickets)
	b.Tickets = slices.Clip(b.Tickets)

	if !slices.ContainsFunc(b.Tickets, func(t engine.ImportTicket) bool { return t.TicketType+t.Name != "" || t.Amount != nil }) {
		b.Tickets = nil
	}
}

func (r *reader) listProblems() (all []chart.Problem, grouped []Question) {
	slices.SortStableFunc(r.problems, func(a, b lineProblem) int { return a.row - b.row })
	var groups unclear.Groups
	for _, p := range r.problems {
		q := r.About(p.row, p.err)
		groups.Add(q)
		all = append(all, chart.Problem{Where: q.Where, Problem: q.Problem})
	}
	return all, groups.List()
}
