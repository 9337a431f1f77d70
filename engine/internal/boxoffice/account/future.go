package account

import (
	"iter"
	"math"
	"slices"

	"github.com/usherhq/usher/engine/internal/core/localtime"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/dispute"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/money"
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
		if p.hasOpenDispute() {
			continue
		}
		for i := range p.Disputes {
			d := &p.Disputes[i]
			amount := min(d.Lost()-d.Covered, p.Refunding)
			if amount > 0 {
				d.Covered += amount
				p.Refunding -= amount
				f.record(Record{Payment: p.Number, Kind: shard.JournalCovered, Amount: amount, From: p.Refunded})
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

// changeStay simulates dropping and adding nights of a stay. The edited and the dropped nights transfer money out, the added nights
// receive it, and the remaining nights refund any new discount. It mirrors boxoffice.ChangeNights.changeStay.
func (f *future) changeStay(c *boxoffice.ChangeNights) {
	sale := f.Sale().Number
	f.Nights[0].PackageFees += c.Stay.Fees
	for _, added := range c.Stay.Added {
		if night := f.NightOf(added.Night.Event); added.Edit != nil {
			f.noteTax(sale, night, added.Edit.Tax)
			f.credit(shard.JournalTransferOut, sale, night, added.Edit.Transfer, noNote)
			f.refund(night, added.Edit.Refund, shard.RefundForExchange)
		}
	}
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
		f.Nights = append(f.Nights, Night{Event: to.Night.Event, taxedByNotes: !f.Imported(), Detail: &Detail{Charges: NoCharges}})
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
	f.keep(money.EveryNight, keep)

	payments := slices.Collect(f.spentPayments())
	if f.namesNights() { // the surcharges go first, so that each refunds the night that it was paid for
		payments = append(payments[1:], sale)
	}
	for _, p := range payments {
		f.apportion(money.Request{Amount: p.Refundable, Night: money.EveryNight}, shard.RefundForCancellation, []*Payment{p})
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

// refund refunds up to amount for a night. It mirrors shard.State.Refund.
func (f *future) refund(night int, amount int64, why shard.RefundReason) {
	f.apportion(money.Request{Amount: min(amount, f.refundableFor(night)), Night: night}, why, slices.Collect(f.spentPayments()))
}

// keep lets the organizer keep an amount. night may be money.EveryNight. It mirrors shard.State.keep.
func (f *future) keep(night int, amount int64) {
	f.apportion(money.Request{Amount: amount, Night: night, Keep: true}, shard.RefundForCancellation, slices.Collect(f.spentPayments()))
}

// apportion refunds or keeps an amount of some payments. It mirrors shard.State.apportion.
func (f *future) apportion(r money.Request, why shard.RefundReason, payments []*Payment) {
	var balances []int64
	if f.namesNights() && r.Night == money.EveryNight {
		balances = f.balances()
	}
	sources := make([]money.Payment, len(payments))
	for i, p := range payments {
		sources[i] = shard.PaymentByJournal(f.entriesOf(p), r.Night, len(balances))
		sources[i].Refundable = p.Refundable
		sources[i].Disputed = p.disputed()
	}

	for _, share := range money.Divide(r, sources, balances) {
		p := payments[share.Payment]
		entry := shard.JournalEntry{Payment: p.Number, Kind: shard.JournalRefund, Reason: why, Night: uint8(share.Night), Amount: share.Amount}
		switch {
		case r.Keep:
			entry.Kind = shard.JournalKept
		case p.Money.IsOutside(): // no provider is involved, so the refund is complete at once
			p.Refunded += share.Amount
		default:
			p.Refunding += share.Amount
		}
		p.Refundable -= share.Amount
		f.givenBack += share.Amount
		f.record(Record{JournalEntry: entry})
	}
}

// entriesOf yields the journal of one payment as the state stores it.
func (f *future) entriesOf(p *Payment) iter.Seq[*shard.JournalEntry] {
	return func(yield func(*shard.JournalEntry) bool) {
		for _, r := range f.journalOf(p) {
			if !yield(&r.JournalEntry) {
				return
			}
		}
	}
}

// disputed returns what the bank has taken back, less the refunds that the chargebacks have replaced or are about to replace. It
// mirrors shard.State.disputed.
func (p *Payment) disputed() (amount int64) {
	for _, d := range p.Disputes {
		if d.Status != dispute.Won {
			amount += d.Amount - d.Covered
		}
	}
	return max(amount-p.Refunding, 0)
}

// credit records a night's share of a surcharge, or a transfer, unless the amount is 0. It mirrors boxoffice.Office.recordForNight.
func (f *future) credit(kind shard.JournalKind, payment uint32, night int, amount int64, note string) {
	if amount > 0 {
		f.record(Record{Payment: payment, Kind: kind, Night: uint8(night), Amount: amount, Tax: plannedNote(note)})
	}
}

// noteTax records a tax note, which says how a change alters the booking's tax, unless the note is empty. It mirrors
// boxoffice.Office.recordTax.
func (f *future) noteTax(payment uint32, night int, note string) {
	if note != "" {
		f.record(Record{Payment: payment, Kind: shard.JournalTax, Night: uint8(night), Tax: plannedNote(note)})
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
