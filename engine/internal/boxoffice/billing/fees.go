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
	for i, t := range tickets {
		perTicket[i] = t.Amount - c.withoutFees(&t)
	}
	if perBooking = FeesPaid(v, booking, tickets); b.Bundle != 0 && v.Seats().NightOf(v.No, booking).Index == 0 {
		perBooking += v.Bundle(booking).Split.Fees
	}
	return perTicket, perBooking, nil
}

// FeesPaid returns how much of a night's refundable money belongs to none of its tickets, valid or for resale.
func FeesPaid(v txn.View, booking uint32, tickets boxoffice.TicketList) int64 {
	left := v.Seats().RefundableFor(v.No, booking) - forResale(v, v.No, booking)
	for _, t := range tickets.Valid() {
		left -= t.Amount
	}
	return max(left, 0)
}

// forResale returns what was paid for the unsold tickets that a record has listed for resale.
func forResale(v txn.View, event, booking uint32) (sum int64) {
	for _, r := range v.Office.Resales(event, booking) {
		if r.Status == boxoffice.ResaleOpen {
			sum += r.Amount
		}
	}
	return sum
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
