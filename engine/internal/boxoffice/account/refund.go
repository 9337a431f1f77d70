package account

import (
	"fmt"
	"slices"

	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
)

// Cancel calculates what a cancellation does with the booking's money:
//
//   - A ticket gives back its amount, which includes its own fees and taxes.
//   - Fees that were charged once for a night are refunded with that night's last ticket.
//   - When the whole booking ends, all money that is left is refunded, including the fees of a package.
//   - What the organizer keeps is taken first from the fees of all nights, and then from the tickets, night by night.
//
// The nights that end must be loaded. An error is an *invalid.FieldError about the amount to keep, or
// boxoffice.ErrBookingCancelled.
func (b *Booking) Cancel(c Cancellation) (Refund, error) {
	var refund Refund
	if b.Sale().Cancelled {
		return refund, b.RefuseLateKeep(c)
	}

	balances := b.balances()
	hasEnded := make([]bool, len(b.Nights))
	for night := range b.Nights {
		hasEnded[night] = b.Nights[night].End != 0
	}

	for _, ending := range c.Endings {
		ofTickets := b.refundOf(ending)
		refund.Nights = append(refund.Nights, ofTickets)
		balances[ending.Night] -= ofTickets.Refund
		hasEnded[ending.Night] = ofTickets.EndsNight
	}

	cancelsEverything := len(c.Endings) == 0
	noNightRemains := !slices.Contains(hasEnded, false)
	if cancelsEverything || noNightRemains {
		for night, balance := range balances {
			refund.Rest = append(refund.Rest, restOf(&b.Nights[night], balance, hasEnded[night]))
		}
	}

	kept, err := b.toKeep(c, refund.total())
	if err != nil {
		return Refund{}, err
	}
	refund.keep(kept)
	return refund, nil
}

// RefuseLateKeep rejects keeping money of a booking that is cancelled, or of these nights, which have ended. If their cancellation
// has kept what c asks for, c is taken for its retry.
func (b *Booking) RefuseLateKeep(c Cancellation, nights ...int) error {
	// A cancellation records what it keeps before what it refunds. So an earlier refund of a night is for other tickets.
	var kept int64
	endsWithRefund := make(map[uint8]bool)
	for _, r := range b.Journal {
		endedBooking := b.Sale().Cancelled && r.At >= b.Sale().CancelledAt
		if !endedBooking && !slices.Contains(nights, int(r.Night)) {
			continue
		}
		switch {
		case r.Kind == shard.JournalKept:
			kept += r.Amount
			delete(endsWithRefund, r.Night)
		case r.Kind == shard.JournalRefund && r.Reason == shard.RefundForCancellation && r.Amount > 0:
			endsWithRefund[r.Night] = true
		}
	}

	wantsMore := c.Keep != nil && c.Keep.Amount > kept
	wantsRefund := c.KeepAll && len(endsWithRefund) > 0
	if !wantsMore && !wantsRefund {
		return nil
	}
	where := ""
	if len(nights) > 0 {
		where = " in " + b.Nights[nights[0]].EventID
	}
	return fmt.Errorf("%w%s, so no more of its money can be kept. Collect the fee from the buyer", boxoffice.ErrBookingCancelled, where)
}

type Cancellation struct {
	// Endings has at most one element for each night. If it is empty, the whole booking is cancelled.
	Endings []Ending

	Keep    *payment.Money
	KeepAll bool // not allowed together with Keep
}

type Ending struct {
	Night int
	// Tickets holds indexes in the night's Tickets. If it is empty, the whole night ends, including tickets that are up for resale.
	Tickets []int
}

// Refund is the money that a cancellation frees.
type Refund struct {
	// Nights has one element for each Ending.
	Nights []NightRefund
	// Rest is set only if the whole booking ends. It holds, for each night of the booking, what the refunds in Nights leave.
	Rest []NightRefund
}

type NightRefund struct {
	Refund int64
	Keep   int64
	Fees   int64 // how much of Refund and Keep together was paid as fees

	bookingFees int64 // the share of Fees that belongs to no ticket

	EndsNight bool // the night has no ticket left, neither valid nor for resale
	// Tax is the note of the reversed taxes. It is empty if the night ends, which reverses all its taxes.
	Tax string
}

func (b *Booking) refundOf(ending Ending) NightRefund {
	night := &b.Nights[ending.Night]
	refundable := b.refundableFor(ending.Night)
	remaining := night.unrefunded()

	endsNight := len(ending.Tickets) == 0 || len(ending.Tickets) == len(remaining)
	if endsNight {
		return night.refundOfAll(refundable, remaining)
	}

	// Imported tickets may be worth more than was paid, hence the cap.
	var tickets []Ticket
	for _, index := range ending.Tickets {
		tickets = append(tickets, night.Tickets[index])
	}
	amount := min(amountOfAll(tickets), refundable)
	reversedTaxes := night.NoteOfReversedTax(tickets)
	return NightRefund{Refund: amount, Fees: feesIn(amount, tickets), Tax: reversedTaxes}
}

func restOf(night *Night, balance int64, hasEnded bool) NightRefund {
	amount := max(balance, 0)

	// On a night without tickets to refund, all money that is left is fees. The caller has loaded every other night.
	hasTicketsToRefund := !hasEnded && night.Detail != nil
	if hasTicketsToRefund {
		return night.refundOfAll(amount, night.unrefunded())
	}
	return NightRefund{Refund: amount, Fees: amount, bookingFees: amount, EndsNight: true}
}

func (n *Night) refundOfAll(amount int64, tickets []Ticket) NightRefund {
	refund := NightRefund{Refund: amount, Fees: feesIn(amount, tickets), EndsNight: true}
	hasUnknownPrices := n.Currency == "" && len(tickets) > 0 // as an import may have
	if !hasUnknownPrices {
		refund.bookingFees = max(amount-amountOfAll(tickets), 0)
	}
	return refund
}

func feesIn(refund int64, tickets []Ticket) int64 {
	var barePrices int64
	for i := range tickets {
		barePrices += tickets[i].Amount - tickets[i].Fees()
	}
	return max(refund-barePrices, 0)
}

func (b *Booking) toKeep(c Cancellation, refund int64) (int64, error) {
	switch {
	case c.KeepAll && c.Keep != nil:
		return 0, input.Invalid("keep", "cannot be used together with keeping everything")
	case c.KeepAll:
		return refund, nil
	case c.Keep == nil:
		return 0, nil
	}

	keep := *c.Keep
	whole := payment.Money{Amount: refund, Currency: b.Currency()}
	outOfRange := keep.Amount < 0 || keep.Amount > refund
	wrongCurrency := keep.Amount > 0 && keep.Currency != whole.Currency
	if outOfRange || wrongCurrency {
		return 0, input.Invalid("keep", "%v is not between 0 and the %v that would be refunded", keep, whole)
	}

	if b.providerHasMoney() {
		return keep.Amount, checkRefundable("keep", refund-keep.Amount, whole)
	}
	return keep.Amount, nil
}

// keep moves an amount, which must not exceed the total, from the buyer to the organizer.
func (r *Refund) keep(amount int64) {
	stillToKeep := amount
	keepUpTo := func(night *NightRefund, limit int64) {
		taken := min(stillToKeep, limit)
		night.Keep += taken
		night.Refund -= taken
		stillToKeep -= taken
	}

	for night := range r.all {
		keepUpTo(night, night.Fees)
	}
	for night := range r.all {
		keepUpTo(night, night.Refund)
	}
}

func (r *Refund) all(yield func(*NightRefund) bool) {
	for _, list := range [][]NightRefund{r.Nights, r.Rest} {
		for i := range list {
			if !yield(&list[i]) {
				return
			}
		}
	}
}

func (r *Refund) total() (sum int64) {
	for night := range r.all {
		sum += night.Refund + night.Keep
	}
	return sum
}

func (r *Refund) Fees() (sum int64) {
	for night := range r.all {
		sum += night.Fees
	}
	return sum
}

func (r *Refund) Itemized() ledger.CancelledMoney {
	money := ledger.CancelledMoney{Total: r.total()}
	for night := range r.all {
		money.BookingFees += night.bookingFees
	}
	money.Tickets = money.Total - money.BookingFees
	return money
}

func (r *Refund) KeptOfRest() (sum int64, byNight []int64) {
	for _, rest := range r.Rest {
		sum += rest.Keep
		byNight = append(byNight, rest.Keep)
	}
	return sum, byNight
}
