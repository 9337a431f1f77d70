package account

import (
	"cmp"
	"slices"

	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/engine/tax"
	"github.com/usherhq/usher/shard/boxoffice"
)

// This file converts between a ticket's price and what the buyer paid for it. The "price" is net of the discount, and excludes fees
// and added taxes. The "amount" includes them. A "night" is the share of a booking in one event.
//
// An "exchange" ends a ticket on one night and gives it a successor on another. A "stay" is a booking of consecutive nights, which can
// gain nights later. A ticket that came to its night in either way has "arrived".

// Charges are the fees and taxes of a sale. A ticket keeps the charges of its sale, so the log need only store amounts: the price can
// be computed from the amount.
type Charges struct{ *pricing.List }

// NoCharges is used for an imported booking, whose fees and taxes are unknown.
var NoCharges = Charges{new(pricing.Settings).List()}

// AmountOf returns the amount of a ticket with a price.
func (c Charges) AmountOf(price int64, ticketType string) int64 {
	items := c.TicketLines(make([]pricing.Line, 0, 4), price, ticketType)
	return c.Gross(items...)
}

// priceIn returns the price of a ticket with the given amount. It inverts AmountOf by binary search.
//
// Raising a price by 1 raises the amount by at least 1. So if the amount of a guess is off by n, the price is at most n away from that
// guess, and each step can narrow the range from both sides.
func (c Charges) priceIn(amount int64, ticketType string) int64 {
	low := int64(0)
	high := amount
	for low < high {
		middle := low + (high-low)/2
		lacking := amount - c.AmountOf(middle, ticketType)
		if lacking > 0 {
			low = middle + 1
			high = min(high, middle+lacking)
		} else {
			low = max(low, middle+lacking)
			high = middle
		}
	}
	return low
}

// bookingItems returns the fees that are charged once per booking, computed from the prices of a night's tickets. Tickets that have
// ended count, because these fees were not refunded with the tickets. Tickets that have arrived from other nights do not count here,
// but on the night of their sale.
func (c Charges) bookingItems(tickets []Ticket) []pricing.Line {
	sum := int64(0)
	for i := range tickets {
		if !tickets[i].Arrived() {
			sum += tickets[i].Price()
		}
	}
	return c.BookingLines(nil, sum)
}

// BookingFees returns the fees per booking on a night's tickets, with their taxes.
func (c Charges) BookingFees(tickets []Ticket) int64 { return c.Gross(c.bookingItems(tickets)...) }

// Ticket is a ticket that a booking has or had, with the terms of its sale. The embedded ticket supplies Seat, Type, Amount, Ended and
// Off. Off is how much higher the Amount would be without the discount.
type Ticket struct {
	boxoffice.Ticket

	// Charges, Voucher and Channel belong to the sale, and follow the ticket through exchanges. The exception is the taxes in Charges,
	// which are those of the ticket's present night.
	Charges Charges
	Voucher string // the code; empty if the ticket had no voucher
	Channel string // the sales channel, such as a presale; empty for general sale

	// SoldOn is the index of the night that has sold the ticket, and SoldAs the ticket's index in that night. SoldAs is -1 if the
	// ticket was added to a stay after the sale. It is also -1 if an earlier release of Usher exchanged the ticket without recording
	// where it came from.
	SoldOn, SoldAs int
	// AddedOn and AddedAs are set if the ticket was added to a stay after the sale, and then exchanged for another night. AddedOn is
	// the index of the night that it was added to. AddedAs is its index in that night plus 1, and is 0 for all other tickets.
	AddedOn, AddedAs int

	Moved    bool // the ticket has another place or type than it first had on this night
	Departed bool // it has ended in an exchange, and another night has its successor
	Resale   ResaleState
}

// ResaleState says whether a ticket was given back for resale.
type ResaleState uint8

// The states of a resale. A ticket that its buyer has withdrawn from resale is NotListed again.
const (
	NotListed ResaleState = iota
	Listed
	Resold
)

// Price returns the ticket's price after its discount, without fees and added taxes.
func (t *Ticket) Price() int64 { return t.Charges.priceIn(t.Amount, t.Type) }

// FullPrice returns the ticket's price before its discount.
func (t *Ticket) FullPrice() int64 { return t.Charges.priceIn(t.Amount+t.Off, t.Type) }

// Discount returns what a voucher has taken off the ticket's price.
func (t *Ticket) Discount() int64 { return t.FullPrice() - t.Price() }

// SetPrice gives the ticket the amount that follows from a full price and a discount.
func (t *Ticket) SetPrice(full, discount int64) {
	t.Amount = t.Charges.AmountOf(full-discount, t.Type)
	t.Off = t.Charges.AmountOf(full, t.Type) - t.Amount
}

// items returns the priced items that make up the ticket's amount: first the ticket itself, then its fees.
func (t *Ticket) items() []pricing.Line { return t.Charges.TicketLines(nil, t.Price(), t.Type) }

// Fees returns the share of the ticket's amount that was paid as fees, with their taxes.
func (t *Ticket) Fees() int64 {
	if len(t.Charges.Fees) == 0 {
		return 0
	}
	return t.Amount - t.Charges.Gross(t.items()[0])
}

// Tax returns the tax in the ticket's amount; nil if no tax applies to its sale.
func (t *Ticket) Tax() *tax.Breakdown {
	if !t.Charges.Taxed() {
		return nil
	}
	return new(t.Charges.Total(t.items()...))
}

// amountOfAll adds up the amounts of some tickets.
func amountOfAll(tickets []Ticket) (sum int64) {
	for i := range tickets {
		sum += tickets[i].Amount
	}
	return sum
}

// amountOfValid adds up the amounts of the tickets that have not ended.
func (d *Detail) amountOfValid() (sum int64) {
	for i := range d.Tickets {
		if !d.Tickets[i].Ended {
			sum += d.Tickets[i].Amount
		}
	}
	return sum
}

// unrefunded returns the night's tickets that are valid or for resale.
func (d *Detail) unrefunded() []Ticket {
	tickets := make([]Ticket, 0, len(d.Tickets))
	for _, t := range d.Tickets {
		if !t.Ended {
			tickets = append(tickets, t)
		}
	}
	return append(tickets, d.ForResale...)
}

// Valid returns the tickets that have not ended: seats in the order of their numbers, and then places in areas.
func (d *Detail) Valid() []*Ticket {
	valid := make([]*Ticket, 0, len(d.Tickets))
	for i := range d.Tickets {
		if !d.Tickets[i].Ended {
			valid = append(valid, &d.Tickets[i])
		}
	}
	slices.SortStableFunc(valid, func(a, b *Ticket) int { return cmp.Compare(a.Seat, b.Seat) })
	return valid
}
