package tax

import (
	"cmp"
	"slices"

	"github.com/usherhq/usher/engine/internal/core/decimal"
)

// Breakdown splits an amount into net and tax: Net + Amount == Gross. All values are in minor units. In the breakdown of a
// difference, some may be negative.
type Breakdown struct {
	Net     int64  `json:"net"`
	Amount  int64  `json:"amount"` // the sum of the taxes in Rates
	Gross   int64  `json:"gross"`
	Untaxed int64  `json:"untaxed,omitempty"` // the share of Net that no tax applies to
	Rates   []Item `json:"rates,omitempty"`   // by name, then by rate
}

// Key identifies a tax at one rate.
type Key struct {
	Name string `json:"name"`
	Rate
}

// Compare orders keys by name, and then by rate, with an included tax first.
func (k Key) Compare(other Key) int {
	if c := cmp.Or(cmp.Compare(k.Name, other.Name), cmp.Compare(k.Percent, other.Percent)); c != 0 || k.Included == other.Included {
		return c
	}
	if k.Included {
		return -1
	}
	return 1
}

// Item is what one tax amounts to.
type Item struct {
	Key
	Base   int64 `json:"base"` // the net amount that it applies to. Taxes that apply together have the same base
	Amount int64 `json:"amount"`
}

// Charge adds one ticket or one fee to the breakdown, and returns what the buyer pays for it, and the tax in that.
//
// s is nil if no tax applies, and step is the smallest amount that can be charged. The net amount is price / (1 + the included
// rates), and the included taxes share the rest of the price. Each added tax is the net amount × its rate. Both are rounded half
// up to a multiple of step, so gross grows strictly with the price. With Rate.RoundTax, the sum of the included taxes is rounded
// half up instead of the net amount.
func (b *Breakdown) Charge(price int64, s *Set, step int64) (gross, tax int64) {
	if s == nil {
		b.AddUntaxed(price)
		return price, 0
	}
	if price == 0 {
		return 0, 0
	}
	net := s.net(price, step)

	// An included tax takes its share of what is left, so that the last one gets the rounding error.
	includedLeft := price - net
	percentLeft := s.included
	for i := range s.keys {
		k := &s.keys[i]
		percent := int64(k.Percent)
		var amount int64
		switch {
		case !k.Included:
			amount = decimal.Round(net, percent, MaxPercent, step)
		case percent < percentLeft:
			amount = min(decimal.Round(includedLeft, percent, percentLeft, step), includedLeft)
		default:
			amount = includedLeft
		}
		if k.Included {
			includedLeft -= amount
			percentLeft -= percent
		}
		it := b.item(k)
		it.Base += net
		it.Amount += amount
		tax += amount
	}
	b.Net += net
	b.Amount += tax
	b.Gross = b.Gross + net + tax
	return net + tax, tax
}

// AddUntaxed adds an amount that no tax applies to.
func (b *Breakdown) AddUntaxed(amount int64) {
	b.Net += amount
	b.Gross += amount
	b.Untaxed += amount
}

// Add adds another breakdown a number of times, so -1 subtracts it. Rates of which nothing is left are removed.
func (b *Breakdown) Add(other *Breakdown, times int64) {
	b.Net += times * other.Net
	b.Amount += times * other.Amount
	b.Gross += times * other.Gross
	b.Untaxed += times * other.Untaxed
	for _, from := range other.Rates {
		it := b.item(&from.Key)
		it.Base += times * from.Base
		it.Amount += times * from.Amount
	}
	b.Rates = slices.DeleteFunc(b.Rates, func(it Item) bool { return it.Base == 0 && it.Amount == 0 })
	if len(b.Rates) == 0 {
		b.Rates = nil
	}
}

// Sum returns the breakdown of gross, given those of some shares of it. The rest is untaxed. Nil shares are skipped, and the
// result is nil if all are nil.
func Sum(gross int64, shares ...*Breakdown) (sum *Breakdown) {
	for _, share := range shares {
		if share == nil {
			continue
		}
		if sum == nil {
			sum = new(Breakdown)
		}
		sum.Add(share, 1)
	}
	if sum != nil {
		sum.AddUntaxed(gross - sum.Gross)
	}
	return sum
}

func (b *Breakdown) item(k *Key) *Item {
	for i := range b.Rates {
		if it := &b.Rates[i]; it.Rate == k.Rate && it.Name == k.Name {
			return it
		}
	}

	i := len(b.Rates)
	b.Rates = append(b.Rates, Item{Key: *k})
	for ; i > 0 && k.Compare(b.Rates[i-1].Key) < 0; i-- {
		b.Rates[i-1], b.Rates[i] = b.Rates[i], b.Rates[i-1]
	}
	return &b.Rates[i]
}
