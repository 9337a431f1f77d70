package billing

import (
	"slices"

	"github.com/usherhq/usher/engine/internal/txn"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/ticket"
)

// Tickets returns the tickets that a booking has or had. Callers must not change them. Fees per booking belong to no ticket. If the
// office has not listed them, the revision and SoldAs are 0, and the valid tickets come first, in the order of their codes.
func Tickets(v txn.View, booking uint32) (boxoffice.Tickets, error) {
	ev := v.Inventory()
	if booking == 0 || booking > ev.Bookings() {
		return boxoffice.Tickets{}, inventory.ErrUnknownBooking
	}
	tickets := v.Office.Tickets(v.No, booking)
	if tickets.Revision != 0 {
		return tickets, nil
	}
	if places, ok := v.Office.Places(v.No, booking); ok {
		tickets.List = make(ticket.List, len(places))
		for i, p := range places {
			tickets.List[i] = ticket.Sold(p.Seat)
			tickets.List[i].Type, tickets.List[i].Amount = p.Type, p.Amount
		}
		return tickets, nil
	}
	var err error
	tickets.List, err = ticketsAsSold(v, ev.Booking(booking), ev.BookingSeats(booking))
	return tickets, err
}

// ticketsAsSold computes the tickets of a booking from the terms of its hold. It may have lost some of its seats since.
func ticketsAsSold(v txn.View, b *inventory.Booking, seats []uint32) (ticket.List, error) {
	terms := v.Office.PriceTerms(v.No, b.Hold)
	if terms.Seats == nil {
		terms.Seats = seats
	}
	s, err := Compute(v.Event, terms.Seats, &terms)
	if err != nil {
		return nil, err
	}
	left := eachPlace(seats)
	valid, ended := make(ticket.List, 0, len(s.codes)), ticket.List(nil)
	for i, code := range s.codes {
		t := ticket.Sold(code)
		if s.Bill != nil {
			if t.Type = s.Places[i].TicketType; b.Money != inventory.MoneyElsewhere {
				t.Amount = s.Paid[i]
			}
		}
		if _, has := slices.BinarySearch(left, code); has {
			valid = append(valid, t)
		} else {
			t.Ended = true
			ended = append(ended, t)
		}
	}
	return append(valid, ended...), nil
}
