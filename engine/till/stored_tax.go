package till

import (
	"slices"

	"github.com/usherhq/usher/engine/tax"
)

// storedTax is the tax of a closing's items. A note in the audit log has only 2 KiB, so each rate is named once and then referred
// to by its index.
type storedTax struct {
	Rates []tax.Key         `json:"rates,omitempty"`
	Sums  map[int]storedSum `json:"sums"` // by the index of the item
}

// storedSum omits the gross and net amounts, which restore derives.
type storedSum struct {
	Untaxed int64      `json:"untaxed,omitempty"`
	Rates   [][3]int64 `json:"rates,omitempty"` // the index in storedTax.Rates, the base and the amount
}

func (s *storedTax) add(item int, b *tax.Breakdown) {
	if b == nil {
		return
	}
	sum := storedSum{Untaxed: b.Untaxed}
	for _, it := range b.Rates {
		at := slices.Index(s.Rates, it.Key)
		if at < 0 {
			at = len(s.Rates)
			s.Rates = append(s.Rates, it.Key)
		}
		sum.Rates = append(sum.Rates, [3]int64{int64(at), it.Base, it.Amount})
	}
	if s.Sums == nil {
		s.Sums = make(map[int]storedSum)
	}
	s.Sums[item] = sum
}

func (s *storedTax) restore(items []Balance) {
	for i, sum := range s.Sums {
		b := &tax.Breakdown{Gross: items[i].Paid - items[i].PaidOut, Untaxed: sum.Untaxed}
		for _, r := range sum.Rates {
			rate := tax.Item{Key: s.Rates[r[0]], Base: r[1], Amount: r[2]}
			b.Rates = append(b.Rates, rate)
			b.Amount += rate.Amount
		}
		items[i].Tax = b
		b.Net = b.Gross - b.Amount
	}
}
