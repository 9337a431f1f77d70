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

// TicketsToChange is like Tickets, but also sets what a stored ticket list needs: SoldAs (the hold of the sale), and each ticket's
// Off (its discount).
func TicketsToChange(v txn.View, booking uint32) (boxoffice.Tickets, error) {
	tickets, err := ticketsOf(v, booking, true)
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

// ticketsAsSold computes the tickets of a booking from the terms of its hold. It may have lost some of its seats since.
func ticketsAsSold(v txn.View, b *inventory.Booking, seats []uint32, withOff bool) (boxoffice.TicketList, error) {
	terms := v.Office.PriceTerms(v.No, b.Hold)
	if terms.Seats == nil {
		terms.Seats = seats
	}
	s, err := Compute(v.Event, terms.Seats, &terms)
	if err != nil {
		return nil, err
	}
	undiscounted := s
	if withOff && terms.Voucher != "" {
		terms.Voucher = ""
		terms.Discount = boxoffice.Discount{}
		undiscounted, err = Compute(v.Event, terms.Seats, &terms)
		if err != nil {
			return nil, err
		}
	}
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
