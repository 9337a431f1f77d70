package account

import (
	"slices"

	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/engine/payment"
)

// This file has the rules for refunds: how much a cancellation gives back to the buyer, and how much of that the organizer keeps
// instead, for example as a cancellation fee. It only calculates. The amounts go into a command, the log records them, and package
// checkout then has the payment provider pay them.
//
// A booking covers one or more events, its nights. Each night has tickets, and a balance: the money paid for that night that has
// been neither refunded nor kept. A package is a set of nights that were sold together, such as a season. All amounts are in minor units of the booking's currency, such as cents.

// Cancel calculates what a cancellation does with the booking's money. It does not change the booking. The rules are:
//
//   - A ticket gives back its amount, which includes its own fees and taxes.
//   - Fees that were charged once for a night are refunded with that night's last ticket.
//   - When the whole booking ends, all money that is still left is refunded. That includes the fees of a package.
//   - What the organizer keeps is taken first from the fees of all nights, and then from the tickets, night by night.
//
// A night's tickets are loaded on demand, into its Detail. The caller must have loaded those of the nights that the cancellation
// ends. An error is an *invalid.FieldError about the amount to keep.
func (b *Booking) Cancel(c Cancellation) (Refund, error) {
	var refund Refund
	if b.Sale().Cancelled {
		return refund, nil // cancelling again changes nothing
	}

	// Start from each night's balance, and from the nights that earlier changes have ended.
	balances := b.balances()
	hasEnded := make([]bool, len(b.Nights))
	for night := range b.Nights {
		hasEnded[night] = b.Nights[night].End != 0
	}

	// Refund the tickets that the cancellation names.
	for _, ending := range c.Endings {
		ofTickets := b.refundOf(ending)
		refund.Nights = append(refund.Nights, ofTickets)
		balances[ending.Night] -= ofTickets.Refund
		hasEnded[ending.Night] = ofTickets.EndsNight
	}

	// If the whole booking ends, also refund whatever money is left on any night. The step above leaves out the fees of a
	// package, so they are refunded here.
	cancelsEverything := len(c.Endings) == 0
	noNightRemains := !slices.Contains(hasEnded, false)
	if cancelsEverything || noNightRemains {
		for night, balance := range balances {
			refund.Rest = append(refund.Rest, restOf(&b.Nights[night], balance, hasEnded[night]))
		}
	}

	// Withhold what the organizer keeps.
	kept, err := b.toKeep(c, refund.total())
	if err != nil {
		return Refund{}, err
	}
	refund.keep(kept)
	return refund, nil
}

// Cancellation says which tickets are cancelled, and how much of their money the organizer wants to keep.
type Cancellation struct {
	// Endings lists the tickets, with at most one element for each night. If it is empty, the whole booking is cancelled.
	Endings []Ending

	Keep    *payment.Money // the amount to keep, or nil to keep nothing
	KeepAll bool           // keep everything; not allowed together with Keep
}

// Ending names the valid tickets of one night that a cancellation ends.
type Ending struct {
	Night int // an index in Booking.Nights
	// Tickets holds indexes in the night's Tickets. If it is empty, the whole night ends, including tickets that are up for resale.
	Tickets []int
}

// Refund is the result of a cancellation: the money that it frees, night by night.
type Refund struct {
	// Nights holds the money of the named tickets, with one element for each Ending of the cancellation.
	Nights []NightRefund
	// Rest is set only if the whole booking ends. It has one element for each night of the booking, with the money that is left
	// on that night after the refunds in Nights.
	Rest []NightRefund
}

// NightRefund is the money that a cancellation frees on one night.
type NightRefund struct {
	// The money is divided between the buyer and the organizer.
	Refund int64 // the buyer's share
	Keep   int64 // the organizer's share
	Fees   int64 // how much of both shares together was originally paid as fees

	bookingFees int64 // the share of Fees that belongs to no ticket

	// The log needs two more facts to record the cancellation.
	EndsNight bool // the night has no ticket left, neither valid nor for resale
	// Tax lists the taxes that are reversed for the cancelled tickets, encoded for the log. It is empty if the night ends, because
	// all the night's taxes are reversed then.
	Tax string
}

// refundOf returns what some tickets of a night give back if the organizer keeps nothing.
func (b *Booking) refundOf(ending Ending) NightRefund {
	night := &b.Nights[ending.Night]
	refundable := b.refundableFor(ending.Night) // the night's balance, without the fees of a package
	remaining := night.unrefunded()             // the tickets that are valid or for resale

	// The last tickets of a night take all its money with them, including the fees that were charged once for the night.
	endsNight := len(ending.Tickets) == 0 || len(ending.Tickets) == len(remaining)
	if endsNight {
		return night.refundOfAll(refundable, remaining)
	}

	// Other tickets give back their own amounts. The cap matters for tickets that were imported from another system, which may be
	// worth more than was paid.
	var tickets []Ticket
	for _, index := range ending.Tickets {
		tickets = append(tickets, night.Tickets[index])
	}
	amount := min(amountOfAll(tickets), refundable)
	reversedTaxes := night.NoteOfReversedTax(tickets)
	return NightRefund{Refund: amount, Fees: feesIn(amount, tickets), Tax: reversedTaxes}
}

// restOf returns the refund of the balance that a night still has when the whole booking ends.
func restOf(night *Night, balance int64, hasEnded bool) NightRefund {
	amount := max(balance, 0)

	// Only the prices of tickets are not fees. So on a night without tickets to refund, all the money that is left is fees. The
	// caller loads the Detail of every night whose tickets are still to be refunded.
	hasTicketsToRefund := !hasEnded && night.Detail != nil
	if hasTicketsToRefund {
		return night.refundOfAll(amount, night.unrefunded())
	}
	return NightRefund{Refund: amount, Fees: amount, bookingFees: amount, EndsNight: true}
}

// refundOfAll returns the refund of an amount that ends the night with its last tickets.
func (n *Night) refundOfAll(amount int64, tickets []Ticket) NightRefund {
	refund := NightRefund{Refund: amount, Fees: feesIn(amount, tickets), EndsNight: true}
	hasUnknownPrices := n.Currency == "" && len(tickets) > 0 // as an import may have
	if !hasUnknownPrices {
		refund.bookingFees = max(amount-amountOfAll(tickets), 0)
	}
	return refund
}

// feesIn returns how much of the refund for some tickets is fees: everything beyond the tickets' bare prices.
func feesIn(refund int64, tickets []Ticket) int64 {
	var barePrices int64
	for i := range tickets {
		barePrices += tickets[i].Amount - tickets[i].Fees()
	}
	return max(refund-barePrices, 0)
}

// toKeep returns how much of a refund the organizer keeps. It returns an error if the cancellation asks for an impossible amount.
func (b *Booking) toKeep(c Cancellation, refund int64) (int64, error) {
	switch {
	case c.KeepAll && c.Keep != nil:
		return 0, input.Invalid("keep", "cannot be used together with keeping everything")
	case c.KeepAll:
		return refund, nil
	case c.Keep == nil:
		return 0, nil
	}

	// A specific amount must come out of the refund. An amount of 0 may be in any currency.
	keep := *c.Keep
	whole := payment.Money{Amount: refund, Currency: b.Currency()}
	outOfRange := keep.Amount < 0 || keep.Amount > refund
	wrongCurrency := keep.Amount > 0 && keep.Currency != whole.Currency
	if outOfRange || wrongCurrency {
		return 0, input.Invalid("keep", "%v is not between 0 and the %v that would be refunded", keep, whole)
	}

	// If a payment provider is to pay the remainder, the remainder must be an amount that the provider accepts.
	if b.providerHasMoney() {
		return keep.Amount, checkRefundable("keep", refund-keep.Amount, whole)
	}
	return keep.Amount, nil
}

// keep moves an amount, which must not exceed the total, from the buyer's side of the refund to the organizer's.
func (r *Refund) keep(amount int64) {
	stillToKeep := amount
	keepUpTo := func(night *NightRefund, limit int64) {
		taken := min(stillToKeep, limit)
		night.Keep += taken
		night.Refund -= taken
		stillToKeep -= taken
	}

	// Take the fees of all nights first, and only then the prices of the tickets.
	for night := range r.all {
		keepUpTo(night, night.Fees)
	}
	for night := range r.all {
		keepUpTo(night, night.Refund)
	}
}

// all is an iterator over the elements of Nights, and then those of Rest.
func (r *Refund) all(yield func(*NightRefund) bool) {
	for _, list := range [][]NightRefund{r.Nights, r.Rest} {
		for i := range list {
			if !yield(&list[i]) {
				return
			}
		}
	}
}

// total returns all the money that the cancellation refunds or keeps.
func (r *Refund) total() (sum int64) {
	for night := range r.all {
		sum += night.Refund + night.Keep
	}
	return sum
}

// Fees returns how much of the money that the cancellation refunds or keeps was originally paid as fees.
func (r *Refund) Fees() (sum int64) {
	for night := range r.all {
		sum += night.Fees
	}
	return sum
}

// Itemized returns all the money that the cancellation refunds or keeps, by what it was paid for.
func (r *Refund) Itemized() ledger.CancelledMoney {
	money := ledger.CancelledMoney{Total: r.total()}
	for night := range r.all {
		money.BookingFees += night.bookingFees
	}
	money.Tickets = money.Total - money.BookingFees
	return money
}

// KeptOfRest returns what the organizer keeps of Rest, as a sum and for each night of the booking.
func (r *Refund) KeptOfRest() (sum int64, byNight []int64) {
	for _, rest := range r.Rest {
		sum += rest.Keep
		byNight = append(byNight, rest.Keep)
	}
	return sum, byNight
}
