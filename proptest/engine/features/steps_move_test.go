package features

import (
	"cmp"
	"errors"
	"slices"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/proptest/internal/property"
)

// move gives some tickets other places, other types, or both.
func (w *world) move() {
	if o, tickets, ok := w.pickBooking(valid); ok {
		w.moveTickets(o, tickets)
	}
}

// moveOnEveryNight moves one ticket of each night at once, in the bookings that have several nights or a listing.
func (w *world) moveOnEveryNight() {
	for _, o := range slices.Clone(w.orders) {
		nights := nightsOf(o.with(valid))
		if o.isFrozen() || len(nights) < 2 && o.with(listed) == nil {
			continue
		}
		var tickets []*ticket
		for _, n := range nights {
			tickets = append(tickets, property.Pick(w, n.of(o.with(valid))...))
		}
		w.moveTickets(o, tickets)
		w.catchUp()
		w.verify()
	}
}

func (w *world) moveTickets(o *order, tickets []*ticket) {
	r := w.moveRequest(o)
	next, tickets := w.replace(o, tickets, &r)
	if len(tickets) == 0 {
		return
	}
	before := o.with(valid)
	after := where(next, is(valid))
	nights := nightsOf(tickets)
	enters := slices.ContainsFunc(nights, func(n *night) bool { return takesChannelSeat(n.of(before), n.of(after)) })
	if enters {
		r.Channel = property.Pick(w, fanClub, fanClub, "")
	}
	why := w.againstMove(&r, before, after, nights...)
	more := make(map[*night]cost)
	due := int64(0)
	for _, n := range nights { // what one night costs less does not pay for another
		w.reprice(o, n, next)
		moved := *o
		moved.tickets = next
		more[n] = moved.costOn(n).minus(o.costOn(n))
		due += max(more[n].gross, 0)
		had, has := countPlaces(n.of(before)), countPlaces(n.of(after))
		vacating := where(n.of(before), func(t *ticket) bool { return has[t.place] < had[t.place] })
		why.add(r.Channel == "" && takesChannelSeat(n.of(before), n.of(after)) && !slices.ContainsFunc(vacating, opensChannel), "channel", engine.ErrSeatsUnavailable)
	}
	why = w.payFor(&r, due, why)
	b, preview, ok := w.sendMove("move", o, r, why)
	if !ok {
		return
	}
	if surcharge := costOf(preview.Tax, cmp.Or(due, preview.Refund)); o.imported && due > 0 {
		o.charged = o.charged.plus(surcharge)
		if len(nights) == 1 {
			w.verifySurcharge(o, next, surcharge)
		}
	}
	broken := w.broken(before, after)
	for what, present := range map[string]bool{"move": len(r.Seats) > 0, "move to channel": enters, "type change": len(r.TicketTypes) > 0} {
		if present {
			w.saw(what, o, tickets...)
		}
	}
	for i, t := range o.tickets {
		*t = *next[i]
	}
	w.issue(tickets, &b, false)
	w.settleMove(o, r.PaymentMethod, due, more)
	w.warned(len(b.Warnings), broken, o)
	for _, rejected := range where(w.remembered(), func(r *request) bool { return r.what == "rejection" }) {
		rejected.retry() // this move may have freed its seats
		w.seen["retry: rejection"]++
	}
}

func (w *world) moveRequest(o *order) engine.MoveRequest {
	return engine.MoveRequest{
		BookingID: o.bookingID, Seats: map[string]string{}, TicketTypes: map[string]string{}, Override: property.OneIn(w, 2), IdempotencyKey: w.unique("key"),
	}
}

// againstMove returns why a booking cannot have other tickets on some nights.
func (w *world) againstMove(r *engine.MoveRequest, before, after []*ticket, nights ...*night) (why reasons) {
	at := anyTime
	if !r.Override {
		at = w.clock.Now()
		why = w.splitTables(before, after)
	}
	for _, n := range nights {
		why.add(n.cancelled, "cancelled", engine.ErrEventCancelled)
		why.add(n.lacks(n.of(after), n.of(before)), "taken", engine.ErrSeatsUnavailable)
		why.add(n.sellsOwnListing(n.of(after), n.of(before)), "own listing", engine.ErrOwnListing)
		why = append(why, n.unavailable(n.of(after), n.of(before), at)...)
	}
	return why
}

// sellsOwnListing reports whether a booking that gets the tickets after, for those before, would buy a place that it has listed. In an
// area, the organizer's places go first, and then the oldest listings.
func (n *night) sellsOwnListing(after, before []*ticket) bool {
	for p, count := range countPlaces(after) {
		gain := count - countPlaces(before)[p]
		listings := where(n.resale, func(t *ticket) bool { return t.place == p })
		unsold := p.capacity - n.taken(p, valid) - gain
		for i, t := range listings {
			if gain > 0 && t.order == after[0].order && len(listings)-i > unsold {
				return true
			}
		}
	}
	return false
}

// payFor mostly gives a move a payment, and adds to the reasons against it.
func (w *world) payFor(r *engine.MoveRequest, due int64, why reasons) reasons {
	pay := w.tender(due)
	if due > 0 && why != nil && !property.OneIn(w, 4) {
		pay = w.prepaid(due)
	}
	if due > 0 && property.OneIn(w, 10) {
		why.add(true, "unpaid", engine.ErrPaymentRequired)
	} else {
		r.PaymentMethod = pay.method
		r.PaymentOptions = pay.options
		r.Seller = w.inTurn(sellers...)
		why.add(pay.declined, "declined", engine.ErrPaymentDeclined)
	}
	return why
}

// sendMove also checks the preview.
func (w *world) sendMove(what string, o *order, r engine.MoveRequest, why reasons) (engine.Booking, ledger.Preview, bool) {
	before := w.flows(o)
	preview, err := w.e.PreviewMove(staff, r)
	if err == nil && preview.Due == 0 {
		w.sendNeedlessPayment(what, r)
	}
	b, ok := send(staff, w, what, (*engine.Engine).MoveBooking, r, why)
	if errors.Is(w.refusal, engine.ErrOwnListing) {
		need(errors.Is(err, engine.ErrOwnListing), "the preview of a move to an own listing returns %v", err)
	}
	if ok {
		verifyPreview(o, must(preview, err), before, flowsOf(&b))
	}
	return b, preview, ok
}

// sendNeedlessPayment sends a change that costs nothing with the reference of collected money.
func (w *world) sendNeedlessPayment(what string, r engine.MoveRequest) {
	r.IdempotencyKey += " with money"
	r.PaymentMethod = external
	r.PaymentOptions = []byte(`{"method":"external","reference":"needless"}`)
	send(staff, w, what, (*engine.Engine).MoveBooking, r, reasons{{"needless payment", engine.ErrPaymentFailed}})
}

// settleMove books how much more each night costs.
func (w *world) settleMove(o *order, method string, due int64, more map[*night]cost) {
	if due > 0 {
		o.pay(method, due, where(o.nights, func(n *night) bool { return more[n].gross > 0 })...)
	}
	for _, n := range o.nights {
		if c := more[n]; c.gross < 0 {
			o.refund(n, -c.gross)
			w.sawIf(due > 0, "a move charges one night and refunds another")
		} else if !o.imported {
			o.charged = o.charged.plus(c)
			w.sawIf(c.gross == 0 && c != cost{}, "a move changes only the tax")
			w.sawIf(c.gross > 0 && slices.Min(c.tax[:]) < 0, "a surcharge lowers a tax")
		}
		w.settleResale(n)
	}
}

// replace picks what some tickets become, and adds that to a request. It returns copies of all the order's tickets as they would be
// afterwards, and the originals of those that change.
func (w *world) replace(o *order, some []*ticket, r *engine.MoveRequest) (next, changed []*ticket) {
	for _, t := range o.tickets {
		next = append(next, new(*t))
	}
	for _, old := range some {
		key := old.id()
		t := next[slices.Index(o.tickets, old)]
		if !t.place.isArea() && len(nightsOf(some)) == 1 && property.OneIn(w, 2) {
			key = t.night.layout[t.place]
			r.EventIDs = w.nameNight(old)
		}
		to := w.pickPlace(t.night)
		if to != t.place && (to.isArea() || countPlaces(t.night.of(where(next, is(valid))))[to] == 0) && !property.OneIn(w, 4) {
			t.place = to
			r.Seats[key] = t.night.layout[to]
		}
		if kind := w.pickKind(); kind != t.kind && property.OneIn(w, 3) {
			t.kind = kind
			r.TicketTypes[key] = kind
		}
		if t.place != old.place || t.kind != old.kind {
			changed = append(changed, old)
		}
	}
	return next, changed
}

// reprice gives the changed ones in the next version of a night's tickets what they would cost today, with the fees, the taxes and
// the voucher of the sale. Tickets that have ended keep their share of the voucher.
func (w *world) reprice(o *order, n *night, next []*ticket) {
	var repriced, arrivals []*ticket
	for i, t := range n.of(next) {
		old := n.of(o.tickets)[i]
		if t.added {
			t.previous = new(*old)
		}
		switch price, differs := w.priceAfterMove(old, t); {
		case !differs:
		case o.imported:
			t.keepDiscount(old)
		case t.arrived():
			arrivals = append(arrivals, t)
		default:
			repriced = append(repriced, t)
			t.price = price
		}
		t.amount = t.cost().gross // another type may have other taxes
	}
	if repriced == nil && arrivals == nil {
		return
	}
	priceArrivals(arrivals, without(next, arrivals))
	stayed := where(where(n.of(next), wasSold), is(valid))
	v := o.terms[n].voucher
	if v != nil && v.amount > 0 {
		v = voucherLeft(o, n, without(next, stayed))
		repriced = stayed
	}
	each := n.prices.shares(stayed, v)
	for _, t := range repriced {
		t.off = each[t]
		t.amount = t.cost().gross
	}
}

// priceAfterMove returns the price of a changed ticket before its discount; false: it keeps the one that it has.
func (w *world) priceAfterMove(old, t *ticket) (price int64, differs bool) {
	n := t.night
	today := t.night.prices
	switch inPackage := t.pass != nil && t.terms().isPackage(); {
	case inPackage && w.season.sells(t):
		return w.season.share(t), !w.season.sells(old) || w.season.share(t) != w.season.share(old)
	case inPackage:
		return max(old.price+today.general(t)-today.general(old), min(old.price, today.general(t))), today.general(t) != today.general(old)
	}
	enters := t.place != old.place && takesChannelSeat(n.of(t.order.with(valid)), []*ticket{t})
	joined := old.place.channel != "" && old.channel == ""
	return t.today(), t.today() != old.today() && (enters || joined || t.kind != old.kind || today.general(t) != today.general(old))
}

// keepDiscount prices the next version of an imported ticket.
func (t *ticket) keepDiscount(old *ticket) {
	today := func(t *ticket) int64 {
		return terms{prices: t.night.prices}.withFees(t.night.prices.of(t), t.kind).gross
	}
	t.off = max(old.off, today(old)-old.amount)
	t.amount = max(today(t)-t.off, 0)
}

// takesChannelSeat reports whether a move takes a seat that is not on general sale.
func takesChannelSeat(before, after []*ticket) bool {
	return slices.ContainsFunc(after, func(t *ticket) bool { return t.place.channel != "" && countPlaces(before)[t.place] == 0 })
}
