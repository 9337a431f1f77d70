package billing

import (
	"slices"

	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// Tickets returns the tickets that a booking has or had. Callers must not change them. Fees per booking belong to no ticket. If
// the state stores no ticket list for the booking, the list is derived from the sale: Revision and SoldAs are then 0, and the
// valid tickets come first, in the order of their codes.
func Tickets(v txn.View, booking uint32) (boxoffice.Tickets, error) {
	return ticketsOf(v, booking, false)
}

// TicketsToChange returns a booking's tickets in the form in which a change stores them. Unlike Tickets, it always sets SoldAs (the
// hold of the sale) and each ticket's Off (its discount).
func TicketsToChange(v txn.View, booking uint32) (boxoffice.Tickets, error) {
	tickets, err := ticketsOf(v, booking, true)
	if err == nil {
		tickets.SoldAs = v.Office.SoldAs(v.No, booking)
	}
	return tickets, err
}

// ticketsOf reads a booking's tickets from the best source that the state has: a stored ticket list, a stored list of places, or else
// the terms of the sale. withOff asks for the discounts to be computed in the last case.
func ticketsOf(v txn.View, booking uint32, withOff bool) (boxoffice.Tickets, error) {
	ev := v.Inventory()
	if booking == 0 || booking > ev.Bookings() {
		return boxoffice.Tickets{}, inventory.ErrUnknownBooking
	}
	tickets := v.Office.Tickets(v.No, booking)
	if tickets.Revision != 0 {
		return tickets, nil
	}
	if places, ok := v.Office.Places(v.No, booking); ok {
		tickets.List = make(boxoffice.TicketList, len(places))
		for i, p := range places {
			tickets.List[i] = boxoffice.SoldTicket(p.Seat)
			tickets.List[i].Type = p.Type
			tickets.List[i].Amount = p.Amount
			tickets.List[i].Off = max(p.Off, 0)
		}
		return tickets, nil
	}
	var err error
	tickets.List, err = ticketsAsSold(v, ev.Booking(booking), ev.BookingSeats(booking), withOff)
	return tickets, err
}

// ticketsAsSold computes the tickets of a booking from the terms of its hold. seats lists what the booking still has, and the tickets
// for its other seats are marked as ended.
func ticketsAsSold(v txn.View, b *inventory.Booking, seats []uint32, withOff bool) (boxoffice.TicketList, error) {
	terms := v.Office.PriceTerms(v.No, b.Hold)
	if terms.Seats == nil {
		terms.Seats = seats
	}
	s, err := Compute(v.Event, terms.Seats, &terms)
	if err != nil {
		return nil, err
	}

	// A ticket's discount is the difference from the same sale without its voucher.
	undiscounted := s
	if withOff && terms.Voucher != "" {
		terms.Voucher = ""
		terms.Discount = boxoffice.Discount{}
		undiscounted, err = Compute(v.Event, terms.Seats, &terms)
		if err != nil {
			return nil, err
		}
	}

	// Make a ticket for each place that was sold.
	left := eachPlace(seats)
	valid := make(boxoffice.TicketList, 0, len(s.codes))
	ended := boxoffice.TicketList(nil)
	for i, code := range s.codes {
		t := boxoffice.SoldTicket(code)
		if s.Bill != nil {
			t.Type = s.Places[i].TicketType
			if b.Money != inventory.MoneyElsewhere {
				t.Amount = s.Paid[i]
				t.Off = undiscounted.Paid[i] - s.Paid[i]
			}
		}
		if _, stillBooked := slices.BinarySearch(left, code); stillBooked {
			valid = append(valid, t)
		} else {
			t.Ended = true
			ended = append(ended, t)
		}
	}
	return append(valid, ended...), nil
}
