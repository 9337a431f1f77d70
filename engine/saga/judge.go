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

// This file interprets a provider's response, by the checkout's state: what to write to the log, when to call again, and when to
// raise an alarm. docs/internals/architecture.md has a diagram of the states, and memory.go explains the flags in Memory.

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
	m.Buyer = nil
	m.Other = nil
	m.voidNext = false
	if a.Err == nil { // a failed call says nothing about where the buyer is
		m.Redirected = a.Payment.Redirect && len(a.Payment.Next) > 0
	}
	m.Redirected = m.Redirected && now.Log < c.Until+redirectWait
	if a.Err == nil && !canStore(&a.Payment) {
		m.Later(now)
		return Verdict{Alarm: "the provider's response is invalid"}
	}
	h := judge{c: c, m: m, p: a.Payment, err: a.Err, now: now}
	switch {
	case a.Err == nil && s.Ask == Lookup:
		return h.afterLookup()
	case a.Err == nil:
		return h.afterCall(s.Ask)
	}
	var notDone *payment.NotDoneError
	var refundErr *payment.RefundFailedError
	var busy *payment.BusyError
	switch {
	case errors.As(a.Err, &notDone):
		m.putOff(now, notDone.After)
		return Verdict{}
	case errors.As(a.Err, &refundErr) && s.Ask == Refund:
		return h.refundFailed()
	case errors.Is(a.Err, payment.ErrDisputed) && s.Ask == Refund:
		return h.refusedAsDisputed()
	case errors.Is(a.Err, payment.ErrUnknownPayment):
		return h.unknownPayment(s.Ask)
	case errors.Is(a.Err, payment.ErrRejected), errors.Is(a.Err, payment.ErrBadOptions):
		return h.callRejected(s.Ask, a.Err)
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
	if p.Amount.Amount < 0 || p.Refunded < 0 || p.Returning < 0 || len(p.ID) > maxPaymentID {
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
	c   *shard.CheckoutInfo
	m   *Memory
	p   payment.Payment
	err error
	now Times
}

// afterCall handles the successful result of any call but Lookup.
func (h *judge) afterCall(ask Ask) Verdict {
	switch {
	case ask == Void && h.m.Cancelled && h.p.Status == payment.Declined:
		return h.report(shard.ReportVoided)
	case ask == Authorize, h.c.State == shard.CheckoutPaying:
		return h.afterLookup()
	}
	switch ask {
	case Capture:
		if h.p.Status == payment.Captured || h.p.Status == payment.Refunded {
			return h.report(shard.ReportCaptured)
		}
	case Void:
		if h.p.Status == payment.Voided || h.p.Status == payment.Declined {
			return h.report(shard.ReportVoided)
		}
	case Refund:
		if h.p.Returning > 0 && h.p.Refunded < h.amountOwed() {
			return h.refundPending()
		}
		return h.report(shard.ReportRefunded)
	}
	return h.lookUpAgain("the provider reported success, but the payment is not in the expected state")
}

// lookUpAgain schedules a lookup of the payment after a delay.
func (h *judge) lookUpAgain(refused string) Verdict {
	h.m.Refused = refused
	h.m.Later(h.now)
	return Verdict{}
}

// afterLookup handles the current state of a payment.
func (h *judge) afterLookup() Verdict {
	h.m.Unknown = false
	switch h.c.State {
	case shard.CheckoutPaying:
		return h.whilePaying()
	case shard.CheckoutBooked:
		return h.whileBooked()
	case shard.CheckoutLapsed, shard.CheckoutDeclined:
		return h.afterLapse()
	case shard.CheckoutUnwinding:
		return h.whileUnwinding()
	case shard.CheckoutRefunding:
		return h.whileRefunding()
	}
	return h.afterEnd()
}

// moneyVerdict returns the verdict for an authorized or captured payment. paid is false for all other payments.
func (h *judge) moneyVerdict() (v Verdict, paid bool) {
	switch h.p.Status {
	case payment.Authorized:
		return h.report(shard.ReportAuthorized), true
	case payment.Captured:
		return h.report(shard.ReportCaptured), true
	}
	return Verdict{}, false
}

func (h *judge) whilePaying() Verdict {
	if v, paid := h.moneyVerdict(); paid {
		if !h.p.Amount.Matches(money(h.c, h.c.Amount)) {
			return h.wrongAmount(v)
		}
		return v
	}
	switch h.p.Status {
	case payment.Declined:
		if h.p.Redirect { // the other site may let the buyer try again, and would take the money at once
			h.m.Words = h.p.Reason
			return h.cancel()
		}
		v := h.report(shard.ReportDeclined)
		if h.p.Reason == payment.ReasonTryAgain {
			KeepHold(&v.Settle)
		}
		return v
	case payment.Pending:
		if h.m.Cancelled && len(h.p.Next) > 0 {
			return h.cancel()
		}
		h.m.PaymentID = h.p.ID
		h.m.Buyer = h.p.Next
		h.m.Doubt = true
		h.m.Tries = 0
		h.m.poll(h.now)
		return Verdict{}
	}
	v := h.report(shard.ReportVoided) // a voided payment is final
	if v.Settle.Reason == nil || h.m.OtherSeen {
		v.Settle.Reason = reason(cmp.Or(h.m.Words, cancelledReason))
	}
	return v
}

// wrongAmount handles a payment of the wrong amount. The first time, the payment is voided or refunded before the log learns of
// it, so that the seats stay held. If that fails, fallback goes into the log, which then records the payment and releases the
// hold.
func (h *judge) wrongAmount(fallback Verdict) Verdict {
	if h.m.OtherSeen {
		return fallback
	}
	h.m.Other = new(h.p)
	h.m.OtherSeen = true
	h.m.Doubt = false
	h.m.Spoken = false
	h.m.Words = wrongAmountReason(h.c, h.p.Amount)
	h.noteLeft()
	return Verdict{}
}

func (h *judge) whileBooked() Verdict {
	switch h.p.Status {
	case payment.Captured, payment.Refunded:
		return h.report(shard.ReportCaptured)
	case payment.Voided, payment.Declined:
		v := h.report(shard.ReportUncollected)
		if h.m.Refused != "" && v.Settle.Reason == nil {
			v.Settle.Reason = h.refusal()
		}
		return v
	}
	// Authorized: capture now, or after a delay if the capture was rejected before.
	h.m.Doubt = false
	if h.m.Refused == "" && h.p.Status == payment.Pending {
		h.m.backOff(h.now)
	}
	return h.tryAgain("the capture was refused")
}

func (h *judge) afterLapse() Verdict {
	if v, paid := h.moneyVerdict(); paid {
		return v
	}
	switch h.p.Status {
	case payment.Pending:
		if h.awaitsRedirect() {
			return h.pollLate()
		}
		h.m.Doubt = false
		return h.tryAgain("")
	case payment.Declined:
		return h.voidDeclined()
	}
	return h.report(shard.ReportVoided)
}

// voidDeclined handles a declined payment that is no longer wanted. It must be voided, because until
// then the buyer may still pay in another way.
func (h *judge) voidDeclined() Verdict {
	if h.m.Refused != "" {
		return h.report(shard.ReportVoided) // the provider rejected the void, as there is nothing to void
	}
	h.m.Doubt = false
	return Verdict{}
}

func (h *judge) whileUnwinding() Verdict {
	switch {
	case h.p.Status == payment.Refunded, h.p.Status == payment.Captured && h.p.Refunded >= h.amountOwed():
		return h.moneyReturned()
	case h.p.Status == payment.Captured && !h.c.Taken:
		return h.report(shard.ReportCaptured)
	case h.p.Status == payment.Captured:
		return h.partlyRefunded()
	case h.p.Status == payment.Voided, h.p.Status == payment.Declined:
		if h.c.Taken {
			h.m.Later(h.now)
			return Verdict{Alarm: "the provider had captured the payment, but now reports it as not captured"}
		}
		if h.p.Status == payment.Declined {
			return h.voidDeclined()
		}
		return h.report(shard.ReportVoided)
	}
	// Authorized or Pending: void now, or after a delay if that was rejected before.
	h.m.Doubt = h.c.Taken
	return h.tryAgain("")
}

// moneyReturned handles a payment that was captured and then refunded. The log must record both, in that order.
func (h *judge) moneyReturned() Verdict {
	if h.c.Taken {
		return h.report(shard.ReportRefunded)
	}
	return h.report(shard.ReportCaptured)
}

// tryAgain lets Next make the next call. If the provider rejected that call before, tryAgain first delays it, and
// raises alarm unless that is empty.
func (h *judge) tryAgain(alarm string) Verdict {
	if h.m.Refused == "" {
		if h.m.Doubt {
			h.m.backOff(h.now)
		}
		return Verdict{}
	}
	v := Verdict{}
	if alarm != "" {
		v.Alarm = alarm
		v.Why = errors.New(h.m.Refused)
	}
	h.m.Refused = ""
	h.m.backOff(h.now)
	return v
}

func (h *judge) whileRefunding() Verdict {
	if h.p.Status == payment.Refunded || h.p.Refunded >= h.amountOwed() {
		return h.report(shard.ReportRefunded)
	}
	return h.partlyRefunded()
}

// amountOwed returns the total that must have been refunded after this step.
func (h *judge) amountOwed() int64 {
	if h.c.State == shard.CheckoutRefunding {
		return h.c.Returned + h.c.Refunding
	}
	return h.p.Amount.Amount - h.c.Disputes.Covered
}

// partlyRefunded handles a captured payment that has not been refunded enough. The remaining refund may be in progress,
// may have failed, or may not have been issued yet.
func (h *judge) partlyRefunded() Verdict {
	switch {
	case h.p.Refunded+h.p.Returning >= h.amountOwed():
		return h.refundPending()
	case h.c.Disputes.Withholds():
		return h.whileDisputed()
	case h.m.Failed:
		return h.lookUpLater()
	}
	// Staff may have refunded a part directly at the provider.
	h.noteLeft()
	h.m.Doubt = false
	if h.m.Refused != "" && !h.m.Short && h.m.Left < h.c.Refunding {
		// Less is left than was requested, which explains the rejection.
		h.m.Short = true
		h.m.Refused = ""
		return Verdict{}
	}
	return h.refundAgain()
}

// noteLeft records how much of the captured amount is neither refunded nor being refunded.
func (h *judge) noteLeft() {
	h.m.Left = h.p.Amount.Amount - h.p.Refunded - h.p.Returning - h.c.Disputes.Covered
	h.m.LeftIn = h.p.Amount.Currency
	h.m.LeftKnown = true
}

// refundPending handles a refund that was issued but has not arrived. A bank may take days.
func (h *judge) refundPending() Verdict {
	h.m.Stuck = h.p.Stuck
	h.m.refusals = 0
	v := h.lookUpLater()
	h.m.OnItsWay = true
	return v
}

// RefundFailed is the alarm for a failed refund. Its value is part of the released API.
const RefundFailed = "a refund has failed, and the buyer has not got the money back"

// refundFailed handles a failed refund. Staff must refund the buyer some other way. Until they report that, the payment
// is polled occasionally.
func (h *judge) refundFailed() Verdict {
	v := h.lookUpLater()
	h.m.Failed = true
	v.Alarm = RefundFailed
	v.Why = h.err
	return v
}

// lookUpLater schedules the next look-up after a long delay, which does not depend on failed calls.
func (h *judge) lookUpLater() Verdict {
	h.m.Doubt = true
	h.m.OnItsWay = false
	h.m.Tries = 0
	h.m.Refused = ""
	h.m.pollSlowly(h.now)
	return Verdict{}
}

// afterEnd handles a payment that appears after the checkout is done.
func (h *judge) afterEnd() Verdict {
	v, _ := h.moneyVerdict()
	return v
}

// unknownPayment handles ErrUnknownPayment.
func (h *judge) unknownPayment(ask Ask) Verdict {
	h.m.PaymentID = ""
	switch {
	case h.c.State == shard.CheckoutPaying && ask == Lookup:
		if h.m.Refused != "" {
			return h.paymentFailed()
		}
		h.m.Doubt = false
		return Verdict{}
	case h.c.State == shard.CheckoutPaying:
		return h.lookUpAgain("")
	case h.c.State == shard.CheckoutBooked && ask == Lookup && !h.m.Unknown:
		// The provider may still know the id, so try the capture.
		h.m.Doubt = false
		h.m.Unknown = true
		h.m.Refused = ""
		return Verdict{}
	case h.c.State == shard.CheckoutRefunding && ask == Lookup, h.c.State == shard.CheckoutUnwinding && h.c.Taken && ask == Lookup:
		if h.c.Disputes.Withholds() {
			return h.whileDisputed()
		}
		h.m.Doubt = false
		return h.refundAgain()
	case h.c.State == shard.CheckoutLapsed && ask == Lookup:
		h.m.Doubt = false
		return h.tryAgain("")
	case ask == Refund:
		return h.countRefusal(h.lostPayment())
	}
	return h.lostPayment()
}

// lostPayment handles a payment that the provider does not know at all. A payment that was never made may
// still appear, but after a day the checkout stops waiting for it.
func (h *judge) lostPayment() Verdict {
	overdue := h.m.asked >= h.c.Until+giveUpAfter
	switch {
	case overdue && h.c.State == shard.CheckoutBooked:
		return h.report(shard.ReportUncollected)
	case overdue && (h.c.State == shard.CheckoutLapsed || h.c.State == shard.CheckoutUnwinding && !h.c.Taken):
		return h.report(shard.ReportVoided)
	}
	h.m.Refused = ""
	h.m.Unknown = false
	h.m.Later(h.now)
	if h.c.Payment != "" {
		return Verdict{Alarm: "the provider does not know the payment", Why: h.err}
	}
	return Verdict{}
}

// callRejected handles a call that the provider has permanently rejected. Another node, possibly a deposed leader, may
// have made the same call before, so the payment is looked up next.
func (h *judge) callRejected(ask Ask, err error) Verdict {
	if ask == Lookup {
		return h.lookUpAgain("")
	}
	h.m.Refused = err.Error()
	h.m.Doubt = true
	h.m.Words = h.p.Reason
	if other := (*payment.AmountError)(nil); errors.As(err, &other) {
		h.m.Words = wrongAmountReason(h.c, other.Paid)
	}
	return Verdict{}
}

func (h *judge) paymentFailed() Verdict {
	h.m.Spoken = true
	return Verdict{Settled: true, Settle: shard.Settle{Checkout: h.c.Number, Word: shard.ReportFailed, Reason: h.refusal()}}
}

// refusedReason is shown to buyers for a rejection that has no buyer-facing reason. The provider's error is technical
// and may contain confidential data.
const refusedReason = "the payment provider refused it"

// cancelledReason tells buyers that their payment was cancelled at the provider.
const cancelledReason = "it was cancelled at the payment provider"

// refusal returns a human-readable reason why a call was rejected.
func (h *judge) refusal() []byte { return reason(cmp.Or(h.m.Words, refusedReason)) }

func (h *judge) report(w shard.Report) Verdict {
	h.m.Spoken = true
	s := shard.Settle{Checkout: h.c.Number, Word: w, Payment: []byte(h.p.ID)}
	if h.p.ID == "" {
		s.Payment = []byte(h.c.Payment)
	}
	switch w {
	case shard.ReportAuthorized, shard.ReportCaptured:
		s.Amount = h.p.Amount.Amount
		if len(h.p.Amount.Currency) == len(s.Currency) {
			copy(s.Currency[:], h.p.Amount.Currency)
		}
	case shard.ReportRefunded:
		s.Step = h.c.Returned
	case shard.ReportCovered:
		s.Step = h.c.Returned
		s.Amount = h.c.Disputes.Covered
	default:
		s.Reason = reason(h.p.Reason)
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

// Heard is the old name of JudgeAnswer.
//
// Deprecated: Use JudgeAnswer.
func Heard(c *shard.CheckoutInfo, m *Memory, s Step, a Answer, now Times) Verdict {
	return JudgeAnswer(c, m, s, a, now)
}
