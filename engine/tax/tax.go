// Package tax has tax rates, and splits amounts into net and tax. Package pricing applies it to each ticket and each fee.
//
// Amounts are exact integers in minor units. Start reading at [Breakdown.Charge].
package tax

import (
	"encoding/json"
	"fmt"
	"slices"

	"github.com/usherhq/usher/engine/internal/core/decimal"
)

// Percent is a percentage with four decimals: 8_8750 is 8.875 %. In JSON it is the number 8.875.
type Percent int

// MaxPercent is 100 %.
const MaxPercent = 100_0000

// ParsePercent reads a percentage such as 8.875.
func ParsePercent(text string) (Percent, error) {
	n, ok := decimal.Parse(text, 4)
	if !ok || n > MaxPercent {
		return 0, fmt.Errorf("%s is not between 0 and 100 with at most four decimals", text)
	}
	return Percent(n), nil
}

// String returns the percentage without its sign, such as 8.875.
func (p Percent) String() string { return string(p.Append(nil)) }

// Append appends what String returns.
func (p Percent) Append(to []byte) []byte { return decimal.Append(to, int(p), 1_0000) }

func (p Percent) MarshalJSON() ([]byte, error) { return p.Append(nil), nil }

// UnmarshalJSON reads a number with at most four decimals.
func (p *Percent) UnmarshalJSON(data []byte) (err error) {
	*p, err = ParsePercent(string(data))
	return err
}

// Rate is one tax.
type Rate struct {
	Percent  Percent `json:"percent"`  // of the net amount; 0 is a rate of its own in reports
	Included bool    `json:"included"` // prices include the tax; otherwise it is added to them
	// RoundTax rounds an included tax instead of the net amount, so that half a minor unit counts as tax. If one of several
	// included taxes has it, their sum is rounded. It has no effect on an added tax, and is never set in an Item's Key.
	RoundTax bool `json:"round_tax,omitempty"`
}

// Rates are taxes that apply together, by the name that buyers see. None of them is charged on another.
type Rates map[string]Rate

// MarshalJSON writes a nil map as an empty object. As the taxes of a fee or a ticket type, null would mean the event's.
func (r Rates) MarshalJSON() ([]byte, error) {
	if r == nil {
		return []byte("{}"), nil
	}
	return json.Marshal(map[string]Rate(r))
}

// Set is Rates prepared for many prices. A nil Set has no taxes.
type Set struct {
	keys     []Key
	included int64 // the sum of the included percentages
	roundTax bool
}

// Set returns the rates as a Set.
func (r Rates) Set() *Set {
	if len(r) == 0 {
		return nil
	}
	s := new(Set)
	for name, rate := range r {
		if rate.Included {
			s.included += int64(rate.Percent)
			s.roundTax = s.roundTax || rate.RoundTax
		}
		rate.RoundTax = false // sums have one item for a rate, however each sale was rounded
		s.keys = append(s.keys, Key{name, rate})
	}
	slices.SortFunc(s.keys, Key.Compare)
	return s
}

func (s *Set) net(price, step int64) int64 {
	if s.included == 0 {
		return price
	}

	// The net amount is price × 100 % / (100 % + included), rounded to a step.
	whole := (MaxPercent + s.included) * step
	half := whole / 2
	if s.roundTax {
		// Rounding the net amount half down is rounding the tax half up. In this form the net amount never falls when the price
		// rises, even for a price that is not a multiple of step.
		half = (whole - 1) / 2
	}
	return min(decimal.Share(price, MaxPercent, whole, half)*step, price)
}

// Gross returns a price with its added taxes, as Breakdown.Charge does.
func (s *Set) Gross(price, step int64) int64 {
	gross := price
	for i := 0; s != nil && i < len(s.keys); i++ {
		if k := &s.keys[i]; !k.Included {
			gross += decimal.Round(s.net(price, step), int64(k.Percent), MaxPercent, step)
		}
	}
	return gross
}
