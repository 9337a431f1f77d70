package account

import (
	"cmp"
	"slices"
	"time"

	"github.com/usherhq/usher/engine/internal/core/localtime"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/shard"
)

// This file lists the refunds of a payment, each with its state. The journal stores their amounts but not their states, so that it
// cannot disagree with the checkout. A provider makes refunds in order, so the checkout's totals tell which are done.

// refunds builds the rows for the refunds and the kept money of one payment.
type refunds struct {
	rows     []row
	returned int64 // how much the checkout has refunded

	done, pending int64     // how much of the checkout's totals is not listed yet
	covered       []covered // the refunds that chargebacks have replaced, and that are not listed yet
}

// covered is a refund that a chargeback has replaced. from is how much had been refunded before it.
type covered struct{ from, amount int64 }

// newRefunds starts the list with the refunds that early releases made without a journal record. earlier is the template for
// their row.
func (b *Booking) newRefunds(earlier row) refunds {
	p := earlier.payment
	r := refunds{returned: p.Refunded, done: p.Refunded, pending: p.Refunding, covered: b.coveredRefunds(p)}
	journaled, _ := b.Journaled(p)

	earlier.Amount = p.Refunded + p.Refunding - journaled
	earlier.Reason = ""
	earlier.At = time.Time{}
	if p.Cancelled && journaled == 0 {
		earlier.Reason = ledger.Cancellation
		earlier.At = localtime.FromLog(p.CancelledAt)
	}
	// Those releases could not record a shop's payouts, so such a refund counts as paid unless the booking was imported.
	r.add(earlier, p.imported())
	return r
}

// coveredRefunds returns the refunds of a payment that chargebacks have replaced, less those whose chargeback was reversed.
func (b *Booking) coveredRefunds(p *Payment) (all []covered) {
	left := int64(0)
	for i := range p.Disputes {
		left += p.Disputes[i].Covered
	}
	for _, r := range b.journalOf(p) {
		if r.Kind == shard.JournalCovered && left > 0 {
			all = append(all, covered{r.From, min(r.Amount, left)})
			left -= r.Amount
		}
	}
	return all
}

// add lists a refund, in several rows if its pieces have different states. byHand means that no provider moves its money.
func (r *refunds) add(refund row, byHand bool) {
	rest := refund.Amount
	refund.Type = ledger.Refund
	// list gives up to limit of the rest a state, and returns how much that was.
	list := func(state ledger.State, limit int64) int64 {
		refund.State = state
		refund.Refused = state == ledger.Pending && refund.payment.Refused
		refund.Amount = max(min(rest, limit), 0)
		if refund.Amount > 0 {
			r.rows = append(r.rows, refund)
		}
		rest -= refund.Amount
		return refund.Amount
	}
	made := ledger.Succeeded
	if byHand {
		made = ledger.Owed
	}

	// The pieces that chargebacks have replaced lie between the pieces that were made.
	for len(r.covered) > 0 && rest > 0 {
		next := &r.covered[0]
		listed := r.returned - r.done
		r.done -= list(made, min(next.from-listed, r.done))
		next.amount -= list(ledger.Cancelled, next.amount)
		if next.amount == 0 {
			r.covered = r.covered[1:]
		}
	}

	if byHand {
		owed := list(ledger.Owed, r.done+r.pending)
		r.pending -= max(owed-r.done, 0)
		r.done = max(r.done-owed, 0)
	} else {
		r.done -= list(ledger.Succeeded, r.done)
		r.pending -= list(ledger.Pending, r.pending)
	}
	list(ledger.Cancelled, rest)
}

// each yields the refunds that are not cancelled, each with the sum of those before it.
func (r *refunds) each(yield func(from int64, l *row) bool) {
	from := int64(0)
	for i := range r.rows {
		l := &r.rows[i]
		if !l.counts(ledger.Refund) {
			continue
		}
		if !yield(from, l) {
			return
		}
		from += l.Amount
	}
}

// split splits row i in two, the first of which has amount. It returns the index of the second, or i if amount is 0.
func (r *refunds) split(i int, amount int64) int {
	if amount == 0 {
		return i
	}
	rest := r.rows[i]
	rest.Amount -= amount
	r.rows[i].Amount = amount
	r.rows = slices.Insert(r.rows, i+1, rest)
	return i + 1
}

// limitKept cancels the rows of kept money that has since been refunded or charged back. kept is the journal's sum, and left is
// what was paid less the chargebacks.
func (r *refunds) limitKept(kept, left int64) {
	for _, l := range r.each {
		left -= l.Amount
	}
	kept = max(min(kept, left), 0)
	for i := 0; i < len(r.rows); i++ {
		if !r.rows[i].counts(ledger.Kept) {
			continue
		}
		amount := r.rows[i].Amount
		if amount > kept {
			i = r.split(i, kept)
			r.rows[i].State = ledger.Cancelled
		}
		kept = max(kept-amount, 0)
	}
}

// cancelKept cancels the last rows of the money that was kept for one night, because an amount of it has been refunded.
func (r *refunds) cancelKept(night int, amount int64) {
	for i := len(r.rows) - 1; i >= 0 && amount > 0; i-- {
		if !r.rows[i].counts(ledger.Kept) || r.rows[i].night != night {
			continue
		}
		kept := r.rows[i].Amount
		refunded := r.split(i, max(kept-amount, 0))
		r.rows[refunded].State = ledger.Cancelled
		amount -= kept
	}
}

// payOut marks the refunds that a payout settles. method is the one that their payment had at the time.
func (r *refunds) payOut(payout *shard.JournalEntry, method string) {
	end := payout.From + payout.Amount
	from := int64(0)
	for i := 0; i < len(r.rows) && from < end; i++ {
		if !r.rows[i].counts(ledger.Refund) {
			continue
		}
		if r.rows[i].Amount > end-from { // a chargeback had lowered what was owed
			r.split(i, end-from)
		}
		l := &r.rows[i]
		if payout.From <= from {
			l.State = ledger.Succeeded
			l.PaidOutAt = localtime.FromLog(payout.At)
			l.PaidOutBy = payout.By
			l.PaidOutWith = tenders[payout.Reason]
			if method != l.Method {
				l.PaidOutWith = cmp.Or(l.PaidOutWith, method)
			}
		}
		from += l.Amount
	}
}

// debt returns the payout that would settle the refunds that are owed. They are always the last ones.
func (r *refunds) debt(payment uint32) shard.JournalEntry {
	payout := shard.JournalEntry{Payment: payment, Kind: shard.JournalPayout}
	for from, l := range r.each {
		if l.State == ledger.Owed {
			payout.From = from - payout.Amount
			payout.Amount += l.Amount
		}
	}
	return payout
}
