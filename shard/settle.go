package shard

import (
	"fmt"
	"strings"

	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
)

// This file is the state machine of a checkout, the record of one attempt to pay for a hold. The leader calls the payment provider
// or gets its webhooks, and logs each outcome as a Settle command. The table effects then picks a transition by the checkout's state
// and the provider's report. A checkout "unwinds" when its money is unwanted, and must be voided or refunded.

// Report is what a provider reports about a payment.
type Report uint8

// The reports of a provider. Numbers are in logs: they never change.
const (
	ReportAuthorized  Report = 1 // the money is reserved
	ReportCaptured    Report = 2 // the money was captured
	ReportDeclined    Report = 3 // the provider refused; no money is reserved
	ReportFailed      Report = 4 // no money is or will be reserved under this key; the buyer may try again
	ReportVoided      Report = 5 // no money is or will be reserved, and none was captured
	ReportRefunded    Report = 6 // the refund is complete
	ReportUncollected Report = 7 // the reserved money can no longer be captured
	ReportCovered     Report = 8 // the refund was not made, and a lost dispute can replace it; Amount is Disputes.Covered until now

	ReportRefundRefused  Report = 9  // the provider keeps refusing the refund, or the refund has failed
	ReportRefundAccepted Report = 10 // a refund that was refused is on its way after all

	lastReport = ReportRefundAccepted
)

// Settle applies a provider's report to a checkout. Reports may arrive twice, late or out of order. Word, Anew and Gone
// keep their names, because users of engine/saga see them in Verdict.Settle.
type Settle struct {
	Checkout uint32
	Word     Report  // what the provider reports
	Payment  []byte  // the provider's id of the payment; required for ReportAuthorized and ReportCaptured
	Amount   int64   // of ReportAuthorized and ReportCaptured
	Currency [3]byte // of Amount; zero if there is no amount
	Step     int64   // of the reports about a refund: CheckoutInfo.Returned when the refund was requested
	Reason   []byte  // of a refusal: human-readable text, ≤ MaxReasonLen
	// Anew and Gone are for money that arrives after the holds of several events have ended. The seats must then be reserved again
	// before they can be sold. Anew is the new hold on all of them; Gone means that some are taken. With neither, the checkout waits
	// as CheckoutLapsed.
	Anew uint32
	Gone bool
	Key  inventory.Key // of the provider's webhook, so that each delivery counts once; zero for other reports
}

var opSettle = opcode.Define[Settle](opcode.Op{Number: 29, Since: 4})

func (*Settle) Op() *opcode.Op { return opSettle }
func (c *Settle) Reset()       { *c = Settle{} }

// MinVersion implements [opcode.Versioned].
func (c *Settle) MinVersion() uint32 {
	switch c.Word {
	case ReportCovered:
		return TicketsVersion
	case ReportRefundRefused, ReportRefundAccepted:
		return RefusedRefundVersion
	}
	return opSettle.Since
}

func (c *Settle) Fields(f *fields.Fields) {
	fields.Fixed32(f, &c.Checkout)
	fields.Fixed8(f, &c.Word)
	fields.Blob(f, fields.Len8, &c.Payment, inventory.MaxPaymentLen)
	fields.Fixed64(f, &c.Amount)
	f.Array(c.Currency[:])
	fields.Fixed64(f, &c.Step)
	fields.Blob(f, fields.Len8, &c.Reason, inventory.MaxReasonLen)
	fields.Fixed32(f, &c.Anew)
	f.Flags(&c.Gone)
	keyField(f, &c.Key)
	f.Require(ReportAuthorized <= c.Word && c.Word <= lastReport, "the provider's report is unknown")
}

// step is one provider report for one checkout.
type step struct {
	now    int64
	n      uint32   // the checkout's number
	r      checkout // a copy of the checkout; putCheckout stores it
	settle *Settle
}

// effects maps a checkout's state and a provider's report to the function that applies the report. Without a function, the report
// changes nothing. docs/internals/architecture.md has a diagram.
var effects = [CheckoutUncollected + 1][lastReport + 1]func(*State, *step){
	CheckoutPaying: {
		ReportAuthorized: (*State).sellPaid, ReportCaptured: (*State).sellPaid,
		ReportDeclined: (*State).releaseDeclined, ReportFailed: (*State).keepHold, ReportVoided: (*State).keepHold,
	},
	CheckoutBooked: {
		ReportCaptured: (*State).noteCaptured, ReportVoided: (*State).cancelUncollected, ReportUncollected: (*State).cancelUncollected,
	},
	CheckoutLapsed: {
		ReportAuthorized: (*State).sellLate, ReportCaptured: (*State).sellLate,
		ReportDeclined: (*State).finishUnpaid, ReportFailed: (*State).finishUnpaid, ReportVoided: (*State).finishVoided,
	},
	// ReportDeclined and ReportFailed are outdated here: the buyer may have paid since.
	CheckoutUnwinding: {
		ReportAuthorized: (*State).noteOwed, ReportCaptured: (*State).noteOwed, ReportRefunded: (*State).finishRefunded,
		ReportVoided: (*State).finishVoided, ReportCovered: (*State).coverRefund,
		ReportRefundRefused: (*State).markRefund, ReportRefundAccepted: (*State).markRefund,
	},
	CheckoutDeclined: {ReportAuthorized: (*State).sellLate, ReportCaptured: (*State).sellLate},
	CheckoutFailed:   {ReportAuthorized: (*State).returnUnwanted, ReportCaptured: (*State).returnUnwanted},
	CheckoutVoided:   {ReportAuthorized: (*State).returnUnwanted, ReportCaptured: (*State).returnUnwanted},
	CheckoutRefunding: {
		ReportRefunded: (*State).noteRefund, ReportCovered: (*State).coverRefund,
		ReportRefundRefused: (*State).markRefund, ReportRefundAccepted: (*State).markRefund,
	},
	// The money was captured after the booking had been cancelled for lack of it, so the seats are gone.
	CheckoutUncollected: {ReportCaptured: (*State).returnUnwanted},
}

// apply applies a provider's report. out.Checkout is the checkout's new state, out.Number its booking if it
// has one. The error is ErrOtherPayment if the report is about a payment that is not the checkout's.
func (c *Settle) apply(s *State, now int64, out *Result) {
	out.Reset(now)
	r := s.checkouts.Get(c.Checkout)
	switch {
	case r == nil || s.Deleted(r.event):
		out.Err = ErrUnknownCheckout
		return
	case !c.valid():
		out.Err = inventory.ErrBadRequest
		return
	}
	e := s.at(r.event)
	out.Event = e.No()
	out.Version = e.Version()
	if e.Replay(now, &c.Key, &out.Outcome) {
		s.writeSettleResult(c.Checkout, out)
		return
	}
	if r.isOtherPayment(c.Payment) {
		out.Err = ErrOtherPayment
		s.writeSettleResult(c.Checkout, out)
		return
	}
	s.applyReport(now, c)
	s.writeSettleResult(c.Checkout, out)
	// A report may safely arrive twice, so a full idempotency table is no reason to refuse it.
	e = s.at(e.No())
	if !c.Key.IsZero() && e.RefuseKey(&c.Key) == nil {
		s.own(e.No()).Remember(now, &c.Key, &out.Outcome)
	}
}

func (c *Settle) valid() bool {
	money := c.Word == ReportAuthorized || c.Word == ReportCaptured
	return c.Word >= ReportAuthorized && c.Word <= lastReport && len(c.Payment) <= MaxPaymentIDLen &&
		(len(c.Payment) > 0 || !money) && c.Amount >= 0 && c.Step >= 0 && len(c.Reason) <= inventory.MaxReasonLen
}

// isOtherPayment reports whether the checkout is already tied to a payment with another ID.
func (r *checkout) isOtherPayment(payment []byte) bool {
	switch r.state {
	case CheckoutLapsed, CheckoutBooked, CheckoutCaptured, CheckoutUnwinding, CheckoutRefunding, CheckoutRefunded, CheckoutUncollected:
		return len(payment) > 0 && r.payment != "" && string(payment) != r.payment
	}
	return false
}

// applyReport applies the report. A hold that has expired ends first.
func (s *State) applyReport(now int64, c *Settle) {
	if r := s.checkouts.Get(c.Checkout); r.state == CheckoutPaying && r.until <= now {
		e := s.own(r.event)
		e.EndHold(now, r.hold, inventory.HoldExpired)
		s.endDependents(now, e)
	}
	t := &s.checkouts.step
	*t = step{now: now, n: c.Checkout, r: *s.checkouts.Get(c.Checkout), settle: c}
	if do := effects[t.r.state][c.Word]; do != nil {
		do(s, t)
	}
	*t = step{} // keep no reference to the command, which points into its log entry
}

func (s *State) writeSettleResult(n uint32, out *Result) {
	r := s.checkouts.Get(n)
	e := s.at(r.event)
	out.Event = e.No()
	out.Number = r.booking
	out.Version = e.Version()
	out.Checkout = r.state
}

// matches reports whether the provider's amount and currency are those asked for. An amount of 0 needs no
// currency.
func (t *step) matches() bool {
	return t.settle.Amount == t.r.amount && (t.r.amount == 0 || t.settle.Currency == t.r.currency)
}

// notePayment records the payment's id, and whether its money was captured.
func (t *step) notePayment() {
	t.r.payment = string(t.settle.Payment)
	t.r.taken = t.settle.Word == ReportCaptured
}

func (t *step) mismatch() string {
	return fmt.Sprintf("%d %s were asked for, %d %s paid", t.r.amount, currencyText(t.r.currency), t.settle.Amount, currencyText(t.settle.Currency))
}

// currencyText returns the currency in printable form, whatever bytes the provider sent.
func currencyText(c [3]byte) string {
	if c == [3]byte{} {
		return "without a currency"
	}
	return fmt.Sprintf("%q", c[:])
}

// The functions that apply provider reports; the table effects says which one applies when.

// sellPaid books the seats of a hold that was paid, or refunds the payment if the amount is wrong.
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

	// Sell the hold and the rest of its bundle. The booking stores its payment as "provider:id".
	b := r.book(hold, append(append(append(make([]byte, 0, 96), r.method...), ':'), r.payment...))
	key := r.pending.rememberResult()
	e := s.own(r.event)
	fees := s.bookingFees(e, b)
	b.Amount += fees
	r.booking = s.sell(t.now, e, hold, b.sale())
	s.sellRest(t.now, e, b)

	// Advance the checkout, and publish the booking in the feed.
	kind, money := inventory.ChangeBooked, inventory.MoneyReserved
	if r.taken {
		kind, money = inventory.ChangeCaptured, inventory.MoneyTaken
		r.finish(t.now, CheckoutCaptured)
	} else {
		r.state = CheckoutBooked
		r.pending = nil
		r.endedAt = 0
	}
	s.putCheckout(t.n, *r)
	s.noteChangeAll(t.now, e, r.booking, kind, func(b *inventory.Booking) {
		b.Money = money
		b.Checkout = t.n
	})

	// Fees for the booking as a whole are stored in its bundle, which must be split for that.
	if fees > 0 {
		s.SplitBooking(r.event, r.booking)
		s.changeBundle(e.Booking(r.booking).Bundle, func(r *bundle) { r.split.Fees = fees })
	}

	// Remember the booking as the result of the buyer's request.
	var answer inventory.Outcome
	e.AnswerBooking(r.booking, &answer)
	e.Remember(t.now, &key, &answer) // also if the idempotency table is full: paid seats are never refused
}

// bookingFees returns the fees for the booking as a whole, or 0. Pay.Parts lists them after the prices of the bundle's holds.
func (s *State) bookingFees(e *inventory.Event, c *Book) int64 {
	if last := len(c.Parts) - 1; last > 1 {
		h, _ := e.Hold(c.Hold)
		if r := s.bundles.Get(h.Bundle()); r != nil && len(r.parts) == last {
			return c.Parts[last]
		}
	}
	return 0
}

// rememberResult returns the key under which the event remembers the result.
func (p *pendingPayment) rememberResult() inventory.Key {
	if p == nil {
		return inventory.Key{}
	}
	return p.key
}

// book returns the Book command for the sale. For holds of several events, its Amount is the price of the first hold.
func (r *checkout) book(hold uint32, payment []byte) *Book {
	b := &Book{Event: r.event, Hold: hold, Amount: r.amount, Currency: r.currency, Payment: payment}
	if r.pending != nil && len(r.pending.parts) > 0 {
		b.Parts = r.pending.parts
		b.Amount = r.pending.parts[0]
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
	if h, _ := s.at(t.r.event).Hold(t.r.hold); h.Renewal() { // a declined card must not cost a subscriber the seats
		kept := *t.settle
		kept.Reason = []byte(KeptDecline + strings.ToValidUTF8(string(kept.Reason[:min(len(kept.Reason), inventory.MaxReasonLen-len(KeptDecline))]), ""))
		t.settle = &kept
		s.keepHold(t)
		return
	}

	// Finish the checkout. It keeps the prices of its parts, because the payment may still succeed late.
	key := t.r.pending.key
	ends := t.r.pending.ends
	parts := t.r.pending.parts
	t.noteRefusal()
	t.r.finish(t.now, CheckoutDeclined)
	if len(parts) > 0 {
		t.r.pending = &pendingPayment{ends: ends, parts: parts}
	}
	s.putCheckout(t.n, t.r)
	s.endHold(t, inventory.HoldReleased)

	// Remember the decline as the result of the buyer's request.
	var answer inventory.Outcome
	e := s.own(t.r.event)
	e.AnswerHold(t.r.hold, 0, &answer)
	answer.Count = 1 // see Result.Declined
	if key.Mark() != 0 && e.RefuseKey(&key) != nil {
		return // declined payments must not take guests past their share. A retry then finds the hold released
	}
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
	key, ends := t.r.pending.key, t.r.pending.ends
	t.noteRefusal()
	t.r.finish(t.now, CheckoutFailed)
	if s.version >= KeptDeclineVersion && t.r.isKeptDecline() && !key.IsZero() {
		t.r.pending = &pendingPayment{key: key} // for replayKeptDecline
	}
	s.putCheckout(t.n, t.r)
	s.restoreExpiry(t.now, s.own(t.r.event), t.r.hold, ends)
}

// noteCaptured records that the money was captured, and starts the refund that was waiting for this, if any.
func (s *State) noteCaptured(t *step) {
	r := &t.r
	money := inventory.MoneyTaken
	if back := r.next; back > 0 {
		r.state = CheckoutRefunding
		r.refunding = back
		r.next = 0
		money = inventory.MoneyReturning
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
	if !s.isStillBooked(&t.r) { // it was cancelled, and some of its money was to be kept
		s.setMoney(t, inventory.ChangeUncollected, func(b *inventory.Booking) { b.Money = inventory.MoneyUncollected })
		return
	}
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

// finishUnpaid ends an expired checkout, unless money has arrived since. The report is then outdated, and the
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
	t.r.payment = string(t.settle.Payment)
	t.r.taken = taken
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
	t.r.returned = max(t.r.returned, t.r.amount-s.disputes.Totals(t.r.disputeKey()).Covered)
	t.r.finish(t.now, CheckoutRefunded)
	s.putCheckout(t.n, t.r)
	s.setRefunded(t, inventory.MoneyReturned)
}

// noteRefund records a finished refund and starts the next one, if any. It ignores reports about earlier
// refunds.
func (s *State) noteRefund(t *step) {
	r := &t.r
	if t.settle.Step != r.returned {
		return
	}
	r.returned += r.refunding
	r.refunding = r.next
	r.next = 0
	money := inventory.MoneyTaken
	switch {
	case r.refunding > 0:
		money = inventory.MoneyReturning
	case !s.isStillBooked(r) && (r.returned == r.amount || s.version < TicketsVersion): // otherwise the rest is kept
		s.finishRefunded(t)
		return
	default:
		if r.returned == r.amount {
			money = inventory.MoneyReturned
		}
		r.finish(t.now, CheckoutCaptured)
	}
	s.putCheckout(t.n, *r)
	s.setRefunded(t, money)
}

// markRefund records whether the provider refuses the current refund. It ignores reports about earlier refunds.
func (s *State) markRefund(t *step) {
	refused := t.settle.Word == ReportRefundRefused
	if t.settle.Step == t.r.returned && t.r.refused != refused {
		t.r.refused = refused
		s.putCheckout(t.n, t.r)
	}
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
	if paidFor := s.PaidFor(t.r.event, t.r.booking); paidFor != 0 && kind == inventory.ChangeRefunded {
		s.noteChange(t.now, s.own(t.r.event), paidFor, kind, nil)
	}
}
