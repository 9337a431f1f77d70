package pricing

import (
	"cmp"
	"slices"

	"github.com/usherhq/usher/engine/internal/core/decimal"
	"github.com/usherhq/usher/engine/tax"
)

// Place is a seat, or one place in an area.
type Place struct {
	SeatID   string // empty: a place in an area
	AreaID   string // empty: a seat
	Category string
	Channel  string // the channel that the seat is allotted to, if any
	Type     string // the ticket type, if any
}

// Price is the breakdown of a total: the prices of all Places and the Fees, minus the Discounts, plus the taxes that they
// do not include.
type Price struct {
	Places    []PlacePrice   `json:"places"` // one for each: seats in the order of the chart, then places in areas
	Fees      []FeePrice     `json:"fees,omitempty"`
	Discounts []Discount     `json:"discounts,omitempty"` // at most one for each event
	Tax       *tax.Breakdown `json:"tax,omitempty"`       // of the total; nil if no event has taxes
}

// PlacePrice is the price of one place, before fees and discount.
type PlacePrice struct {
	EventID    string `json:"event_id,omitempty"` // only if there are places of several events
	SeatID     string `json:"seat_id,omitempty"`  // empty for a place in an area
	AreaID     string `json:"area_id,omitempty"`  // empty for a seat
	TicketType string `json:"ticket_type,omitempty"`
	Price      Money  `json:"price"`
	TaxAmount  int64  `json:"tax_amount,omitempty"` // on the discounted price, included or added, in minor units

	// Subtotal is Price less the place's share of the discount, plus its fees, without added tax. It is the zero value if it equals
	// Price: see Cost. The places' costs, the fees per booking and the added taxes add up to the total.
	Subtotal Money `json:"subtotal,omitzero"`
}

// Cost returns the place's Subtotal, or else its Price.
func (p *PlacePrice) Cost() Money { return cmp.Or(p.Subtotal, p.Price) }

// Add adds the price of the same place on another night.
func (p *PlacePrice) Add(other *PlacePrice) {
	cost := p.Cost().Amount + other.Cost().Amount
	p.Price.Amount += other.Price.Amount
	p.TaxAmount += other.TaxAmount
	p.setCost(cost)
}

func (p *PlacePrice) setCost(amount int64) {
	p.Subtotal = Money{}
	if amount != p.Price.Amount {
		p.Subtotal = Money{Amount: amount, Currency: p.Price.Currency}
	}
}

// FeePrice is the amount charged for one fee.
type FeePrice struct {
	EventID   string `json:"event_id,omitempty"` // as in PlacePrice
	Name      string `json:"name"`
	Amount    Money  `json:"amount"`
	TaxAmount int64  `json:"tax_amount,omitempty"` // included or added, in minor units
	Waived    bool   `json:"waived,omitempty"`     // by staff, so Amount is 0
	PerTicket bool   `json:"per_ticket,omitempty"` // so Amount is a part of the places' subtotals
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
	Paid   []int64 // each place's price with its fees and taxes, minus its share of the discount; excludes per-booking fees
}

// Price computes the price of places that are bought together, applying the voucher code if it is not empty.
func (s *Settings) Price(places []Place, voucher string) *Bill {
	return s.List().Price(places, voucher)
}

// Price computes the price of places that are bought together. A voucher code that the settings do not have is ignored.
func (s *List) Price(places []Place, voucher string) *Bill {
	v, known := s.Vouchers[voucher]
	if !known {
		voucher = ""
	}
	return s.PriceWith(places, CodedVoucher{voucher, v})
}

// PriceWith computes the price of places that are bought together, with a voucher that need not be in the settings. A voucher with an
// empty Code is ignored.
func (s *List) PriceWith(places []Place, v CodedVoucher) *Bill {
	money := func(amount int64) Money { return Money{Amount: amount, Currency: s.currency} }
	b := s.newBill(len(places))

	sum := int64(0)
	for i := range places {
		p := &places[i]
		if s.share == nil || s.share.isSpan {
			b.Paid[i] = s.of(p)
		} else {
			b.Paid[i], _ = s.share.Share(p.Category, p.Type)
		}
		sum += b.Paid[i]
		b.Places[i] = PlacePrice{SeatID: p.SeatID, AreaID: p.AreaID, TicketType: p.Type, Price: money(b.Paid[i])}
	}

	if v.Code != "" {
		step := max(s.step, 1) // step is 0 in a List that Settings.List did not make
		off := s.share.discount(&v.Voucher, sum, step)
		b.Discounts = []Discount{{Voucher: v.Code, Amount: money(off)}}
		spread(b.Paid, sum, off, step)
		sum -= off
	}

	for i := range s.fees {
		b.Fees = append(b.Fees, FeePrice{Name: s.fees[i].name, Amount: money(0), Waived: s.fees[i].waived, PerTicket: s.fees[i].Per != PerBooking})
	}
	charges := make([]Line, 0, 4)
	total := int64(0)
	for i := range places {
		b.Paid[i] = s.charge(b, &b.Places[i], s.TicketLines(charges, b.Paid[i], places[i].Type))
		total += b.Paid[i]
	}
	b.Amount = money(total + s.charge(b, nil, s.BookingLines(charges, sum)))

	if sum == 0 {
		b.Fees = slices.DeleteFunc(b.Fees, func(f FeePrice) bool { return s.Fees[f.Name].SkipFree && !f.Waived && f.Amount.Amount == 0 })
	}
	return b
}

func (s *List) charge(b *Bill, place *PlacePrice, charges []Line) (total int64) {
	cost := int64(0)
	for _, charge := range charges {
		cost += charge.price
		gross := charge.price
		taxAmount := int64(0)
		if b.Tax != nil {
			gross, taxAmount = b.Tax.Charge(charge.price, charge.taxes, s.step)
		}
		total += gross
		if charge.IsFee() {
			fee := &b.Fees[charge.fee]
			fee.Amount.Amount += charge.price
			fee.TaxAmount += taxAmount
		} else {
			place.TaxAmount = taxAmount
		}
	}
	if place != nil {
		place.setCost(cost)
	}
	return total
}

// billMemory lets the common case, a pair of places, take one allocation.
type billMemory struct {
	Bill
	paid   [2]int64
	places [2]PlacePrice
	fees   [1]FeePrice
}

// Repeat turns the bill into the sum of n such bills, as for n nights at the same price.
func (b *Bill) Repeat(n int) {
	times := int64(n)
	b.Amount.Amount *= times
	for i := range b.Places {
		b.Paid[i] *= times
		b.Places[i].Price.Amount *= times
		b.Places[i].TaxAmount *= times
		b.Places[i].Subtotal.Amount *= times
	}
	for i := range b.Fees {
		b.Fees[i].Amount.Amount *= times
		b.Fees[i].TaxAmount *= times
	}
	for i := range b.Discounts {
		b.Discounts[i].Amount.Amount *= times
	}
	if once := b.Tax; once != nil && n > 1 {
		b.Tax = new(tax.Breakdown)
		b.Tax.Add(once, times)
	}
}

func (s *List) newBill(places int) *Bill {
	var memory *billMemory
	if s.taxed {
		m := new(struct {
			billMemory
			tax   tax.Breakdown
			rates [2]tax.Item
		})
		memory = &m.billMemory
		m.Tax = &m.tax
		m.tax.Rates = m.rates[:0]
	} else {
		memory = new(billMemory)
	}
	b := &memory.Bill
	b.Places = slices.Grow(memory.places[:0], places)[:places]
	b.Paid = slices.Grow(memory.paid[:0], places)[:places]
	if len(s.fees) > 0 {
		b.Fees = memory.fees[:0]
	}
	return b
}

// of returns the price of a place. The seat's own price takes precedence, then its ticket type's, then its category's. For the
// last two, a channel's prices come before the general ones.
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

// Deduct deducts a voucher's discount from the prices of places that are bought together, as PriceWith does.
func (s *List) Deduct(v *Voucher, prices []int64) {
	sum := int64(0)
	for _, price := range prices {
		sum += price
	}
	step := max(s.step, 1)
	spread(prices, sum, v.off(sum, step), step)
}

func (v *Voucher) off(sum, step int64) int64 {
	switch {
	case v.Amount == nil && v.Percent < 100_00:
		return min(v.Percent.of(sum, step), sum)
	case v.Amount != nil && v.Amount.Amount < sum:
		return min(round(v.Amount.Amount, step), sum)
	}
	return sum
}

// spread deducts off proportionally from the amounts, which add up to sum. No amount becomes negative. Amounts that are all
// multiples of step stay so, since each may be refunded alone.
func spread(amounts []int64, sum, off, step int64) {
	if off == 0 {
		return
	}
	if step > 1 && slices.ContainsFunc(amounts, func(amount int64) bool { return amount%step != 0 }) {
		step = 1
	}

	// Round the running total of the discount rather than each share, so that the shares add up exactly.
	var sumSoFar, deducted int64
	for i, amount := range amounts {
		sumSoFar += amount
		offSoFar := decimal.Share(sumSoFar, off, sum*step, 0) * step
		amounts[i] -= offSoFar - deducted
		deducted = offSoFar
	}
}
