package billing

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/usherhq/usher/engine/internal/core/localtime"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/dispute"
	"github.com/usherhq/usher/shard/inventory"
)

// Account is all that callers are told about a booking's money. It is the only place that adds payments and refunds up.
type Account struct {
	Ledger *ledger.Ledger // nil if nothing has a price

	// These are as in engine.Booking.
	Method                     string
	Currency                   [3]byte
	Amount, Refunded, ToReturn int64
	State                      inventory.MoneyState

	Debts    []Debt
	Disputes []dispute.Record

	entries []ledger.Entry
	byShop  bool     // the shop has collected the sale's payment
	nights  []string // the event ids of a split booking, see account_nights.go
	trails  []trail  // by night. These two are nil unless TaxedAccountOf has found tax
	sources taxSources
}

// Debt is the part of one payment's refunds that the shop, or the system that a booking was imported from, has yet to pay out.
type Debt struct {
	Method string
	Payout shard.JournalEntry // the entry that settles it
}

// AccountOf returns the account of a booking, without its tax. For a booking over several events, call SplitByEvent next.
func AccountOf(v txn.View, booking uint32) *Account { return new(Account).build(v, booking) }

func (a *Account) build(v txn.View, booking uint32) *Account {
	v, booking = v.First(booking)
	sale, bundle := paymentOf(v, booking, ledger.Sale), v.Bundle(booking)
	a.setNights(v, &bundle)
	a.Method, a.Currency, a.Amount, a.State, a.byShop = sale.entry.Method, sale.Currency, sale.entry.Amount, sale.Money, sale.byShop
	a.addPayment(v, &sale, true)
	a.addAdjustments(sale.entry)
	if a.nights != nil && sale.entry.State == ledger.Cancelled {
		a.nights, a.trails = nil, nil // no night has had money to pass on, and the surcharges are refunded
	}
	a.addTransfers(v, &sale)
	spent := v.Seats().ExtraPayments(v.No, booking) // the payments for moves that were carried out
	for _, n := range v.Office.PaymentsOf(v.No, booking) {
		p, isSpent := paymentOf(v, n, ledger.Move), slices.Contains(spent, n)
		if isSpent {
			a.Currency, a.Amount, a.State = p.Currency, a.Amount+p.Amount, combinedState(a.State, p.Money)
		}
		if isSpent || p.entry.State == ledger.Succeeded { // money for a change that was not made is refunded
			a.addPayment(v, &p, isSpent)
		}
	}
	if a.Currency == [3]byte{} {
		return a
	}
	at := func(e ledger.Entry) time.Time { return cmp.Or(e.At, sale.entry.At) }
	rank := func(e ledger.Entry) int { // within a millisecond, payments come first
		if e.Type == ledger.Payment {
			return 0
		}
		return 1
	}
	slices.SortStableFunc(a.entries, func(x, y ledger.Entry) int { return cmp.Or(at(x).Compare(at(y)), rank(x)-rank(y)) })
	a.divideChargebacks()
	a.Ledger = ledger.New(string(a.Currency[:]), a.entries)
	if l := a.Ledger; l.Kept > max(l.Net, 0) { // a chargeback exceeds its own payment
		all := refunds{entries: a.entries}
		all.limitKept(l.Kept, l.Paid-l.ChargedBack)
		a.entries, a.Ledger = all.entries, ledger.New(l.Currency, all.entries)
	}
	// A shop's backend need not record its payouts, so only the counter's debts keep a payment from being refunded.
	if a.State == inventory.MoneyReturned && slices.ContainsFunc(a.Debts, func(d Debt) bool { return isTender(d.Method) }) {
		a.State = inventory.MoneyReturning
	}
	if sale.State == inventory.BookingBooked && a.nights == nil {
		a.Ledger.ForResale = forResale(v, v.No, booking)
	} else if sale.State == inventory.BookingBooked {
		a.addForResale(v, &bundle)
	}
	return a
}

// ledgerOf returns the ledger of one payment.
func ledgerOf(v txn.View, p *paymentRecord) *ledger.Ledger {
	var a Account
	a.addPayment(v, p, true)
	return ledger.New(string(p.Currency[:]), a.entries)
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

// paymentRecord is the booking record of a sale or of an extra payment.
type paymentRecord struct {
	*inventory.Booking
	number    uint32
	entry     ledger.Entry
	byShop    bool
	enteredAs string // the method before any correction
}

func paymentOf(v txn.View, n uint32, why ledger.Reason) paymentRecord {
	ev := v.Inventory()
	p := paymentRecord{Booking: ev.Booking(n), number: n}
	p.entry = ledger.Entry{
		Type: ledger.Payment, Reason: why, State: ledger.Succeeded, Amount: v.Seats().PaidAmount(p.Booking), At: localtime.FromLog(p.BookedAt),
		EventID: v.ID, Seller: v.Office.Seller(v.No, n),
	}
	p.enteredAs, p.entry.PaymentID, _ = strings.Cut(string(ev.BookingPayment(n)), ":")
	p.entry.Method, p.byShop = correctedMethod(v, n, p.enteredAs), v.Catalog.CollectedByShop(p.enteredAs)
	switch c, _ := v.Seats().Checkout(p.Checkout); {
	case p.Money == inventory.MoneyElsewhere:
		p.entry.At = localtime.FromLog(v.Office.Order(v.No, n).BookedAt)
	case p.Money == inventory.MoneyUncollected, p.Money == inventory.MoneyReturned && v.Seats().Refunded(p.Booking) == 0 && p.Amount > 0 && covered(v, n) == 0:
		p.entry.State = ledger.Cancelled // never collected, or voided before the capture
	case p.Money == inventory.MoneyReserved, c.State == shard.CheckoutUnwinding && !c.Taken:
		p.entry.State = ledger.Pending
	}
	return p
}

var reasons = map[shard.RefundReason]ledger.Reason{
	shard.RefundForCancellation: ledger.Cancellation, shard.RefundForMove: ledger.Move, shard.RefundForResale: ledger.Resale, shard.RefundOfKept: ledger.Waived,
	shard.RefundForExchange: ledger.Move,
}

// addPayment adds the entries of a payment. spent says whether it is part of the booking's Amount.
func (a *Account) addPayment(v txn.View, p *paymentRecord, spent bool) {
	if p.Currency == [3]byte{} {
		return
	}
	first := p.entry
	first.Tax, p.entry.Tax = a.taxOfPayment(0, p.number)
	if first.Reason == ledger.Sale {
		first.Voucher = v.Office.PriceTerms(v.No, v.Office.SoldAs(v.No, p.number)).Voucher
	}
	if a.addShares(v, p, first); first.State == ledger.Cancelled {
		return
	}
	entries := v.Office.Journal(v.No, p.number)
	kept, methodThen := shard.JournalSum(entries, shard.JournalKept), p.enteredAs
	r := newRefunds(v, p, shard.JournalSum(entries, shard.JournalRefund), kept)
	for e := range entries {
		next := p.entry
		next.Reason, next.Amount, next.At = reasons[e.Reason], e.Amount, localtime.FromLog(e.At)
		if a.nights != nil {
			next.EventID = a.nights[e.Night]
		}
		switch e.Kind {
		case shard.JournalKept:
			next.Type, next.State, next.Tax = ledger.Kept, ledger.Succeeded, a.taxOfNext(e)
			r.entries = append(r.entries, next)
		case shard.JournalTender:
			methodThen = tenders[e.Reason]
		case shard.JournalRefund:
			next.Tax = a.taxOfNext(e)
			if a.nights != nil && e.Reason == shard.RefundOfKept {
				r.cancelKept(next.EventID, e.Amount)
			}
			r.add(next, p.byShop || p.Money == inventory.MoneyElsewhere)
		case shard.JournalPayout:
			r.payOut(e, methodThen)
		}
	}
	chargedBack := a.addDisputes(v, p, &r)
	r.limitKept(kept, p.entry.Amount-chargedBack)
	a.entries = append(a.entries, r.entries...)
	debt := r.debt(p.number)
	if debt.Amount > 0 {
		a.Debts = append(a.Debts, Debt{p.entry.Method, debt})
	}
	// A shop that has collected the sale pays Refunded back, so it must not include what a provider has refunded.
	if spent && p.Money != inventory.MoneyElsewhere && p.byShop == a.byShop {
		a.Refunded += r.returned
	} else {
		a.ToReturn += debt.Amount
	}
}

// SplitByEvent gives each event of a multi-event booking (a bundle) its share of the entries. Refunds, chargebacks and kept money
// use up the events' shares of the payment in order. Whatever exceeds the payment goes to the last event. The entries of a split
// booking have their events already.
func (a *Account) SplitByEvent(bundle *shard.BundleInfo, eventID func(part int) string) {
	if a.Ledger == nil || bundle.IsSplit() {
		return
	}
	reversals := make(map[int64]int) // by amount
	for _, e := range a.Ledger.Entries {
		if e.Type == ledger.ChargebackReversal {
			reversals[e.Amount]++
		}
	}
	var split []ledger.Entry
	used := int64(0)
	for _, e := range a.Ledger.Entries {
		from := int64(0)
		switch {
		case e.Type == ledger.Chargeback && reversals[e.Amount] > 0: // it uses nothing up, and is split like its reversal
			reversals[e.Amount]--
		case e.Type != ledger.Payment && e.Type != ledger.ChargebackReversal && e.State != ledger.Cancelled:
			from, used = used, used+e.Amount
		}
		to := from + e.Amount
		for i, p := range bundle.Parts {
			end := min(to, p.Amount)
			if i == len(bundle.Parts)-1 {
				end = to
			}
			e.EventID, e.Amount = eventID(i), max(end-max(from, 0), 0)
			if from, to = from-p.Amount, to-p.Amount; e.Amount > 0 || e.Type == ledger.Payment {
				split = append(split, e)
			}
		}
	}
	a.Ledger = ledger.New(a.Ledger.Currency, split)
}

// KeepShare is SplitByEvent, but leaves only the entries of one part of the bundle in the ledger.
func (a *Account) KeepShare(bundle *shard.BundleInfo, part int, eventID string) {
	ids := make([]string, len(bundle.Parts))
	ids[part] = eventID
	if a.SplitByEvent(bundle, func(part int) string { return ids[part] }); a.Ledger != nil {
		a.Ledger = a.Ledger.OfEvent(eventID)
	}
}

// HideStaff removes the names of sellers and operators, which are not for buyers.
func (a *Account) HideStaff() {
	for i := range a.entries {
		a.entries[i].Seller, a.entries[i].PaidOutBy = "", ""
	}
}

// SaleOf returns the first entry of a booking's ledger, without its voucher. It also tells when, how and by whom a booking was
// sold that has no price, and so no ledger.
func SaleOf(v txn.View, booking uint32) ledger.Entry { return paymentOf(v, booking, ledger.Sale).entry }
