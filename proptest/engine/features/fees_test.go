package features

import (
	"slices"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/proptest/internal/property"
)

// fee has either an amount or a percent.
type fee struct {
	name            string
	per             pricing.Per
	amount, percent int64
	only            pricing.SaleKind
	skipFree        bool
	taxes           taxes
}

var feeChoices = []fee{
	{name: "insurance", per: engine.PerBooking, percent: 3},
	{name: "postage", per: engine.PerBooking, amount: 250},
	{name: "printing", per: engine.PerTicket, amount: 150},
	{name: "service", per: engine.PerTicket, percent: 7},
}

func randomFees(d property.Dice) (fees []fee) {
	for _, f := range feeChoices {
		if property.OneIn(d, 2) {
			f.only = property.Pick(d, "", "", "", pricing.Online, pricing.Counter)
			f.skipFree = property.OneIn(d, 2)
			fees = append(fees, f)
		}
	}
	return fees
}

func (f *fee) setting(c currency) engine.Fee {
	s := engine.Fee{Per: f.per, Percent: engine.Percent(100 * f.percent), Only: f.only, SkipFree: f.skipFree, Taxes: f.taxes.setting()}
	if f.amount > 0 {
		s.Amount = new(c.money(f.amount))
	}
	return s
}

func (l *priceList) hasFee(name string) bool {
	return slices.ContainsFunc(l.fees, func(f fee) bool { return f.name == name })
}

func (s terms) hasBookingFee(suits func(fee) bool) bool {
	return slices.ContainsFunc(s.prices.fees, func(f fee) bool { return f.per == engine.PerBooking && suits(f) })
}

// desk says where a sale is made. The zero value is online.
type desk struct {
	counter bool
	waived  []string // ascending
}

// on returns the terms that a ticket of this sale has on another night: its own fees, and the taxes in that night's list.
func (s terms) on(there *priceList) terms {
	l := *there
	l.fees = slices.Clone(s.prices.fees)
	for i, f := range l.fees {
		if like := slices.IndexFunc(there.fees, func(other fee) bool { return other.name == f.name }); like >= 0 {
			l.fees[i].taxes = there.fees[like].taxes
		} else if !there.isTaxed() {
			l.fees[i].taxes = nil
		}
	}
	return terms{prices: &l, desk: s.desk}
}

// pickWaivers picks some of a night's fees, or none.
func (w *world) pickWaivers(n *night) (waived []string) {
	for _, f := range n.prices.fees {
		if property.OneIn(w, 3) {
			waived = append(waived, f.name)
		}
	}
	slices.Sort(waived)
	return waived
}

// feesOn returns the fees on the discounted price of a ticket, or of all tickets of a booking.
func (s terms) feesOn(price int64, per pricing.Per) (sum pool) {
	for _, f := range s.prices.fees {
		elsewhere := f.only != "" && s.counter != (f.only == pricing.Counter)
		if f.per == per && !elsewhere && !slices.Contains(s.waived, f.name) && !(f.skipFree && price == 0) {
			sum = sum.plus(poolOf(s.prices.costOf(f.amount+s.prices.divide(price*f.percent, 100), f.taxes), true))
		}
	}
	return sum
}

// withFees returns what a ticket costs with this price after its discount.
func (s terms) withFees(price int64, kind string) cost { return s.componentsOf(price, kind).sum() }

func (s terms) componentsOf(price int64, kind string) pool {
	return poolOf(s.prices.costOf(price, s.prices.typeTaxes[kind]), false).plus(s.feesOn(price, engine.PerTicket))
}

// bookingFees returns the money of some nights that belongs to none of an order's tickets. Those that have ended count.
func (o *order) bookingFees(tickets []*ticket, nights ...*night) (fees pool) {
	for _, n := range nights {
		sum := int64(0)
		for _, t := range where(n.of(tickets), wasSold) {
			sum += t.price - t.off
		}
		switch bought := o.terms[n]; {
		case bought.feeless:
		case o.imported:
			fees = fees.plus(poolOf(untaxed(o.surplus), true))
		case bought.share != nil:
			fees = fees.plus(bought.feesOn(bought.share.total, engine.PerBooking))
		default:
			fees = fees.plus(bought.feesOn(sum, engine.PerBooking))
		}
	}
	return fees
}

func (t *ticket) cost() cost { return t.components().sum() }

func (t *ticket) components() pool {
	if t.order.imported {
		return poolOf(untaxed(t.amount), false)
	}
	return t.terms().componentsOf(t.price-t.off, t.kind)
}

// worth returns what some of an order's tickets cost, with the fees per booking of some nights.
func (o *order) worth(tickets []*ticket, nights ...*night) pool {
	all := o.bookingFees(o.tickets, nights...)
	for _, t := range tickets {
		all = all.plus(t.components())
	}
	return all
}

// cost returns the money of an order that is neither refunded nor kept.
func (o *order) cost() (sum cost) {
	for _, n := range o.nights {
		sum = sum.plus(o.costOn(n))
	}
	return sum
}

// costOn returns a night's share of cost.
func (o *order) costOn(n *night) (share cost) {
	if !o.cancelled {
		share = o.worth(n.of(o.with(held, valid, listed)), n).sum()
	}
	return share
}
