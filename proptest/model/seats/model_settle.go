package seats

import (
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

func (m *Model) applyReport(now int64, c *shard.Settle, out *shard.Result) {
	k := m.checkout(c.Checkout)
	if k == nil {
		out.Err = shard.ErrUnknownCheckout
		return
	}
	if isBadSettle(c) {
		out.Err = inventory.ErrBadRequest
		return
	}

	e := m.event(k.Event, out)
	var ignored bool
	switch {
	case e.replay(now, &c.Key, out):
		ignored = true
	case k.otherPayment(c):
		out.Err = shard.ErrOtherPayment
		ignored = true
	default:
		if h := e.Find(k.Hold); k.State == shard.CheckoutPaying && h.isDue(now) {
			m.end(now, e, h, inventory.HoldExpired)
			m.endBundles(now)
		}
		m.changeCheckout(now, e, k, c)
	}
	out.Number = k.Booking
	out.Version = e.Version()
	out.Event = e.No
	out.Checkout = k.State
	if !ignored && e.refuseKey(&c.Key) == nil { // repeating it does no harm, so it needs no room for its key
		e.remember(now, &c.Key, out)
	}
}

// isBadSettle reports whether a report is invalid by itself. The payment's id must fit into a booking's "method:id".
func isBadSettle(c *shard.Settle) bool {
	paid := c.Word == shard.ReportAuthorized || c.Word == shard.ReportCaptured
	badWord := c.Word < shard.ReportAuthorized || c.Word > shard.ReportUncollected
	idMissing := paid && len(c.Payment) == 0
	idTooLong := len(c.Payment)+1+shard.MaxMethodLen > inventory.MaxPaymentLen
	badID := idMissing || idTooLong
	badNumbers := c.Amount < 0 || c.Step < 0
	return badWord || badID || badNumbers || len(c.Reason) > inventory.MaxReasonLen
}

// otherPayment reports whether the report is about another payment. A checkout that has no money yet accepts any.
func (k *ModelCheckout) otherPayment(c *shard.Settle) bool {
	switch k.State {
	case shard.CheckoutPaying, shard.CheckoutDeclined, shard.CheckoutFailed, shard.CheckoutVoided:
		return false
	}
	return len(c.Payment) > 0 && k.Payment != "" && k.Payment != string(c.Payment)
}

func (m *Model) changeCheckout(now int64, e *ModelEvent, k *ModelCheckout, c *shard.Settle) {
	switch c.Word {
	case shard.ReportAuthorized, shard.ReportCaptured:
		m.onPaid(now, e, k, c)
	case shard.ReportDeclined, shard.ReportFailed, shard.ReportVoided:
		m.onNotPaid(now, e, k, c)
	case shard.ReportRefunded:
		if k.State == shard.CheckoutUnwinding {
			m.finishReturn(now, k)
		} else if k.State == shard.CheckoutRefunding && c.Step == k.Returned {
			m.finishRefund(now, k)
		}
	case shard.ReportUncollected:
		if k.State == shard.CheckoutBooked {
			m.onUncollected(now, k, c)
		}
	}
}

func (m *Model) onPaid(now int64, e *ModelEvent, k *ModelCheckout, c *shard.Settle) {
	captured := c.Word == shard.ReportCaptured
	switch k.State {
	case shard.CheckoutPaying:
		h := e.Find(k.Hold)
		if k.amountMatches(c) {
			m.sellPaid(now, e, k, h, c)
			return
		}

		// A wrong amount buys nothing: the money is returned, and the hold is released.
		h.Paying = 0
		k.startReturn(c)
		m.end(now, e, h, inventory.HoldReleased)
		m.endBundles(now)
	case shard.CheckoutLapsed, shard.CheckoutDeclined:
		m.onLatePaid(now, e, k, c)
	case shard.CheckoutBooked:
		if captured {
			m.onCaptured(now, k)
		}
	case shard.CheckoutUnwinding:
		k.Payment = string(c.Payment)
		k.Taken = k.Taken || captured
	case shard.CheckoutFailed, shard.CheckoutVoided:
		m.returnUnwanted(now, k, c)
	case shard.CheckoutUncollected:
		if captured {
			m.returnUnwanted(now, k, c)
		}
	}
}

func (k *ModelCheckout) amountMatches(c *shard.Settle) bool {
	if k.Amount == 0 {
		return c.Amount == 0
	}
	return c.Amount == k.Amount && c.Currency == k.Currency
}

func (k *ModelCheckout) startReturn(c *shard.Settle) {
	k.unwind()
	k.Payment = string(c.Payment)
	k.Taken = c.Word == shard.ReportCaptured
}

// returnUnwanted returns money that arrives after its checkout has ended.
func (m *Model) returnUnwanted(now int64, k *ModelCheckout, c *shard.Settle) {
	k.startReturn(c)
	m.setMoney(now, k, inventory.ChangeCancelled, func(b *ModelBooking) { b.Money = inventory.MoneyReturning })
}

// onLatePaid handles money for a hold that has ended. A bundle's seats must have been claimed again first: the report has the new
// hold in Anew, or Gone.
func (m *Model) onLatePaid(now int64, e *ModelEvent, k *ModelCheckout, c *shard.Settle) {
	h := e.Find(k.Hold)
	switch {
	case !k.amountMatches(c) || h == nil:
		h = nil
	case h.Bundle == nil:
		h = m.grantAgain(now, e, k, h)
	case c.Gone:
		h = nil
	case c.Anew == 0: // the seats are not reserved again yet, so the checkout waits
		k.State = shard.CheckoutLapsed
		k.EndedAt = 0
		k.Payment = string(c.Payment)
		return
	default:
		h = m.replacement(now, h, e.Find(c.Anew))
	}
	k.Late = true
	if h == nil {
		k.startReturn(c)
		return
	}
	k.Reason = ""
	m.sellPaid(now, e, k, h, c)
}

// replacement returns newHold if it can be booked in place of the bundle old, or else nil.
func (m *Model) replacement(now int64, old, newHold *ModelHold) *ModelHold {
	if newHold == nil || newHold.Bundle == nil || !newHold.isShown() {
		return nil
	}
	if newHold.State != inventory.HoldHeld || newHold.isDue(now) || newHold.Paying != 0 {
		return nil
	}
	if newHold.Holder != old.Holder || old.Bundle.Forgotten || len(old.Bundle.Parts) != len(newHold.Bundle.Parts) {
		return nil
	}
	for i, p := range old.Bundle.Parts {
		q := newHold.Bundle.Parts[i]
		if p.Group != q.Group || p.Event != q.Event {
			return nil
		}
		if p.Hold != nil && !slices.Equal(p.Hold.Seats, q.Hold.Seats) { // only the seats of this group's holds are known here
			return nil
		}
	}
	return newHold
}

func (m *Model) grantAgain(now int64, e *ModelEvent, k *ModelCheckout, h *ModelHold) *ModelHold {
	if e.needsWholeEvent(h.Seats) {
		m.endDue(now, e)
	}
	if e.saleOver(now) || len(e.conflicts(now, h.Seats, k.Channel)) > 0 {
		return nil
	}
	if limit := e.Create.Rules.PerHolder; limit > 0 && e.holderSeats(h.Holder)+people(h.Seats) > limit {
		return nil
	}
	return m.grant(now, e, ModelHold{Seats: h.Seats, Holder: h.Holder, Lease: h.Lease})
}

func (m *Model) sellPaid(now int64, e *ModelEvent, k *ModelCheckout, h *ModelHold, c *shard.Settle) {
	k.Payment = string(c.Payment)
	book := shard.Book{Amount: k.Amount, Currency: k.Currency, Payment: []byte(k.Method + ":" + k.Payment), Parts: k.Parts}
	if len(k.Parts) > 0 {
		book.Amount = k.Parts[0]
	}
	key := k.Key
	h.Paying = 0
	k.Booking = m.sellAll(now, e, h, &book).Number
	kind, money := inventory.ChangeBooked, inventory.MoneyReserved
	if c.Word == shard.ReportCaptured {
		kind, money = inventory.ChangeCaptured, inventory.MoneyTaken
		k.finish(now, shard.CheckoutCaptured)
	} else {
		k.forget()
		k.State = shard.CheckoutBooked
		k.EndedAt = 0
	}
	m.setMoney(now, k, kind, func(b *ModelBooking) {
		b.Money = money
		b.Checkout = k.Number
	})

	// A retry of the Pay command now gets the booking as its result.
	answer := shard.Result{Now: now, Event: e.No, Number: k.Booking, Token: e.token(h.Number), Version: e.Version()}
	e.remember(now, &key, &answer)
}

func (m *Model) onCaptured(now int64, k *ModelCheckout) {
	money := inventory.MoneyTaken
	if k.Next > 0 {
		k.State = shard.CheckoutRefunding
		k.Refunding = k.Next
		k.Next = 0
		money = inventory.MoneyReturning
	} else {
		k.finish(now, shard.CheckoutCaptured)
	}
	m.setMoney(now, k, inventory.ChangeCaptured, func(b *ModelBooking) { b.Money = money })
}

// onNotPaid handles the report that no money is reserved. After the hold has expired, a decline or a failure is ignored if a
// payment is known, because the report is older than that payment.
func (m *Model) onNotPaid(now int64, e *ModelEvent, k *ModelCheckout, c *shard.Settle) {
	switch {
	case k.State == shard.CheckoutPaying && c.Word == shard.ReportDeclined:
		m.onDeclined(now, e, k, c)
	case k.State == shard.CheckoutPaying:
		h := e.Find(k.Hold)
		own := k.Own
		k.noteRefusal(c)
		k.finish(now, shard.CheckoutFailed)
		h.Paying = 0
		h.setEnd(own) // the hold loses the grace period of its payment
		if h.isDue(now) {
			m.end(now, e, h, inventory.HoldExpired)
			m.endBundles(now)
		}
	case k.State == shard.CheckoutBooked && c.Word == shard.ReportVoided:
		m.onUncollected(now, k, c)
	case k.State == shard.CheckoutLapsed:
		if k.Payment == "" || c.Word == shard.ReportVoided {
			m.onVoided(now, k, c)
		}
	case k.State == shard.CheckoutUnwinding && !k.Taken && c.Word == shard.ReportVoided:
		m.onVoided(now, k, c)
	}
}

func (m *Model) onVoided(now int64, k *ModelCheckout, c *shard.Settle) {
	why := k.Reason
	k.noteRefusal(c)
	if why != "" {
		k.Reason = why
	}
	k.finish(now, shard.CheckoutVoided)
	m.setMoney(now, k, inventory.ChangeRefunded, func(b *ModelBooking) { b.Money = inventory.MoneyReturned })
}

func (k *ModelCheckout) noteRefusal(c *shard.Settle) {
	k.Reason = string(c.Reason)
	if len(c.Payment) > 0 {
		k.Payment = string(c.Payment)
	}
}

func (m *Model) onDeclined(now int64, e *ModelEvent, k *ModelCheckout, c *shard.Settle) {
	h := e.Find(k.Hold)
	key := k.Key
	parts := k.Parts
	k.noteRefusal(c)
	k.finish(now, shard.CheckoutDeclined)
	k.Parts = parts // a late payment may still arrive
	h.Paying = 0
	m.end(now, e, h, inventory.HoldReleased)
	m.endBundles(now)

	// A retry of the Pay command now gets the decline, which a Count of 1 marks.
	answer := shard.Result{Now: now, Event: e.No, Count: 1}
	e.answerHold(h, 0, &answer)
	e.remember(now, &key, &answer)
}

func (m *Model) onUncollected(now int64, k *ModelCheckout, c *shard.Settle) {
	k.noteRefusal(c)
	k.finish(now, shard.CheckoutUncollected)
	m.cancelTogether(now, k.Event, k.Booking, inventory.ChangeUncollected, func(b *ModelBooking) { b.Money = inventory.MoneyUncollected })
}

func (m *Model) finishRefund(now int64, k *ModelCheckout) {
	k.Returned += k.Refunding
	k.Refunding = k.Next
	k.Next = 0
	money := inventory.MoneyReturning
	if k.Refunding == 0 {
		if m.Events[k.Event].Bookings[k.Booking-1].Cancelled {
			m.finishReturn(now, k)
			return
		}
		k.finish(now, shard.CheckoutCaptured)
		money = inventory.MoneyTaken
		if k.Returned == k.Amount {
			money = inventory.MoneyReturned
		}
	}
	m.setMoney(now, k, inventory.ChangeRefunded, func(b *ModelBooking) {
		b.Money = money
		b.Refunded = k.Returned
	})
}

func (m *Model) finishReturn(now int64, k *ModelCheckout) {
	k.Returned = k.Amount
	k.finish(now, shard.CheckoutRefunded)
	m.setMoney(now, k, inventory.ChangeRefunded, func(b *ModelBooking) {
		b.Money = inventory.MoneyReturned
		b.Refunded = b.Book.Amount
	})
}

func (m *Model) setMoney(now int64, k *ModelCheckout, kind inventory.ChangeKind, change func(*ModelBooking)) {
	if k.Booking == 0 {
		return
	}
	for _, b := range m.bookedTogether(m.Events[k.Event].Bookings[k.Booking-1]) {
		change(b)
		m.changed(now, b, kind)
	}
}

// endPayment ends a refund or a release of money that an operator has dealt with.
func (m *Model) endPayment(now int64, c *shard.EndPayment, out *shard.Result) {
	k := m.checkout(c.Checkout)
	badName := len(c.By) < 1 || len(c.By) > shard.MaxByLen
	badReason := len(c.Reason) < 1 || len(c.Reason) > inventory.MaxReasonLen
	switch {
	case k == nil:
		out.Err = shard.ErrUnknownCheckout
		return
	case c.Step < 0 || badName || badReason:
		out.Err = inventory.ErrBadRequest
		return
	}

	// The command applies only to the step that the operator has seen, and never to money that Usher still wants.
	before := *k
	moneyWanted := k.State == shard.CheckoutPaying || k.State == shard.CheckoutBooked
	applies := !moneyWanted && k.Busy() && k.Returned == c.Step
	switch {
	case moneyWanted:
		out.Err = shard.ErrMoneyWanted
	case !applies:
	case k.State == shard.CheckoutRefunding:
		m.finishRefund(now, k)
	case k.Taken:
		m.finishReturn(now, k)
	default:
		k.finish(now, shard.CheckoutVoided)
		m.setMoney(now, k, inventory.ChangeRefunded, func(b *ModelBooking) { b.Money = inventory.MoneyReturned })
	}
	e := m.Events[k.Event]
	out.Number = k.Booking
	out.Version = e.Version()
	out.Event = e.No
	out.Checkout = k.State
	if !applies {
		return
	}
	out.Count = 1
	m.Endings = append(m.Endings, shard.EndingInfo{
		Number: uint32(len(m.Endings) + 1), At: now, State: k.State, Event: k.Event, Hold: k.Hold, Booking: before.Booking, Try: k.Try, Step: before.Returned,
		Amount: before.amountOwed(), Currency: k.Currency, Method: k.Method, Payment: k.Payment, By: string(c.By), Reason: string(c.Reason),
	})
}

// amountOwed returns the amount to refund or release now. For an expired hold with an unknown payment it is 0.
func (k *ModelCheckout) amountOwed() int64 {
	if k.State == shard.CheckoutUnwinding {
		return k.Amount
	}
	return k.Refunding
}

func (m *Model) owedSince(k *ModelCheckout) int64 {
	if k.Booking == 0 {
		return k.Began
	}
	return m.Events[k.Event].Bookings[k.Booking-1].Last.At
}
