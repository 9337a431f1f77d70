package features

import (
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
	from, before := old[0].night, o.with(valid)
	to := property.Pick(w, without(w.nights, []*night{from})...)
	x := &exchange{order: o, r: w.moveRequest(o), from: from, to: to, old: old, bought: o.terms[to]}
	if x.r.EventID = to.id; !slices.Contains(o.nights, to) {
		x.bought = terms{prices: to.prices, desk: o.terms[from].desk, feeless: true}
		if slices.ContainsFunc(from.of(o.tickets), wasSold) {
			x.bought.desk = o.terms[from].recorded()
		}
	}
	lacksID := func(t *ticket) bool { return to.layout.lookup(from.layout[t.place]) == nil }
	sameIDs := len(old) == len(from.of(before)) && !slices.ContainsFunc(old, lacksID) && property.OneIn(w, 3)
	for _, was := range old {
		key := was.id()
		t := &ticket{order: o, night: to, state: valid, arrived: true, place: to.layout.lookup(from.layout[was.place]), kind: was.kind, name: was.name}
		if sameIDs {
			x.r.EventIDs = w.nameNight(was)
		} else {
			if !was.place.isArea() && property.OneIn(w, 2) {
				key, x.r.EventIDs = from.layout[was.place], w.nameNight(was)
			}
			t.place = w.pickPlace(to)
			x.r.Seats[key] = to.layout[t.place]
		}
		if kind := w.pickKind(); kind != t.kind && property.OneIn(w, 4) {
			t.kind, x.r.TicketTypes[key] = kind, kind
		}
		x.why.add(!t.place.isArea() && countPlaces(append(to.of(before), x.next...))[t.place] > 0, "seat twice", errInvalid)
		x.price(was, t)
		x.next = append(x.next, t)
	}
	x.why = append(x.why, w.againstMove(&x.r, before, append(without(before, old), x.next...), to)...)
	x.why.add(from.series == "", "no series", errInvalid)
	x.why.add(slices.ContainsFunc(old, isInside), "inside", engine.ErrAlreadyCheckedIn)
	if slices.ContainsFunc(x.next, isInChannel) {
		x.r.Channel = property.Pick(w, fanClub, fanClub, "")
		x.why.add(x.r.Channel == "" && !slices.ContainsFunc(old, isInChannel), "channel", engine.ErrSeatsUnavailable)
	}
	if !x.r.Override {
		x.why = append(x.why, to.limits(o.holder, len(old))...)
	}
	return x
}

// price follows the table in docs/reference/nights.md.
func (x *exchange) price(old, t *ticket) {
	here, there, sale := x.from.prices.general(old), x.to.prices.of(t), x.terms[x.from]
	if old.arrived {
		sale = x.terms[x.night()]
	}
	switch t.price = there; {
	case x.imported:
		if t.keepDiscount(old); here == there {
			t.amount = old.amount
		}
		return
	case sale.share != nil && old.price-old.off < here:
		t.off = there - x.to.prices.divide(there*(old.price-old.off), here)
	case sale.share != nil:
		t.price += old.price - old.off - here
	case here == there:
		t.price, t.off = old.price, old.off
	case sale.voucher != nil && sale.voucher.percent > 0:
		t.off = sale.voucher.off(there, x.to.prices.currency)
	default:
		t.off = min(old.off, there)
	}
	t.amount = x.bought.withFees(t.price-t.off, t.kind).gross
}

func (w *world) noteExchange(x *exchange, b *engine.Booking) {
	o, before := x.order, x.with(valid)
	w.saw("exchange", o, x.old...)
	w.sawIf(o.ends[x.to] != "", "exchange for a night that was "+string(o.ends[x.to]))
	if o.terms[x.to] = x.bought; !slices.Contains(o.nights, x.to) {
		o.nights = append(o.nights, x.to)
	}
	end(x.old)
	if delete(o.ends, x.to); x.from.of(o.with(valid, listed)) == nil {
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
	w.warned(len(b.Warnings), w.broken(before, o.with(valid)), o)

	// The booking's amount loses the tax of the money that is transferred, and gains that of the new tickets.
	had, _ := o.worth(x.old)
	has, _ := o.worth(x.next)
	want := o.charged.plus(has).minus(had.share(min(had.gross, has.gross)))
	if o.charged = costOf(b.Tax, want.gross); !o.imported {
		near(o.charged, want, "the amount of", o.bookingID, "after an exchange")
	}
}

// exchangeSlowly lets something happen while the buyer is on the bank's site. A retry then tells how the exchange has ended.
func (w *world) exchangeSlowly(x *exchange) {
	x.r.PaymentMethod = sandbox
	w.log("begin to exchange", x.r)
	w.bank.redirects.Store(true)
	_, err := w.e.MoveBooking(staff, x.r)
	need(errors.Is(err, engine.ErrPaymentPending), "an exchange that waits for its buyer returns %v", err)
	aside := new(order)
	for _, t := range x.next {
		aside.tickets = append(aside.tickets, &ticket{order: aside, night: x.to, state: held, place: t.place, kind: t.kind})
	}
	noteTickets(aside.tickets)
	w.verify()
	w.interrupt(x, aside)

	w.log("the money arrives", x.bookingID)
	captured := w.bank.total().paid
	w.bank.redirects.Store(false)
	w.clock.Advance(time.Minute)
	enginetest.Drain(w.t, w.e)
	end(aside.tickets)
	x.why.add(x.to.cancelled || slices.ContainsFunc(x.old, isInside) || slices.ContainsFunc(x.old, is(ended)), "overtaken", engine.ErrBookingChanged)
	if b, ok := send(staff, w, "exchange", (*engine.Engine).MoveBooking, x.r, x.why); ok {
		w.noteExchange(x, &b)
	} else if w.bank.total().paid > captured { // otherwise it was voided
		x.payments = append(x.payments, &charge{method: sandbox, paid: x.due(), refunded: x.due()})
	}
}

// interrupt does something that concerns an exchange that is being paid. aside has the new places.
func (w *world) interrupt(x *exchange, aside *order) {
	what := property.Pick(w, "another exchange", "new prices", "reopen", "check-in", "cancelled night", "cancelled event")
	switch w.seen["pending exchange: "+what]++; what {
	case "another exchange":
		r := x.r
		r.IdempotencyKey = w.unique("key")
		send(staff, w, "exchange", (*engine.Engine).MoveBooking, r, reasons{{"payment open", engine.ErrPaymentOpen}})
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
		if n == x.to {
			end(aside.tickets)
		}
		w.cancelEvent(n)
	}
	w.catchUp()
}
