package account

import (
	"slices"

	"github.com/usherhq/usher/engine/internal/core/localtime"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/engine/tax"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
)

// A preview has no rules of its own. It applies the planned command to a copy of the booking (see future.go), builds the ledger of
// that copy, and reports how it differs from today's.

// Preview returns what a command would add to the ledger, without its Fees. The command is a *shard.CancelSeats for the whole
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

	p := ledger.Preview{Currency: b.Currency(), Due: planned.due}
	p.Refund = max(totalsAfter.Refunded-totalsBefore.Refunded, 0)
	p.Kept = max(totalsAfter.Kept-totalsBefore.Kept, 0)
	p.Covered = max(planned.givenBack-p.Refund-p.Kept, 0)
	if p.Due > 0 { // one night may be refunded while another is paid for
		p.Tax = addedTax(before, after, ledger.Payment, p.Due)
	} else if p.Refund > 0 {
		p.Tax = addedTax(before, after, ledger.Refund, p.Refund)
	}
	return p
}

// addedTax returns the tax in an amount that a change adds to the rows of one type; nil if the new rows have no tax.
func addedTax(before, after []row, kind ledger.Type, amount int64) *tax.Breakdown {
	then := localtime.FromLog(later)
	isNewAndTaxed := func(l row) bool { return l.Type == kind && l.Tax != nil && l.At.Equal(then) }
	if !slices.ContainsFunc(after, isNewAndTaxed) {
		return nil
	}
	added := new(tax.Breakdown)
	add := func(rows []row, sign int64) {
		for i := range rows {
			if l := &rows[i]; l.counts(kind) && l.Tax != nil {
				added.Add(l.Tax, sign)
			}
		}
	}
	add(after, 1)
	add(before, -1)
	return tax.Sum(amount, added)
}

// Refunds is what the cancellation of an event would add to the refunds of a booking.
type Refunds struct {
	Currency           string
	ByProvider, ByHand int64
}

// RefundsOfNight returns the refunds if one night were called off. The last night takes the whole booking with it.
func (b *Booking) RefundsOfNight(night int) Refunds {
	f := b.future()
	f.splitNights()
	f.endNight(night)
	f.cancelIfEmpty(0)
	return b.addedRefunds(f, nil)
}

// RefundsOfAll returns the refunds if the whole booking were cancelled. counted says for each night whether to add its share; nil
// means all nights.
func (b *Booking) RefundsOfAll(counted []bool) Refunds {
	f := b.future()
	f.cancelAll(0, nil)
	return b.addedRefunds(f, counted)
}

// addedRefunds returns how much more the simulated booking f refunds than b does, on the counted nights.
func (b *Booking) addedRefunds(f *future, counted []bool) Refunds {
	r := Refunds{Currency: b.Currency()}
	add := func(rows []row, sign int64) {
		for i := range rows {
			switch l := &rows[i]; {
			case !l.counts(ledger.Refund), counted != nil && !counted[l.night]:
				// The row is not a refund, or its night is not counted.
			case l.payment.byHand():
				r.ByHand += sign * l.Amount
			default:
				r.ByProvider += sign * l.Amount
			}
		}
	}
	add(f.settle(), 1)
	add(b.keepBooks().rows, -1)
	r.ByHand = max(r.ByHand, 0)
	r.ByProvider = max(r.ByProvider, 0)
	return r
}

// forResale returns, for each night, what will be refunded once its listed tickets are resold. That is less than their amounts if a
// chargeback has already returned some of the money. It returns nil if no loaded night has listed tickets.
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
	if byNight == nil || !slices.ContainsFunc(b.Payments, func(p Payment) bool { return len(p.Disputes) > 0 }) {
		return byNight
	}

	// Simulate the resales night by night, so that each night sees only the chargebacks that the earlier nights have not used up. That
	// builds a ledger for each night. Dropping the details avoids computing tax, which is most of a ledger's cost.
	f := b.future()
	for night := range f.Nights {
		f.Nights[night].Detail = nil
	}
	before := figuresOfRows(f.keepBooks().rows).Refunded
	for night, listed := range byNight {
		if listed > 0 {
			f.refund(night, listed, shard.RefundForResale)
			after := figuresOfRows(f.settle()).Refunded
			byNight[night] = max(after-before, 0)
			before = after
		}
	}
	return byNight
}
