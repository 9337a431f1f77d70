package billing

import (
	"slices"

	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// Tickets returns the tickets that a booking has or had. Callers must not change them. To save memory, the state stores a list
// only once the tickets have changed. Until then Revision and SoldAs are 0, and the valid tickets come first, in the order of
// their codes.
func Tickets(v txn.View, booking uint32) (boxoffice.Tickets, error) {
	const withOff = false
	return ticketsOf(v, booking, withOff)
}

// TicketsToChange is like Tickets, but always sets SoldAs and each ticket's Off.
func TicketsToChange(v txn.View, booking uint32) (boxoffice.Tickets, error) {
	const withOff = true
	tickets, err := ticketsOf(v, booking, withOff)
	if err == nil {
		tickets.SoldAs = v.Office.SoldAs(v.No, booking)
	}
	return tickets, err
}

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

// ticketsAsSold computes tickets from the terms of the hold. Those that are not in seats have ended.
func ticketsAsSold(v txn.View, b *inventory.Booking, seats []uint32, withOff bool) (boxoffice.TicketList, error) {
	terms := v.Office.PriceTerms(v.No, b.Hold)
	if terms.Seats == nil {
		terms.Seats = seats
	}
	sale, err := Compute(v.Event, terms.Seats, &terms)
	if err != nil {
		return nil, err
	}

	undiscounted := sale
	if withOff && terms.Voucher != "" {
		terms.Voucher = ""
		terms.Discount = boxoffice.Discount{}
		undiscounted, err = Compute(v.Event, terms.Seats, &terms)
		if err != nil {
			return nil, err
		}
	}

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
