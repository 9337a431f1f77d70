package account

import (
	"encoding/json"
	"slices"

	"github.com/usherhq/usher/engine/internal/core/decimal"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/engine/tax"
)

// Pool is a sum of money with the tax that was charged on it. Money that is taken from a pool carries its share of that tax, so a
// refund never recomputes tax from a rate, and an empty pool has no tax left. A pool's JSON is stored in the log.
type Pool []bucket

// bucket sums up the tickets, or the fees, to which the same tax rates apply. The base of each of its rates is therefore its Net.
type bucket struct {
	Fee bool `json:"fee,omitempty"`
	tax.Breakdown
}

func (b *bucket) isLike(other *bucket) bool {
	return b.Fee == other.Fee && slices.EqualFunc(b.Rates, other.Rates, func(x, y tax.Item) bool { return x.Key == y.Key })
}

func (b *bucket) isEmpty() bool { return b.Gross == 0 && len(b.Rates) == 0 }

func (p *Pool) addItems(c Charges, items []pricing.Line) {
	for _, item := range items {
		p.add(Pool{{Fee: item.IsFee(), Breakdown: c.Total(item)}}, 1)
	}
}

func (p *Pool) addTickets(tickets []Ticket) {
	for i := range tickets {
		p.addItems(tickets[i].Charges, tickets[i].items())
	}
}

func poolOf(tickets []Ticket) (p Pool) {
	p.addTickets(tickets)
	return p
}

func poolOfNight(c Charges, tickets []Ticket) (p Pool) {
	p.addItems(c, c.bookingItems(tickets))
	p.addTickets(tickets)
	return p
}

func (p *Pool) add(other Pool, sign int64) {
	for _, from := range other {
		// A bucket that has just been emptied has lost its rates, and must not pass for an untaxed one.
		i := slices.IndexFunc(*p, func(b bucket) bool { return !b.isEmpty() && b.isLike(&from) })
		if i < 0 {
			i = len(*p)
			*p = append(*p, bucket{Fee: from.Fee})
		}
		(*p)[i].Add(&from.Breakdown, sign)
	}

	*p = slices.DeleteFunc(*p, func(b bucket) bool { return b.isEmpty() })
}

// times returns a deep copy of the pool (sign 1), or its negative (sign -1).
func (p Pool) times(sign int64) (out Pool) {
	out.add(p, sign)
	return out
}

func (p Pool) gross() (sum int64) {
	for i := range p {
		sum += p[i].Gross
	}
	return sum
}

// take removes up to amount, from all buckets in proportion, and returns it. It rounds running totals, so that no minor unit is lost.
func (p *Pool) take(amount int64) (taken Pool) {
	whole := p.gross()
	if amount >= whole {
		taken = *p
		*p = nil
		return taken
	}

	var sumOfValues, sumOfShares int64
	shareOf := func(value int64) int64 {
		sumOfValues += value
		share := decimal.Round(sumOfValues, amount, whole, 1) - sumOfShares
		sumOfShares += share
		return share
	}

	for _, from := range *p {
		piece := bucket{Fee: from.Fee}
		for _, rate := range from.Rates {
			rate.Amount = shareOf(rate.Amount)
			piece.Rates = append(piece.Rates, rate)
			piece.Amount += rate.Amount
		}
		piece.Net = shareOf(from.Net)
		piece.Gross = piece.Net + piece.Amount
		if len(piece.Rates) == 0 {
			piece.Untaxed = piece.Net
		}
		for i := range piece.Rates {
			piece.Rates[i].Base = piece.Net
		}
		taken = append(taken, piece)
	}
	p.add(taken, -1)
	return taken
}

// takeFeesFirst is take for money that the organizer keeps.
func (p *Pool) takeFeesFirst(amount int64) Pool {
	feeBuckets := slices.DeleteFunc(slices.Clone(*p), func(b bucket) bool { return !b.Fee || b.Gross <= 0 })
	fees := feeBuckets.times(1) // a deep copy, because take changes the buckets' rates
	taken := fees.take(min(amount, max(p.gross(), 0)))
	p.add(taken, -1)
	if rest := amount - taken.gross(); rest > 0 {
		taken.add(p.take(rest), 1)
	}
	return taken
}

// breakdown returns the pool's tax. What amount has beyond the pool counts as untaxed.
func (p Pool) breakdown(amount int64) *tax.Breakdown {
	sum := new(tax.Breakdown)
	for i := range p {
		sum.Add(&p[i].Breakdown, 1)
	}
	sum.AddUntaxed(amount - sum.Gross)
	return sum
}

func (p Pool) hasRatesOf(other Pool) bool {
	own := p.breakdown(0).Rates
	others := other.breakdown(0).Rates
	return len(own) > 0 && slices.EqualFunc(own, others, func(x, y tax.Item) bool { return x.Key == y.Key })
}

// note encodes the pool for boxoffice.ChangeTickets.Tax.
func (p Pool) note() string {
	if len(p) == 0 {
		return ""
	}
	text, _ := json.Marshal(p) // it cannot fail for numbers and strings
	return string(text)
}

func ParseNote(note string) (p Pool, err error) {
	if note != "" {
		err = json.Unmarshal([]byte(note), &p)
	}
	return p, err
}
