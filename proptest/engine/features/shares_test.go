package features

import "slices"

// Each figure of a share of some money, such as what a cancellation keeps, is rounded as a running total, so that they add up.
// The order in which tickets and fees take their turns is left to the engine.

// component sums up the tickets, or the fees, that have the same taxes.
type component struct {
	isFee bool
	taxed [len(rates)]bool
	cost
}

// pool is money that consists of parts.
type pool []component

// poolOf returns the pool of one ticket or one fee.
func poolOf(charge cost, isFee bool) pool {
	return pool{}.plus(pool{{isFee, charge.applied(), charge}})
}

func (p pool) combine(other pool, f func(a, b cost) cost) pool {
	p = slices.Clone(p)
	for _, from := range other {
		i := slices.IndexFunc(p, func(to component) bool { return to.isFee == from.isFee && to.taxed == from.taxed })
		if i < 0 {
			i = len(p)
			p = append(p, component{isFee: from.isFee, taxed: from.taxed})
		}
		p[i].cost = f(p[i].cost, from.cost)
	}
	return slices.DeleteFunc(p, func(one component) bool { return one.cost == cost{} })
}

func (p pool) plus(other pool) pool  { return p.combine(other, cost.plus) }
func (p pool) minus(other pool) pool { return p.combine(other, cost.minus) }

func (p pool) fees() pool { return where(p, func(one component) bool { return one.isFee }) }

func (p pool) sum() (sum cost) {
	for _, one := range p {
		sum = sum.plus(one.cost)
	}
	return sum
}

// share returns an amount of the pool, from all parts in proportion.
func (p pool) share(amount int64) (taken pool) {
	whole := p.sum().gross
	if amount >= whole {
		return p
	}
	var seen, given int64
	next := func(figure int64) int64 {
		seen += figure
		share := (2*seen*amount+whole)/(2*whole) - given
		given += share
		return share
	}
	for _, from := range p {
		one := component{isFee: from.isFee, taxed: from.taxed}
		for i := range rates {
			one.tax[i] = next(from.tax[i])
		}
		net := next(from.gross - from.allTax())
		one.gross = net + one.allTax()
		one.untaxed = net
		for i := range rates {
			if one.taxed[i] {
				one.base[i] = net
				one.untaxed = 0
			}
		}
		taken = append(taken, one)
	}
	return taken
}

// keeping returns what the organizer keeps of the pool: the fees first, and then the tickets. Each amount is that of one payment.
func (p pool) keeping(amounts ...int64) (kept pool) {
	for _, amount := range amounts {
		fees := p.minus(kept).fees().share(amount)
		kept = kept.plus(fees)
		kept = kept.plus(p.minus(kept).share(amount - fees.sum().gross))
	}
	return kept
}

// orders calls yield with the pool's parts in each order.
func (p pool) orders(yield func(pool) bool) {
	var arrange func(first, rest pool) bool
	arrange = func(first, rest pool) bool {
		for i := range rest {
			if !arrange(slices.Concat(first, rest[i:i+1]), slices.Concat(rest[:i], rest[i+1:])) {
				return false
			}
		}
		return len(rest) > 0 || yield(first)
	}
	arrange(nil, p)
}

// sameShare ends the run unless got is exactly what take returns for one of some pools, in some order of its parts. It returns all
// such results, which differ at most in whether a minor unit belongs to a ticket or to a fee.
func sameShare(got cost, from []pool, take func(pool) pool, what ...any) (matches []pool) {
	for _, p := range from {
		for ordered := range p.orders {
			taken := take(ordered)
			if taken.sum() == got && !slices.ContainsFunc(matches, func(known pool) bool { return len(known.minus(taken)) == 0 }) {
				matches = append(matches, taken)
			}
		}
	}
	if matches == nil {
		same(got, take(from[0]).sum(), what...)
	}
	return matches
}
