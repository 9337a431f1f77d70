// Package money divides a refund among the payments and the nights of a booking. The state machine and the engine's previews
// share it, so the two cannot disagree.
//
// Old logs are replayed with this rule, so its results must never change. Amounts are in minor units of the currency.
package money

import "slices"

// EveryNight, in place of a night's index, stands for the money of the whole booking.
const EveryNight = 255

// Request is an amount to take from a booking's refundable money.
type Request struct {
	Amount int64 // >= 0
	Night  int   // the index of the night whose money it is, or EveryNight
	Keep   bool  // the organizer keeps the amount instead of refunding it
}

// Payment is what one payment of the booking can give.
type Payment struct {
	Refundable int64 // neither refunded, kept, nor replaced by a chargeback; >= 0
	Disputed   int64 // charged back, and not yet offset against a refund. It counts only from 0 to Refundable
	ForNight   bool  // it was made for the request's night. The sale counts as made for every night
	// ByNight is how much of the payment is left on each night. It has as many elements as the balances that Divide gets.
	ByNight []int64
}

// Share is what one payment gives for one night.
type Share struct {
	Payment, Night int // indexes
	Amount         int64
}

// Divide returns the shares of an amount, in the order in which the journal records them. payments begins with the sale, and is
// ordered by age.
//
// A refund takes disputed money first, because the buyer already has it back, and draws on the newest payment first. The sale gives
// whatever the payments cannot cover, since imported tickets may be worth more than was paid. Keeping is the reverse: it takes
// undisputed money first, from the oldest payment on, and no more than there is. Both draw last on payments for other nights, so that
// a surcharge paid in cash does not refund another night.
//
// balances matters only for EveryNight. It has the refundable money of each night, and is nil if the journal names no nights. Each
// payment then gives first what it holds for each night, and then what else the nights have. The first night gives any remainder.
func Divide(r Request, payments []Payment, balances []int64) (shares []Share) {
	order := r.order(payments)
	amounts := r.byPayment(payments, order)

	left := slices.Clone(balances)
	for i, payment := range order {
		if amounts[i] == 0 {
			continue
		}
		if r.Night != EveryNight {
			shares = append(shares, Share{payment, r.Night, amounts[i]})
			continue
		}
		for night, amount := range takeFromNights(amounts[i], payments[payment].ByNight, left) {
			if amount > 0 {
				shares = append(shares, Share{payment, night, amount})
			}
		}
	}
	return shares
}

func (r Request) order(payments []Payment) []int {
	var own, others []int
	for i := range payments {
		if i == 0 || r.Night == EveryNight || payments[i].ForNight {
			own = append(own, i)
		} else {
			others = append(others, i)
		}
	}
	if !r.Keep {
		slices.Reverse(own)
		slices.Reverse(others)
	}
	return append(own, others...)
}

func (r Request) byPayment(payments []Payment, order []int) []int64 {
	preferred := make([]int64, len(order))
	refundable := make([]int64, len(order))
	for i, index := range order {
		p := &payments[index]
		refundable[i] = p.Refundable
		preferred[i] = min(max(p.Disputed, 0), p.Refundable)
		if r.Keep {
			preferred[i] = p.Refundable - preferred[i]
		}
	}

	amounts := make([]int64, len(order))
	rest := Fill(amounts, r.Amount, preferred, refundable)
	if !r.Keep {
		amounts[slices.Index(order, 0)] += rest
	}
	return amounts
}

// takeFromNights returns what each night gives of an amount, and subtracts that from balances.
func takeFromNights(amount int64, inPayment, balances []int64) []int64 {
	if len(balances) == 0 {
		return []int64{amount}
	}
	own := make([]int64, len(balances))
	for night, balance := range balances {
		own[night] = min(inPayment[night], balance)
	}

	amounts := make([]int64, len(balances))
	rest := Fill(amounts, amount, own, balances)
	amounts[0] += rest
	for night, taken := range amounts {
		balances[night] -= taken
	}
	return amounts
}

// Fill adds an amount to shares, and returns what does not fit. It makes one round for each list of limits, in which it raises the
// shares to their limits in order. It never lowers a share.
func Fill(shares []int64, amount int64, rounds ...[]int64) (rest int64) {
	for _, limits := range rounds {
		for i := range shares {
			more := max(min(amount, limits[i]-shares[i]), 0)
			shares[i] += more
			amount -= more
		}
	}
	return amount
}
