package features

import (
	"slices"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/proptest/internal/property"
)

// move gives some tickets other places, other types, or both.
func (w *world) move() {
	o, tickets, ok := w.pickBooking(valid)
	if !ok {
		return
	}
	n := o.night()
	r := engine.MoveRequest{
		BookingID: o.bookingID, Seats: map[string]string{}, TicketTypes: map[string]string{}, Override: property.OneIn(w, 2), IdempotencyKey: w.unique("key"),
	}
	next, tickets := w.replace(o, tickets, &r)
	if len(tickets) == 0 {
		return
	}
	o.reprice(next)
	before, after := o.with(valid), where(next, is(valid))
	difference := amountOf(after) - amountOf(before) + o.bookingFees(next).gross - o.bookingFees(o.tickets).gross
	var why reasons
	why.add(n.cancelled, "cancelled", engine.ErrEventCancelled)
	why.add(n.lacks(after, before), "taken", engine.ErrSeatsUnavailable)
	enters, leaves := takesChannelSeat(before, after), takesChannelSeat(after, before)
	if enters {
		r.Channel = property.Pick(w, fanClub, fanClub, "")
		why.add(r.Channel == "" && !leaves, "channel", engine.ErrSeatsUnavailable)
	}
	if r.Override {
		why = append(why, n.unavailable(after, before, anyTime)...)
	} else {
		why = slices.Concat(why, splitTables(before, after), n.unavailable(after, before, w.clock.Now()))
	}
	pay := w.tender(difference)
	if difference > 0 && why != nil && !property.OneIn(w, 4) {
		pay = w.prepaid(difference)
	}
	if difference > 0 && property.OneIn(w, 10) {
		why.add(true, "unpaid", engine.ErrPaymentRequired)
	} else {
		r.PaymentMethod, r.PaymentOptions, r.Seller = pay.method, pay.options, w.inTurn(sellers...)
		why.add(pay.declined, "declined", engine.ErrPaymentDeclined)
	}
	was, oldCost := w.flows(o), o.cost()
	preview, err := w.e.PreviewMove(staff, r)
	b, ok := send(staff, w, "move", (*engine.Engine).MoveBooking, r, why)
	if !ok {
		return
	}
	verifyPreview(o, must(preview, err), was, flowsOf(&b))
	if o.imported && difference > 0 {
		surcharge := costOf(preview.Tax, difference)
		w.verifySurcharge(o, next, surcharge)
		o.charged = o.charged.plus(surcharge)
	}
	broken := n.broken(before, after)
	if len(r.Seats) > 0 {
		w.saw("move", o, tickets...)
	}
	if enters {
		w.saw("move to channel", o, tickets...)
	}
	if len(r.TicketTypes) > 0 {
		w.saw("type change", o, tickets...)
	}
	for i, t := range o.tickets {
		*t = *next[i]
	}
	if more := o.cost().minus(oldCost); !o.imported && difference >= 0 {
		o.charged = o.charged.plus(more)
		w.sawIf(difference == 0 && more != cost{}, "a move changes only the tax")
		w.sawIf(difference > 0 && slices.Min(more.tax[:]) < 0, "a surcharge lowers a tax")
	}
	w.issue(tickets, &b, false)
	o.refund(max(-difference, 0))
	w.settleResale(n) // the move may buy a place that the booking has listed, before its own payment can be refunded
	if difference > 0 {
		o.pay(pay.method, difference)
	}
	w.warned(len(b.Warnings), broken, o)
	for _, rejected := range where(w.remembered(), func(r *request) bool { return r.what == "rejection" }) {
		rejected.retry() // this move may have freed its seats
		w.seen["retry: rejection"]++
	}
}

// replace picks what some tickets become, and adds that to a request. It returns copies of all the order's tickets as they would be
// afterwards, and the originals of those that change.
func (w *world) replace(o *order, some []*ticket, r *engine.MoveRequest) (next, changed []*ticket) {
	for _, t := range o.tickets {
		next = append(next, new(*t))
	}
	for _, old := range some {
		t, key := next[slices.Index(o.tickets, old)], old.id()
		if !t.place.isArea() && property.OneIn(w, 2) {
			key = t.night.layout[t.place]
		}
		to := w.pickPlace(t.night)
		if to != t.place && (to.isArea() || countPlaces(where(next, is(valid)))[to] == 0) && !property.OneIn(w, 4) {
			t.place, r.Seats[key] = to, t.night.layout[to]
		}
		if kind := w.pickKind(); kind != t.kind && property.OneIn(w, 3) {
			t.kind, r.TicketTypes[key] = kind, kind
		}
		if t.place != old.place || t.kind != old.kind {
			changed = append(changed, old)
		}
	}
	return next, changed
}

// reprice gives the changed ones in the next version of an order's tickets what they would cost today, with the fees, the taxes and
// the voucher of the sale. Tickets that have ended keep their share of the voucher.
func (o *order) reprice(next []*ticket) {
	today, sale := o.night().prices, o.terms[o.night()]
	var repriced []*ticket
	for i, old := range o.tickets {
		t := next[i]
		enters := takesChannelSeat(o.with(valid), next[i:i+1])
		joined := old.place.channel != "" && old.channel == ""
		if today.of(t) == today.of(old) || !enters && !joined && t.kind == old.kind && today.general(t) == today.general(old) {
			t.amount = t.cost().gross // another type may have other taxes
			continue
		}
		if o.imported {
			t.off = max(t.off, terms{prices: today}.withFees(today.of(old), old.kind).gross-old.amount)
			t.amount = max(terms{prices: today}.withFees(today.of(t), t.kind).gross-t.off, 0)
			continue
		}
		t.price, repriced = today.of(t), append(repriced, t)
	}
	if len(repriced) == 0 {
		return
	}
	v := sale.voucher
	if v != nil && v.amount > 0 {
		v, repriced = &voucher{amount: v.amount}, where(next, is(valid))
		for _, t := range where(next, is(listed, ended)) {
			v.amount -= t.off
		}
	}
	each := today.shares(where(next, is(valid)), v)
	for _, t := range repriced {
		t.off, t.amount = each[t], sale.withFees(t.price-each[t], t.kind).gross
	}
}

// takesChannelSeat reports whether a move takes a seat that is not on general sale.
func takesChannelSeat(before, after []*ticket) bool {
	return slices.ContainsFunc(after, func(t *ticket) bool { return t.place.channel != "" && countPlaces(before)[t.place] == 0 })
}
