package account

import (
	"math/bits"
	"slices"

	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/engine/tax"
	"github.com/usherhq/usher/shard"
)

// A ledger does not say which ticket an entry is for, so the tickets' shares are inferred from each ticket's amount and state,
// and from each refund's reason. docs/reference/reports.md lists these rules.

// TicketFigures is one ticket's share of its night's money.
type TicketFigures struct {
	Figures
	Valid     bool
	Cancelled bool  // it has ended, and its refund does not depend on a resale
	Fees      int64 // its own fees if it is valid, and its share of the fees per booking
	Discount  int64 // how much more it would have cost without its voucher, if it is valid

	ticket   *Ticket
	forMoves int64 // the share of Refunded that is for moves to a cheaper seat
	weight   int64 // in the division that is in progress
}

func (f *TicketFigures) amountLeft() int64 {
	refunded := f.Refunded - f.forMoves // a move has already lowered the ticket's amount by its refund
	return f.ticket.Amount - refunded - f.Kept - f.ChargedBack + f.Transferred
}

// noTicket stands in for the tickets of a night that has lost its list, so that the night's money can still be assigned.
var noTicket = Ticket{Charges: NoCharges}

// TicketFigures returns the figures of a loaded night's tickets, in their order, and at least one element. They add up to share,
// the result of LedgerOf.
func (b *Booking) TicketFigures(night int, share *ledger.Ledger) []TicketFigures {
	n := &b.Nights[night]
	all := make(division, max(len(n.Tickets), 1))
	all[0].ticket = &noTicket
	for i := range n.Tickets {
		t := &n.Tickets[i]
		f := &all[i]
		awaitsResale := t.Resale == Listed && n.IsBooked()
		f.ticket = t
		hasEnded := t.Ended || !n.IsBooked()
		dependsOnResale := t.Resale == Resold || awaitsResale
		f.Cancelled = hasEnded && !dependsOnResale
		f.Valid = !t.Ended && n.Admits()
		if !f.Valid {
			continue
		}
		f.Fees = t.Fees()
		if t.Voucher != "" {
			f.Discount = t.Off
		}
	}

	all.ofSale().divide(b.feesPerBooking(night), byAmount, func(f *TicketFigures, share int64) { f.Fees += share })
	if share != nil {
		all.divideLedger(share, b.refundedByExchanges(night), b.wasEdited(night))
	}
	return all
}

// feesPerBooking returns the fees that were neither refunded nor kept. They belong to the sale, so they count until the booking
// ends, even if the night's tickets have gone.
func (b *Booking) feesPerBooking(night int) int64 {
	n := &b.Nights[night]
	switch {
	case n.Cancelled || len(n.Charges.Fees) == 0:
		return 0
	case n.Admits() || n.End != 0:
		return b.OwnFees(night) + n.PackageFees
	case b.NightsLeft() > 1: // the event was cancelled without ending its bookings
		return n.PackageFees
	}
	return 0
}

// refundedByExchanges returns a night's refunds for tickets that went to cheaper nights. It reads the journal, because the ledger
// gives them the same reason as refunds for moves.
func (b *Booking) refundedByExchanges(night int) (sum int64) {
	for i := range b.Journal {
		if r := &b.Journal[i]; r.Reason == shard.RefundForExchange && int(r.Night) == night {
			sum += r.Amount
		}
	}
	return sum
}

// wasEdited reports whether a change of a stay has given a night other tickets. Only that takes money out of a night and puts money in at once.
func (b *Booking) wasEdited(night int) bool {
	var tookOutAt int64
	for i := range b.Journal {
		switch r := &b.Journal[i]; {
		case int(r.Night) != night:
		case r.Kind == shard.JournalTransferOut, r.Reason == shard.RefundForExchange:
			tookOutAt = r.At
		case r.At == tookOutAt && (r.Kind == shard.JournalTransferIn || r.Kind == shard.JournalShare):
			return true
		}
	}
	return false
}

type division []TicketFigures

type (
	weigher func(*TicketFigures) int64
	giver   func(f *TicketFigures, share int64)
)

func byAmount(f *TicketFigures) int64 { return f.ticket.Amount }
func byPaid(f *TicketFigures) int64   { return f.Paid }

// ofSale returns the tickets that the night has sold, or all if it has sold none. Only these share the fees per booking, or a
// ticket that has left and come back would count twice.
func (d division) ofSale() division {
	if first := slices.IndexFunc(d, func(f TicketFigures) bool { return f.ticket.Arrived() }); first > 0 {
		return d[:first]
	}
	return d
}

func onlyIf(applies bool, weight int64) int64 {
	if applies {
		return weight
	}
	return 0
}

func (d division) divideLedger(l *ledger.Ledger, forExchanges int64, wasEdited bool) {
	if len(d) == 1 {
		d[0].Figures = FiguresOf(l)
		return
	}

	var transferredIn, transferredOut, forMoves, forResales int64
	for i := range l.Entries {
		e := &l.Entries[i]
		isRefund := e.Type == ledger.Refund && e.State != ledger.Cancelled
		transferredIn += onlyIf(e.Type == ledger.TransferIn, e.Amount)
		transferredOut += onlyIf(e.Type == ledger.TransferOut, e.Amount)
		forMoves += onlyIf(isRefund && e.Reason == ledger.Move, e.Amount)
		forResales += onlyIf(isRefund && e.Reason == ledger.Resale, e.Amount)
	}
	// An exchange ends its old tickets with their amounts, so its refund counts like that of a cancellation.
	forExchanges = min(forExchanges, forMoves)
	forMoves -= forExchanges

	// A change of a stay moves a ticket within its night by transferring or refunding its old amount, and paying for it again. That is
	// the money of a move. Only the share that has gone to other nights counts as transferred.
	ofMoved := onlyIf(wasEdited, max(transferredOut+forExchanges-d.amountDeparted(), 0))
	outOfMoved := min(ofMoved, transferredOut)
	cameBack := min(outOfMoved, transferredIn)
	toOtherNights := outOfMoved - cameBack
	transferredIn -= cameBack
	transferredOut -= outOfMoved
	forExchanges -= ofMoved - outOfMoved
	forMoves += ofMoved - outOfMoved

	// Divide what came in: tickets from other nights get their amounts, and the sale's tickets the rest.
	pay := func(f *TicketFigures, share int64) { f.Paid += share }
	sold := d.ofSale()
	arrived := d[len(sold):]
	rest := arrived.divideUpTo(l.Paid+transferredIn-forMoves-toOtherNights, byAmount, pay)
	sold.divide(rest, byAmount, pay)

	// The tickets' amounts exclude what moves have refunded, so the moved tickets share that evenly, as both paid and refunded.
	moved := func(f *TicketFigures) int64 { return onlyIf(f.ticket.Moved, 1) }
	payAndRefund := func(f *TicketFigures, share int64) {
		f.Paid += share
		f.Refunded = share
		f.forMoves = share
	}
	d.divide(forMoves, moved, payAndRefund)

	// Resales and exchanges take the money of their own tickets.
	refund := func(f *TicketFigures, share int64) { f.Refunded += share }
	resold := func(f *TicketFigures) int64 { return onlyIf(f.ticket.Resale == Resold, f.ticket.Amount) }
	excess := d.divideUpTo(forResales, resold, refund)

	transferOut := func(f *TicketFigures, share int64) { f.Transferred -= share }
	departed := func(f *TicketFigures) int64 { return onlyIf(f.ticket.Departed, f.amountLeft()) }
	transferredOut = d.divideUpTo(transferredOut, departed, transferOut)
	excess += d.divideUpTo(forExchanges, departed, refund)

	// Any ticket may give the other money that has left the night.
	d.takeBack(l.Refunded-forMoves-forExchanges-forResales+excess, refund)
	d.takeBack(transferredOut, transferOut)
	d.takeBack(l.Kept, func(f *TicketFigures, share int64) { f.Kept += share })
	d.takeBack(l.ChargedBack, func(f *TicketFigures, share int64) { f.ChargedBack += share })

	d.divide(l.Owed, func(f *TicketFigures) int64 { return f.Refunded }, func(f *TicketFigures, share int64) { f.Owed += share })

	// So far, money from other nights has counted as paid. It belongs to the tickets that have arrived with it.
	transfer := func(f *TicketFigures, share int64) {
		f.Paid -= share
		f.Transferred += share
	}
	excess = d.divideUpTo(transferredIn, func(f *TicketFigures) int64 { return onlyIf(f.ticket.Arrived(), f.Paid) }, transfer)
	d.divide(excess, byPaid, transfer)
	d.divide(-toOtherNights, moved, transfer)
}

func (d division) amountDeparted() (sum int64) {
	for i := range d {
		sum += onlyIf(d[i].ticket.Departed, d[i].ticket.Amount)
	}
	return sum
}

// takeBack divides money that was refunded, kept or charged back, the cancelled tickets first. Only a chargeback can exceed what
// is left of the tickets' payments.
func (d division) takeBack(amount int64, give giver) {
	amount = d.divideUpTo(amount, func(f *TicketFigures) int64 { return onlyIf(f.Cancelled, f.amountLeft()) }, give)
	unkept := func(f *TicketFigures) int64 { return f.Net() - f.Kept }
	if sold := d.ofSale(); !slices.ContainsFunc(sold, func(f TicketFigures) bool { return f.Valid }) {
		// What remains of the sold tickets' money is the fees per booking, which go before the money of tickets from other nights.
		amount = sold.divideUpTo(amount, unkept, give)
	}
	amount = d.divideUpTo(amount, unkept, give)
	amount = d.divideUpTo(amount, func(f *TicketFigures) int64 { return f.Net() }, give)
	d.divide(amount, byPaid, give)
}

// divideUpTo gives no ticket more than its weight, and returns what is left of the amount.
func (d division) divideUpTo(amount int64, weight weigher, give giver) (rest int64) {
	if amount == 0 {
		return 0
	}
	sum := d.weigh(weight)
	share := max(min(amount, sum), 0)
	d.spread(share, sum, give)
	return amount - share
}

// divide divides the whole amount: evenly, if no ticket has a weight.
func (d division) divide(amount int64, weight weigher, give giver) {
	if amount == 0 {
		return
	}
	sum := d.weigh(weight)
	if sum == 0 {
		sum = d.weigh(func(*TicketFigures) int64 { return 1 })
	}
	d.spread(amount, sum, give)
}

func (d division) weigh(weight weigher) (sum int64) {
	for i := range d {
		d[i].weight = max(weight(&d[i]), 0)
		sum += d[i].weight
	}
	return sum
}

// spread divides amount by the weights that weigh has set. It rounds the running total, and not each share, so that no minor unit
// is lost.
func (d division) spread(amount, sum int64, give giver) {
	if amount == 0 {
		return
	}
	sign := int64(1)
	if amount < 0 {
		sign = -1
	}
	var weightSoFar, given int64
	for i := range d {
		weightSoFar += d[i].weight

		// The product can overflow 64 bits.
		high, low := bits.Mul64(uint64(weightSoFar), uint64(sign*amount))
		dueSoFar, _ := bits.Div64(high, low, uint64(sum))
		give(&d[i], sign*(int64(dueSoFar)-given))
		given = int64(dueSoFar)
	}
}

// DivideTax divides a night's tax among its tickets, in proportion to their net money.
func DivideTax(whole *tax.Breakdown, tickets []TicketFigures) []tax.Breakdown {
	d := division(tickets)
	shares := make([]tax.Breakdown, len(d))
	each := func(value int64, set func(portion *tax.Breakdown, share int64)) {
		i := 0
		d.divide(value, func(f *TicketFigures) int64 { return f.Net() }, func(_ *TicketFigures, share int64) {
			set(&shares[i], share)
			i++
		})
	}
	each(whole.Net, func(portion *tax.Breakdown, share int64) { portion.Add(&tax.Breakdown{Net: share, Gross: share}, 1) })
	each(whole.Untaxed, func(portion *tax.Breakdown, share int64) { portion.Untaxed += share })
	for _, rate := range whole.Rates {
		each(rate.Base, func(portion *tax.Breakdown, share int64) {
			portion.Add(&tax.Breakdown{Rates: []tax.Item{{Key: rate.Key, Base: share}}}, 1)
		})
		each(rate.Amount, func(portion *tax.Breakdown, share int64) {
			portion.Add(&tax.Breakdown{Amount: share, Gross: share, Rates: []tax.Item{{Key: rate.Key, Amount: share}}}, 1)
		})
	}
	return shares
}
