package pricing

import (
	"slices"

	"github.com/usherhq/usher/engine/payment"
)

// Place is a seat, or one place in an area.
type Place struct {
	SeatID   string // empty: a place in an area
	AreaID   string // empty: a seat
	Category string
	Channel  string // the channel that the seat is allotted to, if any
	Type     string // the ticket type, if any
}

// Price is the breakdown of a total: the prices of all Places and the Fees, minus the Discounts.
type Price struct {
	Places    []PlacePrice `json:"places"` // one for each: seats in the order of the chart, then places in areas
	Fees      []FeePrice   `json:"fees,omitempty"`
	Discounts []Discount   `json:"discounts,omitempty"` // at most one for each event
}

// PlacePrice is the price of one place, before fees and discount.
type PlacePrice struct {
	EventID    string `json:"event_id,omitempty"` // only if there are places of several events
	SeatID     string `json:"seat_id,omitempty"`  // empty for a place in an area
	AreaID     string `json:"area_id,omitempty"`  // empty for a seat
	TicketType string `json:"ticket_type,omitempty"`
	Price      Money  `json:"price"`
}

// FeePrice is the amount charged for one fee.
type FeePrice struct {
	EventID string `json:"event_id,omitempty"` // as in PlacePrice
	Name    string `json:"name"`
	Amount  Money  `json:"amount"`
}

// Discount is the amount deducted by a voucher.
type Discount struct {
	EventID string `json:"event_id,omitempty"` // as in PlacePrice
	Voucher string `json:"voucher"`
	Amount  Money  `json:"amount"`
}

// Bill is a Price with its sums.
type Bill struct {
	Price
	Amount Money   // of everything
	Paid   []int64 // each place's price with its fees, minus its share of the discount; excludes per-booking fees
}

// Price computes the price of places that are bought together, applying the voucher code if it is not empty.
func (s *Settings) Price(places []Place, voucher string) *Bill {
	return s.List().Price(places, voucher)
}

// List is Settings prepared for pricing many claims. The Settings must not change while it is in use.
type List struct {
	*Settings
	currency string
	step     int64      // discounts and fees are multiples of it
	fees     []namedFee // in the order of their names
}

type namedFee struct {
	name string
	Fee
}

// List returns the settings as a List.
func (s *Settings) List() *List {
	l := &List{Settings: s, currency: s.Currency(), step: 1}
	if !s.AnyAmount {
		l.step = payment.Step(l.currency)
	}
	for _, name := range sorted(s.Fees) {
		l.fees = append(l.fees, namedFee{name, s.Fees[name]})
	}
	return l
}

// Price is Settings.Price.
func (s *List) Price(places []Place, voucher string) *Bill {
	v, known := s.Vouchers[voucher]
	if !known {
		voucher = ""
	}
	return s.PriceWith(places, CodedVoucher{voucher, v})
}

// PriceWith is like Price, with a voucher that need not be in the settings. A voucher with an empty Code is ignored.
func (s *List) PriceWith(places []Place, v CodedVoucher) *Bill {
	money := func(amount int64) Money { return Money{Amount: amount, Currency: s.currency} }
	b := newBill(len(places), len(s.fees))
	sum := int64(0)
	for i := range places {
		p := &places[i]
		b.Paid[i] = s.of(p)
		sum += b.Paid[i]
		b.Places[i] = PlacePrice{SeatID: p.SeatID, AreaID: p.AreaID, TicketType: p.Type, Price: money(b.Paid[i])}
	}
	if v.Code != "" {
		step := max(s.step, 1) // step is 0 in a List that Settings.List did not make
		off := v.off(sum, step)
		b.Discounts = []Discount{{Voucher: v.Code, Amount: money(off)}}
		spread(b.Paid, sum, off, step)
		sum -= off
	}
	total := sum
	prices := append(make([]int64, 0, 8), b.Paid...) // the base for percentage fees
	for _, fee := range s.fees {
		charged := int64(0)
		if fee.Per == PerBooking {
			charged = fee.on(sum, s.step)
		} else {
			for i := range b.Paid {
				one := fee.on(prices[i], s.step)
				b.Paid[i] += one
				charged += one
			}
		}
		b.Fees = append(b.Fees, FeePrice{Name: fee.name, Amount: money(charged)})
		total += charged
	}
	b.Amount = money(total)
	return b
}

// newBill returns a bill for the given number of places, with room for the fees. The common case, a pair, takes one
// allocation.
func newBill(places, fees int) *Bill {
	memory := new(struct {
		Bill
		paid   [2]int64
		places [2]PlacePrice
		fees   [1]FeePrice
	})
	b := &memory.Bill
	b.Places, b.Paid = slices.Grow(memory.places[:0], places)[:places], slices.Grow(memory.paid[:0], places)[:places]
	if fees > 0 {
		b.Fees = memory.fees[:0]
	}
	return b
}

// of returns the price of a place. The seat's own price takes precedence, then its ticket type's, then its category's.
// For the last two, the prices of the seat's channel take precedence over the general ones.
func (s *Settings) of(p *Place) int64 {
	if seat, ok := s.SeatPrices[p.SeatID]; ok && p.SeatID != "" {
		if m, ok := seat.TicketTypes[p.Type]; ok {
			return m.Amount
		}
		return seat.Amount
	}
	channel := s.ChannelPrices[p.Channel]
	for _, prices := range []map[string]Money{channel.TicketTypes[p.Type], s.TicketTypes[p.Type], channel.Prices} {
		if m, ok := prices[p.Category]; ok {
			return m.Amount
		}
	}
	return s.Prices[p.Category].Amount
}

// Apply is List.Deduct for a currency in which any amount can be charged.
func (v *Voucher) Apply(prices []int64) { new(List).Deduct(v, prices) }

// Deduct deducts a voucher's discount from the prices of places that are bought together, as PriceWith does.
func (s *List) Deduct(v *Voucher, prices []int64) {
	sum := int64(0)
	for _, price := range prices {
		sum += price
	}
	step := max(s.step, 1)
	spread(prices, sum, v.off(sum, step), step)
}

// FeesOn returns the fees on a discounted price. Use perTicket if price is that of one ticket, and perBooking if it is the total
// of a booking.
func (s *List) FeesOn(price int64) (perTicket, perBooking int64) {
	for _, fee := range s.fees {
		if fee.Per == PerBooking {
			perBooking += fee.on(price, s.step)
		} else {
			perTicket += fee.on(price, s.step)
		}
	}
	return perTicket, perBooking
}

// off returns the voucher's discount on a sum, capped at the sum.
func (v *Voucher) off(sum, step int64) int64 {
	switch {
	case v.Amount == nil && v.Percent < 100_00:
		return min(v.Percent.of(sum, step), sum)
	case v.Amount != nil && v.Amount.Amount < sum:
		return min(round(v.Amount.Amount, step), sum)
	}
	return sum
}

// on returns the fee on a price.
func (f *Fee) on(price, step int64) int64 {
	if f.Amount != nil {
		return round(f.Amount.Amount, step)
	}
	return f.Percent.of(price, step)
}

// spread distributes the discount off proportionally over the amounts, which add up to sum. No amount becomes negative.
// Amounts that are all multiples of step stay so, since each may be refunded alone.
func spread(amounts []int64, sum, off, step int64) {
	if off == 0 {
		return
	}
	if step > 1 && slices.ContainsFunc(amounts, func(amount int64) bool { return amount%step != 0 }) {
		step = 1
	}
	before, taken := int64(0), int64(0)
	for i, amount := range amounts {
		before += amount
		until := share(before, off, sum*step, 0) * step
		amounts[i] -= until - taken
		taken = until
	}
}
