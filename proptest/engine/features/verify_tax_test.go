package features

import (
	"slices"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/engine/pricing"
)

// verifyPrice compares the price of a quote or a new hold.
func verifyPrice(o *order, amount int64, p *pricing.Price, of string) {
	worth := o.worth(o.tickets, o.nights...)
	all := worth.sum()
	fees := worth.fees().sum()
	if p == nil {
		p = new(pricing.Price)
	}
	same(costOf(p.Tax, amount), all, "the price of", of)
	same(p.Tax != nil, o.isTaxed(), "whether there is tax in", of)
	var onPlaces, onFees, lines int64
	for _, place := range p.Places {
		onPlaces += place.TaxAmount
		lines += place.Cost().Amount
	}
	for _, f := range p.Fees {
		onFees += f.TaxAmount
		if !f.PerTicket {
			lines += f.Amount.Amount
		}
		same(f.Waived, slices.Contains(o.terms[o.night()].waived, f.Name), "the waiver of", f.Name, "in", of)
	}
	if p.Tax != nil {
		for _, rate := range p.Tax.Rates {
			if !rate.Included {
				lines += rate.Amount
			}
		}
	}
	same(lines, amount, "the sum of the subtotals, the fees per booking and the added taxes of", of)
	same([2]int64{onPlaces, onFees}, [2]int64{all.minus(fees).allTax(), fees.allTax()}, "the tax on the places and the fees of", of)
}

func (o *order) isTaxed() bool {
	return !o.imported && slices.ContainsFunc(o.tickets, func(t *ticket) bool { return o.terms[t.night].prices.isTaxed() })
}

// netOf returns what an entry adds to the money that the organizer has.
func netOf(e ledger.Entry) cost {
	switch c := costOf(e.Tax, e.Amount); {
	case e.State == ledger.Cancelled, e.Type == ledger.Kept:
		return cost{}
	case e.Type == ledger.Refund, e.Type == ledger.Chargeback, e.Type == ledger.TransferOut:
		return cost{}.minus(c)
	default:
		return c
	}
}

// flows are sums of a ledger's entries.
type flows struct {
	net, paid, kept cost
	refunded        cost // without resales, which a move may set off
}

// flowsOf adds up a ledger, which may be nil, and checks what holds for all ledgers.
func flowsOf(b *engine.Booking) (f flows) {
	l := b.Ledger
	if l == nil {
		return f
	}
	for _, e := range l.Entries {
		need(e.Method != imported || e.Tax == nil || e.Reason == ledger.Repayment, "imported money of %s has tax", b.BookingID)
		f.net = f.net.plus(netOf(e))
		switch {
		case e.Type == ledger.Payment:
			f.paid = f.paid.plus(netOf(e))
		case e.Type == ledger.Refund && e.Reason != ledger.Resale:
			f.refunded = f.refunded.minus(netOf(e))
		case e.Type == ledger.Kept && e.State != ledger.Cancelled:
			f.kept = f.kept.plus(costOf(e.Tax, e.Amount))
		}
	}
	same(costOf(l.Tax, l.Net), f.net, "the sum of the entries of", b.BookingID)
	need(slices.Min(f.net.tax[:]) >= 0 && slices.Min(f.net.base[:]) >= 0, "%s is left with negative tax: %v", b.BookingID, f.net)
	if l.Net == 0 && (l.ChargedBack == 0 || !b.Imported) { // an excess chargeback of a surcharge does not offset imported money
		same(f.net, cost{}, "what is left of", b.BookingID)
	}
	return f
}

func (w *world) flows(o *order) flows { return flowsOf(new(must(w.e.BookingByID(staff, o.bookingID)))) }

// verifyTax compares the tax that a booking was charged, and what is left of it.
func (w *world) verifyTax(o *order, b *engine.Booking, source string) {
	f := flowsOf(b)
	verifyEnds(o, b, source)
	verifyNights(o, b, source)
	same(costOf(b.Tax, cents(b.Amount)), o.charged, "the amount of", source, o.bookingID)
	if b.Ledger != nil {
		for _, e := range b.Ledger.Entries {
			need(e.Amount%w.step == 0, "%s has an entry of %d %s", o.bookingID, e.Amount, w.code)
		}
	}
	switch {
	case o.imported && !o.cancelled: // the tax of its surcharges belongs to no ticket
	case o.total().chargedBack == 0:
		same(f.net.minus(f.kept), o.cost(), "what is neither refunded nor kept of", source, o.bookingID)
	case len(o.nights) == 1 && !slices.ContainsFunc(o.payments, func(c *charge) bool { return c.kept > 0 }):
		var open pool
		if !o.cancelled {
			open = o.worth(o.with(valid, listed), o.night())
		}
		leaves := func(p pool) pool { return p.minus(p.share(p.sum().gross - f.net.gross)) }
		sameShare(f.net, []pool{open}, leaves, "what a chargeback leaves of", source, o.bookingID)
	}
}

// verifyPreview compares a preview with what its change has added to the ledger.
func verifyPreview(o *order, p ledger.Preview, before, after flows) {
	paid := after.paid.minus(before.paid)
	made := after.refunded.minus(before.refunded)
	same([2]int64{p.Due, p.Refund}, [2]int64{paid.gross, made.gross}, "the preview for", o.bookingID)
	if p.Due > 0 {
		made = paid
	}
	same(costOf(p.Tax, made.gross), made, "the preview for", o.bookingID)
	var byPayments int64
	for _, r := range p.Refunds {
		byPayments += r.Amount
	}
	same(byPayments, p.Refund, "the refunds in the preview for", o.bookingID)
	if change := after.net.minus(before.net); change.gross == p.Due-p.Refund { // a move may also set off a resale
		same(costOf(p.TaxChange, change.gross), change, "the change of tax in the preview for", o.bookingID)
	}
}

// sendCancel sends a cancellation that may keep money, and checks its preview and the tax of what it keeps.
func (w *world) sendCancel(c cancellation, r engine.CancelRequest, why reasons) (_ engine.Booking, kept int64, ok bool) {
	o := c.order
	before := w.flows(c.order)
	kept = w.keep(&r, c.released().sum().gross)
	if r.KeepAll && len(c.emptied) < len(r.EventIDs) { // it is too late to keep all of a night that has ended
		r.KeepAll = false
		r.Keep = new(w.money(kept))
	}
	preview, err := w.e.PreviewCancel(staff, r)
	b, ok := send(staff, w, "cancel", (*engine.Engine).CancelBooking, r, why)
	if !ok {
		return b, 0, false
	}
	after := flowsOf(&b)
	verifyPreview(o, must(preview, err), before, after)
	if !o.imported && o.total().chargedBack == 0 {
		same(preview.Fees, c.released().fees().sum().gross, "the fees in the preview for", o.bookingID)
		if len(o.nights) == 1 || len(nightsOf(c.gone)) == 1 && !c.isLast() && without(c.emptied, nightsOf(c.gone)) == nil {
			c.verifyKept(after.kept.minus(before.kept), kept)
		}
	}
	return b, kept, true
}

// verifyKept compares the tax in what the cancellation of tickets of one night has kept.
func (c cancellation) verifyKept(got cost, amount int64) {
	if amount == 0 {
		return
	}
	trial := c.trial()
	trial.keep(append(nightsOf(c.gone), nil)[0], amount)
	var amounts []int64
	for i, paid := range c.payments {
		amounts = append(amounts, trial.payments[i].kept-paid.kept)
	}
	var all []pool
	for _, more := range sameShare(got, []pool{c.released()}, func(p pool) pool { return p.keeping(amounts...) }, "what is kept of", c.bookingID) {
		for _, earlier := range c.keptComponents {
			all = append(all, earlier.plus(more))
		}
	}
	c.keptComponents = all
}

// verifySurcharge checks that the payment for moving imported tickets has today's tax, in the proportion of the more expensive tickets.
func (w *world) verifySurcharge(o *order, next []*ticket, got cost) {
	var upgraded pool
	for i, t := range next {
		if t.amount <= o.tickets[i].amount {
			continue
		}
		today := terms{prices: t.night.prices}
		price := t.amount // the lowest at which a ticket would cost that much
		for jump := price; jump > 0; jump /= 2 {
			for price >= jump && today.withFees(price-jump, t.kind).gross >= t.amount {
				price -= jump
			}
		}
		if price%w.step != 0 {
			return
		}
		upgraded = upgraded.plus(today.componentsOf(price, t.kind))
	}
	sameShare(got, []pool{upgraded}, func(p pool) pool { return p.share(got.gross) }, "the surcharge for", o.bookingID)
	w.sawIf(got.allTax() > 0, "taxed surcharge of an import")
}
