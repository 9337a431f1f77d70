package account

import (
	"encoding/json"
	"slices"

	"github.com/usherhq/usher/engine/internal/core/decimal"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/engine/tax"
)

// This file has the arithmetic of money that carries tax. In a tax.Breakdown, Gross is Net plus Amount, the tax. "Fees" are charged on
// top of tickets' prices, per ticket or per booking. A "night" is a booking's share in one event, and a "note" is a Pool encoded for a
// command.

// Pool is a sum of money together with the tax that was charged on it. Money that is taken from a pool carries its proportional share
// of that tax. A refund therefore never recomputes tax from a rate, and no tax is left once a pool is empty. The JSON of a pool is
// stored in the log.
type Pool []bucket

// bucket sums up the tickets, or the fees, to which the same tax rates apply. The base of each of its rates is therefore its Net.
type bucket struct {
	Fee bool `json:"fee,omitempty"`
	tax.Breakdown
}

// isLike reports whether two buckets can be merged: both hold fees or both hold tickets, and they have the same tax rates.
func (b *bucket) isLike(other *bucket) bool {
	return b.Fee == other.Fee && slices.EqualFunc(b.Rates, other.Rates, func(x, y tax.Item) bool { return x.Key == y.Key })
}

func (b *bucket) isEmpty() bool { return b.Gross == 0 && len(b.Rates) == 0 }

// addItems adds items of a price list.
func (p *Pool) addItems(c Charges, items []pricing.Line) {
	for _, item := range items {
		p.add(Pool{{Fee: item.IsFee(), Breakdown: c.Total(item)}}, 1)
	}
}

// addTickets adds the amounts of some tickets.
func (p *Pool) addTickets(tickets []Ticket) {
	for i := range tickets {
		p.addItems(tickets[i].Charges, tickets[i].items())
	}
}

// poolOf returns the amounts of some tickets.
func poolOf(tickets []Ticket) (p Pool) {
	p.addTickets(tickets)
	return p
}

// poolOfNight returns the amounts of a night's tickets, and the fees per booking on them.
func poolOfNight(c Charges, tickets []Ticket) (p Pool) {
	p.addItems(c, c.bookingItems(tickets))
	p.addTickets(tickets)
	return p
}

// add adds another pool (sign 1), or subtracts it (sign -1).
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

	// Drop the buckets that have become empty.
	*p = slices.DeleteFunc(*p, func(b bucket) bool { return b.isEmpty() })
}

// times returns a copy of the pool (sign 1), or its negative (sign -1).
func (p Pool) times(sign int64) (out Pool) {
	out.add(p, sign)
	return out
}

// gross returns the pool's money, including its tax.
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

	// shareOf returns amount/whole of a value, and carries the rounding error over to the next call.
	var sumOfValues, sumOfShares int64
	shareOf := func(value int64) int64 {
		sumOfValues += value
		share := decimal.Round(sumOfValues, amount, whole, 1) - sumOfShares
		sumOfShares += share
		return share
	}

	// Take that share of each tax and of each net amount.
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

// takeFeesFirst removes up to amount and returns it. It takes the fees first, and only the rest from the tickets, as suits money that
// the organizer keeps.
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

// breakdown returns the pool's tax as the breakdown of amount. If amount is more than the pool holds, the excess counts as untaxed.
func (p Pool) breakdown(amount int64) *tax.Breakdown {
	sum := new(tax.Breakdown)
	for i := range p {
		sum.Add(&p[i].Breakdown, 1)
	}
	sum.AddUntaxed(amount - sum.Gross)
	return sum
}

// hasRatesOf reports whether two pools are taxed, and at the same rates.
func (p Pool) hasRatesOf(other Pool) bool {
	own := p.breakdown(0).Rates
	others := other.breakdown(0).Rates
	return len(own) > 0 && slices.EqualFunc(own, others, func(x, y tax.Item) bool { return x.Key == y.Key })
}

// note encodes the pool for boxoffice.ChangeTickets.Tax. Such a pool holds what a change adds to its booking, which is negative for a
// refund.
func (p Pool) note() string {
	if len(p) == 0 {
		return ""
	}
	text, _ := json.Marshal(p) // it cannot fail for numbers and strings
	return string(text)
}

// ParseNote reads the tax note of a command or of a journal record.
func ParseNote(note string) (p Pool, err error) {
	if note != "" {
		err = json.Unmarshal([]byte(note), &p)
	}
	return p, err
}
