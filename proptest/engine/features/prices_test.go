package features

import (
	"cmp"
	"slices"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/proptest/internal/property"
)

// The ticket types. With the ticket rule, a child needs a ticket of another type, or of none.
const (
	child  = "child"
	senior = "senior"
)

// kinds include the base type.
var kinds = []string{"", child, senior}

// priceList is a version of a night's prices. All amounts in this package are in minor units.
type priceList struct {
	currency
	usual     map[string]int64 // by category
	fees      []fee
	taxes     taxes
	typeTaxes map[string]taxes
}

func (w *world) randomPrices() *priceList {
	l := &priceList{currency: w.currency, usual: make(map[string]int64), taxes: taxes{}, typeTaxes: make(map[string]taxes)}
	for _, category := range categories {
		l.usual[category] = property.Pick(w, 2000, 4000, 10000, w.divide(3333, 1))
	}
	if w.Roll(w.plainOdds) > 0 {
		l.fees = randomFees(w)
	}
	if w.Roll(w.plainOdds) == 0 {
		return l
	}
	own := func() taxes { return property.Pick(w, nil, property.Pick(w, taxChoices...)) }
	l.taxes = property.Pick(w, taxChoices...)
	for i := range l.fees {
		l.fees[i].taxes = own()
	}
	for _, kind := range kinds {
		l.typeTaxes[kind] = own()
	}
	return l
}

func (l *priceList) isTaxed() bool {
	return len(l.taxes) > 0 || slices.ContainsFunc(l.fees, func(f fee) bool { return len(f.taxes) > 0 }) ||
		slices.ContainsFunc(kinds, func(kind string) bool { return len(l.typeTaxes[kind]) > 0 })
}

// costOf returns what a ticket or a fee costs, which may have taxes of its own.
func (l *priceList) costOf(price int64, own taxes) cost {
	if own == nil {
		own = l.taxes
	}
	return l.charge(price, own)
}

// of returns the price of a ticket before fees and discounts.
func (l *priceList) of(t *ticket) int64 {
	if t.kind == "" && t.place.channel != "" && !t.order.imported {
		return 1800
	}
	return l.general(t)
}

// general returns the price that a ticket has outside any channel.
func (l *priceList) general(t *ticket) int64 {
	switch {
	case t.kind == child:
		return 500
	case t.kind == senior && t.place.category == "stalls":
		return 1500
	}
	return l.usual[t.place.category]
}

// apply writes the list into an event's settings.
func (l *priceList) apply(s *engine.EventSpec, called names) {
	s.Prices = make(map[string]engine.Money)
	s.Fees = make(map[string]engine.Fee)
	s.TicketTypes = map[string]map[string]engine.Money{child: {}, senior: {called.of("stalls"): l.money(1500)}}
	s.ChannelPrices = map[string]engine.ChannelPrices{fanClub: {Prices: map[string]engine.Money{called.of("stalls"): l.money(1800)}}}
	for category, amount := range l.usual {
		s.Prices[called.of(category)], s.TicketTypes[child][called.of(category)] = l.money(amount), l.money(500)
	}
	for _, f := range l.fees {
		s.Fees[f.name] = f.setting(l.currency)
	}
	s.Taxes = *l.taxes.setting()
}

// shares returns each ticket's share of a voucher, which may be nil.
func (c currency) shares(tickets []*ticket, v *voucher) map[*ticket]int64 {
	var prices []int64
	tickets = inHallOrder(tickets)
	for _, t := range tickets {
		prices = append(prices, t.price)
	}
	each := make(map[*ticket]int64)
	for i, share := range c.spread(v, prices) {
		each[tickets[i]] = share
	}
	return each
}

// spread divides a discount in proportion to some prices. The cents that rounding leaves go to the later ones.
func (c currency) spread(v *voucher, prices []int64) (shares []int64) {
	sum := sumOf(prices)
	for i := range prices {
		shares = append(shares, sumOf(prices[:i+1])*v.off(sum, c)/max(sum, 1)/c.step*c.step-sumOf(shares))
	}
	return shares
}

func sumOf(amounts []int64) (sum int64) {
	for _, amount := range amounts {
		sum += amount
	}
	return sum
}

func inHallOrder(tickets []*ticket) []*ticket {
	return slices.SortedStableFunc(slices.Values(tickets), func(a, b *ticket) int {
		return cmp.Compare(slices.Index(hall, a.place), slices.Index(hall, b.place))
	})
}

// voucher has either a percent or an amount. Its limits are 0 if it has none.
type voucher struct {
	code            string
	percent, amount int64
	uses, tickets   int // at a time
	perUse          int // tickets
	until           time.Time
	ofSeries        bool
}

var vouchers = []*voucher{
	{code: "HALF", percent: 50},
	{code: "THIRD", percent: 33, uses: 1},
	{code: "FREE", percent: 100, uses: 2},
	{code: "THIRTY", amount: 3000},
	{code: "PAIRS", percent: 20, tickets: 4, perUse: 2},
	{code: "EARLY", amount: 1000, until: start.Add(10 * time.Minute)},
	{code: "RUN", percent: 15, uses: 2, tickets: 7, ofSeries: true},
}

// spans reports whether the limits of a night's voucher count over its series. v may be nil.
func (v *voucher) spans(n *night) bool { return v != nil && v.ofSeries && n.series != "" }

// off returns the discount on a sum. v may be nil.
func (v *voucher) off(sum int64, c currency) int64 {
	if v == nil {
		return 0
	}
	return min(v.amount, sum) + c.divide(sum*v.percent, 100)
}

func (v *voucher) setting(n *night, c currency) engine.Voucher {
	s := engine.Voucher{Percent: engine.Percent(100 * v.percent), Uses: v.uses, Tickets: v.tickets, TicketsPerUse: v.perUse}
	s.ValidUntil = timeSetting(v.until)
	if v.spans(n) {
		s.Scope = "series"
	}
	if v.amount > 0 {
		s.Amount = new(c.money(v.amount))
	}
	return s
}

// cents returns 0 for nil.
func cents(m *engine.Money) int64 {
	if m == nil {
		return 0
	}
	return m.Amount
}
