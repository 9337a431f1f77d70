package billing

import (
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// SaleOf returns the first entry of a booking's ledger, without its voucher. It also tells when, how and by whom a booking was
// sold that has no price, and so no ledger.
func SaleOf(v txn.View, booking uint32) ledger.Entry { return paymentOf(v, booking, ledger.Sale).entry }

// Fees returns the fees in the amount of each ticket, and the fees per booking that were neither refunded nor kept. terms are those
// of the sale.
func Fees(v txn.View, booking uint32, tickets boxoffice.TicketList, terms *boxoffice.PriceTerms) (perTicket []int64, perBooking int64, _ error) {
	b, perTicket := v.Inventory().Booking(booking), make([]int64, len(tickets))
	then, err := v.PricesAt(terms.Hold)
	if err != nil || len(then.Fees) == 0 || b.Money == inventory.MoneyElsewhere {
		return perTicket, 0, err
	}
	p, ofTickets := Pricer{list: then.List}, int64(0)
	for i, t := range tickets {
		perTicket[i], ofTickets = t.Amount-p.withoutFees(t.Amount), ofTickets+t.Amount
	}
	if b.Bundle != 0 { // its tickets never change, and FeesPaid would count the money of all events
		return perTicket, max(b.Amount-ofTickets, 0), nil
	}
	return perTicket, FeesPaid(v, booking, tickets), nil
}
