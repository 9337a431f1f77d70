package features

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/proptest/internal/property"
)

// exchange is a request for another night, with what the model expects of it.
type exchange struct {
	*order
	r         engine.MoveRequest
	from, to  *night
	old, next []*ticket // pairwise
	bought    terms     // of the new night
	why       reasons
}

func (x *exchange) due() int64 { return amountOf(x.next) - amountOf(x.old) }

func (w *world) exchange() {
	o, tickets, ok := w.pickBooking(valid)
	if !ok {
		return
	}
	x := w.planExchange(o, tickets[0].night.of(tickets))
	if x.why == nil && x.due() > 0 && property.OneIn(w, 3) {
		w.exchangeSlowly(x)
		return
	}
	why := w.payFor(&x.r, x.due(), x.why)
	if b, _, ok := w.sendMove("exchange", o, x.r, why); ok {
		w.noteExchange(x, &b)
	}
}

// planExchange picks a night, places and types for some tickets of one night.
func (w *world) planExchange(o *order, old []*ticket) *exchange {
	from := old[0].night
	before := o.with(valid)
	to := property.Pick(w, without(w.nights, []*night{from})...)
	x := &exchange{order: o, r: w.moveRequest(o), from: from, to: to, old: old, bought: o.terms[to]}
	x.r.EventID = to.id
	if !slices.Contains(o.nights, to) {
		x.bought = terms{prices: to.prices, feeless: true}
	}
	lacksID := func(t *ticket) bool { return to.layout.lookup(from.layout[t.place]) == nil }
	sameIDs := len(old) == len(from.of(before)) && !slices.ContainsFunc(old, lacksID) && property.OneIn(w, 3)
	for _, was := range old {
		key := was.id()
		t := &ticket{order: o, night: to, state: valid, place: to.layout.lookup(from.layout[was.place]), kind: was.kind, name: was.name, channel: was.channel}
		t.sold = cmp.Or(was.sold, was)
		t.charges = o.terms[was.saleNight()].on(x.bought.prices)
		if was.added {
			t.added = true
			t.first = cmp.Or(was.first, was)
			t.charges = t.first.charges.on(x.bought.prices)
		}
		if sameIDs {
			x.r.EventIDs = w.nameNight(was)
		} else {
			if !was.place.isArea() && property.OneIn(w, 2) {
				x.r.EventIDs = w.nameNight(was)
				key = from.layout[was.place]
			}
			t.place = w.pickPlace(to)
			x.r.Seats[key] = to.layout[t.place]
		}
		if kind := w.pickKind(); kind != t.kind && property.OneIn(w, 4) {
			t.kind = kind
			x.r.TicketTypes[key] = kind
		}
		x.why.add(!t.place.isArea() && countPlaces(append(to.of(before), x.next...))[t.place] > 0, "seat twice", errInvalid)
		x.next = append(x.next, t)
	}
	x.price()
	x.why = append(x.why, w.againstMove(&x.r, before, append(without(before, old), x.next...), to)...)
	x.why.add(from.series == "", "no series", errInvalid)
	x.why.add(slices.ContainsFunc(old, isInside), "inside", engine.ErrAlreadyCheckedIn)
	if slices.ContainsFunc(x.next, isInChannel) {
		x.r.Channel = property.Pick(w, fanClub, fanClub, "")
		x.why.add(x.r.Channel == "" && !slices.ContainsFunc(old, opensChannel), "channel", engine.ErrSeatsUnavailable)
	}
	if !x.r.Override {
		x.why = append(x.why, to.limits(o.holder, len(old))...)
		x.why.add(w.isOver(to), "night over", errInvalid)
	}
	return x
}

// opensChannel reports whether a ticket may take the channel's seats without naming it.
func opensChannel(t *ticket) bool { return isInChannel(t) || t.arrived() && t.channel != "" }

// price follows the tables in docs/reference/series.md#nights-of-a-booking.
func (x *exchange) price() {
	var old, repriced []*ticket
	for i, t := range x.next {
		switch was := x.old[i]; {
		case x.imported:
			t.keepDiscount(was)
			if was.costsToday(t.today()) {
				t.amount = was.amount
			} else if t.sold.costsToday(t.today()) {
				t.amount = t.sold.amount
			}
		case was.costsToday(t.today()):
			t.price, t.off = was.price, was.off
			t.amount = t.cost().gross
		default:
			old, repriced = append(old, was), append(repriced, t)
		}
	}
	priceArrivals(repriced, without(x.tickets, old))
}

// today returns what a ticket's place costs now, before fees and discounts. The prices of a package do not depend on channels.
func (t *ticket) today() int64 {
	if t.order.terms[t.order.night()].isPackage() {
		return t.night.prices.general(t)
	}
	return t.night.prices.of(t)
}

// costsToday reports whether a ticket's place has this price now. If it was sold from the channel, the general price counts too.
func (t *ticket) costsToday(price int64) bool {
	return price == t.today() || t.channel != "" && price == t.night.prices.general(t)
}

// priceArrivals prices tickets that have come from other nights, by those that were sold. others are the order's other tickets.
func priceArrivals(tickets, others []*ticket) {
	sharing := make(map[*night][]*ticket) // those with a voucher for an amount, by the night of their sale
	for _, t := range tickets {
		sold := t.asSold()
		today := t.today()
		v := t.voucher()
		single := sold.night.prices.general(sold)
		isPackage := t.order.terms[sold.night].isPackage()
		switch {
		case sold.costsToday(today):
			t.price = sold.price
		case isPackage && sold.price < single:
			t.price = t.night.prices.divide(today*sold.price, single)
		case isPackage:
			t.price = sold.price + today - single
		default:
			t.price = today
		}
		t.off = v.off(t.price, t.night.prices.currency)
		if sold.costsToday(today) {
			t.off = sold.off
		}
		switch {
		case v == nil || v.amount == 0:
		case t.order.span != nil:
			sharing[t.order.night()] = append(sharing[t.order.night()], t)
		case t.added:
			t.off = min(sold.off, t.price)
		default:
			sharing[sold.night] = append(sharing[sold.night], t)
		}
	}
	for n, group := range sharing {
		left := voucherLeft(group[0].order, n, others)
		each := n.prices.shares(group, left)
		asSold := int64(0)
		for _, t := range group {
			asSold += t.asSold().off
		}
		fits := asSold == left.amount && !slices.ContainsFunc(group, func(t *ticket) bool { return t.asSold().off > t.price })
		for _, t := range group {
			t.off = each[t]
			if fits {
				t.off = t.asSold().off
			}
		}
	}
	for _, t := range tickets {
		t.amount = t.cost().gross
	}
}

// voucherLeft returns what some tickets have left of a night's voucher for an amount. Those that have ended keep their shares. All
// nights of a stay share one amount.
func voucherLeft(o *order, n *night, tickets []*ticket) *voucher {
	left := o.terms[n].discount().amount
	if o.span != nil {
		left = o.terms[n].voucher.amount
	}
	for _, t := range where(tickets, func(t *ticket) bool { return (t.saleNight() == n || o.span != nil) && !t.departed }) {
		left -= t.off
	}
	return &voucher{amount: max(left, 0)}
}

func (w *world) noteExchange(x *exchange, b *engine.Booking) {
	before := x.with(valid)
	o := x.order
	w.saw("exchange", o, x.old...)
	w.sawIf(o.ends[x.to] != "", "exchange for a night that was "+string(o.ends[x.to]))
	o.terms[x.to] = x.bought
	if !slices.Contains(o.nights, x.to) {
		o.nights = append(o.nights, x.to)
	}
	end(x.old)
	for _, t := range x.old {
		t.departed = true
	}
	delete(o.ends, x.to)
	if x.from.of(o.with(valid, listed)) == nil {
		o.ends[x.from] = engine.ItemExchanged
	}
	o.tickets = append(o.tickets, x.next...)
	noteTickets(x.next)
	w.issue(x.next, b, false)
	if x.due() > 0 {
		o.pay(x.r.PaymentMethod, x.due(), x.to)
	}
	o.refund(x.from, max(-x.due(), 0))
	w.settleResale(x.to)
	if w.hasBegun(x.to) {
		need(len(b.Warnings) > 0, "there is no warning about a night that has begun")
	} else {
		w.warned(len(b.Warnings), w.broken(before, o.with(valid)), o)
	}

	// The booking's amount loses the tax of the money that is transferred, and gains that of the new tickets. At the same rates, the
	// two cancel out.
	has := o.worth(x.next).sum()
	charged := costOf(b.Tax, o.charged.gross+max(x.due(), 0))
	switch {
	case o.imported:
	case x.due() < 0 && o.worth(x.old).sum().applied() == has.applied():
		same(charged, o.charged, "the amount of", o.bookingID, "after an exchange at the same rates")
	default:
		transfer := func(had pool) pool { return had.share(has.gross) }
		sameShare(o.charged.plus(has).minus(charged), []pool{o.worth(x.old)}, transfer, "what an exchange takes from the amount of", o.bookingID)
	}
	o.charged = charged
}

// exchangeSlowly lets something happen while the buyer is on the bank's site. A retry then tells how the exchange has ended.
func (w *world) exchangeSlowly(x *exchange) {
	aside := w.beginToPay(&x.r, x.next)
	w.interrupt(x, aside)
	x.why.add(x.to.cancelled || slices.ContainsFunc(x.old, isInside) || slices.ContainsFunc(x.old, is(ended)), "overtaken", engine.ErrBookingChanged)
	if b, ok := w.finishPaying("exchange", x.order, x.r, aside, x.due(), x.why); ok {
		w.noteExchange(x, &b)
	}
}

// beginToPay sends a change whose payment waits for its buyer. It returns held tickets for the places of next, which are kept aside.
func (w *world) beginToPay(r *engine.MoveRequest, next []*ticket) (aside []*ticket) {
	r.PaymentMethod = sandbox
	w.log("begin to pay for", r)
	w.bank.redirects.Store(true)
	_, err := w.e.MoveBooking(staff, *r)
	need(errors.Is(err, engine.ErrPaymentPending), "a change that waits for its buyer returns %v", err)
	nobody := &order{holder: next[0].order.holder} // the places count towards the holder's limits
	for _, t := range next {
		aside = append(aside, &ticket{order: nobody, night: t.night, state: held, place: t.place, kind: t.kind})
	}
	noteTickets(aside)
	for _, n := range where(w.nights, func(n *night) bool { return n.of(aside) != nil }) {
		w.claimBeyondLimit(n, nobody.holder)
	}
	w.verify()
	return aside
}

// claimBeyondLimit claims the fewest free places that take a holder beyond a night's limits, if the night has that many.
func (w *world) claimBeyondLimit(n *night, holder string) {
	var wanted []*ticket
	for _, p := range where(n.layout.places(), func(p *place) bool { return p.channel == "" && !p.whole }) {
		for range n.free(p) {
			if wanted == nil || n.limits(holder, len(wanted)) == nil {
				wanted = append(wanted, &ticket{place: p})
			}
		}
	}
	if wanted == nil || n.limits(holder, len(wanted)) == nil {
		return
	}
	r := engine.HoldRequest{EventID: n.id, HolderID: holder, AtCounter: true}
	r.SeatIDs, r.Areas = n.layout.request(wanted)
	send(staff, w, "hold during a payment", (*engine.Engine).Hold, r, append(w.closed(n), n.limits(holder, len(wanted))...))
}

// finishPaying lets the money arrive, and retries the change. If that was overtaken, the payment is refunded.
func (w *world) finishPaying(what string, o *order, r engine.MoveRequest, aside []*ticket, due int64, why reasons) (engine.Booking, bool) {
	w.log("the money arrives", o.bookingID)
	captured := w.bank.total().paid
	w.bank.redirects.Store(false)
	w.clock.Advance(time.Minute)
	enginetest.Drain(w.t, w.e)
	end(aside)
	b, ok := send(staff, w, what, (*engine.Engine).MoveBooking, r, why)
	if !ok && w.bank.total().paid > captured { // otherwise it was voided
		o.payments = append(o.payments, &charge{method: sandbox, paid: due, refunded: due})
	}
	return b, ok
}

// sendSecondChange repeats a change that is being paid, with another key.
func (w *world) sendSecondChange(r engine.MoveRequest) {
	r.IdempotencyKey = w.unique("key")
	send(staff, w, "exchange", (*engine.Engine).MoveBooking, r, reasons{{"payment open", engine.ErrPaymentOpen}})
}

// interrupt does something that concerns an exchange that is being paid. aside has the new places.
func (w *world) interrupt(x *exchange, aside []*ticket) {
	what := property.Pick(w, "another exchange", "new prices", "reopen", "check-in", "cancelled night", "cancelled event")
	w.seen["pending exchange: "+what]++
	switch what {
	case "another exchange":
		w.sendSecondChange(x.r)
	case "new prices":
		x.to.prices = w.randomPrices()
		w.sendSettings(x.to)
	case "reopen":
		w.reopen()
	case "check-in":
		w.scanTicket(x.old[0])
	case "cancelled night":
		w.cancelNightsOf(x.order, property.Pick(w, without(x.nights, []*night{x.to})...))
	case "cancelled event":
		n := property.Pick(w, where(w.nights, func(n *night) bool { return !n.cancelled })...)
		end(n.of(aside))
		w.cancelEvent(n)
	}
	w.catchUp()
}
