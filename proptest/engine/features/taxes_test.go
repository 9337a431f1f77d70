package features

import (
	"fmt"
	"slices"
	"strings"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/tax"
)

// The model has its own arithmetic of tax, and uses only the types of package tax.

// currency is that of all nights.
type currency struct {
	code string
	step int64 // a card can be charged only multiples of it
}

// currencies have 2, 0 and 3 decimals.
var currencies = []currency{{"EUR", 1}, {"JPY", 1}, {"KWD", 10}}

func (c currency) money(amount int64) engine.Money {
	return engine.Money{Amount: amount, Currency: c.code}
}

// divide rounds half up to an amount that can be charged.
func (c currency) divide(amount, by int64) int64 {
	return (2*amount + by*c.step) / (2 * by * c.step) * c.step
}

const million = 1_000_000

type rate struct {
	name       string
	millionths int64
	included   bool
}

func (r rate) String() string { return r.key() }

// The indexes in rates.
const (
	city = iota
	culture
	state
	zeroVAT
	lowVAT
	addedVAT
	highVAT
)

// rates are in the order in which a breakdown lists them.
var rates = [...]rate{
	city: {"city", 45_000, false}, culture: {"culture", 21_234, true}, state: {"state", 88_750, false},
	zeroVAT: {"vat", 0, true}, lowVAT: {"vat", 70_000, true}, addedVAT: {"vat", 70_000, false}, highVAT: {"vat", 190_000, true},
}

// taxes are indexes in rates, ascending. For a fee or a ticket type, nil means those of the event.
type taxes []int

var taxChoices = []taxes{
	{lowVAT}, {highVAT}, {}, {zeroVAT}, {addedVAT}, {city, state}, {culture, highVAT}, {city, culture, lowVAT},
}

func (t taxes) String() string {
	var keys []string
	for _, i := range t {
		keys = append(keys, rates[i].key())
	}
	return fmt.Sprintf("%q", keys)
}

func (t taxes) setting() *tax.Rates {
	if t == nil {
		return nil
	}
	s := tax.Rates{}
	for _, i := range t {
		s[rates[i].name] = tax.Rate{Percent: tax.Percent(rates[i].millionths), Included: rates[i].included}
	}
	return &s
}

// cost is money with the tax in it.
type cost struct {
	gross, untaxed int64
	base, tax      [len(rates)]int64
}

func untaxed(amount int64) cost { return cost{gross: amount, untaxed: amount} }

// charge returns what one ticket or one fee costs.
func (c currency) charge(price int64, applied taxes) cost {
	if len(applied) == 0 {
		return untaxed(price)
	}
	included := where(applied, func(i int) bool { return rates[i].included })
	sum := int64(0)
	for _, i := range included {
		sum += rates[i].millionths
	}
	net := c.divide(price*million, million+sum)
	charge := cost{gross: price}
	unshared := price - net
	for _, i := range applied {
		charge.base[i] = net
		switch {
		case !rates[i].included:
			charge.tax[i] = c.divide(net*rates[i].millionths, million)
			charge.gross += charge.tax[i]
		case i == included[len(included)-1]:
			charge.tax[i] = unshared
		default:
			charge.tax[i] = c.divide((price-net)*rates[i].millionths, sum)
			unshared -= charge.tax[i]
		}
	}
	return charge
}

// combine applies f to each pair of figures.
func (c cost) combine(other cost, f func(a, b int64) int64) cost {
	c.gross, c.untaxed = f(c.gross, other.gross), f(c.untaxed, other.untaxed)
	for i := range rates {
		c.base[i], c.tax[i] = f(c.base[i], other.base[i]), f(c.tax[i], other.tax[i])
	}
	return c
}

func (c cost) plus(d cost) cost  { return c.combine(d, func(a, b int64) int64 { return a + b }) }
func (c cost) minus(d cost) cost { return c.combine(d, func(a, b int64) int64 { return a - b }) }

// applied reports for each rate whether some of the money has it.
func (c cost) applied() (has [len(rates)]bool) {
	for i := range rates {
		has[i] = c.base[i] != 0
	}
	return has
}

func (c cost) allTax() (sum int64) {
	for _, amount := range c.tax {
		sum += amount
	}
	return sum
}

func (c cost) String() string {
	var pieces []string
	if c.untaxed != 0 {
		pieces = append(pieces, fmt.Sprint(c.untaxed, " untaxed"))
	}
	for i, r := range rates {
		if c.base[i] != 0 || c.tax[i] != 0 {
			pieces = append(pieces, fmt.Sprintf("%v: %d on %d", r, c.tax[i], c.base[i]))
		}
	}
	return fmt.Sprintf("%d (%s)", c.gross, strings.Join(pieces, ", "))
}

// costOf converts the engine's breakdown of an amount, which may be nil, and checks that it adds up.
func costOf(b *tax.Breakdown, gross int64) cost {
	if b == nil {
		return untaxed(gross)
	}
	c := cost{gross: gross, untaxed: b.Untaxed}
	last := -1
	for _, it := range b.Rates {
		i := slices.Index(rates[:], rate{it.Name, int64(it.Percent), it.Included})
		need(i > last, "%+v has an unknown rate, or one out of order", b)
		c.base[i] = it.Base
		c.tax[i] = it.Amount
		last = i
	}
	need(b.Gross == gross && b.Net+b.Amount == gross && b.Amount == c.allTax(), "%+v does not add up to %d", b, gross)
	return c
}
