package account

import (
	"cmp"
	"slices"

	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/engine/tax"
	"github.com/usherhq/usher/shard/boxoffice"
)

// Charges are the fees and taxes of a sale. A ticket's price is net of the discount and excludes fees and added taxes, while its
// amount includes them. A ticket keeps the charges of its sale, so the log need only store amounts.
type Charges struct{ *pricing.List }

// NoCharges is used for an imported booking, whose fees and taxes are unknown.
var NoCharges = Charges{new(pricing.Settings).List()}

func (c Charges) AmountOf(price int64, ticketType string) int64 {
	items := c.TicketLines(make([]pricing.Line, 0, 4), price, ticketType)
	return c.Gross(items...)
}

// priceIn inverts AmountOf by binary search. Raising a price by 1 raises the amount by at least 1, so a guess whose amount is off
// by n is at most n from the price, and each step narrows the range from both sides.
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

// bookingItems returns the fees per booking on a night's tickets. Ended tickets count, because these fees were not refunded with
// them. Tickets from other nights count on the night of their sale.
func (c Charges) bookingItems(tickets []Ticket) []pricing.Line {
	sum := int64(0)
	for i := range tickets {
		if !tickets[i].Arrived() {
			sum += tickets[i].Price()
		}
	}
	return c.BookingLines(nil, sum)
}

// BookingFees returns the fees per booking, with their taxes.
func (c Charges) BookingFees(tickets []Ticket) int64 { return c.Gross(c.bookingItems(tickets)...) }

// Ticket is a ticket that a booking has or had, with the terms of its sale.
type Ticket struct {
	boxoffice.Ticket

	// Charges, Voucher and Channel follow the ticket through exchanges, except that the taxes in Charges are those of its present
	// night.
	Charges Charges
	Voucher string
	Channel string // empty for general sale

	// SoldOn is the index of the night that sold the ticket, and SoldAs the ticket's index there. SoldAs is -1 if the ticket was
	// added to a stay later, or an earlier release exchanged it without recording its origin.
	SoldOn, SoldAs int
	// AddedOn and AddedAs locate a ticket that was added to a stay and then exchanged: the index of the night that it was added
	// to, and its index there plus 1. AddedAs is 0 for all other tickets.
	AddedOn, AddedAs int

	Moved    bool // the ticket has another place or type than it first had on this night
	Departed bool // it has ended in an exchange, and another night has its successor
	Resale   ResaleState
}

type ResaleState uint8

// A ticket that is withdrawn from resale is NotListed again.
const (
	NotListed ResaleState = iota
	Listed
	Resold
)

func (t *Ticket) Price() int64 { return t.Charges.priceIn(t.Amount, t.Type) }

func (t *Ticket) FullPrice() int64 { return t.Charges.priceIn(t.Amount+t.Off, t.Type) }

func (t *Ticket) Discount() int64 { return t.FullPrice() - t.Price() }

func (t *Ticket) SetPrice(full, discount int64) {
	t.Amount = t.Charges.AmountOf(full-discount, t.Type)
	t.Off = t.Charges.AmountOf(full, t.Type) - t.Amount
}

// items returns the ticket's own line first, then its fees.
func (t *Ticket) items() []pricing.Line { return t.Charges.TicketLines(nil, t.Price(), t.Type) }

// Fees returns the ticket's fees, with their taxes.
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

func amountOfAll(tickets []Ticket) (sum int64) {
	for i := range tickets {
		sum += tickets[i].Amount
	}
	return sum
}

func (d *Detail) amountOfValid() (sum int64) {
	for i := range d.Tickets {
		if !d.Tickets[i].Ended {
			sum += d.Tickets[i].Amount
		}
	}
	return sum
}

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
