package billing

import (
	"bytes"
	"cmp"
	"fmt"
	"math"
	"time"

	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/localtime"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// refunds lists the refunds of one payment. The journal has no states, so that it cannot disagree with the checkout: a
// provider makes refunds in order, so the checkout's totals tell how far it has come.
type refunds struct {
	entries  []ledger.Entry
	returned int64 // how much the checkout has completed

	unfinished int64 // how much it has yet to complete

	done, pending int64                // how much of the checkout's totals is not listed yet
	covered       []shard.JournalEntry // likewise what chargebacks have replaced
}

// newRefunds begins the list with what was refunded before there was a journal. journaled and kept are the journal's sums.
func newRefunds(v txn.View, p *paymentRecord, journaled, kept int64) refunds {
	r := refunds{done: p.Refunded, pending: v.Seats().Refunding(p.Booking)}
	elsewhere, cancelled := p.Money == inventory.MoneyElsewhere, p.State == inventory.BookingCancelled
	switch {
	case elsewhere && cancelled:
		r.done = p.entry.Amount - kept
	case elsewhere:
		r.done = journaled
	case p.Bundle != 0 && p.Money == inventory.MoneyReturned:
		r.done = max(p.entry.Amount-covered(v, p.number), 0)
	case p.Bundle != 0 && p.Refunded == p.Amount: // a record counts only up to its own part's amount
		r.done = max(journaled-r.pending-covered(v, p.number), 0)
	}
	r.returned, r.unfinished = r.done, r.pending
	r.covered = coveredRefunds(v, p.number)
	earlier := p.entry
	earlier.Reason, earlier.At, earlier.Amount = "", time.Time{}, r.done+r.pending-journaled
	if cancelled && journaled == 0 {
		earlier.Reason, earlier.At = ledger.Cancellation, localtime.FromLog(p.CancelledAt)
	}
	// Shops were told to pay such refunds, and could not say that they had.
	r.add(earlier, elsewhere)
	return r
}

// add lists a refund, in several entries if its parts have different states. byHand means that no provider moves its money.
func (r *refunds) add(e ledger.Entry, byHand bool) {
	rest := e.Amount
	list := func(state ledger.State, most int64) int64 {
		e.Type, e.State, e.Amount = ledger.Refund, state, max(min(rest, most), 0)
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
		r.done -= list(made, min(next.From-(r.returned-r.done), r.done))
		if next.Amount -= list(ledger.Cancelled, next.Amount); next.Amount == 0 {
			r.covered = r.covered[1:]
		}
	}
	if byHand {
		owed := list(ledger.Owed, r.done+r.pending)
		r.done, r.pending = max(r.done-owed, 0), r.pending-max(owed-r.done, 0)
	} else {
		r.done -= list(ledger.Succeeded, r.done)
		r.pending -= list(ledger.Pending, r.pending)
	}
	list(ledger.Cancelled, rest)
}

// each yields the refunds that count, each with the sum of those before it.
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

// limitKept cancels the entries of kept money that has gone back, by a refund or a chargeback. kept is the journal's sum, and left
// what chargebacks have left of the payment.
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

var tenders = map[shard.RefundReason]string{shard.TenderCash: "cash", shard.TenderCard: "card"}

func isTender(method string) bool { return method == "cash" || method == "card" }

// Tender returns how the journal records a way of paying out; 0 for the empty name.
func Tender(name string) (shard.RefundReason, error) {
	for reason, known := range tenders {
		if known == name {
			return reason, nil
		}
	}
	if name != "" {
		return 0, input.Invalid("with", "%q is not cash or card", name)
	}
	return 0, nil
}

// Refunder says who makes the refunds of a payment.
type Refunder uint8

// The refunders, from the one that needs the least attention.
const (
	ByProvider Refunder = iota
	ByShop              // a shop's backend, which follows the feed and need not record its payouts
	ByStaff             // at the counter, or in the system that a booking was imported from
)

// RefunderOf returns who refunds a booking record.
func RefunderOf(v txn.View, n uint32) Refunder {
	switch method, _, _ := bytes.Cut(v.Inventory().BookingPayment(n), []byte(":")); {
	case v.Inventory().Booking(n).Money == inventory.MoneyElsewhere:
		return ByStaff
	case !v.Catalog.CollectedByShop(string(method)):
		return ByProvider
	case isTender(string(method)):
		return ByStaff
	}
	return ByShop
}

// Owes reports whether a record that no provider refunds has a refund that has yet to be paid out. For the usual ones it builds no ledger.
func Owes(v txn.View, n uint32) bool {
	entries, b := v.Office.Journal(v.No, n), v.Inventory().Booking(n)
	undisputed := v.Seats().Disputes().Totals(shard.DisputedPayment{Event: v.No, Booking: n}) == shard.DisputeTotals{}
	if refunds := shard.JournalSum(entries, shard.JournalRefund); undisputed && refunds > 0 && (refunds == b.Refunded || b.Money == inventory.MoneyElsewhere && refunds == b.Amount) {
		return refunds > shard.JournalSum(entries, shard.JournalPayout)
	}
	return ledgerOf(v, new(paymentOf(v, n, ledger.Sale))).Owed > 0
}

// PlanPayout fills in the command that settles what is owed for payments by a method; empty: by any. amount may be nil.
func PlanPayout(v txn.View, cmd *boxoffice.PayOut, method string, amount *payment.Money, by string, with shard.RefundReason) error {
	if !v.Seats().BookingIsShown(v.No, cmd.Booking) {
		return inventory.ErrUnknownBooking
	}
	a := AccountOf(v, cmd.Booking)
	var owed payment.Money
	for _, d := range a.Debts {
		if d.Payout.By, d.Payout.Reason = by, with; method == "" || method == d.Method {
			cmd.Payouts, owed = append(cmd.Payouts, d.Payout), *Money(owed.Amount+d.Payout.Amount, a.Currency)
		}
	}
	if amount != nil && !amount.Matches(owed) {
		return fmt.Errorf("%w: %v is owed, not %v", boxoffice.ErrBookingChanged, owed, *amount)
	}
	return nil
}

// WholeBooking is the refund of a cancellation that leaves nothing of its booking, and so includes the fees per booking.
const WholeBooking = math.MaxInt64

// ToKeep returns how much of a cancellation's refund is not made: all of it, or the amount keep, which may be nil.
func ToKeep(v txn.View, booking uint32, refund int64, keep *payment.Money, all bool) (int64, error) {
	switch {
	case keep == nil && !all:
		return 0, nil
	case !v.Seats().BookingIsShown(v.No, booking):
		return 0, inventory.ErrUnknownBooking
	case v.Inventory().Booking(booking).State != inventory.BookingBooked:
		return 0, nil // cancelling again changes nothing
	}
	refund = min(refund, v.Seats().Refundable(v.No, booking))
	most := cmp.Or(Money(refund, AccountOf(v, booking).Currency), &payment.Money{})
	switch {
	case all && keep != nil:
		return 0, input.Invalid("keep", "cannot be used together with keeping everything")
	case all:
		return refund, nil
	case keep.Amount < 0 || keep.Amount > refund || keep.Amount > 0 && keep.Currency != most.Currency:
		return 0, input.Invalid("keep", "%v is not between 0 and the %v that would be refunded", *keep, *most)
	}
	if RemainingOf(v, booking).ByProvider > 0 {
		return keep.Amount, checkRefundable("keep", refund-keep.Amount, *most)
	}
	return keep.Amount, nil
}

// checkRefundable rejects a part of a provider's payment that no card can be credited with, since its refund would fail forever.
func checkRefundable(field string, part int64, of payment.Money) error {
	if step := payment.Step(of.Currency); part%step != 0 && of.Amount%step == 0 {
		return input.Invalid(field, "must be a multiple of %v, like every refund to a card", payment.Money{Amount: step, Currency: of.Currency})
	}
	return nil
}
