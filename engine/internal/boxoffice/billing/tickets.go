package billing

import (
	"slices"

	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// This file reads the tickets of a booking record, given by its number in the event of the view v. To save memory, the state stores a
// list of tickets only once they have changed; Revision is 0 until then. Otherwise the tickets are computed from the "terms" of the
// hold that was booked: its ticket types, voucher and channel. A "code" identifies a place: a seat, or one unit of a standing area.

// Tickets returns the tickets that a booking has or had. Callers must not change them. Fees per booking belong to no ticket. If
// the state stores no ticket list for the booking, the list is derived from the sale: Revision and SoldAs are then 0, and the
// valid tickets come first, in the order of their codes.
func Tickets(v txn.View, booking uint32) (boxoffice.Tickets, error) {
	const withOff = false
	return ticketsOf(v, booking, withOff)
}

// TicketsToChange returns a booking's tickets in the form in which a change stores them. Unlike Tickets, it always sets SoldAs (the
// hold of the sale) and each ticket's Off (its discount).
func TicketsToChange(v txn.View, booking uint32) (boxoffice.Tickets, error) {
	const withOff = true
	tickets, err := ticketsOf(v, booking, withOff)
	if err == nil {
		tickets.SoldAs = v.Office.SoldAs(v.No, booking)
	}
	return tickets, err
}

// ticketsOf reads a booking's tickets from the best source that the state has: a stored ticket list, a list of what was paid for each
// place, as an import stores it, or else the terms of the sale. withOff asks for the discounts to be computed in the last case.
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
	sale, err := Compute(v.Event, terms.Seats, &terms)
	if err != nil {
		return nil, err
	}

	// A ticket's discount is the difference from the same sale without its voucher.
	undiscounted := sale
	if withOff && terms.Voucher != "" {
		terms.Voucher = ""
		terms.Discount = boxoffice.Discount{}
		undiscounted, err = Compute(v.Event, terms.Seats, &terms)
		if err != nil {
			return nil, err
		}
	}

	// Make a ticket for each place that was sold.
	booked := eachPlace(seats)
	valid := make(boxoffice.TicketList, 0, len(sale.codes))
	ended := boxoffice.TicketList(nil)
	for i, code := range sale.codes {
		ticket := boxoffice.SoldTicket(code)
		if sale.Bill != nil {
			ticket.Type = sale.Places[i].TicketType
			if b.Money != inventory.MoneyElsewhere { // an imported booking was not sold at the event's prices
				ticket.Amount = sale.Paid[i]
				ticket.Off = undiscounted.Paid[i] - sale.Paid[i]
			}
		}
		if _, stillBooked := slices.BinarySearch(booked, code); stillBooked {
			valid = append(valid, ticket)
		} else {
			ticket.Ended = true
			ended = append(ended, ticket)
		}
	}
	return append(valid, ended...), nil
}
