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

// priceList is a version of a night's prices. All amounts in this package are in cents.
type priceList struct {
	usual                 map[string]int64 // by category
	ticketFee, bookingFee int64
	percentFee            int64 // per ticket
	percentPerBooking     int64
}

func randomPrices(d property.Dice) *priceList {
	l := &priceList{usual: make(map[string]int64)}
	for _, category := range categories {
		l.usual[category] = property.Pick[int64](d, 2000, 4000, 10000, 3333)
	}
	if property.OneIn(d, 2) {
		l.ticketFee, l.bookingFee, l.percentFee = property.Pick[int64](d, 150, 0), property.Pick[int64](d, 250, 0), property.Pick[int64](d, 0, 7)
		l.percentPerBooking = property.Pick[int64](d, 0, 0, 3)
	}
	return l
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
	s.Prices, s.Fees = make(map[string]engine.Money), make(map[string]engine.Fee)
	s.TicketTypes = map[string]map[string]engine.Money{child: {}, senior: {called.of("stalls"): euros(1500)}}
	s.ChannelPrices = map[string]engine.ChannelPrices{fanClub: {Prices: map[string]engine.Money{called.of("stalls"): euros(1800)}}}
	for category, amount := range l.usual {
		s.Prices[called.of(category)], s.TicketTypes[child][called.of(category)] = euros(amount), euros(500)
	}
	if l.ticketFee > 0 {
		s.Fees["printing"] = engine.Fee{Per: engine.PerTicket, Amount: new(euros(l.ticketFee))}
	}
	if l.percentFee > 0 {
		s.Fees["service"] = engine.Fee{Per: engine.PerTicket, Percent: engine.Percent(100 * l.percentFee)}
	}
	if l.percentPerBooking > 0 {
		s.Fees["insurance"] = engine.Fee{Per: engine.PerBooking, Percent: engine.Percent(100 * l.percentPerBooking)}
	}
	if l.bookingFee > 0 {
		s.Fees["postage"] = engine.Fee{Per: engine.PerBooking, Amount: new(euros(l.bookingFee))}
	}
}

// withFees returns what a ticket costs with this price after its discount.
func (l *priceList) withFees(price int64) int64 {
	return price + l.ticketFee + percent(price, l.percentFee)
}

// bookingFees returns the fees that belong to none of the tickets.
func (l *priceList) bookingFees(tickets []*ticket) int64 {
	sum := int64(0)
	for _, t := range tickets {
		sum += t.price - t.off
	}
	return l.bookingFee + percent(sum, l.percentPerBooking)
}

// shares returns each ticket's share of a voucher, which may be nil. They are in proportion to the prices, and the cents that
// rounding leaves go to later places of the hall.
func shares(tickets []*ticket, v *voucher) map[*ticket]int64 {
	var sum, before, shared int64
	for _, t := range tickets {
		sum += t.price
	}
	each := make(map[*ticket]int64)
	for _, t := range inHallOrder(tickets) {
		before += t.price
		each[t] = before*v.off(sum)/sum - shared
		shared += each[t]
	}
	return each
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
}

var vouchers = []*voucher{
	{code: "HALF", percent: 50},
	{code: "THIRD", percent: 33, uses: 1},
	{code: "FREE", percent: 100, uses: 2},
	{code: "THIRTY", amount: 3000},
	{code: "PAIRS", percent: 20, tickets: 4, perUse: 2},
	{code: "EARLY", amount: 1000, until: start.Add(10 * time.Minute)},
}

// off returns the discount on a sum. v may be nil.
func (v *voucher) off(sum int64) int64 {
	if v == nil {
		return 0
	}
	return min(v.amount, sum) + percent(sum, v.percent)
}

func (v *voucher) setting() engine.Voucher {
	s := engine.Voucher{Percent: engine.Percent(100 * v.percent), Uses: v.uses, Tickets: v.tickets, TicketsPerUse: v.perUse}
	if !v.until.IsZero() {
		s.ValidUntil = v.until.Format(time.RFC3339)
	}
	if v.amount > 0 {
		s.Amount = new(euros(v.amount))
	}
	return s
}

// percent rounds half up.
func percent(amount, n int64) int64 { return (amount*n + 50) / 100 }

func euros(cents int64) engine.Money { return engine.Money{Amount: cents, Currency: "EUR"} }

// cents returns 0 for nil.
func cents(m *engine.Money) int64 {
	if m == nil {
		return 0
	}
	return m.Amount
}
