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

type Answer struct {
	Payment payment.Payment
	Err     error
}

// Verdict is the decision that follows from an Answer. The empty one writes nothing, and leaves the next call to the flags in Memory.
type Verdict struct {
	Settled bool         // Settle must be in the log before the next call
	Settle  shard.Settle // without Key
	Alarm   string       // if not empty, operators must investigate; the text is constant for each problem
	Why     error        // for Alarm: the provider's error, if any
}

// JudgeAnswer processes the result of a step that Next returned.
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

	j := judge{checkout: c, mem: m, payment: a.Payment, err: a.Err, now: now}
	switch {
	case a.Err == nil && s.Ask == Lookup:
		return j.afterLookup()
	case a.Err == nil:
		return j.afterCall(s.Ask)
	}

	// After an unknown error the call may have had its effect, so Later schedules a lookup.
	var notDone *payment.NotDoneError
	var refundErr *payment.RefundFailedError
	var busy *payment.BusyError
	switch {
	case errors.As(a.Err, &notDone):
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

type judge struct {
	checkout *shard.CheckoutInfo
	mem      *Memory
	payment  payment.Payment
	err      error
	now      Times
}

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

// lookUpAgain schedules a delayed lookup. refused is the rejection that it must confirm, if any.
func (j *judge) lookUpAgain(refused string) Verdict {
	j.mem.Refused = refused
	j.mem.Later(j.now)
	return Verdict{}
}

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

func (j *judge) moneyVerdict() (v Verdict, paid bool) {
	switch j.payment.Status {
	case payment.Authorized:
		return j.report(shard.ReportAuthorized), true
	case payment.Captured:
		return j.report(shard.ReportCaptured), true
	}
	return Verdict{}, false
}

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

// wrongAmount first has Next undo a payment of the wrong amount without telling the log, which would release the hold. If the
// payment is seen again, that has failed, and wrongAmount returns fallback.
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
	// Authorized: capture now, or after a delay if that was rejected before.
	j.mem.Doubt = false
	if j.mem.Refused == "" && j.payment.Status == payment.Pending {
		j.mem.backOff(j.now)
	}
	return j.tryAgain("the capture was refused")
}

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

// voidDeclined has a declined payment voided, because until then the buyer may still pay in another way.
func (j *judge) voidDeclined() Verdict {
	if j.mem.Refused != "" {
		return j.report(shard.ReportVoided) // the provider rejected the void, as there is nothing to void
	}
	j.mem.Doubt = false
	return Verdict{}
}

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
	// Authorized or Pending: void it, unless the log says that it was captured. The two then disagree, so look it up again.
	j.mem.Doubt = j.checkout.Taken
	return j.tryAgain("")
}

// moneyReturned reports a capture before its refund, since the log must record both in that order.
func (j *judge) moneyReturned() Verdict {
	if j.checkout.Taken {
		return j.report(shard.ReportRefunded)
	}
	return j.report(shard.ReportCaptured)
}

// tryAgain lets Next make the call. If the provider rejected it before, tryAgain delays it and raises alarm.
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

func (j *judge) partlyRefunded() Verdict {
	switch {
	case j.payment.Refunded+j.payment.Returning >= j.amountOwed():
		return j.refundPending()
	case j.checkout.Disputes.Withholds():
		return j.whileDisputed()
	case j.mem.Failed:
		return j.lookUpLater()
	}
	// Staff may have refunded a part at the provider.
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

func (j *judge) noteLeft() {
	j.mem.Left = j.payment.Amount.Amount - j.payment.Refunded - j.payment.Returning - j.checkout.Disputes.Covered
	j.mem.LeftIn = j.payment.Amount.Currency
	j.mem.LeftKnown = true
}

// refundPending polls slowly, since a bank may take days.
func (j *judge) refundPending() Verdict {
	j.mem.Stuck = j.payment.Stuck
	j.mem.refusals = 0
	v := j.lookUpLater()
	j.mem.OnItsWay = true
	return v
}

// RefundFailed is the alarm for a failed refund. Its value is part of the released API.
const RefundFailed = "a refund has failed, and the buyer has not got the money back"

// refundFailed polls the payment slowly until staff report that they have refunded the buyer another way.
func (j *judge) refundFailed() Verdict {
	v := j.lookUpLater()
	j.mem.Failed = true
	v.Alarm = RefundFailed
	v.Why = j.err
	return v
}

func (j *judge) lookUpLater() Verdict {
	j.mem.Doubt = true
	j.mem.OnItsWay = false
	j.mem.Tries = 0
	j.mem.Refused = ""
	j.mem.pollSlowly(j.now)
	return Verdict{}
}

func (j *judge) afterEnd() Verdict {
	v, _ := j.moneyVerdict()
	return v
}

// unknownPayment handles a payment that the provider does not know. After a lookup, that often means only that the real call is
// still to be made.
func (j *judge) unknownPayment(ask Ask) Verdict {
	j.mem.PaymentID = ""
	isUnwindingCaptured := j.checkout.State == shard.CheckoutUnwinding && j.checkout.Taken
	needsRefund := j.checkout.State == shard.CheckoutRefunding || isUnwindingCaptured
	switch {
	case j.checkout.State == shard.CheckoutPaying && ask == Lookup:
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
	// The provider may accept the refund although the lookup has failed.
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

// lostPayment waits for a payment that the provider does not know at all, since it may still appear, until a day after the hold's end.
func (j *judge) lostPayment() Verdict {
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

// callRejected handles a permanent rejection. A lookup follows, because another node, possibly a deposed leader, may have made
// the same call before.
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

// paymentFailed reports the provider's rejection, which keeps the hold.
func (j *judge) paymentFailed() Verdict {
	j.mem.Spoken = true
	return Verdict{Settled: true, Settle: shard.Settle{Checkout: j.checkout.Number, Word: shard.ReportFailed, Reason: j.refusal()}}
}

// refusedReason stands in for the provider's error, which is technical and may contain confidential data.
const refusedReason = "the payment provider refused it"

const cancelledReason = "it was cancelled at the payment provider"

func (j *judge) refusal() []byte { return reason(cmp.Or(j.mem.Words, refusedReason)) }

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
