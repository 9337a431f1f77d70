package account

import (
	"slices"

	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/payment"
)

// This file has the rules for refunds: what a cancellation gives back, and which of that money the organizer keeps. The amounts go
// into the command, and the log only records them. Package checkout then has the provider pay them.

// Cancellation says what a cancellation ends, and what the organizer wants to keep.
type Cancellation struct {
	Endings []Ending // at most one for each night; none: the whole booking ends

	// These two are as in engine.CancelRequest.
	Keep    *payment.Money
	KeepAll bool
}

// Ending names valid tickets of one night.
type Ending struct {
	Night   int
	Tickets []int // indexes in the night's Tickets; none: the whole night, with what it has for resale
}

// Refund is what a cancellation does with the booking's money.
type Refund struct {
	Nights []NightRefund // one for each Ending
	// Rest is set if the booking ends. It has one element for each night of the booking: the money that Nights leave there.
	Rest []NightRefund
}

// NightRefund is what one night gives back.
type NightRefund struct {
	Refund, Keep int64
	Fees         int64  // the part of these two that was paid as fees
	EndsNight    bool   // the night has no ticket left, neither valid nor for resale
	Tax          string // the note for the command; empty if the night ends, since all its tax goes then
}

// Cancel works out a cancellation. The nights that it is about must be loaded. The error is an *invalid.FieldError.
//
//   - A ticket gives back its amount, which includes its fees and taxes.
//   - A night's fees per booking are refunded with its last ticket, and those of a package with the booking's last night.
//   - What the organizer keeps counts as the fees of all nights first, and then as the tickets of the nights in their order.
func (b *Booking) Cancel(c Cancellation) (Refund, error) {
	var r Refund
	if b.Sale().Cancelled {
		return r, nil // cancelling again changes nothing
	}
	balances := b.balances()
	hasEnded := make([]bool, len(b.Nights))
	for i := range b.Nights {
		hasEnded[i] = b.Nights[i].End != 0
	}

	for _, ending := range c.Endings {
		part := b.refundOf(ending)
		r.Nights = append(r.Nights, part)
		balances[ending.Night] -= part.Refund
		hasEnded[ending.Night] = part.EndsNight
	}
	if len(c.Endings) == 0 || !slices.Contains(hasEnded, false) {
		for night, balance := range balances {
			rest := NightRefund{Refund: max(balance, 0), EndsNight: true}
			rest.Fees = rest.Refund
			if n := &b.Nights[night]; !hasEnded[night] && n.Detail != nil {
				rest.Fees = feesIn(rest.Refund, n.unrefunded())
			}
			r.Rest = append(r.Rest, rest)
		}
	}

	keep, err := b.toKeep(c, r.total())
	if err != nil {
		return Refund{}, err
	}
	r.keep(keep)
	return r, nil
}

// refundOf returns what some tickets of a night give back if nothing is kept.
func (b *Booking) refundOf(ending Ending) NightRefund {
	n := &b.Nights[ending.Night]
	refundable := b.refundableFor(ending.Night)
	unrefunded := n.unrefunded()
	if len(ending.Tickets) == 0 || len(ending.Tickets) == len(unrefunded) {
		return NightRefund{Refund: refundable, Fees: feesIn(refundable, unrefunded), EndsNight: true}
	}

	var tickets []Ticket
	for _, i := range ending.Tickets {
		tickets = append(tickets, n.Tickets[i])
	}
	amount := min(amountOfAll(tickets), refundable) // imported tickets may be worth more than was paid
	return NightRefund{Refund: amount, Fees: feesIn(amount, tickets), Tax: n.NoteOfEnd(tickets)}
}

// feesIn returns how much of a refund for some tickets is not their bare price.
func feesIn(refund int64, tickets []Ticket) int64 {
	for i := range tickets {
		refund -= tickets[i].Amount - tickets[i].Fees()
	}
	return max(refund, 0)
}

// toKeep returns how much of a refund the organizer keeps.
func (b *Booking) toKeep(c Cancellation, refund int64) (int64, error) {
	whole := payment.Money{Amount: refund, Currency: b.Currency()}
	switch {
	case c.KeepAll && c.Keep != nil:
		return 0, input.Invalid("keep", "cannot be used together with keeping everything")
	case c.KeepAll:
		return refund, nil
	case c.Keep == nil:
		return 0, nil
	case c.Keep.Amount < 0 || c.Keep.Amount > refund || c.Keep.Amount > 0 && c.Keep.Currency != whole.Currency:
		return 0, input.Invalid("keep", "%v is not between 0 and the %v that would be refunded", *c.Keep, whole)
	case b.providerHasMoney():
		return c.Keep.Amount, checkRefundable("keep", refund-c.Keep.Amount, whole)
	}
	return c.Keep.Amount, nil
}

// providerHasMoney reports whether a provider would make any refund if the booking were cancelled.
func (b *Booking) providerHasMoney() bool {
	for p := range b.spentPayments() {
		if sums, _ := b.figuresOfPayment(p); !p.byHand() && sums.Net() > sums.Kept {
			return true
		}
	}
	return false
}

// checkRefundable rejects a partial refund that is not a multiple of the currency's payment.Step. A provider would never accept it.
func checkRefundable(field string, part int64, whole payment.Money) error {
	step := payment.Step(whole.Currency)
	if part%step != 0 && whole.Amount%step == 0 {
		return input.Invalid(field, "must be a multiple of %v, like every refund to a card", payment.Money{Amount: step, Currency: whole.Currency})
	}
	return nil
}

// keep turns an amount of the refunds into kept money: first all the fees, and then the rest in order.
func (r *Refund) keep(amount int64) {
	keepUpTo := func(part *NightRefund, limit int64) {
		more := min(amount, limit)
		part.Keep += more
		part.Refund -= more
		amount -= more
	}
	for part := range r.parts {
		keepUpTo(part, part.Fees)
	}
	for part := range r.parts {
		keepUpTo(part, part.Refund)
	}
}

// parts yields the elements of Nights, and then those of Rest.
func (r *Refund) parts(yield func(*NightRefund) bool) {
	for _, list := range [][]NightRefund{r.Nights, r.Rest} {
		for i := range list {
			if !yield(&list[i]) {
				return
			}
		}
	}
}

// total returns all that the cancellation refunds or keeps.
func (r *Refund) total() (sum int64) {
	for part := range r.parts {
		sum += part.Refund + part.Keep
	}
	return sum
}

// Fees returns how much of all that the cancellation refunds or keeps was paid as fees.
func (r *Refund) Fees() (sum int64) {
	for part := range r.parts {
		sum += part.Fees
	}
	return sum
}

// KeptOfRest returns what is kept of Rest, in all and by night.
func (r *Refund) KeptOfRest() (sum int64, byNight []int64) {
	for _, rest := range r.Rest {
		sum += rest.Keep
		byNight = append(byNight, rest.Keep)
	}
	return sum, byNight
}
