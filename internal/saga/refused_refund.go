package saga

import (
	"time"

	"github.com/usherhq/usher/shard"
)

const (
	refundRefused = "the refund was refused"
	// lastingRefusals in a row mean that a refund is not expected to succeed.
	lastingRefusals = 3
	// postponeBy delays a refused refund while more urgent calls wait.
	postponeBy = time.Minute
)

func (j *judge) refundAgain() Verdict {
	wasRefused := j.mem.Refused != ""
	v := j.tryAgain(refundRefused)
	if wasRefused {
		return j.countRefusal(v)
	}
	return v
}

// countRefusal slows a refund down once its refusal lasts. That can go on until staff pay the buyer another way, so it must cost
// the provider's rate limits almost nothing. Each attempt begins with a lookup, because staff may have refunded the payment at
// the provider.
func (j *judge) countRefusal(v Verdict) Verdict {
	j.mem.refusals++
	j.mem.OnItsWay = false
	if j.mem.refusals >= lastingRefusals || j.checkout.RefundRefused {
		j.lookUpLater()
	}
	return v
}

// RefundReport returns the report that keeps the record's RefundRefused up to date, since Memory may be lost. due is false if the
// flag needs no change.
func RefundReport(c *shard.CheckoutInfo, m *Memory) (report shard.Settle, due bool) {
	report = shard.Settle{Checkout: c.Number, Step: c.Returned} // the amount refunded before identifies the refund
	switch {
	case Wants(c) != Refund:
		return report, false
	case m.OnItsWay:
		report.Word = shard.ReportRefundAccepted
		return report, c.RefundRefused
	}

	report.Word = shard.ReportRefundRefused
	isLasting := m.Failed || m.refusals >= lastingRefusals
	return report, isLasting && !c.RefundRefused
}

// RetriesRefund reports whether the next call is for a refund that was refused before. It should give way to all others.
func RetriesRefund(c *shard.CheckoutInfo, m *Memory) bool { return c.RefundRefused || m.refusals > 0 }

func (m *Memory) Postpone(now Times) { m.At = now.Run + spread(postponeBy, postponeBy, now.Jitter) }
