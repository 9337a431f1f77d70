package saga

import (
	"time"

	"github.com/usherhq/usher/shard"
)

// This file handles a refund that the provider refuses, for example because the payment is too old. That can last until staff pay
// the buyer in another way, so such a refund must cost the provider's rate limits almost nothing.
//
// A judge interprets one response of the payment provider, and returns a Verdict: what to write to the log, and which alarm to raise. It
// counts the refusals in the Memory of the node that makes the checkout's calls, which may be lost. A lasting refusal is therefore also
// reported to the log, which sets RefundRefused in the checkout's record.

const (
	refundRefused = "the refund was refused" // the alarm
	// lastingRefusals is the number of refusals in a row from which a refund is not expected to succeed.
	lastingRefusals = 3
	// postponeBy is the longest delay of a refused refund's call while other calls wait for the provider.
	postponeBy = time.Minute
)

// refundAgain lets Next make the refund, after a delay if the provider has just refused it.
func (j *judge) refundAgain() Verdict {
	// Refused holds the provider's last rejection. tryAgain clears it, and then adds the delay and the alarm.
	wasRefused := j.mem.Refused != ""
	v := j.tryAgain(refundRefused)
	if wasRefused {
		return j.countRefusal(v)
	}
	return v
}

// countRefusal notes that the provider has refused the refund, and returns v. Once the refusal lasts, the refund is retried slowly.
// Each of those attempts begins with a lookup, because staff may have refunded the payment at the provider meanwhile.
func (j *judge) countRefusal(v Verdict) Verdict {
	j.mem.refusals++
	j.mem.OnItsWay = false
	if j.mem.refusals >= lastingRefusals || j.checkout.RefundRefused {
		j.lookUpLater()
	}
	return v
}

// RefundReport keeps the flag RefundRefused in the checkout's record up to date. It returns a report that sets the flag once the refund
// has failed or keeps being refused, or one that clears it once the provider has accepted the refund. due is false if the flag needs no
// change.
func RefundReport(c *shard.CheckoutInfo, m *Memory) (report shard.Settle, due bool) {
	report = shard.Settle{Checkout: c.Number, Step: c.Returned} // the amount refunded before identifies the refund
	switch {
	case Wants(c) != Refund: // the checkout needs no refund
		return report, false
	case m.OnItsWay: // the provider has accepted the refund, so a recorded refusal must be cleared
		report.Word = shard.ReportRefundAccepted
		return report, c.RefundRefused
	}

	// A failed refund, or a lasting refusal, must be recorded once.
	report.Word = shard.ReportRefundRefused
	isLasting := m.Failed || m.refusals >= lastingRefusals
	return report, isLasting && !c.RefundRefused
}

// RetriesRefund reports whether the checkout's next call is for a refund that the provider has refused before. Such a call should
// give way to all others.
func RetriesRefund(c *shard.CheckoutInfo, m *Memory) bool { return c.RefundRefused || m.refusals > 0 }

// Postpone delays the next call, because more urgent calls wait for the provider.
func (m *Memory) Postpone(now Times) { m.At = now.Run + spread(postponeBy, postponeBy, now.Jitter) }
