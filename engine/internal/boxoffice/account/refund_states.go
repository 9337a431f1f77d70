package account

import (
	"cmp"
	"iter"
	"slices"
	"time"

	"github.com/usherhq/usher/engine/internal/core/localtime"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/shard"
)

// The journal stores the amount of each refund but not its state, so that it cannot disagree with the checkout. The checkout has
// only two totals: refunded, and still being refunded. A provider makes refunds in order, so the refunds are laid end to end, and
// the totals tell which are done. An offset ("from") is a position in that sequence, in minor units.

type refunds struct {
	rows     []row
	returned int64 // how much the checkout has refunded

	// These amounts have no row yet.
	done    int64 // of returned
	pending int64 // of what the checkout is still refunding
	covered []covered
}

// covered is a refund that a chargeback has replaced.
type covered struct{ from, amount int64 }

// newRefunds starts the list with the refunds that early releases made without a journal record. earlier is the template for
// their row.
func (b *Booking) newRefunds(earlier row) refunds {
	p := earlier.payment
	r := refunds{returned: p.Refunded, done: p.Refunded, pending: p.Refunding, covered: b.coveredRefunds(p)}
	journaled, _ := b.Journaled(p)

	// The reason and time are unknown, unless the refund came from cancelling the whole payment.
	earlier.Amount = p.Refunded + p.Refunding - journaled
	earlier.Reason = ""
	earlier.At = time.Time{}
	if p.Cancelled && journaled == 0 {
		earlier.Reason = ledger.Cancellation
		earlier.At = localtime.FromLog(p.CancelledAt)
	}
	// Early releases could not record that a shop had paid a refund out, so the refund is assumed to be paid. For an imported booking
	// it is listed as owed.
	r.add(earlier, p.Money.IsOutside())
	return r
}

// coveredRefunds returns the refunds that chargebacks have replaced, less those whose chargeback was reversed.
func (b *Booking) coveredRefunds(p *Payment) (all []covered) {
	stillCovered := int64(0)
	for i := range p.Disputes {
		stillCovered += p.Disputes[i].Covered
	}
	for _, record := range b.journalOf(p) {
		if record.Kind == shard.JournalCovered && stillCovered > 0 {
			all = append(all, covered{from: record.From, amount: min(record.Amount, stillCovered)})
			stillCovered -= record.Amount
		}
	}
	return all
}

// add lists a refund, in several rows if its pieces have different states.
func (r *refunds) add(refund row, byHand bool) {
	rest := refund.Amount
	refund.Type = ledger.Refund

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

	// Covered pieces lie between pieces that were made.
	for len(r.covered) > 0 && rest > 0 {
		next := &r.covered[0]
		offset := r.returned - r.done
		r.done -= list(made, min(next.from-offset, r.done))
		next.amount -= list(ledger.Cancelled, next.amount)
		if next.amount == 0 {
			r.covered = r.covered[1:]
		}
	}

	// A refund by hand is owed whichever total it is in, until payOut marks it as paid.
	if byHand {
		owed := list(ledger.Owed, r.done+r.pending)
		fromDone := min(owed, r.done)
		r.done -= fromDone
		r.pending -= owed - fromDone
	} else {
		r.done -= list(ledger.Succeeded, r.done)
		r.pending -= list(ledger.Pending, r.pending)
	}

	// What exceeds both totals will not be refunded.
	list(ledger.Cancelled, rest)
}

func (r *refunds) each(yield func(from int64, refund *row) bool) {
	from := int64(0)
	for i := range r.rows {
		refund := &r.rows[i]
		if !refund.counts(ledger.Refund) {
			continue
		}
		if !yield(from, refund) {
			return
		}
		from += refund.Amount
	}
}

// split cuts row i after amount, and returns the index of the remainder.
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

// limitKept cancels the newest rows of kept money that has since been refunded or charged back. kept is the journal's sum, and
// left is what was paid less the chargebacks.
func (r *refunds) limitKept(kept, left int64) {
	for _, refund := range r.each {
		left -= refund.Amount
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

// within yields the refunds in a range of offsets, after splitting those that cross its ends.
func (r *refunds) within(start, amount int64) iter.Seq[*row] {
	return func(yield func(*row) bool) {
		end := start + amount
		from := int64(0)
		for i := 0; i < len(r.rows) && from < end; i++ {
			if !r.rows[i].counts(ledger.Refund) {
				continue
			}
			isInside := from >= start
			boundary := start
			if isInside {
				boundary = end
			}
			if r.rows[i].Amount > boundary-from {
				r.split(i, boundary-from)
			}
			from += r.rows[i].Amount
			if isInside && !yield(&r.rows[i]) {
				return
			}
		}
	}
}

// payOut marks the refunds that a payout settles. method is the payment's method at the time, which staff may have corrected since.
func (r *refunds) payOut(payout *shard.JournalEntry, method string) {
	for refund := range r.within(payout.From, payout.Amount) {
		refund.State = ledger.Succeeded
		refund.PaidOutAt = localtime.FromLog(payout.At)
		refund.PaidOutBy = payout.By
		refund.PaidOutWith = tenders[payout.Reason]
		if method != refund.Method {
			refund.PaidOutWith = cmp.Or(refund.PaidOutWith, method)
		}
	}
}

// fail marks the refunds that a failed refund of the provider was for. What staff have not settled is owed.
func (r *refunds) fail(failed *shard.FailedRefund) {
	for refund := range r.within(failed.From, failed.Amount) {
		refund.FailedAt = localtime.FromLog(failed.FailedAt)
	}
	if failed.Unsettled() == 0 {
		return
	}
	for refund := range r.within(failed.From+failed.PaidOut, failed.Unsettled()) {
		refund.State = ledger.Owed
	}
}

// notReceived returns how much of the checkout's refunds has failed, and has not reached the buyer in another way.
func (r *refunds) notReceived() (sum int64) {
	for _, refund := range r.each {
		if !refund.FailedAt.IsZero() && refund.isOutstandingRefund() {
			sum += refund.Amount
		}
	}
	return sum
}

// debts returns the payouts that would settle the owed refunds: one for each range of offsets. Refunds by hand are owed from some
// offset on, but failed refunds may lie between others.
func (r *refunds) debts(payment uint32) (payouts []shard.JournalEntry) {
	end := int64(-1) // of the last range
	for from, refund := range r.each {
		if refund.State != ledger.Owed {
			continue
		}
		if from != end {
			payouts = append(payouts, shard.JournalEntry{Payment: payment, Kind: shard.JournalPayout, From: from})
		}
		payouts[len(payouts)-1].Amount += refund.Amount
		end = from + refund.Amount
	}
	return payouts
}
