package saga

import (
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/shard"
)

// JudgePayment returns the verdict on a payment's current state, for a caller that is not driving the checkout. The log can
// record a provider webhook only as part of a report, so if nothing has changed, JudgePayment picks a report without effect. If
// there is none, the verdict is empty.
func JudgePayment(c *shard.CheckoutInfo, p payment.Payment) Verdict {
	m := New()
	m.follow(c)
	v := JudgeAnswer(c, &m, Step{Ask: Lookup}, Answer{Payment: p}, Times{})
	if v.Settled || v.Alarm != "" {
		return v
	}

	j := judge{checkout: c, mem: &m, payment: p}
	if verdict, paid := j.moneyVerdict(); paid {
		return verdict
	}
	if cannotBook(c.State) {
		return j.report(shard.ReportUncollected)
	}
	return v
}

// RefusedFirst keeps a payment of the wrong amount from ending the hold. For a report about such a payment it returns a failure,
// which the caller must write to the log first, and otherwise nil.
func RefusedFirst(c *shard.CheckoutInfo, report *shard.Settle) *shard.Settle {
	paid := payment.Money{Amount: report.Amount}
	if report.Currency != [3]byte{} {
		paid.Currency = string(report.Currency[:])
	}
	reportsMoney := report.Word == shard.ReportAuthorized || report.Word == shard.ReportCaptured
	if c.State != shard.CheckoutPaying || !reportsMoney || paid.Matches(money(c, c.Amount)) {
		return nil
	}
	return &shard.Settle{Checkout: c.Number, Word: shard.ReportFailed, Reason: reason(wrongAmountReason(c, paid))}
}

// cannotBook reports whether ReportUncollected, which affects only a booked checkout, is sure to be ignored.
func cannotBook(st shard.CheckoutState) bool {
	switch st {
	case shard.CheckoutCaptured, shard.CheckoutUnwinding, shard.CheckoutFailed, shard.CheckoutVoided,
		shard.CheckoutRefunding, shard.CheckoutRefunded, shard.CheckoutUncollected:
		return true
	}
	return false
}
