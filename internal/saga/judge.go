package saga

import (
	"cmp"
	"errors"
	"strings"
	"unicode/utf8"

	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// This file interprets a payment provider's response: what to write to the log, when to call again, and when to raise an alarm. The
// meaning depends on the checkout's state. It is "paying" until the money is authorized, and "booked" until it is captured. Its state is
// CheckoutLapsed if the hold ended first. It is "unwinding" while an unwanted payment is voided or refunded, and "refunding" while money
// for cancelled tickets is returned. docs/internals/architecture.md has a diagram.
//
// An empty Verdict writes nothing, and leaves the next call to the flags in Memory. Chiefly, Doubt makes that call a Lookup, and
// Refused holds a rejection that a Lookup must confirm.
//
// A verdict's Settle is the log command that reports the payment's state, and its Word names that state. In the checkout's record,
// Until is the end of the hold, Taken says that an unwanted payment was captured, Returned is what was refunded so far, and Refunding
// is the amount of the current refund. Disputes.Covered is what chargebacks have paid in place of refunds.

// Answer is the result of a call.
type Answer struct {
	Payment payment.Payment
	Err     error
}

// Verdict is the decision that follows from an Answer.
type Verdict struct {
	Settled bool         // Settle must be in the log before the next call
	Settle  shard.Settle // without Key
	Alarm   string       // if not empty, operators must investigate; the text is constant for each problem
	Why     error        // for Alarm: the provider's error, if any
}

// JudgeAnswer processes the result of a step that Next returned. If there is nothing to settle, Next says how to
// continue, possibly after a delay.
func JudgeAnswer(c *shard.CheckoutInfo, m *Memory, s Step, a Answer, now Times) Verdict {
	// Forget what applied only to the call that has just ended.
	m.Buyer = nil
	m.Other = nil
	m.voidNext = false
	if a.Err == nil { // a failed call says nothing about where the buyer is
		m.Redirected = a.Payment.Redirect && len(a.Payment.Next) > 0
	}
	m.Redirected = m.Redirected && now.Log < c.Until+redirectWait

	// Do not act on a response that the log could not store.
	if a.Err == nil && !canStore(&a.Payment) {
		m.Later(now)
		return Verdict{Alarm: "the provider's response is invalid"}
	}

	// Handle a successful call.
	j := judge{checkout: c, mem: m, payment: a.Payment, err: a.Err, now: now}
	switch {
	case a.Err == nil && s.Ask == Lookup:
		return j.afterLookup()
	case a.Err == nil:
		return j.afterCall(s.Ask)
	}

	// Handle an error. After an unknown error, the call may or may not have had its effect, so Later schedules a lookup after a delay.
	var notDone *payment.NotDoneError
	var refundErr *payment.RefundFailedError
	var busy *payment.BusyError
	switch {
	case errors.As(a.Err, &notDone):
		// The call had no effect, so it is repeated after a delay, without a lookup.
		m.putOff(now, notDone.After)
		return Verdict{}
	case errors.As(a.Err, &refundErr) && s.Ask == Refund:
		return j.refundFailed()
	case errors.Is(a.Err, payment.ErrDisputed) && s.Ask == Refund:
		return j.refusedAsDisputed()
	case errors.Is(a.Err, payment.ErrUnknownPayment):
		return j.unknownPayment(s.Ask)
	case errors.Is(a.Err, payment.ErrRejected), errors.Is(a.Err, payment.ErrBadOptions):
		return j.callRejected(s.Ask, a.Err)
	case errors.As(a.Err, &busy):
		m.Later(now)
		m.notBefore(now, busy.After)
		return Verdict{}
	}
	m.Later(now)
	return Verdict{}
}

// canStore reports whether the log can store the result.
func canStore(p *payment.Payment) bool {
	hasNegativeAmount := min(p.Amount.Amount, p.Refunded, p.Returning) < 0
	if hasNegativeAmount || len(p.ID) > maxPaymentID {
		return false
	}
	switch p.Status {
	case payment.Authorized, payment.Captured:
		return p.ID != ""
	case payment.Pending, payment.Voided, payment.Refunded, payment.Declined:
		return true
	}
	return false
}

// maxPaymentID leaves room for the provider's name before the id.
const maxPaymentID = inventory.MaxPaymentLen - shard.MaxMethodLen - 1

// judge holds a call's result, and the state needed to reach a verdict.
type judge struct {
	checkout *shard.CheckoutInfo // as the log has it
	mem      *Memory
	payment  payment.Payment // as the provider has reported it
	err      error           // the error of the call
	now      Times
}

// afterCall handles the success of any call but Lookup. In general, it checks that the payment has the status that the call should have
// caused. There are two special cases. If the buyer has given the payment up and Void finds it declined, it counts as voided. And the
// response to Authorize, or to any call while the checkout is paying, is treated as the response to a lookup.
func (j *judge) afterCall(ask Ask) Verdict {
	switch {
	case ask == Void && j.mem.Cancelled && j.payment.Status == payment.Declined:
		return j.report(shard.ReportVoided)
	case ask == Authorize, j.checkout.State == shard.CheckoutPaying:
		return j.afterLookup()
	}
	switch ask {
	case Capture:
		if j.payment.Status == payment.Captured || j.payment.Status == payment.Refunded {
			return j.report(shard.ReportCaptured)
		}
	case Void:
		if j.payment.Status == payment.Voided || j.payment.Status == payment.Declined {
			return j.report(shard.ReportVoided)
		}
	case Refund:
		if j.payment.Returning > 0 && j.payment.Refunded < j.amountOwed() {
			return j.refundPending()
		}
		return j.report(shard.ReportRefunded)
	}
	return j.lookUpAgain("the provider reported success, but the payment is not in the expected state")
}

// lookUpAgain schedules a lookup of the payment after a delay. refused is the rejection that the lookup must confirm, or empty if
// there was none.
func (j *judge) lookUpAgain(refused string) Verdict {
	j.mem.Refused = refused
	j.mem.Later(j.now)
	return Verdict{}
}

// afterLookup handles the current state of a payment.
func (j *judge) afterLookup() Verdict {
	j.mem.Unknown = false
	switch j.checkout.State {
	case shard.CheckoutPaying:
		return j.whilePaying()
	case shard.CheckoutBooked:
		return j.whileBooked()
	case shard.CheckoutLapsed, shard.CheckoutDeclined:
		return j.afterLapse()
	case shard.CheckoutUnwinding:
		return j.whileUnwinding()
	case shard.CheckoutRefunding:
		return j.whileRefunding()
	}
	return j.afterEnd()
}

// moneyVerdict returns the verdict for an authorized or captured payment. paid is false for all other payments.
func (j *judge) moneyVerdict() (v Verdict, paid bool) {
	switch j.payment.Status {
	case payment.Authorized:
		return j.report(shard.ReportAuthorized), true
	case payment.Captured:
		return j.report(shard.ReportCaptured), true
	}
	return Verdict{}, false
}

// whilePaying handles the state of a payment whose hold still stands.
func (j *judge) whilePaying() Verdict {
	if v, paid := j.moneyVerdict(); paid {
		if !j.payment.Amount.Matches(money(j.checkout, j.checkout.Amount)) {
			return j.wrongAmount(v)
		}
		return v
	}
	switch j.payment.Status {
	case payment.Declined:
		if j.payment.Redirect { // the other site may let the buyer try again, and would take the money at once
			j.mem.Words = j.payment.Reason
			return j.cancel()
		}
		v := j.report(shard.ReportDeclined)
		if j.payment.Reason == payment.ReasonTryAgain {
			KeepHold(&v.Settle)
		}
		return v
	case payment.Pending:
		// Void a payment that the buyer has given up, if it still waits for their action (Next). Otherwise keep polling.
		if j.mem.Cancelled && len(j.payment.Next) > 0 {
			return j.cancel()
		}
		j.mem.PaymentID = j.payment.ID
		j.mem.Buyer = j.payment.Next
		j.mem.Doubt = true
		j.mem.Tries = 0
		j.mem.poll(j.now)
		return Verdict{}
	}
	v := j.report(shard.ReportVoided) // a voided payment is final
	if v.Settle.Reason == nil || j.mem.OtherSeen {
		v.Settle.Reason = reason(cmp.Or(j.mem.Words, cancelledReason))
	}
	return v
}

// wrongAmount handles a payment of the wrong amount. If the log learned of that payment, it would release the hold. So wrongAmount first
// tries to undo the payment without writing to the log: it sets Memory.Other, which makes Next void or refund it. Words is the reason
// that the buyer is shown.
//
// If the payment is seen again, that attempt has failed. wrongAmount then returns fallback, which reports the payment to the log.
func (j *judge) wrongAmount(fallback Verdict) Verdict {
	if j.mem.OtherSeen {
		return fallback
	}
	j.mem.Other = new(j.payment)
	j.mem.OtherSeen = true
	j.mem.Doubt = false
	j.mem.Spoken = false
	j.mem.Words = wrongAmountReason(j.checkout, j.payment.Amount)
	j.noteLeft()
	return Verdict{}
}

// whileBooked handles the state of a payment whose seats are booked, and that must be captured.
func (j *judge) whileBooked() Verdict {
	switch j.payment.Status {
	case payment.Captured, payment.Refunded:
		return j.report(shard.ReportCaptured)
	case payment.Voided, payment.Declined:
		v := j.report(shard.ReportUncollected)
		if j.mem.Refused != "" && v.Settle.Reason == nil {
			v.Settle.Reason = j.refusal()
		}
		return v
	}
	// Authorized: capture now, or after a delay if the capture was rejected before.
	j.mem.Doubt = false
	if j.mem.Refused == "" && j.payment.Status == payment.Pending {
		j.mem.backOff(j.now)
	}
	return j.tryAgain("the capture was refused")
}

// afterLapse handles the state of a payment whose hold has ended. A late payment is reported, and anything else is voided.
func (j *judge) afterLapse() Verdict {
	if v, paid := j.moneyVerdict(); paid {
		return v
	}
	switch j.payment.Status {
	case payment.Pending:
		if j.awaitsRedirect() {
			return j.pollLate()
		}
		j.mem.Doubt = false
		return j.tryAgain("")
	case payment.Declined:
		return j.voidDeclined()
	}
	return j.report(shard.ReportVoided)
}

// voidDeclined handles a declined payment that is no longer wanted. It must be voided, because until
// then the buyer may still pay in another way.
func (j *judge) voidDeclined() Verdict {
	if j.mem.Refused != "" {
		return j.report(shard.ReportVoided) // the provider rejected the void, as there is nothing to void
	}
	j.mem.Doubt = false
	return Verdict{}
}

// whileUnwinding handles the state of a payment that has bought nothing, and must be voided or refunded.
func (j *judge) whileUnwinding() Verdict {
	switch j.payment.Status {
	case payment.Refunded:
		return j.moneyReturned()
	case payment.Captured:
		if j.payment.Refunded >= j.amountOwed() {
			return j.moneyReturned()
		}
		if !j.checkout.Taken { // the log must record the capture before a refund is made
			return j.report(shard.ReportCaptured)
		}
		return j.partlyRefunded()
	case payment.Voided, payment.Declined:
		if j.checkout.Taken {
			j.mem.Later(j.now)
			return Verdict{Alarm: "the provider had captured the payment, but now reports it as not captured"}
		}
		if j.payment.Status == payment.Declined {
			return j.voidDeclined()
		}
		return j.report(shard.ReportVoided)
	}
	// Authorized or Pending: void now, or after a delay if that was rejected before.
	// If the log says that the money was captured, the two disagree, so look the payment up again instead.
	j.mem.Doubt = j.checkout.Taken
	return j.tryAgain("")
}

// moneyReturned handles a payment that was captured and then refunded. The log must record both, in that order.
func (j *judge) moneyReturned() Verdict {
	if j.checkout.Taken {
		return j.report(shard.ReportRefunded)
	}
	return j.report(shard.ReportCaptured)
}

// tryAgain lets Next make the next call. If the provider rejected that call before, tryAgain first delays it, and
// raises alarm unless that is empty.
func (j *judge) tryAgain(alarm string) Verdict {
	if j.mem.Refused == "" {
		if j.mem.Doubt {
			j.mem.backOff(j.now)
		}
		return Verdict{}
	}
	v := Verdict{}
	if alarm != "" {
		v.Alarm = alarm
		v.Why = errors.New(j.mem.Refused)
	}
	j.mem.Refused = ""
	j.mem.backOff(j.now)
	return v
}

// whileRefunding handles the state of a payment of which some money is to be refunded.
func (j *judge) whileRefunding() Verdict {
	if j.payment.Status == payment.Refunded || j.payment.Refunded >= j.amountOwed() {
		return j.report(shard.ReportRefunded)
	}
	return j.partlyRefunded()
}

// amountOwed returns the total that must have been refunded after this step.
func (j *judge) amountOwed() int64 {
	if j.checkout.State == shard.CheckoutRefunding {
		return j.checkout.Returned + j.checkout.Refunding
	}
	return j.payment.Amount.Amount - j.checkout.Disputes.Covered
}

// partlyRefunded handles a captured payment that has not been refunded enough. The remaining refund may be in progress,
// may have failed, or may not have been issued yet.
func (j *judge) partlyRefunded() Verdict {
	switch {
	case j.payment.Refunded+j.payment.Returning >= j.amountOwed():
		return j.refundPending()
	// A chargeback forbids refunds for now.
	case j.checkout.Disputes.Withholds():
		return j.whileDisputed()
	case j.mem.Failed:
		return j.lookUpLater()
	}
	// Staff may have refunded a part directly at the provider.
	j.noteLeft()
	j.mem.Doubt = false
	if j.mem.Refused != "" && !j.mem.Short && j.mem.Left < j.checkout.Refunding {
		// Less is left than was requested, which explains the rejection.
		j.mem.Short = true
		j.mem.Refused = ""
		return Verdict{}
	}
	return j.refundAgain()
}

// noteLeft records how much of the captured amount is neither refunded nor being refunded.
func (j *judge) noteLeft() {
	j.mem.Left = j.payment.Amount.Amount - j.payment.Refunded - j.payment.Returning - j.checkout.Disputes.Covered
	j.mem.LeftIn = j.payment.Amount.Currency
	j.mem.LeftKnown = true
}

// refundPending handles a refund that was issued but has not arrived. A bank may take days.
func (j *judge) refundPending() Verdict {
	j.mem.Stuck = j.payment.Stuck
	j.mem.refusals = 0
	v := j.lookUpLater()
	j.mem.OnItsWay = true
	return v
}

// RefundFailed is the alarm for a failed refund. Its value is part of the released API.
const RefundFailed = "a refund has failed, and the buyer has not got the money back"

// refundFailed handles a failed refund. Staff must refund the buyer some other way. Until they report that, the payment
// is polled occasionally.
func (j *judge) refundFailed() Verdict {
	v := j.lookUpLater()
	j.mem.Failed = true
	v.Alarm = RefundFailed
	v.Why = j.err
	return v
}

// lookUpLater schedules the next look-up after a long delay, which does not depend on failed calls.
func (j *judge) lookUpLater() Verdict {
	j.mem.Doubt = true
	j.mem.OnItsWay = false
	j.mem.Tries = 0
	j.mem.Refused = ""
	j.mem.pollSlowly(j.now)
	return Verdict{}
}

// afterEnd handles a payment that appears after the checkout is done.
func (j *judge) afterEnd() Verdict {
	v, _ := j.moneyVerdict()
	return v
}

// unknownPayment handles a provider that does not know the payment. After a lookup, that often means only that the checkout's real
// call is still to be made.
func (j *judge) unknownPayment(ask Ask) Verdict {
	j.mem.PaymentID = ""
	isUnwindingCaptured := j.checkout.State == shard.CheckoutUnwinding && j.checkout.Taken
	needsRefund := j.checkout.State == shard.CheckoutRefunding || isUnwindingCaptured
	switch {
	case j.checkout.State == shard.CheckoutPaying && ask == Lookup:
		// The lookup confirms a rejection. Without a rejection, the payment is still to be authorized.
		if j.mem.Refused != "" {
			return j.paymentFailed()
		}
		j.mem.Doubt = false
		return Verdict{}
	case j.checkout.State == shard.CheckoutPaying:
		return j.lookUpAgain("")
	case j.checkout.State == shard.CheckoutBooked && ask == Lookup && !j.mem.Unknown:
		// The provider may still know the id, so try the capture.
		j.mem.Doubt = false
		j.mem.Unknown = true
		j.mem.Refused = ""
		return Verdict{}
	// A refund is due, and the provider may still accept it although the lookup has failed. Try it, unless a chargeback forbids refunds.
	case needsRefund && ask == Lookup:
		if j.checkout.Disputes.Withholds() {
			return j.whileDisputed()
		}
		j.mem.Doubt = false
		return j.refundAgain()
	case j.checkout.State == shard.CheckoutLapsed && ask == Lookup:
		j.mem.Doubt = false
		return j.tryAgain("")
	case ask == Refund:
		return j.countRefusal(j.lostPayment())
	}
	return j.lostPayment()
}

// lostPayment handles a payment that the provider does not know at all. A payment that was never made may
// still appear, but after a day the checkout stops waiting for it.
func (j *judge) lostPayment() Verdict {
	// asked is the log time of the last call. If that was over a day after the hold's end, stop waiting: a booked checkout is reported as
	// uncollected, and one that has taken no money as voided. Otherwise keep looking the payment up. If the log has the payment's id, the
	// provider should know it, so raise an alarm.
	overdue := j.mem.asked >= j.checkout.Until+giveUpAfter
	isUnwindingUncaptured := j.checkout.State == shard.CheckoutUnwinding && !j.checkout.Taken
	needsVoid := j.checkout.State == shard.CheckoutLapsed || isUnwindingUncaptured
	switch {
	case overdue && j.checkout.State == shard.CheckoutBooked:
		return j.report(shard.ReportUncollected)
	case overdue && needsVoid:
		return j.report(shard.ReportVoided)
	}
	j.mem.Refused = ""
	j.mem.Unknown = false
	j.mem.Later(j.now)
	if j.checkout.Payment != "" {
		return Verdict{Alarm: "the provider does not know the payment", Why: j.err}
	}
	return Verdict{}
}

// callRejected handles a call that the provider has permanently rejected. Another node, possibly a deposed leader, may
// have made the same call before, so the payment is looked up next.
func (j *judge) callRejected(ask Ask, err error) Verdict {
	if ask == Lookup {
		return j.lookUpAgain("")
	}
	j.mem.Refused = err.Error()
	j.mem.Doubt = true
	j.mem.Words = j.payment.Reason
	if other := (*payment.AmountError)(nil); errors.As(err, &other) {
		j.mem.Words = wrongAmountReason(j.checkout, other.Paid)
	}
	return Verdict{}
}

// paymentFailed returns the verdict that the provider has rejected the payment, which keeps the hold.
func (j *judge) paymentFailed() Verdict {
	j.mem.Spoken = true
	return Verdict{Settled: true, Settle: shard.Settle{Checkout: j.checkout.Number, Word: shard.ReportFailed, Reason: j.refusal()}}
}

// refusedReason is shown to buyers for a rejection that has no buyer-facing reason. The provider's error is technical
// and may contain confidential data.
const refusedReason = "the payment provider refused it"

// cancelledReason tells buyers that their payment was cancelled at the provider.
const cancelledReason = "it was cancelled at the payment provider"

// refusal returns a human-readable reason why a call was rejected.
func (j *judge) refusal() []byte { return reason(cmp.Or(j.mem.Words, refusedReason)) }

// report returns the verdict that writes the payment's state to the log. It sets Memory.Spoken, by which Next notices if the record
// does not change.
func (j *judge) report(w shard.Report) Verdict {
	j.mem.Spoken = true
	s := shard.Settle{Checkout: j.checkout.Number, Word: w, Payment: []byte(j.payment.ID)}
	if j.payment.ID == "" {
		s.Payment = []byte(j.checkout.Payment)
	}
	switch w {
	case shard.ReportAuthorized, shard.ReportCaptured:
		s.Amount = j.payment.Amount.Amount
		if len(j.payment.Amount.Currency) == len(s.Currency) {
			copy(s.Currency[:], j.payment.Amount.Currency)
		}
	case shard.ReportRefunded:
		s.Step = j.checkout.Returned
	case shard.ReportCovered:
		s.Step = j.checkout.Returned
		s.Amount = j.checkout.Disputes.Covered
	default:
		s.Reason = reason(j.payment.Reason)
	}
	return Verdict{Settled: true, Settle: s}
}

// reason returns text in a form that the log accepts, or nil if it is empty.
func reason(text string) []byte {
	text = strings.ToValidUTF8(text, "?")
	if text == "" {
		return nil
	}
	for len(text) > inventory.MaxReasonLen {
		_, n := utf8.DecodeLastRuneInString(text)
		text = text[:len(text)-n]
	}
	return []byte(text)
}
