package shard

import "github.com/usherhq/usher/shard/inventory"

// The functions that apply provider reports; the table effects says which one applies when.

// sellPaid books the seats of a hold that was paid, or returns the money if the amount is wrong.
func (s *State) sellPaid(t *step) {
	if !t.matches() {
		t.notePayment()
		t.r.unwind(t.mismatch())
		s.putCheckout(t.n, t.r)
		s.endHold(t, inventory.HoldReleased)
		return
	}
	s.bookPaid(t, t.r.hold)
}

// bookPaid turns a hold into the checkout's booking.
func (s *State) bookPaid(t *step, hold uint32) {
	r := &t.r
	t.notePayment()
	b := r.book(hold, append(append(append(make([]byte, 0, 96), r.method...), ':'), r.payment...))
	key := r.pending.answerKey()
	e := s.own(r.event)
	r.booking = s.sell(t.now, e, hold, b.sale())
	s.sellRest(t.now, e, b)
	kind, money := inventory.ChangeBooked, inventory.MoneyReserved
	if r.taken {
		kind, money = inventory.ChangeCaptured, inventory.MoneyTaken
		r.finish(t.now, CheckoutCaptured)
	} else {
		r.state, r.pending, r.endedAt = CheckoutBooked, nil, 0
	}
	s.putCheckout(t.n, *r)
	s.noteChangeAll(t.now, e, r.booking, kind, func(b *inventory.Booking) { b.Money, b.Checkout = money, t.n })
	var answer inventory.Outcome
	e.AnswerBooking(r.booking, &answer)
	e.Remember(t.now, &key, &answer) // also if the idempotency table is full: paid seats are never refused
}

// answerKey returns the key under which the event remembers the answer.
func (p *pendingPayment) answerKey() inventory.Key {
	if p == nil {
		return inventory.Key{}
	}
	return p.key
}

// book returns the Book command for the sale. With parts, Amount is the first part, which is the home's.
func (r *checkout) book(hold uint32, payment []byte) *Book {
	b := &Book{Event: r.event, Hold: hold, Amount: r.amount, Currency: r.currency, Payment: payment}
	if r.pending != nil && len(r.pending.parts) > 0 {
		b.Parts, b.Amount = r.pending.parts, r.pending.parts[0]
	}
	return b
}

// endHold ends the hold of a checkout that is no longer paying.
func (s *State) endHold(t *step, end inventory.HoldState) {
	e := s.own(t.r.event)
	e.EndHold(t.now, t.r.hold, end)
	s.endDependents(t.now, e)
}

// releaseDeclined releases the hold after the provider has declined the payment.
func (s *State) releaseDeclined(t *step) {
	key, ends, parts := t.r.pending.key, t.r.pending.ends, t.r.pending.parts
	t.noteRefusal()
	t.r.finish(t.now, CheckoutDeclined)
	if len(parts) > 0 {
		t.r.pending = &pendingPayment{ends: ends, parts: parts}
	}
	s.putCheckout(t.n, t.r)
	s.endHold(t, inventory.HoldReleased)
	var answer inventory.Outcome
	e := s.own(t.r.event)
	e.AnswerHold(t.r.hold, 0, &answer)
	answer.Count = 1
	e.Remember(t.now, &key, &answer)
}

// noteRefusal records the provider's reason and payment id.
func (t *step) noteRefusal() {
	t.r.reason = string(t.settle.Reason)
	if len(t.settle.Payment) > 0 {
		t.r.payment = string(t.settle.Payment)
	}
}

// keepHold restores the hold's old expiry after a payment has failed.
func (s *State) keepHold(t *step) {
	ends := t.r.pending.ends
	t.noteRefusal()
	t.r.finish(t.now, CheckoutFailed)
	s.putCheckout(t.n, t.r)
	s.restoreExpiry(t.now, s.own(t.r.event), t.r.hold, ends)
}

// noteCaptured records that the money was captured, and starts the refund that was waiting for this, if any.
func (s *State) noteCaptured(t *step) {
	r, money := &t.r, inventory.MoneyTaken
	if back := r.next; back > 0 {
		r.state, r.refunding, r.next, money = CheckoutRefunding, back, 0, inventory.MoneyReturning
	} else {
		r.finish(t.now, CheckoutCaptured)
	}
	s.putCheckout(t.n, *r)
	s.setMoney(t, inventory.ChangeCaptured, func(b *inventory.Booking) { b.Money = money })
}

// cancelUncollected cancels the booking because its money cannot be captured.
func (s *State) cancelUncollected(t *step) {
	t.noteRefusal()
	t.r.finish(t.now, CheckoutUncollected)
	s.putCheckout(t.n, t.r)
	e := s.own(t.r.event)
	for _, p := range s.bookedTogether(e, t.r.booking) {
		s.own(p.Event).Amend(p.Booking, func(b *inventory.Booking) { b.Money = inventory.MoneyUncollected })
	}
	s.cancelWithBundle(t.now, e, t.r.booking, inventory.ChangeUncollected)
}

// finishVoided ends a checkout that has no money left to return.
func (s *State) finishVoided(t *step) {
	if t.r.taken {
		return // captured money must be refunded, not voided
	}
	reason := t.r.reason
	t.noteRefusal()
	if reason != "" {
		t.r.reason = reason
	}
	t.r.finish(t.now, CheckoutVoided)
	s.putCheckout(t.n, t.r)
	s.setMoney(t, inventory.ChangeRefunded, func(b *inventory.Booking) { b.Money = inventory.MoneyReturned })
}

// finishUnpaid ends a lapsed checkout, unless money has arrived since. The report is then outdated, and the
// checkout's driver is trying to reserve the seats again.
func (s *State) finishUnpaid(t *step) {
	if t.r.payment == "" {
		s.finishVoided(t)
	}
}

// noteOwed records that money which must be returned was reserved or captured.
func (s *State) noteOwed(t *step) {
	taken := t.r.taken || t.settle.Word == ReportCaptured
	if t.r.taken == taken && t.r.payment == string(t.settle.Payment) {
		return
	}
	t.r.payment, t.r.taken = string(t.settle.Payment), taken
	s.putCheckout(t.n, t.r)
}

// returnUnwanted starts to return money that arrived after the checkout had ended.
func (s *State) returnUnwanted(t *step) {
	t.notePayment()
	t.r.unwind("paid after it was given up")
	s.putCheckout(t.n, t.r)
	s.setMoney(t, inventory.ChangeCancelled, func(b *inventory.Booking) { b.Money = inventory.MoneyReturning })
}

// finishRefunded ends a checkout whose money was refunded completely.
func (s *State) finishRefunded(t *step) {
	t.r.returned = t.r.amount
	t.r.finish(t.now, CheckoutRefunded)
	s.putCheckout(t.n, t.r)
	s.setMoney(t, inventory.ChangeRefunded, func(b *inventory.Booking) { b.Money, b.Refunded = inventory.MoneyReturned, b.Amount })
}

// noteRefund records a finished refund and starts the next one, if any. It ignores reports about earlier
// refunds.
func (s *State) noteRefund(t *step) {
	r := &t.r
	if t.settle.Step != r.returned {
		return
	}
	r.returned, r.refunding, r.next = r.returned+r.refunding, r.next, 0
	money := inventory.MoneyTaken
	switch {
	case r.refunding > 0:
		money = inventory.MoneyReturning
	case !s.isStillBooked(r):
		s.finishRefunded(t)
		return
	default:
		if r.returned == r.amount {
			money = inventory.MoneyReturned
		}
		r.finish(t.now, CheckoutCaptured)
	}
	s.putCheckout(t.n, *r)
	s.setMoney(t, inventory.ChangeRefunded, func(b *inventory.Booking) { b.Money, b.Refunded = money, r.returned })
}

// isStillBooked reports whether the checkout's booking has not been cancelled.
func (s *State) isStillBooked(r *checkout) bool {
	return s.at(r.event).Booking(r.booking).State == inventory.BookingBooked
}

// setMoney changes the money fields of the checkout's bookings, if it has any.
func (s *State) setMoney(t *step, kind inventory.ChangeKind, change func(*inventory.Booking)) {
	if t.r.booking == 0 {
		return
	}
	s.noteChangeAll(t.now, s.own(t.r.event), t.r.booking, kind, change)
	if lead := s.PaidFor(t.r.event, t.r.booking); lead != 0 && kind == inventory.ChangeRefunded {
		s.noteChange(t.now, s.own(t.r.event), lead, kind, nil)
	}
}
