package billing

import (
	"slices"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/engine/tax"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// Charges are the fees and taxes of a booking. They convert between a ticket's price, after its discount, and its amount, which
// includes its fees and taxes. A booking keeps the charges of its sale, so the log need only store amounts.
type Charges struct{ *pricing.List }

// noCharges are those of an imported booking, whose fees and taxes are unknown.
var noCharges = Charges{new(pricing.Settings).List()}

// ChargesOf returns the charges of a booking. terms are those of its sale.
func ChargesOf(v txn.View, booking uint32, terms *boxoffice.PriceTerms) (Charges, error) {
	list, err := v.PricesAt(terms.Hold)
	if err != nil || v.Inventory().Booking(booking).Money == inventory.MoneyElsewhere {
		return noCharges, err
	}
	return chargesOfSale(list, terms), nil
}

func chargesOfSale(list *catalog.PriceList, terms *boxoffice.PriceTerms) Charges {
	var places []pricing.Place
	if terms.Package != nil { // its fees per booking follow from all that was sold
		codes := eachPlace(terms.Seats)
		places = AppendPlaces(nil, list.Chart, codes)
		assignTypes(places, codes, terms.Types)
	}
	return Charges{listFor(list, places, &terms.HoldTerms)}
}

// TermsOfSale returns the terms that a booking was sold on.
func TermsOfSale(v txn.View, booking uint32) *boxoffice.PriceTerms {
	return new(v.Office.PriceTerms(v.No, v.Office.SoldAs(v.No, booking)))
}

// amountOf returns the amount of a ticket with a price.
func (c Charges) amountOf(price int64, ticketType string) int64 {
	return c.Gross(c.TicketLines(make([]pricing.Line, 0, 4), price, ticketType)...)
}

// priceIn is the inverse of amountOf. That grows at least as fast as the price, so each guess bounds the result from both sides.
func (c Charges) priceIn(amount int64, ticketType string) int64 {
	low, high := int64(0), amount
	for low < high {
		middle := low + (high-low)/2
		if lacking := amount - c.amountOf(middle, ticketType); lacking > 0 {
			low, high = middle+1, min(high, middle+lacking)
		} else {
			low, high = max(low, middle+lacking), middle
		}
	}
	return low
}

// linesOf returns the line of a ticket, and then those of its fees.
func (c Charges) linesOf(t *boxoffice.Ticket) []pricing.Line {
	return c.TicketLines(nil, c.priceIn(t.Amount, t.Type), t.Type)
}

// withoutFees returns a ticket's amount without its fees and their taxes.
func (c Charges) withoutFees(t *boxoffice.Ticket) int64 { return c.Gross(c.linesOf(t)[0]) }

// bookingLines returns the fees per booking on some tickets. Those that have ended count, because their fees were not refunded.
func (c Charges) bookingLines(tickets boxoffice.TicketList) []pricing.Line {
	sum := int64(0)
	for _, t := range ofSale(tickets) {
		sum += c.priceIn(t.Amount, t.Type)
	}
	return c.BookingLines(nil, sum)
}

// ofSale leaves out the tickets that came from another night, where they still count for the voucher and the fees per booking.
func ofSale(tickets boxoffice.TicketList) boxoffice.TicketList {
	if i := slices.IndexFunc(tickets, func(t boxoffice.Ticket) bool { return t.Arrived() }); i >= 0 {
		return tickets[:i] // they are appended
	}
	return tickets
}

// TaxOf returns the tax in a ticket's amount; nil if its sale had no taxes.
func (c Charges) TaxOf(t *boxoffice.Ticket) *tax.Breakdown {
	if !c.Taxed() {
		return nil
	}
	return new(c.Total(c.linesOf(t)...))
}

// poolOf returns the money of some tickets, with the fees per booking if whole is set.
func (c Charges) poolOf(tickets boxoffice.TicketList, whole bool) (p pool) {
	var lines []pricing.Line
	if whole {
		lines = c.bookingLines(tickets)
	}
	for i := range tickets {
		lines = append(lines, c.linesOf(&tickets[i])...)
	}
	for _, line := range lines {
		p.add(pool{{line.IsFee(), c.Total(line)}}, 1)
	}
	return p
}
