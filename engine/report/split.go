package report

import (
	"math/bits"

	"github.com/usherhq/usher/engine/ledger"
)

// This file divides a booking's money among its tickets, for reports by category, section and so on. A ledger does not say which
// ticket an entry is for, so the shares are inferred from each ticket's amount and state, and each refund's reason.

// splitMoney gives each ticket its share of the ledger's totals. The shares add up to the totals.
func splitMoney(l *ledger.Ledger, tickets []soldTicket, forExchanges int64) {
	if len(tickets) == 1 {
		tickets[0].setMoney(l)
		return
	}
	forMoves, forResales := refundsFor(l, ledger.Move), refundsFor(l, ledger.Resale)
	d := divider{tickets, make([]int64, len(tickets))}
	paid := func(t *soldTicket, share int64) { t.paid += share }
	refunded := func(t *soldTicket, share int64) { t.refunded += share }

	// The tickets' amounts do not include what moves have refunded, so that is divided separately, among the exchanged tickets. The
	// fees per booking are divided in proportion to the amounts.
	// An exchange for another night ends its old tickets with their amounts, so the refund for it counts like one for a cancellation.
	in, out := transfersOf(l)
	forMoves = max(forMoves-forExchanges, 0)
	d.all(l.Paid+in-forMoves, paid, func(t *soldTicket) int64 { return t.amount })
	d.all(forMoves, func(t *soldTicket, share int64) { t.paid, t.refunded, t.forMoves = t.paid+share, share, share },
		func(t *soldTicket) int64 { return onlyIf(t.exchanged, 1) })

	rest := d.upTo(forResales, refunded, func(t *soldTicket) int64 { return onlyIf(t.resale == resold, t.amount) })
	d.takeBack(l.Refunded-forMoves-forResales+rest, refunded)
	d.takeBack(out, func(t *soldTicket, share int64) { t.transferred -= share })
	d.takeBack(l.Kept, func(t *soldTicket, share int64) { t.kept += share })
	d.takeBack(l.ChargedBack, func(t *soldTicket, share int64) { t.chargedBack += share })
	d.all(l.Owed, func(t *soldTicket, share int64) { t.owed += share }, func(t *soldTicket) int64 { return t.refunded })
	transferred := func(t *soldTicket, share int64) { t.paid, t.transferred = t.paid-share, t.transferred+share }
	rest = d.upTo(in, transferred, func(t *soldTicket) int64 { return onlyIf(t.arrived, t.paid) })
	d.all(rest, transferred, func(t *soldTicket) int64 { return t.paid })
}

// transfersOf returns what exchanges have brought to an event's share and taken from it.
func transfersOf(l *ledger.Ledger) (in, out int64) {
	for i := range l.Entries {
		e := &l.Entries[i]
		in, out = in+onlyIf(e.Type == ledger.TransferIn, e.Amount), out+onlyIf(e.Type == ledger.TransferOut, e.Amount)
	}
	return in, out
}

func refundsFor(l *ledger.Ledger, why ledger.Reason) (sum int64) {
	for i := range l.Entries {
		if e := &l.Entries[i]; e.Type == ledger.Refund && e.Reason == why && e.State != ledger.Cancelled {
			sum += e.Amount
		}
	}
	return sum
}

func onlyIf(applies bool, weight int64) int64 {
	if applies {
		return weight
	}
	return 0
}

// divider divides amounts among the tickets of a booking, in proportion to weights.
type divider struct {
	tickets []soldTicket
	weights []int64
}

// takeBack divides money that was refunded, kept or charged back. It draws on the cancelled tickets first, and then on what is
// left of each ticket's payment. Only a chargeback can exceed that:
// it then draws on what was kept, and any rest is divided by what each ticket paid.
func (d divider) takeBack(amount int64, give func(*soldTicket, int64)) {
	amount = d.upTo(amount, give, func(t *soldTicket) int64 {
		return onlyIf(t.cancelled, t.amount-(t.refunded-t.forMoves)-t.kept-t.chargedBack+t.transferred)
	})
	amount = d.upTo(amount, give, func(t *soldTicket) int64 { return t.net() - t.kept })
	amount = d.upTo(amount, give, func(t *soldTicket) int64 { return t.net() })
	d.all(amount, give, func(t *soldTicket) int64 { return t.paid })
}

// upTo gives no ticket more than its weight, and returns what is left of the amount.
func (d divider) upTo(amount int64, give func(*soldTicket, int64), weight func(*soldTicket) int64) (rest int64) {
	if amount == 0 {
		return 0
	}
	sum := d.weigh(weight)
	part := max(min(amount, sum), 0)
	d.spread(part, sum, give)
	return amount - part
}

// all divides the whole amount: evenly, if no ticket has a weight.
func (d divider) all(amount int64, give func(*soldTicket, int64), weight func(*soldTicket) int64) {
	if amount == 0 {
		return
	}
	sum := d.weigh(weight)
	if sum == 0 {
		sum = d.weigh(func(*soldTicket) int64 { return 1 })
	}
	d.spread(amount, sum, give)
}

func (d divider) weigh(weight func(*soldTicket) int64) (sum int64) {
	for i := range d.tickets {
		d.weights[i] = max(weight(&d.tickets[i]), 0)
		sum += d.weights[i]
	}
	return sum
}

// spread rounds the running total, and not each share, so that no minor unit is lost. sum is that of the weights.
func (d divider) spread(amount, sum int64, give func(*soldTicket, int64)) {
	if amount == 0 {
		return
	}
	sign := int64(1)
	if amount < 0 {
		sign, amount = -1, -amount
	}
	var weighed, given int64
	for i := range d.tickets {
		weighed += d.weights[i]
		high, low := bits.Mul64(uint64(weighed), uint64(amount)) // two large amounts overflow 64 bits
		until, _ := bits.Div64(high, low, uint64(sum))
		give(&d.tickets[i], sign*(int64(until)-given))
		given = int64(until)
	}
}
