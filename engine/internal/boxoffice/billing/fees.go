package billing

import (
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// Fees returns the fees in the amount of each ticket, and the fees per booking that were neither refunded nor kept. terms are those
// of the sale.
func Fees(v txn.View, booking uint32, tickets boxoffice.TicketList, terms *boxoffice.PriceTerms) (perTicket []int64, perBooking int64, _ error) {
	b, perTicket := v.Inventory().Booking(booking), make([]int64, len(tickets))
	pricesAtSale, err := v.PricesAt(terms.Hold)
	if err != nil || len(pricesAtSale.Fees) == 0 || b.Money == inventory.MoneyElsewhere {
		return perTicket, 0, err
	}
	p, ticketsTotal := Pricer{list: pricesAtSale.List}, int64(0)
	for i, t := range tickets {
		perTicket[i], ticketsTotal = t.Amount-p.withoutFees(t.Amount), ticketsTotal+t.Amount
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
	p, err := NewPricer(v, booking, v.Office.SoldAs(v.No, booking))
	if err != nil {
		return 0, err
	}
	for _, t := range tickets {
		if p.foreign {
			sum += t.Amount
		} else {
			sum += p.withoutFees(t.Amount)
		}
	}
	return sum, nil
}
