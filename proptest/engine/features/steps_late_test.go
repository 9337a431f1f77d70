package features

import (
	"errors"
	"slices"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/proptest/internal/property"
)

// payLate lets a hold expire while its buyer is on the bank's site, and changes the prices and the limits of its types meanwhile.
// The payment then buys the tickets on the hold's terms, or is returned.
func (w *world) payLate() {
	o := w.hold()
	if o == nil || o.due() == 0 || len(o.terms) > 1 && slices.ContainsFunc(o.tickets, isInChannel) {
		return
	}
	due := o.cost()
	w.expireWhilePaying(o)
	t := property.Pick(w, o.tickets...)
	t.night.prices = w.randomPrices()
	if t.kind != "" {
		w.limitType(t.night, t.kind)
	}
	w.sendSettings(t.night)
	why := w.unusableFor(o, anyTime)
	for _, n := range o.nights {
		tickets := n.of(o.tickets)
		why = slices.Concat(why, n.unavailable(tickets, nil, anyTime), n.limits(o.holder, len(tickets)))
		why.add(n.lacks(tickets, nil), "taken", engine.ErrSeatsUnavailable)
	}
	w.log("the money arrives", o.holdID)
	w.bank.redirects.Store(false)
	check(w.e.CancelPayment(staff, o.holdID)) // makes the engine look the payment up at once
	enginetest.Drain(w.t, w.e)
	paid := must(w.e.HoldByID(staff, o.holdID)).Payment
	if why != nil {
		same(paid.Status, engine.HoldPaymentReturned, "a late payment despite", why)
		w.seen["no late sale: "+why[0].name]++
		return
	}
	need(paid.BookingID != "", "the late payment of %s is %+v", o.holdID, paid)
	b := must(w.e.BookingByID(staff, paid.BookingID))
	o.holdID = b.HoldID
	o.hold = engine.HoldBooked
	o.charged = due
	o.pay(sandbox, due.gross)
	w.noteBooking(o, &b)
	w.saw("late sale", o, o.tickets...)
}

func (w *world) expireWhilePaying(o *order) {
	w.advance(o.expires.Sub(w.clock.Now()) - time.Second) // first, because the engine polls a pending payment
	w.log("begin to pay", o.holdID)
	w.bank.redirects.Store(true)
	_, err := w.e.Book(staff, engine.BookRequest{HoldID: o.holdID, PaymentMethod: sandbox})
	need(errors.Is(err, engine.ErrPaymentPending), "the payment of %s returns %v", o.holdID, err)
	for h := must(w.e.HoldByID(staff, o.holdID)); h.Status == engine.HoldPaying; h = must(w.e.HoldByID(staff, o.holdID)) {
		o.expires = h.ExpiresAt // a payment extends its hold
		w.clock.Advance(max(o.expires.Sub(w.clock.Now()), time.Second))
	}
	w.catchUp()
}
