package billing

import (
	"slices"

	"github.com/usherhq/usher/engine/internal/core/localtime"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/dispute"
)

// covered returns how much of a payment's refunds is not paid, because chargebacks have already returned that money to the buyer.
func covered(v txn.View, payment uint32) int64 {
	return v.Seats().Disputes().Totals(dispute.Payment{Event: v.No, Booking: payment}).Covered
}

// coveredRefunds returns copies of the journal's entries for the refunds that chargebacks have replaced, less any reversals.
func coveredRefunds(v txn.View, payment uint32) (entries []shard.JournalEntry) {
	left := covered(v, payment)
	for e := range v.Office.Journal(v.No, payment) {
		if e.Kind == shard.JournalCovered && left > 0 {
			entries = append(entries, shard.JournalEntry{From: e.From, Amount: min(e.Amount, left)})
			left -= e.Amount
		}
	}
	return entries
}

// addDisputes lists the chargebacks of a payment, and offsets them against its outstanding refunds. It returns what the bank
// has taken.
func (a *Account) addDisputes(v txn.View, p *paymentRecord, r *refunds) (chargedBack int64) {
	toOffset, open := int64(0), false
	for _, d := range v.Seats().Disputes().Of(dispute.Payment{Event: v.No, Booking: p.number}) {
		a.Disputes = append(a.Disputes, *d)
		e := p.entry
		e.Type, e.Reason, e.State, e.Amount, e.At = ledger.Chargeback, "", ledger.Succeeded, d.Amount, localtime.FromLog(d.OpenedAt)
		if a.entries = append(a.entries, e); d.Status == dispute.Won {
			e.Type, e.At = ledger.ChargebackReversal, localtime.FromLog(d.ClosedAt)
			a.entries = append(a.entries, e)
		} else {
			chargedBack += d.Amount
			toOffset, open = toOffset+d.Amount-d.Covered, open || d.Status == dispute.Open
		}
	}
	replaced := int64(0)
	for i := len(r.entries) - 1; i >= 0 && (toOffset > 0 || open); i-- {
		e := &r.entries[i]
		if e.Type != ledger.Refund || e.State != ledger.Owed && e.State != ledger.Pending {
			continue
		}
		if open {
			e.State = ledger.Pending
		}
		if part := min(toOffset, e.Amount); part > 0 {
			toOffset, replaced = toOffset-part, replaced+part
			r.entries[r.split(i, e.Amount-part)].State = ledger.Cancelled
		}
	}
	r.returned -= max(replaced-r.unfinished, 0) // a shop's refund is complete for the checkout before the shop has paid it
	return chargedBack
}

// split splits entry i in two, the first of which has amount. It returns the index of the second, or i if amount is 0.
func (r *refunds) split(i int, amount int64) int {
	if amount == 0 {
		return i
	}
	rest := r.entries[i]
	r.entries[i].Amount, rest.Amount = amount, rest.Amount-amount
	r.entries = slices.Insert(r.entries, i+1, rest)
	return i + 1
}
