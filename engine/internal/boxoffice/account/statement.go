package account

import (
	"cmp"
	"slices"

	"github.com/usherhq/usher/engine/internal/core/localtime"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/dispute"
	"github.com/usherhq/usher/shard/inventory"
)

// This file builds a booking's ledger from its payments, its disputes and its journal, the stored list of refunds, kept money and
// transfers. keepBooks does the work: it makes a "row" for each movement of money, assigns the row to a night (the booking's share in
// one event), and adds its tax.

// Statement is all that callers are told about a booking's money.
type Statement struct {
	Ledger *ledger.Ledger // nil if nothing has a price

	// Amount is the sale plus the surcharges of later moves. Refunded is what has been returned of the payments that were collected in
	// the same way as the sale. ToReturn is what is still owed by hand on the other payments and on imports.
	Amount, Refunded, ToReturn int64
	State                      inventory.MoneyState

	Debts    []Debt
	Disputes []dispute.Record
}

// Debt is the share of one payment's refunds that the shop, or the system that a booking was imported from, has yet to pay out.
type Debt struct {
	Method string
	Payout shard.JournalEntry // the entry that settles it
}

// Statement returns the booking's ledger and its sums.
func (b *Booking) Statement() Statement {
	k := b.keepBooks()
	currency := b.Currency()
	if currency == "" {
		return k.Statement
	}
	k.Ledger = ledgerOf(currency, k.rows)
	k.Ledger.Terms = b.terms()

	// Add what will be refunded once the listed tickets are resold.
	for night, amount := range b.forResale() {
		if amount == 0 {
			continue
		}
		k.Ledger.ForResale += amount
		if len(b.Nights) > 1 {
			if k.Ledger.ForResaleByEvent == nil {
				k.Ledger.ForResaleByEvent = make(map[string]int64)
			}
			k.Ledger.ForResaleByEvent[b.Nights[night].EventID] = amount
		}
	}

	// A shop's backend need not record its payouts, so only the counter's debts keep a payment from counting as refunded.
	counterOwes := slices.ContainsFunc(k.Debts, func(d Debt) bool { return IsTender(d.Method) })
	if k.State == inventory.MoneyReturned && counterOwes {
		k.State = inventory.MoneyReturning
	}
	return k.Statement
}

// terms returns the voucher and the remaining fees per booking of each loaded night that has either.
func (b *Booking) terms() (all []ledger.Terms) {
	for i := range b.Nights {
		n := &b.Nights[i]
		if n.Detail == nil {
			continue
		}
		t := ledger.Terms{EventID: n.EventID, Voucher: n.Voucher}
		hasUnknownPrices := n.Currency == "" && len(n.Valid()) > 0 // as an import may have
		if !b.Sale().Cancelled && !hasUnknownPrices {
			t.BookingFees = b.OwnFees(i) + n.PackageFees
		}
		if t.Voucher != "" || t.BookingFees != 0 {
			all = append(all, t)
		}
	}
	return all
}

// LedgerOf returns one night's share of the ledger; nil if nothing has a price.
func (b *Booking) LedgerOf(night int) *ledger.Ledger {
	currency := b.Currency()
	if currency == "" {
		return nil
	}
	rows := slices.DeleteFunc(b.keepBooks().rows, func(l row) bool { return l.night != night })
	share := ledgerOf(currency, rows)
	if forResale := b.forResale(); forResale != nil {
		share.ForResale = forResale[night]
	}
	return share
}

// row is a ledger entry with what is needed to complete it.
type row struct {
	ledger.Entry
	night   int
	payment *Payment
	// source is the money that the entry takes its tax from; nil if it has no tax. The pieces of an entry that is split share one
	// source. If the source is empty, the entry takes a share of the tax that the night's other entries leave.
	source *Pool
}

// counts reports whether the row is of the given type, and is included in the ledger's totals.
func (l *row) counts(kind ledger.Type) bool { return l.Type == kind && l.State != ledger.Cancelled }

func ledgerOf(currency string, rows []row) *ledger.Ledger {
	entries := make([]ledger.Entry, len(rows))
	for i := range rows {
		entries[i] = rows[i].Entry
	}
	return ledger.New(currency, entries)
}

// books holds a statement while it is being built.
type books struct {
	*Booking
	Statement
	rows  []row
	taxes taxes
}

// keepBooks lists the booking's money, with the night and the tax of each row.
func (b *Booking) keepBooks() books {
	k := books{Booking: b, rows: make([]row, 0, len(b.Nights)+len(b.Journal)), taxes: b.followTax()}

	// List the sale, and the moves and exchanges that have changed its tax or its nights.
	sale := b.Sale()
	k.Amount = sale.Entry.Amount
	k.State = sale.Money
	k.addPayment(sale)
	k.addTaxAdjustments()
	if b.namesNights() && sale.Entry.State == ledger.Cancelled {
		k.forgetNights()
	}
	k.addTransfers()

	// List the surcharges, which are the payments after the sale.
	for i := 1; i < len(b.Payments); i++ {
		surcharge := &b.Payments[i]
		if surcharge.Spent {
			k.Amount += surcharge.Entry.Amount
			k.State = combinedState(k.State, surcharge.Money)
		}
		if surcharge.Spent || surcharge.Entry.State == ledger.Succeeded { // money for a move that was not made is refunded
			k.addPayment(surcharge)
		}
	}
	k.sortByTime()

	// Assign every row to a night. Tax comes last, because the earlier steps may split rows.
	if len(k.Disputes) > 0 {
		k.divideChargebacks()
		k.limitKeptToNet()
	}
	k.dividePooled()
	for i := range k.rows {
		k.rows[i].EventID = b.Nights[k.rows[i].night].EventID
	}
	k.addTax()
	return k
}

// forgetNights reduces a booking whose sale was never collected to its first night. No night has had money to transfer, so only the
// surcharges and their refunds are left to list. They go to the first night, without tax.
func (k *books) forgetNights() {
	first := *k.Booking
	first.Nights = first.Nights[:1]
	first.Journal = nil
	for _, r := range k.Journal {
		if r.Kind != shard.JournalShare && transferTypes[r.Kind] == "" {
			r.Night = 0
			first.Journal = append(first.Journal, r)
		}
	}
	k.Booking = &first
	k.taxes.forgetJournal()
}

// sortByTime puts the oldest row first. Within a millisecond, payments come first.
func (k *books) sortByTime() {
	soldAt := k.Sale().Entry.At
	rank := func(l *row) int {
		if l.Type == ledger.Payment {
			return 0
		}
		return 1
	}
	slices.SortStableFunc(k.rows, func(x, y row) int {
		return cmp.Or(cmp.Or(x.At, soldAt).Compare(cmp.Or(y.At, soldAt)), rank(&x)-rank(&y))
	})
}

// combinedState returns the state to show for two payments together: the one that comes first in the list below.
func combinedState(a, b inventory.MoneyState) inventory.MoneyState {
	for _, state := range [...]inventory.MoneyState{inventory.MoneyReturning, inventory.MoneyReserved, inventory.MoneyElsewhere, inventory.MoneyTaken} {
		if a == state || b == state {
			return state
		}
	}
	return a
}

var reasons = map[shard.RefundReason]ledger.Reason{
	shard.RefundForCancellation: ledger.Cancellation,
	shard.RefundForMove:         ledger.Move,
	shard.RefundForExchange:     ledger.Move,
	shard.RefundForResale:       ledger.Resale,
	shard.RefundOfKept:          ledger.Waived,
}

// addPayment lists a payment, with all that was refunded, kept and charged back of it.
func (k *books) addPayment(p *Payment) {
	if p.Currency == [3]byte{} {
		return
	}
	k.addShares(p)
	if p.Entry.State == ledger.Cancelled || k.isUntouched(p) {
		return
	}

	// Replay the payment's journal records. Chargebacks, and refunds that the journal lacks, are copied from the row unjournaled.
	unjournaled := row{Entry: p.Entry, payment: p, source: k.taxes.ofUnjournaled(p)}
	r := k.newRefunds(unjournaled)
	methodThen := p.EnteredAs
	for i, record := range k.journalOf(p) {
		next := row{Entry: p.Entry, night: int(record.Night), payment: p, source: k.taxes.ofRecord(i)}
		next.Reason = reasons[record.Reason]
		next.Amount = record.Amount
		next.At = localtime.FromLog(record.At)

		switch record.Kind {
		case shard.JournalKept:
			next.Type = ledger.Kept
			next.State = ledger.Succeeded
			r.rows = append(r.rows, next)
		case shard.JournalRefund:
			if record.Reason == shard.RefundOfKept && k.namesNights() {
				r.cancelKept(next.night, next.Amount)
			}
			r.add(next, p.byHand())
		case shard.JournalTender:
			methodThen = tenders[record.Reason]
		case shard.JournalPayout:
			r.payOut(&record.JournalEntry, methodThen)
		}
	}

	// Offset the chargebacks against the refunds and the kept money.
	chargedBack := k.addDisputes(unjournaled, &r)
	_, kept := k.Journaled(p)
	r.limitKept(kept, p.Entry.Amount-chargedBack)
	k.rows = append(k.rows, r.rows...)

	// Note what must still be paid out by hand.
	debt := r.debt(p.Number)
	if debt.Amount > 0 {
		k.Debts = append(k.Debts, Debt{p.Entry.Method, debt})
	}
	// A shop that has collected the sale pays Refunded back, so that sum must not include what a provider has refunded.
	if p.Spent && !p.imported() && p.ByShop == k.Sale().ByShop {
		k.Refunded += r.returned
	} else {
		k.ToReturn += debt.Amount
	}
}

// isUntouched reports whether nothing has happened to a payment since it was made, which is true of most.
func (b *Booking) isUntouched(p *Payment) bool {
	return len(b.Journal) == 0 && len(p.Disputes) == 0 && p.Refunded == 0 && p.Refunding == 0
}

// addTaxAdjustments lists the moves that have changed only the tax.
func (k *books) addTaxAdjustments() {
	for night := range k.taxes.trails {
		for _, adjustment := range k.taxes.trails[night].adjustments {
			l := row{Entry: k.Sale().Entry, night: night, payment: k.Sale(), source: &adjustment.change}
			l.Type = ledger.TaxAdjustment
			l.Reason = ledger.Move
			l.Amount = 0
			l.At = localtime.FromLog(adjustment.at)
			k.rows = append(k.rows, l)
		}
	}
}

// figuresOfPayment returns the sums of one payment alone. A chargeback of one payment is not set off against another.
func (b *Booking) figuresOfPayment(p *Payment) (sums Figures, rows []row) {
	k := books{Booking: b}
	k.addPayment(p)
	return figuresOfRows(k.rows), k.rows
}

func figuresOfRows(rows []row) (sums Figures) {
	for i := range rows {
		sums.Add(FiguresOfEntry(&rows[i].Entry, rows[i].Amount), 1)
	}
	return sums
}
