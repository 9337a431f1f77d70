package saga

import (
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/shard"
)

// JudgePayment returns the verdict on a payment's current state, for a caller that is not driving the checkout. If
// there is nothing to report, the verdict carries a no-op status, so that the log can still record the webhook that
// delivered it. If even that could do harm, the verdict is empty.
func JudgePayment(c *shard.CheckoutInfo, p payment.Payment) Verdict {
	m := New()
	m.follow(c)
	v := JudgeAnswer(c, &m, Step{Ask: Lookup}, Answer{Payment: p}, Times{})
	if v.Settled || v.Alarm != "" {
		return v
	}
	h := judge{c: c, m: &m, p: p}
	if known, there := h.moneyVerdict(); there {
		return known
	}
	if cannotBook(c.State) {
		return h.report(shard.ReportUncollected)
	}
	return v
}

// RefusedFirst returns the report to log before word if word is for a payment of the wrong amount. That report says
// that the payment pays for nothing, so the seats stay held. RefusedFirst returns nil for any other word.
func RefusedFirst(c *shard.CheckoutInfo, word *shard.Settle) *shard.Settle {
	paid := payment.Money{Amount: word.Amount}
	if word.Currency != [3]byte{} {
		paid.Currency = string(word.Currency[:])
	}
	if c.State != shard.CheckoutPaying || word.Word != shard.ReportAuthorized && word.Word != shard.ReportCaptured || paid.Matches(money(c, c.Amount)) {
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

// Told is the old name of JudgePayment.
//
// Deprecated: Use JudgePayment.
func Told(c *shard.CheckoutInfo, p payment.Payment) Verdict { return JudgePayment(c, p) }
