package shard

import (
	"strings"

	"github.com/usherhq/usher/shard/inventory"
)

func (s *State) sellPaid(t *transition) {
	if !t.matches() {
		t.notePayment()
		t.checkout.unwind(t.mismatch())
		s.putCheckout(t.number, t.checkout)
		s.endHold(t, inventory.HoldReleased)
		return
	}
	s.bookPaid(t, t.checkout.hold)
}

func (s *State) bookPaid(t *transition, hold uint32) {
	paid := &t.checkout
	t.notePayment()

	payment := append(make([]byte, 0, 96), paid.method...)
	payment = append(payment, ':')
	payment = append(payment, paid.payment...)
	booking := paid.book(hold, payment)
	key := paid.pending.requestKey()
	e := s.own(paid.event)
	kind, money := inventory.ChangeBooked, inventory.MoneyReserved
	if paid.taken {
		kind, money = inventory.ChangeCaptured, inventory.MoneyTaken
	}
	paid.booking = s.book(t.now, e, booking, s.bookingFees(e, booking), kind, func(b *inventory.Booking) {
		b.Money = money
		b.Checkout = t.number
	})

	if paid.taken {
		paid.finish(t.now, CheckoutCaptured)
	} else {
		paid.state = CheckoutBooked
		paid.pending = nil
		paid.endedAt = 0
	}
	s.putCheckout(t.number, *paid)

	var answer inventory.Outcome
	e.AnswerBooking(paid.booking, &answer)
	e.Remember(t.now, &key, &answer) // also if the idempotency table is full: paid seats are never refused
}

// bookingFees returns the fees of the whole booking, or 0. They follow the prices of a bundle's holds in c.Parts.
func (s *State) bookingFees(e *inventory.Event, c *Book) int64 {
	if last := len(c.Parts) - 1; last > 1 {
		h, _ := e.Hold(c.Hold)
		if r := s.bundles.Get(h.Bundle()); r != nil && len(r.parts) == last {
			return c.Parts[last]
		}
	}
	return 0
}

func (p *pendingPayment) requestKey() inventory.Key {
	if p == nil {
		return inventory.Key{}
	}
	return p.key
}

// book returns the sale. For a bundle, its Amount is the price of the first hold.
func (r *checkout) book(hold uint32, payment []byte) *Book {
	b := &Book{Event: r.event, Hold: hold, Amount: r.amount, Currency: r.currency, Payment: payment}
	if r.pending != nil && len(r.pending.parts) > 0 {
		b.Parts = r.pending.parts
		b.Amount = r.pending.parts[0]
	}
	return b
}

// endHold ends the hold of a checkout that is no longer paying.
func (s *State) endHold(t *transition, end inventory.HoldState) {
	e := s.own(t.checkout.event)
	e.EndHold(t.now, t.checkout.hold, end)
	s.endDependents(t.now, e)
}

func (s *State) releaseDeclined(t *transition) {
	// A declined card must not cost a subscriber their renewal, so the payment counts as failed.
	if h, _ := s.at(t.checkout.event).Hold(t.checkout.hold); h.Renewal() {
		kept := *t.settle
		shortened := kept.Reason[:min(len(kept.Reason), inventory.MaxReasonLen-len(KeptDecline))]
		kept.Reason = []byte(KeptDecline + strings.ToValidUTF8(string(shortened), ""))
		t.settle = &kept
		s.keepHold(t)
		return
	}

	// Keep the prices of a bundle's holds, because the payment may still succeed late.
	key := t.checkout.pending.key
	ends := t.checkout.pending.ends
	parts := t.checkout.pending.parts
	t.noteRefusal()
	t.checkout.finish(t.now, CheckoutDeclined)
	if len(parts) > 0 {
		t.checkout.pending = &pendingPayment{ends: ends, parts: parts}
	}
	s.putCheckout(t.number, t.checkout)
	s.endHold(t, inventory.HoldReleased)

	var answer inventory.Outcome
	e := s.own(t.checkout.event)
	e.AnswerHold(t.checkout.hold, 0, &answer)
	answer.Count = 1
	if key.Mark() != 0 && e.RefuseKey(&key) != nil {
		// A guest's network may store only a limited number of keys. A retry then finds the hold released.
		return
	}
	e.Remember(t.now, &key, &answer)
}

func (t *transition) noteRefusal() {
	t.checkout.reason = string(t.settle.Reason)
	if len(t.settle.Payment) > 0 {
		t.checkout.payment = string(t.settle.Payment)
	}
}

func (s *State) keepHold(t *transition) {
	key, ends := t.checkout.pending.key, t.checkout.pending.ends
	t.noteRefusal()
	t.checkout.finish(t.now, CheckoutFailed)
	if s.version >= KeptDeclineVersion && t.checkout.isKeptDecline() && !key.IsZero() {
		t.checkout.pending = &pendingPayment{key: key} // lets a retry of the request get the same decline
	}
	s.putCheckout(t.number, t.checkout)
	s.restoreExpiry(t.now, s.own(t.checkout.event), t.checkout.hold, ends)
}

func (s *State) noteCaptured(t *transition) {
	r := &t.checkout
	money := inventory.MoneyTaken
	if back := r.next; back > 0 {
		r.state = CheckoutRefunding
		r.refunding = back
		r.next = 0
		money = inventory.MoneyReturning
	} else {
		r.finish(t.now, CheckoutCaptured)
	}
	s.putCheckout(t.number, *r)
	s.setMoney(t, inventory.ChangeCaptured, func(b *inventory.Booking) { b.Money = money })
}

func (s *State) cancelUncollected(t *transition) {
	t.noteRefusal()
	t.checkout.finish(t.now, CheckoutUncollected)
	s.putCheckout(t.number, t.checkout)
	e := s.own(t.checkout.event)
	if !s.isStillBooked(&t.checkout) { // it was cancelled, and some of its money was to be kept
		s.setMoney(t, inventory.ChangeUncollected, func(b *inventory.Booking) { b.Money = inventory.MoneyUncollected })
		return
	}
	for _, p := range s.bookedTogether(e, t.checkout.booking) {
		s.own(p.Event).Amend(p.Booking, func(b *inventory.Booking) { b.Money = inventory.MoneyUncollected })
	}
	s.cancelWithBundle(t.now, e, t.checkout.booking, inventory.ChangeUncollected)
}

func (s *State) finishVoided(t *transition) {
	if t.checkout.taken {
		return // captured money must be refunded, not voided
	}
	reason := t.checkout.reason
	t.noteRefusal()
	if reason != "" {
		t.checkout.reason = reason
	}
	t.checkout.finish(t.now, CheckoutVoided)
	s.putCheckout(t.number, t.checkout)
	s.setMoney(t, inventory.ChangeRefunded, func(b *inventory.Booking) { b.Money = inventory.MoneyReturned })
}

// finishUnpaid ends an expired checkout after a decline or a failure. It ignores the report as outdated if the checkout has a
// payment ID: money has arrived, and the leader is trying to reserve the seats again.
func (s *State) finishUnpaid(t *transition) {
	if t.checkout.payment == "" {
		s.finishVoided(t)
	}
}

func (s *State) noteOwed(t *transition) {
	taken := t.checkout.taken || t.settle.Word == ReportCaptured
	if t.checkout.taken == taken && t.checkout.payment == string(t.settle.Payment) {
		return
	}
	t.checkout.payment = string(t.settle.Payment)
	t.checkout.taken = taken
	s.putCheckout(t.number, t.checkout)
}

func (s *State) returnUnwanted(t *transition) {
	t.notePayment()
	t.checkout.unwind("paid after it was given up")
	s.putCheckout(t.number, t.checkout)
	s.setMoney(t, inventory.ChangeCancelled, func(b *inventory.Booking) { b.Money = inventory.MoneyReturning })
}

// finishRefunded ends a checkout that is fully refunded. Money that a chargeback has covered does not count as refunded.
func (s *State) finishRefunded(t *transition) {
	t.checkout.returned = max(t.checkout.returned, t.checkout.amount-s.disputes.Totals(t.checkout.disputeKey()).Covered)
	t.checkout.finish(t.now, CheckoutRefunded)
	s.putCheckout(t.number, t.checkout)
	s.setRefunded(t, inventory.MoneyReturned)
}

// noteRefund records a finished refund and starts the next. The checkout ends as CheckoutRefunded only if its booking is
// cancelled and nothing is kept. Otherwise it returns to CheckoutCaptured, from which further refunds can start.
func (s *State) noteRefund(t *transition) {
	r := &t.checkout
	if t.settle.Step != r.returned {
		return
	}
	r.returned += r.refunding
	r.refunding = r.next
	r.next = 0

	// Before TicketsVersion, every cancellation refunded everything.
	keepsNothing := r.returned == r.amount || s.version < TicketsVersion
	money := inventory.MoneyTaken
	switch {
	case r.refunding > 0:
		money = inventory.MoneyReturning
	case !s.isStillBooked(r) && keepsNothing:
		s.finishRefunded(t)
		return
	default:
		if r.returned == r.amount {
			money = inventory.MoneyReturned
		}
		r.finish(t.now, CheckoutCaptured)
	}
	s.putCheckout(t.number, *r)
	s.setRefunded(t, money)
}

func (s *State) markRefund(t *transition) {
	refused := t.settle.Word == ReportRefundRefused
	if t.settle.Step != t.checkout.returned || t.checkout.refused == refused {
		return
	}
	t.checkout.refused = refused
	s.putCheckout(t.number, t.checkout)
	if refused && t.checkout.booking != 0 && s.version >= RefundMailVersion {
		s.NoteChange(t.now, t.checkout.event, s.shownBooking(t.checkout.disputeKey()), inventory.ChangeDetails)
	}
}

func (s *State) isStillBooked(r *checkout) bool {
	return s.at(r.event).Booking(r.booking).State == inventory.BookingBooked
}

// setMoney changes and publishes the booking records that the checkout has paid for, if any.
func (s *State) setMoney(t *transition, kind inventory.ChangeKind, change func(*inventory.Booking)) {
	if t.checkout.booking == 0 {
		return
	}
	s.noteChangeAll(t.now, s.own(t.checkout.event), t.checkout.booking, kind, change)
	if paidFor := s.PaidFor(t.checkout.event, t.checkout.booking); paidFor != 0 && kind == inventory.ChangeRefunded {
		s.noteChange(t.now, s.own(t.checkout.event), paidFor, kind, nil)
	}
}
