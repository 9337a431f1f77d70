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

// Statement is all that callers are told about a booking's money.
type Statement struct {
	Ledger *ledger.Ledger // nil if nothing has a price

	Amount int64 // the sale plus the surcharges of later moves
	// Refunded covers only the payments that were collected like the sale: by a shop, or by a provider.
	Refunded int64
	// ToReturn is what must still be paid out by hand and is not in Refunded: failed refunds, and the refunds of the payments that
	// Refunded does not cover, including imported payments.
	ToReturn int64
	State    inventory.MoneyState // of all payments together

	Debts    []Debt
	Disputes []dispute.Record
}

// Debt is a range of one payment's refunds that staff, the shop, or the system that a booking was imported from, have yet to pay out.
type Debt struct {
	Method string
	Failed bool               // the provider had made the refunds
	Payout shard.JournalEntry // the entry that settles it
}

func (b *Booking) Statement() Statement {
	k := b.keepBooks()
	currency := b.Currency()
	if currency == "" {
		return k.Statement
	}
	k.Ledger = ledgerOf(currency, k.rows)
	k.Ledger.Terms = b.terms()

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

	// The money does not count as returned while staff still owe a failed refund, or one in cash or by card. Other debts are
	// ignored, because a shop's backend need not record its payouts.
	staffOwe := slices.ContainsFunc(k.Debts, func(d Debt) bool { return d.Failed || IsTender(d.Method) })
	if k.State == inventory.MoneyReturned && staffOwe {
		k.State = inventory.MoneyReturning
	}
	return k.Statement
}

type books struct {
	*Booking
	Statement
	rows  []row
	taxes taxes
}

type row struct {
	ledger.Entry
	night   int
	payment *Payment
	// source is the money that the entry takes its tax from; nil if it has no tax. The pieces of a split entry share one source.
	// An empty source stands for a proportional share of the tax that the night's other entries leave.
	source *Pool
}

func (l *row) counts(kind ledger.Type) bool { return l.Type == kind && l.State != ledger.Cancelled }

// keepBooks makes a row for each movement of money, with its night and its tax.
func (b *Booking) keepBooks() books {
	k := books{Booking: b, rows: make([]row, 0, len(b.Nights)+len(b.Journal)), taxes: b.followTax()}

	sale := b.Sale()
	k.Amount = sale.Entry.Amount
	k.State = sale.Money
	k.addPayment(sale)
	k.addTaxAdjustments()
	// The sale's entry is cancelled if its money was never collected.
	if b.namesNights() && sale.Entry.State == ledger.Cancelled {
		k.forgetNights()
	}
	k.addTransfers()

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

	// Assign every row to a night. Tax comes last, because these steps may split rows.
	if len(k.Disputes) > 0 {
		k.divideChargebacks()
		k.limitKeptToNet()
	}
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

// balanceOf itemizes the net of a ledger, which must have its Terms and ForResale.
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

// forgetNights reduces a booking whose sale was never collected to its first night. There was no money to transfer, so only
// surcharges and their refunds remain, and they are listed without tax.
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

func (k *books) sortByTime() {
	soldAt := k.Sale().Entry.At
	rank := func(l *row) int {
		if l.Type == ledger.Payment {
			return 0
		}
		return 1
	}
	slices.SortStableFunc(k.rows, func(x, y row) int {
		byTime := cmp.Or(x.At, soldAt).Compare(cmp.Or(y.At, soldAt))
		return cmp.Or(byTime, rank(&x)-rank(&y))
	})
}

// combinedState returns the state to show for two payments together.
func combinedState(a, b inventory.MoneyState) inventory.MoneyState {
	for _, state := range [...]inventory.MoneyState{inventory.MoneyReturning, inventory.MoneyReserved, inventory.MoneyElsewhere, inventory.MoneySettled, inventory.MoneyTaken} {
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

func (k *books) addPayment(p *Payment) {
	if p.Currency == [3]byte{} { // nothing has a price
		return
	}
	k.addShares(p)
	if p.Entry.State == ledger.Cancelled || k.isUntouched(p) {
		return
	}

	// Chargebacks, and the refunds of early releases, have no journal record.
	unjournaled := row{Entry: p.Entry, payment: p, source: k.taxes.ofUnjournaled(p)}
	refundList := k.newRefunds(unjournaled)
	methodThen := p.EnteredAs // at the time of each record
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
	for i := range p.Failed {
		refundList.fail(&p.Failed[i])
	}

	chargedBack := k.addDisputes(unjournaled, &refundList)
	_, kept := k.Journaled(p)
	refundList.limitKept(kept, p.Entry.Amount-chargedBack)
	k.rows = append(k.rows, refundList.rows...)

	k.addDebts(p, &refundList)
}

func (k *books) addDebts(p *Payment, refundList *refunds) {
	// A shop that has collected the sale pays Refunded back, so that sum must not include what a provider has refunded.
	isCollectedLikeSale := !p.imported() && p.ByShop == k.Sale().ByShop
	isInRefunded := p.Spent && isCollectedLikeSale
	if isInRefunded {
		k.Refunded += refundList.returned - refundList.notReceived()
	}
	for _, payout := range refundList.debts(p.Number) {
		debt := Debt{Method: p.Entry.Method, Failed: !p.byHand(), Payout: payout}
		k.Debts = append(k.Debts, debt)
		if debt.Failed || !isInRefunded {
			k.ToReturn += payout.Amount
		}
	}
}

func (b *Booking) isUntouched(p *Payment) bool {
	hasNoRefunds := p.Refunded == 0 && p.Refunding == 0
	return hasNoRefunds && len(b.Journal) == 0 && len(p.Disputes) == 0
}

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

// figuresOfPayment sums one payment alone, so a chargeback of one payment is not set off against another.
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
