package billing

import (
	"encoding/json"
	"slices"

	"github.com/usherhq/usher/engine/internal/core/decimal"
	"github.com/usherhq/usher/engine/tax"
)

// pool is money with the tax that was charged on it. What is taken from a pool carries its share of that tax, so that a refund
// never computes tax from a rate, and an empty pool has none left. Its JSON is stored in the log.
type pool []bucket

// bucket sums up the tickets, or the fees, that have the same taxes. So each of its rates has the base Net.
type bucket struct {
	Fee bool `json:"fee,omitempty"`
	tax.Breakdown
}

func (b *bucket) isLike(other *bucket) bool {
	return b.Fee == other.Fee && slices.EqualFunc(b.Rates, other.Rates, func(x, y tax.Item) bool { return x.Key == y.Key })
}

// add adds another pool (sign 1), or subtracts it (sign -1).
func (p *pool) add(other pool, sign int64) {
	for _, from := range other {
		i := slices.IndexFunc(*p, func(b bucket) bool { return b.isLike(&from) })
		if i < 0 {
			i, *p = len(*p), append(*p, bucket{Fee: from.Fee})
		}
		(*p)[i].Add(&from.Breakdown, sign)
	}
	*p = slices.DeleteFunc(*p, func(b bucket) bool { return b.Gross == 0 && len(b.Rates) == 0 })
}

func (p pool) gross() (sum int64) {
	for i := range p {
		sum += p[i].Gross
	}
	return sum
}

// take removes up to amount, from all buckets in proportion, and returns it. It rounds running totals, so that no minor unit is lost.
func (p *pool) take(amount int64) (taken pool) {
	whole := p.gross()
	if amount >= whole {
		taken, *p = *p, nil
		return taken
	}
	var seen, given int64
	next := func(value int64) int64 {
		seen += value
		share := decimal.Round(seen, amount, whole, 1) - given
		given += share
		return share
	}
	for _, from := range *p {
		b := bucket{Fee: from.Fee}
		for _, it := range from.Rates {
			it.Amount = next(it.Amount)
			b.Rates, b.Amount = append(b.Rates, it), b.Amount+it.Amount
		}
		b.Net = next(from.Net)
		if b.Gross = b.Net + b.Amount; len(b.Rates) == 0 {
			b.Untaxed = b.Net
		}
		for i := range b.Rates {
			b.Rates[i].Base = b.Net
		}
		taken = append(taken, b)
	}
	p.add(taken, -1)
	return taken
}

// takeFeesFirst is take for money that the organizer keeps: it takes from the tickets only what exceeds the fees.
func (p *pool) takeFeesFirst(amount int64) pool {
	var fees pool
	fees.add(slices.DeleteFunc(slices.Clone(*p), func(b bucket) bool { return !b.Fee || b.Gross <= 0 }), 1)
	taken := fees.take(min(amount, max(p.gross(), 0)))
	if p.add(taken, -1); taken.gross() < amount {
		taken.add(p.take(amount-taken.gross()), 1)
	}
	return taken
}

// breakdown returns the tax in an amount that consists of the pool, and of untaxed money if it is more.
func (p pool) breakdown(amount int64) *tax.Breakdown {
	sum := new(tax.Breakdown)
	for i := range p {
		sum.Add(&p[i].Breakdown, 1)
	}
	sum.AddUntaxed(amount - sum.Gross)
	return sum
}

// note returns the pool as boxoffice.ChangeTickets.Tax: what a change adds to its booking, which is negative for a refund.
func (p pool) note() string {
	if len(p) == 0 {
		return ""
	}
	text, _ := json.Marshal(p) // it cannot fail for numbers and strings
	return string(text)
}

// readNote is the inverse of note.
func readNote(note string) (p pool, err error) {
	if note != "" {
		err = json.Unmarshal([]byte(note), &p)
	}
	return p, err
}

// times returns a copy of the pool (sign 1), or its negative (sign -1).
func (p pool) times(sign int64) (out pool) {
	out.add(p, sign)
	return out
}
