package account

import (
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/payment"
)

// This file says whether a payment provider could pay a refund that refund.go has calculated.

// providerHasMoney reports whether a payment provider would make any refund if the booking were cancelled. Other payments, such as
// cash, are refunded by hand.
func (b *Booking) providerHasMoney() bool {
	// Look at the payment of the sale, and at each surcharge for a later change of seats.
	for paid := range b.spentPayments() {
		sums, _ := b.figuresOfPayment(paid)
		hasMoneyLeft := sums.Net() > sums.Kept // Net is what remains of the payment, and Kept the organizer's share of that.
		if hasMoneyLeft && !paid.byHand() {
			return true
		}
	}
	return false
}

// checkRefundable rejects a partial refund that a provider would never accept. In some currencies, providers move money only in
// steps that are larger than the minor unit. The rule is not enforced if the whole amount is itself no multiple of the step.
func checkRefundable(field string, partial int64, whole payment.Money) error {
	step := payment.Step(whole.Currency)
	if partial%step != 0 && whole.Amount%step == 0 {
		return input.Invalid(field, "must be a multiple of %v, like every refund to a card", payment.Money{Amount: step, Currency: whole.Currency})
	}
	return nil
}
