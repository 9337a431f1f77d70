package billing

import (
	"cmp"
	"time"

	"github.com/usherhq/usher/engine/internal/core/localtime"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// This file lists the refunds of a payment in its ledger, each with its state. Their amounts are computed in
// bookings/refund.go.

// refunds builds the ledger entries for the refunds of one payment. The journal stores their amounts but not their states, so
// that it cannot disagree with the checkout. A provider makes refunds in order, so the checkout's totals tell which are done.
type refunds struct {
	entries    []ledger.Entry
	returned   int64 // how much the checkout has refunded
	unfinished int64 // how much it has yet to refund
	refused    bool  // the provider refuses the unfinished refunds, and no dispute withholds them

	done, pending int64                // how much of the checkout's totals is not listed yet
	covered       []shard.JournalEntry // the refunds that chargebacks have replaced, and that are not listed yet
}

// newRefunds starts the list with the refunds that older releases of Usher made without a journal entry. journaled and kept are
// the journal's sums of refunds and of kept money.
func newRefunds(v txn.View, p *paymentRecord, journaled, kept int64) refunds {
	r := refunds{done: v.Seats().Refunded(p.Booking), pending: v.Seats().Refunding(p.Booking)}
	imported, cancelled := p.Money == inventory.MoneyElsewhere, p.State == inventory.BookingCancelled
	switch {
	case imported && cancelled:
		r.done = p.entry.Amount - kept
	case imported:
		r.done = journaled
	case v.Bundle(p.number).Split.Sold > 0: // its total is exact
	case p.Bundle != 0 && p.Money == inventory.MoneyReturned:
		r.done = max(p.entry.Amount-covered(v, p.number), 0)
	case p.Bundle != 0 && p.Refunded == p.Amount: // a multi-event booking, whose Refunded is capped at its first event's amount
		r.done = max(journaled-r.pending-covered(v, p.number), 0)
	}
	r.returned, r.unfinished = r.done, r.pending
	r.covered = coveredRefunds(v, p.number)
	checkout, _ := v.Seats().Checkout(p.Checkout)
	r.refused = checkout.RefundRefused && !checkout.Disputes.Withholds()
	earlier := p.entry
	earlier.Reason, earlier.At, earlier.Amount = "", time.Time{}, r.done+r.pending-journaled
	if cancelled && journaled == 0 {
		earlier.Reason, earlier.At = ledger.Cancellation, localtime.FromLog(p.CancelledAt)
	}
	// Older releases could not record a shop's payouts, so such a refund counts as paid unless the booking was imported.
	r.add(earlier, imported)
	return r
}

// add lists a refund, in several entries if its parts have different states. byHand means that no provider moves its money.
func (r *refunds) add(e ledger.Entry, byHand bool) {
	rest := e.Amount
	appendPart := func(state ledger.State, limit int64) int64 {
		e.Type, e.State, e.Amount = ledger.Refund, state, max(min(rest, limit), 0)
		e.Refused = state == ledger.Pending && r.refused
		if rest -= e.Amount; e.Amount > 0 {
			r.entries = append(r.entries, e)
		}
		return e.Amount
	}
	made := ledger.Succeeded
	if byHand {
		made = ledger.Owed
	}
	for len(r.covered) > 0 && rest > 0 {
		next := &r.covered[0]
		r.done -= appendPart(made, min(next.From-(r.returned-r.done), r.done))
		if next.Amount -= appendPart(ledger.Cancelled, next.Amount); next.Amount == 0 {
			r.covered = r.covered[1:]
		}
	}
	if byHand {
		owed := appendPart(ledger.Owed, r.done+r.pending)
		r.done, r.pending = max(r.done-owed, 0), r.pending-max(owed-r.done, 0)
	} else {
		r.done -= appendPart(ledger.Succeeded, r.done)
		r.pending -= appendPart(ledger.Pending, r.pending)
	}
	appendPart(ledger.Cancelled, rest)
}

// each yields the refunds that are not cancelled, each with the sum of those before it.
func (r *refunds) each(yield func(from int64, e *ledger.Entry) bool) {
	from := int64(0)
	for i := range r.entries {
		if e := &r.entries[i]; e.Type == ledger.Refund && e.State != ledger.Cancelled {
			if !yield(from, e) {
				return
			}
			from += e.Amount
		}
	}
}

// limitKept cancels the entries of kept money that has since been refunded or charged back. kept is the journal's sum, and left
// is the payment's amount less its chargebacks.
func (r *refunds) limitKept(kept, left int64) {
	for _, e := range r.each {
		left -= e.Amount
	}
	kept = max(min(kept, left), 0)
	for i := 0; i < len(r.entries); i++ {
		if e := r.entries[i]; e.Type == ledger.Kept && e.State != ledger.Cancelled {
			if e.Amount > kept {
				i = r.split(i, kept)
				r.entries[i].State = ledger.Cancelled
			}
			kept = max(kept-e.Amount, 0)
		}
	}
}

// cancelKept cancels the last entries of the money that was kept for one event, because it has been refunded.
func (r *refunds) cancelKept(eventID string, amount int64) {
	for i := len(r.entries) - 1; i >= 0 && amount > 0; i-- {
		if e := r.entries[i]; e.Type == ledger.Kept && e.State != ledger.Cancelled && e.EventID == eventID {
			rest := r.split(i, max(e.Amount-amount, 0))
			r.entries[rest].State, amount = ledger.Cancelled, amount-e.Amount
		}
	}
}

// payOut marks the refunds that a payout settles. method is the one that their payment had at the time.
func (r *refunds) payOut(p *shard.JournalEntry, method string) {
	from, end := int64(0), p.From+p.Amount
	for i := 0; i < len(r.entries) && from < end; i++ {
		if e := r.entries[i]; e.Type != ledger.Refund || e.State == ledger.Cancelled {
			continue
		} else if e.Amount > end-from { // a chargeback had lowered what was owed
			r.split(i, end-from)
		}
		e := &r.entries[i]
		if p.From <= from {
			e.State, e.PaidOutAt, e.PaidOutBy, e.PaidOutWith = ledger.Succeeded, localtime.FromLog(p.At), p.By, tenders[p.Reason]
			if method != e.Method {
				e.PaidOutWith = cmp.Or(e.PaidOutWith, method)
			}
		}
		from += e.Amount
	}
}

// debt returns the payout that would settle the refunds that are owed. They are always the last ones.
func (r *refunds) debt(payment uint32) shard.JournalEntry {
	p := shard.JournalEntry{Payment: payment, Kind: shard.JournalPayout}
	for from, e := range r.each {
		if e.State == ledger.Owed {
			p.From, p.Amount = from-p.Amount, p.Amount+e.Amount
		}
	}
	return p
}
