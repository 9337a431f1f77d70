package saga

import (
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/shard"
)

// This file interprets a payment that was looked up because of a provider's webhook, or "notice". Any node can receive one, whereas only
// one node drives the checkout, making its calls to the provider. So the Memory of those calls is not available here. A Verdict says what
// to write to the log: its Settle reports the payment's state.

// JudgePayment returns the verdict on a payment's current state, for a caller that is not driving the checkout.
//
// The log can record that a webhook has arrived only as part of a report about the payment. So even if the payment brings no news,
// JudgePayment returns a report, and picks one that has no effect in the checkout's current state. If every report could have an effect,
// the verdict is empty.
func JudgePayment(c *shard.CheckoutInfo, p payment.Payment) Verdict {
	// Judge the payment as the result of a lookup by a node that has just taken the checkout over.
	m := New()
	m.follow(c)
	v := JudgeAnswer(c, &m, Step{Ask: Lookup}, Answer{Payment: p}, Times{})
	if v.Settled || v.Alarm != "" {
		return v
	}

	// The payment changes nothing. Find a report that the log will ignore: either that of an authorized or captured payment, which
	// moneyVerdict returns, or the report that a capture has failed.
	j := judge{checkout: c, mem: &m, payment: p}
	if verdict, paid := j.moneyVerdict(); paid {
		return verdict
	}
	if cannotBook(c.State) {
		return j.report(shard.ReportUncollected)
	}
	return v
}

// RefusedFirst keeps a payment of the wrong amount from ending the hold. If report is about such a payment, RefusedFirst returns a report
// of failure, which the caller must write to the log first. The payment then buys nothing, and the seats stay held. For any other report
// it returns nil.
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

// cannotBook reports whether a checkout can no longer become booked. ReportUncollected has an effect
// only on a booked checkout.
func cannotBook(st shard.CheckoutState) bool {
	switch st {
	case shard.CheckoutCaptured, shard.CheckoutUnwinding, shard.CheckoutFailed, shard.CheckoutVoided,
		shard.CheckoutRefunding, shard.CheckoutRefunded, shard.CheckoutUncollected:
		return true
	}
	return false
}
