package account

import (
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/payment"
)

// providerHasMoney reports whether cancelling the booking would make a provider refund anything.
func (b *Booking) providerHasMoney() bool {
	for paid := range b.spentPayments() {
		sums, _ := b.figuresOfPayment(paid)
		hasMoneyLeft := sums.Net() > sums.Kept
		if hasMoneyLeft && !paid.byHand() {
			return true
		}
	}
	return false
}

// checkRefundable rejects a partial refund that a provider would never accept: in some currencies, providers move money only in
// steps larger than the minor unit.
func checkRefundable(field string, partial int64, whole payment.Money) error {
	step := payment.Step(whole.Currency)
	if partial%step != 0 && whole.Amount%step == 0 {
		return input.Invalid(field, "must be a multiple of %v, like every refund to a card", payment.Money{Amount: step, Currency: whole.Currency})
	}
	return nil
}
