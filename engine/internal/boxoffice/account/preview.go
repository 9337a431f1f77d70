package account

import (
	"slices"

	"github.com/usherhq/usher/engine/internal/core/localtime"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/engine/tax"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
)

// A preview has no rules of its own: it applies the planned command to a copy of the booking, and compares the two ledgers.

// Preview returns what a command would add to the ledger, without its Fees and Cancelled. The command is a *shard.CancelSeats for the whole
// booking, a *boxoffice.ChangeTickets or a *boxoffice.ChangeNights.
func (b *Booking) Preview(command any) ledger.Preview {
	planned := b.future()
	switch c := command.(type) {
	case *shard.CancelSeats:
		planned.cancelAll(c.Keep, c.KeepByNight)
	case *boxoffice.ChangeTickets:
		planned.changeTickets(c)
	case *boxoffice.ChangeNights:
		planned.changeNights(c)
	}
	before := b.keepBooks().rows
	after := planned.settle()
	totalsBefore, totalsAfter := figuresOfRows(before), figuresOfRows(after)

	// If the totals grow by less than givenBack, a chargeback has covered the rest.
	preview := ledger.Preview{Currency: b.Currency(), Due: planned.due}
	preview.Refund = max(totalsAfter.Refunded-totalsBefore.Refunded, 0)
	preview.Kept = max(totalsAfter.Kept-totalsBefore.Kept, 0)
	preview.Covered = max(planned.givenBack-preview.Refund-preview.Kept, 0)
	if preview.Due > 0 { // one night may be refunded while another is paid for
		preview.Tax = addedTax(before, after, ledger.Payment, preview.Due)
	} else if preview.Refund > 0 {
		preview.Tax = addedTax(before, after, ledger.Refund, preview.Refund)
	}
	preview.Refunds = b.refundsByPayment(before, after)
	preview.TaxChange = changeOfTax(before, after)
	return preview
}

func (b *Booking) refundsByPayment(before, after []row) (refunds []ledger.PaymentRefund) {
	added := make(map[uint32]int64)
	add := func(rows []row, sign int64) {
		for i := range rows {
			if entry := &rows[i]; entry.counts(ledger.Refund) {
				added[entry.payment.Number] += sign * entry.Amount
			}
		}
	}
	add(after, 1)
	add(before, -1)
	for p := range b.spentPayments() {
		if amount := added[p.Number]; amount > 0 {
			refunds = append(refunds, ledger.PaymentRefund{
				Method: p.Entry.Method, PaymentID: p.Entry.PaymentID, Amount: amount, ByHand: p.byHand(), OnHold: p.hasOpenDispute(),
			})
		}
	}
	return refunds
}

func changeOfTax(before, after []row) *tax.Breakdown {
	var net int64
	change := new(tax.Breakdown)
	add := func(rows []row, sign int64) {
		for i := range rows {
			entry := &rows[i]
			net += sign * entry.Sign() * entry.Amount
			if entry.Tax != nil {
				change.Add(entry.Tax, sign*entry.Sign())
			}
		}
	}
	add(after, 1)
	add(before, -1)
	if len(change.Rates) == 0 {
		return nil
	}
	return tax.Sum(net, change)
}

func addedTax(before, after []row, kind ledger.Type, amount int64) *tax.Breakdown {
	plannedAt := localtime.FromLog(later)
	isNewAndTaxed := func(entry row) bool { return entry.Type == kind && entry.Tax != nil && entry.At.Equal(plannedAt) }
	if !slices.ContainsFunc(after, isNewAndTaxed) {
		return nil
	}

	added := new(tax.Breakdown)
	add := func(rows []row, sign int64) {
		for i := range rows {
			if entry := &rows[i]; entry.counts(kind) && entry.Tax != nil {
				added.Add(entry.Tax, sign)
			}
		}
	}
	add(after, 1)
	add(before, -1)
	return tax.Sum(amount, added)
}

// Refunds is what the cancellation of an event would add to the refunds of a booking.
type Refunds struct {
	Currency   string
	ByProvider int64
	ByHand     int64
}

const keepNothing = 0

// RefundsOfNight returns the refunds if one night were called off. If no other night remains, the whole booking is cancelled too.
func (b *Booking) RefundsOfNight(night int) Refunds {
	f := b.future()
	f.splitNights()
	f.endNight(night)
	f.cancelIfEmpty(keepNothing)
	return b.addedRefunds(f, nil)
}

// RefundsOfAll returns the refunds if the whole booking were cancelled. counted selects the nights to add up; nil means all.
func (b *Booking) RefundsOfAll(counted []bool) Refunds {
	f := b.future()
	f.cancelAll(keepNothing, nil)
	return b.addedRefunds(f, counted)
}

func (b *Booking) addedRefunds(planned *future, counted []bool) Refunds {
	added := Refunds{Currency: b.Currency()}
	add := func(rows []row, sign int64) {
		for i := range rows {
			entry := &rows[i]
			if !entry.counts(ledger.Refund) {
				continue
			}
			if counted != nil && !counted[entry.night] {
				continue
			}
			if entry.payment.byHand() {
				added.ByHand += sign * entry.Amount
			} else {
				added.ByProvider += sign * entry.Amount
			}
		}
	}
	add(planned.settle(), 1)
	add(b.keepBooks().rows, -1)
	added.ByHand = max(added.ByHand, 0)
	added.ByProvider = max(added.ByProvider, 0)
	return added
}

// forResale returns, for each night, what will be refunded once its listed tickets are resold, which a chargeback may reduce. It
// is nil if no loaded night has any.
func (b *Booking) forResale() (byNight []int64) {
	for night := range b.Nights {
		n := &b.Nights[night]
		if n.Detail == nil || len(n.ForResale) == 0 || b.Sale().Cancelled {
			continue
		}
		if byNight == nil {
			byNight = make([]int64, len(b.Nights))
		}
		byNight[night] = amountOfAll(n.ForResale)
	}
	isDisputed := func(p Payment) bool { return len(p.Disputes) > 0 }
	if byNight == nil || !slices.ContainsFunc(b.Payments, isDisputed) {
		return byNight
	}

	// Simulate night by night, so that each sees only the chargebacks that earlier nights have left. Dropping the details avoids
	// computing tax, which is most of a ledger's cost.
	planned := b.future()
	for night := range planned.Nights {
		planned.Nights[night].Detail = nil
	}
	before := figuresOfRows(planned.keepBooks().rows).Refunded
	for night, listed := range byNight {
		if listed > 0 {
			planned.refund(night, listed, shard.RefundForResale)
			after := figuresOfRows(planned.settle()).Refunded
			byNight[night] = max(after-before, 0)
			before = after
		}
	}
	return byNight
}
