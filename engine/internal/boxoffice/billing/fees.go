package billing

import (
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard/boxoffice"
)

// Fees returns the fees in the amount of each ticket, and the fees per booking that were neither refunded nor kept. Both include
// their taxes. terms are those of the sale.
func Fees(v txn.View, booking uint32, tickets boxoffice.TicketList, terms *boxoffice.PriceTerms) (perTicket []int64, perBooking int64, _ error) {
	b, perTicket := v.Inventory().Booking(booking), make([]int64, len(tickets))
	c, err := ChargesOf(v, booking, terms)
	if err != nil || len(c.Fees) == 0 {
		return perTicket, 0, err
	}
	ticketsTotal := int64(0)
	for i, t := range tickets {
		perTicket[i], ticketsTotal = t.Amount-c.withoutFees(&t), ticketsTotal+t.Amount
	}
	if b.Bundle != 0 { // a multi-event booking: its tickets never change, and FeesPaid would count the money of all events
		return perTicket, max(b.Amount-ticketsTotal, 0), nil
	}
	return perTicket, FeesPaid(v, booking, tickets), nil
}

// FeesPaid returns how much of a booking's refundable money belongs to none of its tickets, valid or for resale.
func FeesPaid(v txn.View, booking uint32, tickets boxoffice.TicketList) int64 {
	left := v.Seats().Refundable(v.No, booking)
	for _, t := range tickets.Valid() {
		left -= t.Amount
	}
	for _, r := range v.Office.Resales(v.No, booking) {
		if r.Status == boxoffice.ResaleOpen {
			left -= r.Amount
		}
	}
	return max(left, 0)
}

// BarePrice returns what some tickets of a booking cost without the fees per ticket. An imported ticket's fees are unknown, so
// its whole amount counts.
func BarePrice(v txn.View, booking uint32, tickets boxoffice.TicketList) (sum int64, err error) {
	c, err := ChargesOf(v, booking, TermsOfSale(v, booking))
	for i := range tickets {
		sum += c.withoutFees(&tickets[i])
	}
	return sum, err
}
