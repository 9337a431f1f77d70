package billing

import (
	"github.com/usherhq/usher/engine/internal/core/decimal"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// PriceArrival completes an exchange for another night: it prices the new tickets, and divides the old ones' money into the transfer
// and a refund. leave ends the tickets old in from, and channels has the channel that each new one takes its seat from.
//
// A new ticket has the fees per ticket and the taxes of its night. The fees per booking do not change.
func PriceArrival(from, to txn.View, leave *boxoffice.ChangeTickets, a *boxoffice.Arrival, old boxoffice.TicketList, channels []string) error {
	source, err := NewPricer(from, leave.Booking, from.Office.SoldAs(from.No, leave.Booking))
	if err != nil {
		return err
	}
	a.Counter = source.terms.Counter
	target := &Pricer{today: to.Prices.List, list: Charges{to.Prices.For(&boxoffice.HoldTerms{Counter: a.Counter})}, chart: to.Chart}
	if n := a.Night.Booking; n != 0 {
		if target, err = NewPricer(to, n, to.Office.SoldAs(to.No, n)); err != nil {
			return err
		}
	}
	first, n := from.First(leave.Booking)
	sale, err := NewPricer(first, n, first.Office.SoldAs(first.No, n))
	if err != nil {
		return err
	}
	if paid := Money(0, AccountOf(first, n).Currency); paid != nil && to.Prices.Currency != "" && paid.Currency != to.Prices.Currency {
		return input.Invalid("event_id", "%s costs %s, and the booking was paid in %s. Cancel it and book again", to.ID, to.Prices.Currency, paid.Currency)
	}

	imported := from.Inventory().Booking(leave.Booking).Money == inventory.MoneyElsewhere
	tickets := boxoffice.TicketList(nil).Receive(a.Night.Changes, 1)
	var had, costs int64
	for i := range tickets {
		was, t := &old[i], &tickets[i]
		soldBy := source
		if was.Arrived() {
			soldBy = sale
		}
		if imported { // its fees are unknown, so only today's difference counts
			today := target.today.Gross(target.today.TicketLines(nil, target.priceOf(t, ""), t.Type)...)
			t.Off = max(was.Off, source.list.amountOf(source.priceOf(was, ""), was.Type)-was.Amount)
			if t.Amount = max(today-t.Off, 0); target.priceOf(t, "") == source.priceOf(was, "") {
				t.Amount = was.Amount
			}
		} else {
			price, usual := source.priceElsewhere(was, target.priceOf(t, channels[i]), soldBy)
			t.Amount = target.list.amountOf(price, t.Type)
			t.Off = max(target.list.amountOf(usual, t.Type)-t.Amount, 0)
		}
		a.Night.Changes[i].Amount, a.Night.Changes[i].Off = t.Amount, t.Off
		had, costs = had+was.Amount, costs+t.Amount
	}
	a.Transfer = min(had, costs)
	leave.Refund, a.Night.Payment.Amount = had-a.Transfer, costs-a.Transfer
	if target.list.Taxed() {
		rest := target.list.poolOf(tickets, false)
		if transferred := rest.take(a.Transfer); !imported && a.Transfer > 0 {
			a.Tax = transferred.note()
		}
		if a.Night.Payment.Amount > 0 {
			a.Night.Tax = rest.take(a.Night.Payment.Amount).note()
		}
	}
	if leave.Tax, err = TaxNote(from, leave.Booking, old); err != nil {
		return err
	}
	return target.CheckTypes(make(boxoffice.TicketList, len(tickets)), tickets)
}

// priceElsewhere returns the price of a ticket in a place whose price is today, with and without its discount. soldBy is the pricer
// of its sale. A ticket keeps its price if both places cost the same today, as in a move.
func (p *Pricer) priceElsewhere(t *boxoffice.Ticket, today int64, soldBy *Pricer) (price, usual int64) {
	price, usual = p.list.priceIn(t.Amount, t.Type), p.usualPrice(t)
	here := p.priceOf(t, "")
	switch voucher := soldBy.voucherLeft(nil); {
	case soldBy.terms.Package != nil && price < here && today != here: // with a fixed discount, a cheaper night could become free
		return decimal.Round(today, price, here, payment.Step(p.today.Currency())), today
	case p.foreign || soldBy.terms.Package != nil:
		return max(price+today-here, 0), today
	case today == here:
		return price, usual
	case voucher.Percent > 0:
		prices := []int64{today}
		p.list.Deduct(&voucher, prices)
		return prices[0], today
	}
	return max(today-(usual-price), 0), today
}

// NoteAfterTransfer returns the part of the old tickets' tax note that is about their refund.
func NoteAfterTransfer(note string, transfer int64) string {
	ended, _ := readNote(note) // PriceArrival has just written it
	rest := ended.times(-1)
	rest.take(transfer)
	return rest.times(-1).note()
}
