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

const (
	later       = 1 << 46        // the time of a planned change, which is after that of any real record
	nextPayment = math.MaxUint32 // the number of a planned surcharge
	noNote      = ""
)

// future is a copy of a booking on which a preview simulates a planned command, by appending the records that the state machine
// would write. Each method must change with the function that it mirrors.
type future struct {
	Booking
	due       int64 // what the change charges
	givenBack int64 // what it refunds or keeps, before chargebacks replace any of that
}

// future returns a copy that can be changed. The journal is shared, but clipped so that an append copies it.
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

// settle returns the rows of the resulting ledger. It first records the refunds that lost disputes replace, as the checkout will
// after the real change. Refunds of a payment with an open dispute wait for the outcome.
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

// changeTickets mirrors boxoffice.ChangeTickets.carryOut.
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

// changeNights mirrors boxoffice.ChangeNights.carryOut.
func (f *future) changeNights(c *boxoffice.ChangeNights) {
	changesNothing := len(c.Nights) == 0 && c.Stay == nil
	if changesNothing || f.Sale().Cancelled {
		return
	}
	f.splitNights()
	if c.Payment.Amount > 0 {
		f.pay(&c.Payment)
	}
	if c.To != nil {
		f.exchange(&c.Nights[0], c.To)
		return
	}
	if c.Stay != nil {
		f.changeStay(c)
		return
	}

	// The tickets stay on their nights.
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

// exchange mirrors boxoffice.ChangeNights.exchange.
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

// changeStay mirrors boxoffice.ChangeNights.changeStay. The edited and the dropped nights transfer money out, the added nights
// receive it, and the remaining nights refund any new discount.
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

// nightFor mirrors boxoffice.ChangeNights.recordFor.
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

// splitNights mirrors shard.State.SplitBooking.
func (f *future) splitNights() { f.Pooled = false }

// endNight mirrors boxoffice.Office.endNight.
func (f *future) endNight(night int) {
	f.refund(night, f.refundableFor(night), shard.RefundForCancellation)
	f.Nights[night].End = shard.NightCancelled
}

func (f *future) cancelIfEmpty(keep int64) {
	if f.NightsLeft() == 0 {
		f.cancelAll(keep, nil)
	}
}

// cancelAll mirrors shard.State.cancelSeats. keepByNight assigns shares of keep to nights.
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

func (f *future) pay(surcharge *boxoffice.Payment) {
	entry := ledger.Entry{Type: ledger.Payment, Reason: ledger.Move, State: ledger.Succeeded, Amount: surcharge.Amount, At: localtime.FromLog(later)}
	f.Payments = append(f.Payments, Payment{
		Number: nextPayment, Entry: entry, Currency: surcharge.Currency, Money: inventory.MoneyTaken, Spent: true, Refundable: surcharge.Amount,
	})
	f.due = surcharge.Amount
}

// refund mirrors shard.State.Refund.
func (f *future) refund(night int, amount int64, why shard.RefundReason) {
	f.apportion(money.Request{Amount: min(amount, f.refundableFor(night)), Night: night}, why, slices.Collect(f.spentPayments()))
}

// keep mirrors shard.State.keep. night may be money.EveryNight.
func (f *future) keep(night int, amount int64) {
	f.apportion(money.Request{Amount: amount, Night: night, Keep: true}, shard.RefundForCancellation, slices.Collect(f.spentPayments()))
}

// apportion mirrors shard.State.apportion.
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

func (f *future) entriesOf(p *Payment) iter.Seq[*shard.JournalEntry] {
	return func(yield func(*shard.JournalEntry) bool) {
		for _, r := range f.journalOf(p) {
			if !yield(&r.JournalEntry) {
				return
			}
		}
	}
}

// disputed mirrors shard.State.disputed.
func (p *Payment) disputed() (amount int64) {
	for _, d := range p.Disputes {
		if d.Status != dispute.Won {
			amount += d.Amount - d.Covered
		}
	}
	return max(amount-p.Refunding, 0)
}

// credit mirrors boxoffice.Office.recordForNight.
func (f *future) credit(kind shard.JournalKind, payment uint32, night int, amount int64, note string) {
	if amount > 0 {
		f.record(Record{Payment: payment, Kind: kind, Night: uint8(night), Amount: amount, Tax: plannedNote(note)})
	}
}

// noteTax mirrors boxoffice.Office.recordTax.
func (f *future) noteTax(payment uint32, night int, note string) {
	if note != "" {
		f.record(Record{Payment: payment, Kind: shard.JournalTax, Night: uint8(night), Tax: plannedNote(note)})
	}
}

func (f *future) record(r Record) {
	r.At = later
	f.Journal = append(f.Journal, r)
}

func plannedNote(note string) Pool {
	p, _ := ParseNote(note) // this package has just written it
	return p
}
