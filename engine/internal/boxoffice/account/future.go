package account

import (
	"math"
	"slices"

	"github.com/usherhq/usher/engine/internal/core/localtime"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/dispute"
	"github.com/usherhq/usher/shard/inventory"
)

// This file simulates a planned change for a preview. It applies the command to a copy of the booking, and appends the records that
// the state machine would write to the booking's journal of refunds and transfers. No amounts are decided here: the command holds
// them.
//
// Each method mirrors a function in package shard or boxoffice, which its comment names, and must change with that function. A "night"
// is the booking's share in one event, and a "surcharge" is an extra payment for a move to more expensive tickets.
//
// Money is "kept" if the organizer does not refund it. The methods take a night as its index in Booking.Nights, so 0 is the first
// night, and the only night of an ordinary booking.

const (
	later       = 1 << 46        // the time of a planned change, which is after that of any real record
	nextPayment = math.MaxUint32 // the number of a planned surcharge
	everyNight  = -1             // instead of the index of a night: the money belongs to the whole booking
	noNote      = ""             // the tax note of a record that does not change the tax
)

// future is a copy of a booking to which a planned change is applied.
type future struct {
	Booking
	due       int64 // what the change charges
	givenBack int64 // what it refunds or keeps, before chargebacks replace any of that
}

// future returns a copy of the booking that can be changed. The journal is shared, but clipped, so that an append copies it.
func (b *Booking) future() *future {
	f := &future{Booking: Booking{
		Nights:   slices.Clone(b.Nights),
		Payments: slices.Clone(b.Payments),
		Journal:  slices.Clip(b.Journal),
		Pooled:   b.Pooled,
	}}
	for i := range f.Payments {
		f.Payments[i].Disputes = slices.Clone(f.Payments[i].Disputes)
	}
	return f
}

// settle finishes the simulation, and returns the rows of the resulting ledger. A "dispute" is a chargeback by the buyer's bank. The
// buyer then has the money already, so a lost dispute "covers" (replaces) refunds that are still to be made. settle records that first,
// as the checkout will after the real change. A payment with an open dispute is skipped, because its refunds wait for the outcome.
func (f *future) settle() []row {
	for p := range f.spentPayments() {
		if slices.ContainsFunc(p.Disputes, func(d dispute.Record) bool { return d.Status == dispute.Open }) {
			continue
		}
		for i := range p.Disputes {
			d := &p.Disputes[i]
			amount := min(d.Lost()-d.Covered, p.Refunding)
			if amount > 0 {
				d.Covered += amount
				p.Refunding -= amount
				f.record(Record{JournalEntry: shard.JournalEntry{Payment: p.Number, Kind: shard.JournalCovered, Amount: amount, From: p.Refunded}})
			}
		}
	}
	return f.keepBooks().rows
}

// changeTickets simulates a change to a booking with one night. It mirrors boxoffice.ChangeTickets.carryOut. The cases are a move with
// a surcharge, the cancellation of all tickets, the cancellation of some, and a move that costs no more.
func (f *future) changeTickets(c *boxoffice.ChangeTickets) {
	switch {
	case c.Payment.Amount > 0:
		f.pay(&c.Payment)
		f.noteTax(nextPayment, 0, c.Tax)
	case c.Action == boxoffice.ActionCancel && f.endsNight(0, c):
		f.cancelAll(c.Keep, nil)
	case c.Action == boxoffice.ActionCancel:
		f.noteTax(f.Sale().Number, 0, c.Tax)
		f.keep(0, c.Keep)
		f.refund(0, c.Refund, shard.RefundForCancellation)
	case c.Action == boxoffice.ActionExchange:
		f.noteTax(f.Sale().Number, 0, c.Tax)
		f.refund(0, c.Refund, shard.RefundForMove)
	}
}

// changeNights simulates a change to a booking whose nights change independently. It mirrors boxoffice.ChangeNights.carryOut.
func (f *future) changeNights(c *boxoffice.ChangeNights) {
	changesNothing := len(c.Nights) == 0 && c.Stay == nil
	if changesNothing || f.Sale().Cancelled {
		return
	}
	f.splitNights()
	if c.Payment.Amount > 0 {
		f.pay(&c.Payment)
	}
	// c.To is set if the tickets go to another night, and c.Stay if a booking of consecutive nights gains or drops nights.
	if c.To != nil {
		f.exchange(&c.Nights[0], c.To)
		return
	}
	if c.Stay != nil {
		f.changeStay(c)
		return
	}

	// The tickets stay on their nights. Credit each night with its share of the surcharge, and then make the refunds.
	for _, change := range c.Nights {
		f.credit(shard.JournalShare, nextPayment, f.NightOf(change.Event), change.Payment.Amount, change.Tax)
	}
	for i := range c.Nights {
		change := &c.Nights[i]
		night := f.NightOf(change.Event)
		mayRefund := change.Action == boxoffice.ActionCancel || change.Action == boxoffice.ActionExchange
		if change.Payment.Amount > 0 || !mayRefund {
			continue
		}
		f.noteTax(f.Sale().Number, night, change.Tax)
		f.keep(night, min(change.Keep, f.refundableFor(night)))
		switch {
		case change.Action == boxoffice.ActionExchange:
			f.refund(night, change.Refund, shard.RefundForMove)
		case f.endsNight(night, change):
			f.endNight(night)
		default:
			f.refund(night, change.Refund, shard.RefundForCancellation)
		}
	}
	f.cancelIfEmpty(c.Keep)
}

// exchange simulates an exchange of tickets for another night: their money is transferred there, and any excess is refunded. It
// mirrors boxoffice.ChangeNights.exchange.
func (f *future) exchange(leave *boxoffice.ChangeTickets, to *boxoffice.Arrival) {
	source := f.NightOf(leave.Event)
	target := f.nightFor(to)
	sale := f.Sale().Number
	f.credit(shard.JournalShare, nextPayment, target, to.Night.Payment.Amount, to.Night.Tax)
	transfer := min(to.Transfer, f.refundableFor(source))
	f.noteTax(sale, source, leave.Tax)
	f.credit(shard.JournalTransferOut, sale, source, transfer, noNote)
	f.credit(shard.JournalTransferIn, sale, target, transfer, to.Tax)
	f.refund(source, leave.Refund, shard.RefundForExchange)
}

// changeStay simulates dropping and adding nights of a stay. The dropped nights transfer their money out, the added nights receive it,
// and the remaining nights refund any new discount. It mirrors boxoffice.ChangeNights.changeStay.
func (f *future) changeStay(c *boxoffice.ChangeNights) {
	sale := f.Sale().Number
	f.Nights[0].PackageFees += c.Stay.Fees
	for i, change := range c.Nights {
		if night := f.NightOf(change.Event); change.Action == boxoffice.ActionCancel {
			f.noteTax(sale, night, change.Tax)
			f.credit(shard.JournalTransferOut, sale, night, c.Stay.Transfers[i], noNote)
			f.refund(night, change.Refund, shard.RefundForExchange)
		}
	}
	for i := range c.Stay.Added {
		to := &c.Stay.Added[i].Arrival
		night := f.nightFor(to)
		f.credit(shard.JournalTransferIn, sale, night, to.Transfer, to.Tax)
		f.credit(shard.JournalShare, nextPayment, night, to.Night.Payment.Amount, to.Night.Tax)
	}
	for _, change := range c.Nights {
		if night := f.NightOf(change.Event); change.Action == boxoffice.ActionExchange {
			f.noteTax(sale, night, change.Tax)
			f.refund(night, change.Refund, shard.RefundForMove)
		}
	}
}

// nightFor returns the index of the night that tickets arrive in, and adds the night if it is new. It mirrors
// boxoffice.ChangeNights.recordFor.
func (f *future) nightFor(to *boxoffice.Arrival) int {
	if f.NightOf(to.Night.Event) < 0 {
		f.Nights = append(f.Nights, Night{Event: to.Night.Event, Detail: &Detail{Charges: NoCharges}})
	}
	return f.NightOf(to.Night.Event)
}

// endsNight reports whether a cancellation leaves a night without tickets, valid or for resale.
func (f *future) endsNight(night int, c *boxoffice.ChangeTickets) bool {
	return len(c.Changes) == 0 || len(c.Changes) == len(f.Nights[night].unrefunded())
}

// splitNights makes the journal name the night of each record. It mirrors shard.State.SplitBooking.
func (f *future) splitNights() { f.Pooled = false }

// endNight cancels a night, and refunds what is left of its money. It mirrors boxoffice.Office.endNight.
func (f *future) endNight(night int) {
	f.refund(night, f.refundableFor(night), shard.RefundForCancellation)
	f.Nights[night].End = shard.NightCancelled
}

// cancelIfEmpty cancels the whole booking if all its nights have ended. The organizer keeps the amount keep.
func (f *future) cancelIfEmpty(keep int64) {
	if f.NightsLeft() == 0 {
		f.cancelAll(keep, nil)
	}
}

// cancelAll cancels the whole booking: the organizer keeps the amount keep, of which keepByNight may assign shares to nights, and the
// rest is refunded. It mirrors shard.State.cancelSeats.
func (f *future) cancelAll(keep int64, keepByNight []int64) {
	sale := f.Sale()
	if sale.Cancelled {
		return
	}
	for night, amount := range keepByNight {
		f.keep(night, amount)
		keep -= amount
	}
	f.keep(everyNight, keep)

	payments := slices.Collect(f.spentPayments())
	if f.namesNights() { // the surcharges go first, so that each refunds the night that it was paid for
		payments = append(payments[1:], sale)
	}
	for _, p := range payments {
		f.giveBack(p, shard.JournalRefund, shard.RefundForCancellation, everyNight, p.Refundable)
	}
	sale.Cancelled = true
	sale.CancelledAt = later
}

// pay adds a surcharge.
func (f *future) pay(surcharge *boxoffice.Payment) {
	entry := ledger.Entry{Type: ledger.Payment, Reason: ledger.Move, State: ledger.Succeeded, Amount: surcharge.Amount, At: localtime.FromLog(later)}
	f.Payments = append(f.Payments, Payment{
		Number: nextPayment, Entry: entry, Currency: surcharge.Currency, Money: inventory.MoneyTaken, Spent: true, Refundable: surcharge.Amount,
	})
	f.due = surcharge.Amount
}

// refund refunds up to amount for a night. Disputed money goes first, because the buyer already has it back, and then the night's
// newest payment. It mirrors shard.State.Refund.
func (f *future) refund(night int, amount int64, why shard.RefundReason) {
	own, others := f.paymentsFor(night)
	payments := append(others, own...)
	slices.Reverse(payments)
	const disputedFirst = true
	for i, share := range apportion(payments, min(amount, f.refundableFor(night)), disputedFirst) {
		f.giveBack(payments[i], shard.JournalRefund, why, night, share)
	}
}

// keep lets the organizer keep an amount. Undisputed money is kept first, beginning with the oldest payment. It mirrors
// shard.State.keep.
func (f *future) keep(night int, amount int64) {
	payments := slices.Concat(f.paymentsFor(night))
	const disputedFirst = false
	for i, share := range apportion(payments, amount, disputedFirst) {
		f.giveBack(payments[i], shard.JournalKept, shard.RefundForCancellation, night, share)
	}
}

// paymentsFor sorts the booking's payments in two lists. own holds the sale and the surcharges that were paid for the night, and
// others holds the surcharges of other nights. For everyNight, all payments are in own.
func (f *future) paymentsFor(night int) (own, others []*Payment) {
	for p := range f.spentPayments() {
		if p == f.Sale() || night == everyNight || f.wasPaidFor(p, night) {
			own = append(own, p)
		} else {
			others = append(others, p)
		}
	}
	return own, others
}

// wasPaidFor reports whether a surcharge was paid for a night. The journal records each night's share of it. A surcharge without such
// records belongs to the first night.
func (f *future) wasPaidFor(surcharge *Payment, night int) bool {
	hasShares := false
	for _, r := range f.journalOf(surcharge) {
		if r.Kind != shard.JournalShare {
			continue
		}
		if int(r.Night) == night {
			return true
		}
		hasShares = true
	}
	return !hasShares && night == 0
}

// apportion divides an amount among the refundable money of some payments, in their order. It takes either the disputed money of
// all payments first, or the undisputed.
func apportion(payments []*Payment, amount int64, disputedFirst bool) []int64 {
	first := make([]int64, len(payments)) // by payment: the money that is taken first
	all := make([]int64, len(payments))
	for i, p := range payments {
		// The disputed money is what the bank has taken back. Subtract the refunds that the chargebacks have already replaced
		// (Covered), and the pending refunds that they are about to replace (Refunding).
		disputed := -p.Refunding
		for _, d := range p.Disputes {
			if d.Status != dispute.Won {
				disputed += d.Amount - d.Covered
			}
		}
		all[i] = p.Refundable
		first[i] = min(max(disputed, 0), p.Refundable)
		if !disputedFirst {
			first[i] = p.Refundable - first[i]
		}
	}

	// Take the preferred money of every payment, and then whatever else is refundable.
	shares := make([]int64, len(payments))
	rest := fill(shares, first, amount)
	fill(shares, all, rest)
	return shares
}

// giveBack refunds or keeps an amount of one payment.
func (f *future) giveBack(p *Payment, kind shard.JournalKind, why shard.RefundReason, night int, amount int64) {
	for i, share := range f.sharesOf(p, night, amount) {
		if share > 0 {
			f.record(Record{JournalEntry: shard.JournalEntry{Payment: p.Number, Kind: kind, Reason: why, Night: uint8(i), Amount: share}})
		}
	}
	f.givenBack += amount
	p.Refundable -= amount
	switch {
	case kind == shard.JournalKept: // nothing goes back to the buyer
	case p.imported(): // no provider is involved, so the refund is complete at once
		p.Refunded += amount
	default:
		p.Refunding += amount
	}
}

// sharesOf returns how much of an amount each night gives. For everyNight it follows shard.State.divide: first the nights that the
// payment was made for, and then all nights in order, as far as they have money.
func (f *future) sharesOf(p *Payment, night int, amount int64) []int64 {
	shares := make([]int64, len(f.Nights))
	if night != everyNight || !f.namesNights() {
		shares[max(night, 0)] = amount
		return shares
	}

	// Work out how much of this payment is left on each night. Start with the night's share of the payment, and subtract what was
	// refunded or kept. The result is capped at the night's balance, which is its refundable money from all payments.
	own := make([]int64, len(f.Nights))
	balances := f.balances()
	for _, r := range f.journalOf(p) {
		isRefund := r.Kind == shard.JournalRefund && r.Reason != shard.RefundOfKept
		if r.Kind == shard.JournalShare {
			own[r.Night] += r.Amount
		} else if isRefund || r.Kind == shard.JournalKept {
			own[r.Night] -= r.Amount
		}
	}
	for i := range own {
		own[i] = min(own[i], balances[i])
	}

	// Take that money first, and then any balance. The first night gives what remains.
	amount = fill(shares, own, amount)
	amount = fill(shares, balances, amount)
	shares[0] += amount
	return shares
}

// credit records a night's share of a surcharge, or a transfer, unless the amount is 0. It mirrors boxoffice.Office.recordForNight.
func (f *future) credit(kind shard.JournalKind, payment uint32, night int, amount int64, note string) {
	if amount > 0 {
		f.record(Record{JournalEntry: shard.JournalEntry{Payment: payment, Kind: kind, Night: uint8(night), Amount: amount}, Tax: plannedNote(note)})
	}
}

// noteTax records a tax note, which says how a change alters the booking's tax, unless the note is empty. It mirrors
// boxoffice.Office.recordTax.
func (f *future) noteTax(payment uint32, night int, note string) {
	if note != "" {
		f.record(Record{JournalEntry: shard.JournalEntry{Payment: payment, Kind: shard.JournalTax, Night: uint8(night)}, Tax: plannedNote(note)})
	}
}

// record appends a record to the journal, with the time of the planned change.
func (f *future) record(r Record) {
	r.At = later
	f.Journal = append(f.Journal, r)
}

// plannedNote decodes a tax note of the planned command.
func plannedNote(note string) Pool {
	p, _ := ParseNote(note) // this package has just written it
	return p
}
