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
//
// The sale is the booking's first payment. A "surcharge" is a later payment for a move to more expensive tickets, and is "spent" if
// that move was made. Money is "kept" if the organizer did not refund it at a cancellation. A refund is paid "by hand" if no payment
// provider has the money. A night is "loaded" if its Detail was read.

// Statement is all that callers are told about a booking's money.
type Statement struct {
	Ledger *ledger.Ledger // nil if nothing has a price

	Amount int64 // the sale plus the surcharges of later moves
	// Refunded is what has been refunded by whoever collected the sale, which is either a shop or a provider. For example, if a shop
	// collected the sale and a provider collected a surcharge, the refunds of that surcharge are not included.
	Refunded int64
	// ToReturn is what must still be paid out by hand for the payments that Refunded does not cover, including imported payments.
	ToReturn int64
	State    inventory.MoneyState // of all payments together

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
	k.Ledger.Balance = b.balanceOf(k.Ledger)

	// The money does not count as returned while the counter still owes a refund in cash or by card. Other debts are ignored, because
	// a shop's backend need not record its payouts.
	counterOwes := slices.ContainsFunc(k.Debts, func(d Debt) bool { return IsTender(d.Method) })
	if k.State == inventory.MoneyReturned && counterOwes {
		k.State = inventory.MoneyReturning
	}
	return k.Statement
}

// books holds a statement while it is being built.
type books struct {
	*Booking
	Statement
	rows  []row
	taxes taxes
}

// row is a ledger entry with what is needed to complete it.
type row struct {
	ledger.Entry
	night   int      // the index in Booking.Nights
	payment *Payment // the payment that the entry is about
	// source is the money that the entry takes its tax from; nil if it has no tax. The pieces of an entry that is split share one
	// source. A source that is not nil but holds no money is a placeholder: the entry then gets a proportional share of the tax that
	// remains after the night's other entries.
	source *Pool
}

// counts reports whether the row is of the given type, and is included in the ledger's totals.
func (l *row) counts(kind ledger.Type) bool { return l.Type == kind && l.State != ledger.Cancelled }

// keepBooks lists the booking's money, with the night and the tax of each row.
func (b *Booking) keepBooks() books {
	k := books{Booking: b, rows: make([]row, 0, len(b.Nights)+len(b.Journal)), taxes: b.followTax()}

	// List the sale, and the moves and exchanges that have changed its tax or its nights.
	sale := b.Sale()
	k.Amount = sale.Entry.Amount
	k.State = sale.Money
	k.addPayment(sale)
	k.addTaxAdjustments()
	// namesNights is true if the booking has several nights, and each record of the journal names its night. The sale's entry is
	// cancelled if its money was never collected.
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
	// dividePooled handles a booking with several nights whose journal names no nights.
	k.dividePooled()
	for i := range k.rows {
		k.rows[i].EventID = b.Nights[k.rows[i].night].EventID
	}
	adjustments := k.evenOutSurcharges()
	k.addTax()
	if len(adjustments) > 0 {
		k.rows = append(k.rows, adjustments...)
		k.sortByTime()
	}
	return k
}

// terms returns the voucher and the remaining fees per booking of each loaded night that has either. Of those fees, OwnFees are
// refunded with the night, and PackageFees only with the whole booking.
func (b *Booking) terms() (all []ledger.Terms) {
	for i := range b.Nights {
		night := &b.Nights[i]
		if night.Detail == nil {
			continue
		}
		terms := ledger.Terms{EventID: night.EventID, Voucher: night.Voucher}
		hasUnknownPrices := night.Currency == "" && len(night.Valid()) > 0 // as an import may have
		if !b.Sale().Cancelled && !hasUnknownPrices {
			terms.BookingFees = b.OwnFees(i) + night.PackageFees
		}
		if terms.Voucher != "" || terms.BookingFees != 0 {
			all = append(all, terms)
		}
	}
	return all
}

// balanceOf itemizes the net of the booking's ledger, which must have its Terms and ForResale.
func (b *Booking) balanceOf(l *ledger.Ledger) *ledger.Balance {
	balance := ledger.Balance{Fees: l.TermsOf("").BookingFees, ForResale: l.ForResale, Kept: l.Kept}
	for i := range b.Nights {
		if night := &b.Nights[i]; night.Detail != nil && night.Currency != "" && !b.Sale().Cancelled {
			balance.Tickets += night.amountOfValid()
		}
	}
	balance.Other = l.Net - balance.Tickets - balance.Fees - balance.ForResale - balance.Kept
	return &balance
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

func ledgerOf(currency string, rows []row) *ledger.Ledger {
	entries := make([]ledger.Entry, len(rows))
	for i := range rows {
		entries[i] = rows[i].Entry
	}
	return ledger.New(currency, entries)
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
		// A row without a time counts as made at the sale.
		byTime := cmp.Or(x.At, soldAt).Compare(cmp.Or(y.At, soldAt))
		return cmp.Or(byTime, rank(&x)-rank(&y))
	})
}

// combinedState returns the state to show for two payments together: the one that comes first in the list below.
func combinedState(a, b inventory.MoneyState) inventory.MoneyState {
	for _, state := range [...]inventory.MoneyState{inventory.MoneyReturning, inventory.MoneyReserved, inventory.MoneyElsewhere, inventory.MoneySettled, inventory.MoneyTaken} {
		if a == state || b == state {
			return state
		}
	}
	return a
}

// reasons maps the journal's reasons for a refund to the ledger's.
var reasons = map[shard.RefundReason]ledger.Reason{
	shard.RefundForCancellation: ledger.Cancellation,
	shard.RefundForMove:         ledger.Move,
	shard.RefundForExchange:     ledger.Move,
	shard.RefundForResale:       ledger.Resale,
	shard.RefundOfKept:          ledger.Waived,
}

// addPayment lists a payment, with all that was refunded, kept and charged back of it.
func (k *books) addPayment(p *Payment) {
	if p.Currency == [3]byte{} { // nothing has a price
		return
	}
	k.addShares(p)
	if p.Entry.State == ledger.Cancelled || k.isUntouched(p) {
		return
	}

	// Replay the payment's journal records. The row unjournaled is the template for the rows that have no record: chargebacks, and the
	// refunds of early releases.
	unjournaled := row{Entry: p.Entry, payment: p, source: k.taxes.ofUnjournaled(p)}
	refundList := k.newRefunds(unjournaled)
	methodThen := p.EnteredAs // the payment's method at the time of each record; JournalTender corrects it
	for i, record := range k.journalOf(p) {
		entry := row{Entry: p.Entry, night: int(record.Night), payment: p, source: k.taxes.ofRecord(i)}
		entry.Reason = reasons[record.Reason]
		entry.Amount = record.Amount
		entry.At = localtime.FromLog(record.At)

		switch record.Kind {
		case shard.JournalKept:
			entry.Type = ledger.Kept
			entry.State = ledger.Succeeded
			refundList.rows = append(refundList.rows, entry)
		case shard.JournalRefund:
			if record.Reason == shard.RefundOfKept && k.namesNights() {
				refundList.cancelKept(entry.night, entry.Amount)
			}
			refundList.add(entry, p.byHand())
		case shard.JournalTender:
			methodThen = tenders[record.Reason]
		case shard.JournalPayout:
			refundList.payOut(&record.JournalEntry, methodThen)
		}
	}

	// Offset the chargebacks against the refunds and the kept money.
	chargedBack := k.addDisputes(unjournaled, &refundList)
	_, kept := k.Journaled(p)
	refundList.limitKept(kept, p.Entry.Amount-chargedBack)
	k.rows = append(k.rows, refundList.rows...)

	// Note what must still be paid out by hand.
	debt := refundList.debt(p.Number)
	if debt.Amount > 0 {
		k.Debts = append(k.Debts, Debt{p.Entry.Method, debt})
	}
	// A shop that has collected the sale pays Refunded back, so that sum must not include what a provider has refunded.
	isCollectedLikeSale := !p.imported() && p.ByShop == k.Sale().ByShop
	if p.Spent && isCollectedLikeSale {
		k.Refunded += refundList.returned
	} else {
		k.ToReturn += debt.Amount
	}
}

// isUntouched reports whether nothing has happened to a payment since it was made, which is true of most.
func (b *Booking) isUntouched(p *Payment) bool {
	hasNoRefunds := p.Refunded == 0 && p.Refunding == 0
	return hasNoRefunds && len(b.Journal) == 0 && len(p.Disputes) == 0
}

// addTaxAdjustments lists the moves that have changed only the tax.
func (k *books) addTaxAdjustments() {
	for night := range k.taxes.trails {
		for _, adjustment := range k.taxes.trails[night].adjustments {
			entry := row{Entry: k.Sale().Entry, night: night, payment: k.Sale(), source: &adjustment.change}
			entry.Type = ledger.TaxAdjustment
			entry.Reason = ledger.Move
			entry.Amount = 0
			entry.At = localtime.FromLog(adjustment.at)
			k.rows = append(k.rows, entry)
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
