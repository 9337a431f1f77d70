package billing

import (
	"slices"

	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/dispute"
	"github.com/usherhq/usher/shard/inventory"
)

// This file plans corrections of a ledger by staff: changing a payment's tender (cash or card), and refunding money that the
// organizer kept at a cancellation.

// maxCorrections limits the corrections of one payment's method, since each stays in memory.
const maxCorrections = 20

// Payments returns the records of a booking's payments: that of its sale, and then those of its moves.
func Payments(v txn.View, booking uint32) []uint32 {
	return append([]uint32{booking}, v.Office.PaymentsOf(v.No, booking)...)
}

// Correction is a change of a payment's method.
type Correction struct {
	Method, By string
	At         int64 // unix ms
}

// Corrections returns the corrections of a payment, the oldest first.
func Corrections(v txn.View, payment uint32) (all []Correction) {
	for e := range v.Office.Journal(v.No, payment) {
		if e.Kind == shard.JournalTender {
			all = append(all, Correction{tenders[e.Reason], e.By, e.At})
		}
	}
	return all
}

func correctedMethod(v txn.View, payment uint32, entered string) string {
	if isTender(entered) {
		if all := Corrections(v, payment); len(all) > 0 {
			return all[len(all)-1].Method
		}
	}
	return entered
}

// PlanTender returns the entries of a boxoffice.CorrectLedger that gives a payment another method; none if it has that method.
func PlanTender(v txn.View, booking uint32, r *ledger.TenderCorrection, by string) ([]shard.JournalEntry, error) {
	if !isTender(r.Method) || !v.Catalog.CollectedByShop(r.Method) {
		return nil, input.Invalid("method", "%q is not cash or card", r.Method)
	}
	for _, n := range Payments(v, booking) {
		switch p := paymentOf(v, n, ledger.Sale); {
		case r.PaymentID != "" && r.PaymentID != p.entry.PaymentID:
		case !p.byShop || !isTender(p.enteredAs) || p.entry.Amount == 0:
			return nil, input.Invalid("method", "can be corrected only for money that was taken at the counter")
		case p.entry.Method == r.Method:
			return nil, nil
		case len(Corrections(v, n)) >= maxCorrections:
			return nil, input.Invalid("method", "was corrected %d times, which is the limit", maxCorrections)
		default:
			tender, err := Tender(r.Method)
			return []shard.JournalEntry{{Payment: n, Kind: shard.JournalTender, Reason: tender, Amount: p.entry.Amount, By: by}}, err
		}
	}
	return nil, input.Invalid("payment_id", "%q is not a payment of this booking", r.PaymentID)
}

// PlanKeptRefund returns the entries of a boxoffice.CorrectLedger that refunds kept money, from the last payment on. amount is nil
// for all of it.
func PlanKeptRefund(v txn.View, booking uint32, amount *payment.Money) (entries []shard.JournalEntry, _ error) {
	a := AccountOf(v, booking)
	if slices.ContainsFunc(a.Disputes, func(d dispute.Record) bool { return d.Status == dispute.Open }) {
		return nil, input.Invalid("amount", "cannot be refunded while a chargeback is open")
	}
	var kept payment.Money
	if a.Ledger != nil {
		kept = payment.Money{Amount: a.Ledger.Kept, Currency: a.Ledger.Currency}
	}
	left := kept.Amount
	if amount != nil {
		if left = amount.Amount; left <= 0 || left > kept.Amount || amount.Currency != kept.Currency {
			return nil, input.Invalid("amount", "%v must be more than 0, and at most the %v that is kept", *amount, kept)
		}
	}
	for _, n := range slices.Backward(Payments(v, booking)) {
		p := paymentOf(v, n, ledger.Sale)
		l := ledgerOf(v, &p)
		part := min(left, l.Kept)
		if left -= part; part == 0 {
			continue
		}
		if replacesNextRefund(l) {
			return nil, input.Invalid("amount", "cannot be refunded, because a lost chargeback would replace the refund")
		}
		if !p.byShop && p.Money != inventory.MoneyElsewhere {
			if err := checkRefundable("amount", part, *Money(l.Kept, p.Currency)); err != nil {
				return nil, err
			}
		}
		refund := shard.JournalEntry{Payment: n, Kind: shard.JournalRefund, Reason: shard.RefundOfKept, Amount: part, From: v.Seats().Kept(v.No, n)}
		entries = slices.Insert(entries, 0, refund)
	}
	return entries, nil
}

// replacesNextRefund reports whether the chargebacks of one payment exceed the refunds that they have replaced.
func replacesNextRefund(l *ledger.Ledger) bool {
	left := l.ChargedBack
	for _, e := range l.Entries {
		if e.Type == ledger.Refund && e.State == ledger.Cancelled {
			left -= e.Amount
		}
	}
	return left > 0
}
